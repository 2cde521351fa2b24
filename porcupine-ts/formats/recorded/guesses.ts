/** The weak guesses about a recorded file, and the history under the second reading of each. */
import { HistoryError } from '../../history/history-error.ts';
import { INITIAL_CLIENT, type Operation } from '../../history/operation.ts';
import { shown } from '../../model/excerpt.ts';
import { fileLineOf, isOfFile, type WeakGuess } from '../../reading/weak-guess.ts';
import type { Fields } from './survey.ts';

type AnyOperation = Operation<unknown, unknown>;
type History = readonly AnyOperation[];

/** The weak guesses about the result of a read. */
export type ResultGuess = 'otherResult' | 'expectedValue';
type Kind = 'counter' | 'neverReturned' | 'outcome' | 'missingKey' | 'numberedKey' | ResultGuess;

const AS_PENDING = 'If the first is right, remove the return time';

/**
 * The readings and the remedy of each kind of guess, given the field that it is about. The second
 * readings are applied in this order, because the last one changes the results of the others.
 */
const TEXTS: Readonly<Record<Kind, (field: string) => [readings: string, remedy: string]>> = {
  counter: (field) => [
    `${field} may say that the outcome is unknown, or may be a counter or a setting`,
    `${AS_PENDING}. Otherwise, remove or rename that field`,
  ],
  neverReturned: (field) => [
    `the largest integer in ${field} may say that the operation never returned, or its result ` +
      'may be real',
    `${AS_PENDING} and the result. Otherwise, write the real time`,
  ],
  outcome: (field) => [
    `either ${field} or the error in the result may say how the operation ended`,
    `If the first is right, remove the result. Otherwise, remove ${field} from the line`,
  ],
  missingKey: (field) => [
    `the error in ${field} may say that the read has no result, or that its key was absent`,
    `${AS_PENDING}. Otherwise, remove the error, and write null as the result`,
  ],
  otherResult: (field) => [
    `${field} may be the result of the read, or may be unrelated to the result in "value"`,
    'If the first is right, name it "output". Otherwise, remove it',
  ],
  expectedValue: (field) => [
    `${field} may be the result of the read, or only the expected value if it found no key`,
    `If the first is right, remove the empty result. Otherwise, remove ${field} from the read`,
  ],
  numberedKey: (field) => [
    `${field} may be the key, or an unrelated number in the history of a single object`,
    'If the first is right, name it "key". Otherwise, remove it',
  ],
};

/** Records the weak guesses of one pass over a file. */
export class Guesses {
  private readonly made = new Map<Kind, { field: string; lines: Set<number> }>();
  private readonly isSecond: boolean;

  /** @param isSecond - true for the pass that takes the second reading of every guess */
  constructor(isSecond: boolean) {
    this.isSecond = isSecond;
  }

  /** Records that a line has two readings. Returns true if this pass takes the second one. */
  add(kind: Kind, line: number, field: string): boolean {
    const made = this.made.get(kind) ?? { field, lines: new Set() };
    this.made.set(kind, made);
    made.lines.add(line);
    return this.isSecond;
  }

  /**
   * @param failed - the lines that the first pass has left out, as having had no effect
   * @param readAgain - runs the second pass. It is called at most once, and only if a check passes
   */
  list(failed: ReadonlySet<number>, readAgain: () => History): WeakGuess[] {
    let second: { history?: History } | undefined;
    return (Object.keys(TEXTS) as Kind[]).flatMap((kind) => {
      const { field, lines } = this.made.get(kind) ?? {};
      if (field === undefined || lines === undefined) return [];
      const [readings, remedy] = TEXTS[kind](shown(field));
      const reread: WeakGuess['reread'] = (history) => {
        if (kind === 'numberedKey') return history.map(withoutKey);
        second ??= unlessMalformed(readAgain);
        return second.history && withLinesOf(second.history, lines, failed, history);
      };
      return { lines, readings, remedy, reread };
    });
  }
}

function unlessMalformed(read: () => History): { history?: History } {
  try {
    return { history: read() };
  } catch (error) {
    if (error instanceof HistoryError) return {};
    throw error;
  }
}

function withoutKey(operation: AnyOperation): AnyOperation {
  return { ...operation, input: { ...(operation.input as Fields), key: undefined } };
}

/** Replaces the operations on some lines of a history by those of the second pass. */
function withLinesOf(
  second: History,
  lines: ReadonlySet<number>,
  failed: ReadonlySet<number>,
  history: History,
): History {
  const own = history.filter((one) => isOfFile(one, { lines }));
  const firstOn = new Map(own.map((one) => [fileLineOf(one)!, one]));
  const timeOf = clockOf(second, firstOn);
  const replacements = second.flatMap((one) => {
    const line = fileLineOf(one)!;
    if (!lines.has(line) || !(firstOn.has(line) || failed.has(line))) return [];
    const { call = timeOf(one.call), metadata = one.metadata } = firstOn.get(line) ?? {};
    const end = one.return === undefined ? undefined : Math.max(call, timeOf(one.return));
    return { ...one, call, return: end, metadata };
  });
  return [...history.filter((one) => !isOn(lines, one)), ...replacements];
}

/**
 * Returns a conversion from the times of the second pass to those of the first, which differ if
 * long timestamps were shortened. Each time moves back to the latest call, which keeps
 * the order of a return among the calls.
 */
function clockOf(second: History, firstOn: Map<number, AnyOperation>): (time: number) => number {
  const pairs = second
    .filter((one) => one.clientId !== INITIAL_CLIENT && firstOn.has(fileLineOf(one)!))
    .map((one) => [one.call, firstOn.get(fileLineOf(one)!)!.call] as const);
  if (pairs.every(([time, firstTime]) => time === firstTime)) return (time) => time;
  pairs.sort(([a], [b]) => a - b);
  return (time) => {
    let [low, high] = [0, pairs.length - 1];
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if (pairs[middle]![0] <= time) low = middle;
      else high = middle - 1;
    }
    return pairs[low]![1];
  };
}

function isOn(lines: ReadonlySet<number>, operation: AnyOperation): boolean {
  return lines.has(fileLineOf(operation)!) && isOfFile(operation, { lines });
}
