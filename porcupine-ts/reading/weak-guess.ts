// The same line of a history file can mean different things to different recorders. A wrong
// violation shows its line, but a wrong pass shows nothing, so a pass must hold under both
// readings. The parser attaches its guesses to the operations, where every check finds them.

import type { Operation } from '../history/operation.ts';
import type { Ambiguity } from './doubt.ts';

type AnyOperation = Operation<unknown, unknown>;
type History = readonly AnyOperation[];

/** A way in which the parser has read some lines, although they may mean something else. */
export interface WeakGuess {
  readonly lines: ReadonlySet<number>;
  /** A sentence that names the first reading, which the history has, and the second one. */
  readonly readings: string;
  /** A sentence that says how to write each reading. */
  readonly remedy: string;
  /** Returns a history under the second reading, or undefined if that makes the file malformed. */
  reread(history: History): History | undefined;
  /** True if `reread` changes only times, so that it also suits operations that were converted. */
  readonly isAboutTimes?: boolean;
  /** True if the caller has replaced inputs or outputs, so that no second reading can be built. */
  readonly isStale?: boolean;
}

/** A history without some of its guesses. */
export interface Rereading<H> {
  readonly guesses: readonly WeakGuess[];
  /** Undefined if the file is malformed under this reading, which is therefore impossible. */
  readonly history: H | undefined;
  /** Set instead of `history` if the caller has converted the operations of a possible reading. */
  readonly lost?: Ambiguity;
}

/** A symbol survives a copy of the metadata, but `JSON.stringify` and `structuredClone` skip it. */
const GUESSES: unique symbol = Symbol('weak guesses');
const NONE: readonly WeakGuess[] = [];

/** The guesses about an operation's file, and the input and output that they are about. */
type Mark = Pick<AnyOperation, 'input' | 'output'> & { readonly guesses: readonly WeakGuess[] };
type Metadata = { readonly line?: number; readonly [GUESSES]?: Mark } | undefined;

/** Returns the line from which an operation was read, or undefined if it is not from a file. */
export function fileLineOf({ metadata }: AnyOperation): number | undefined {
  return (metadata as Metadata)?.line;
}

/**
 * Returns true if an operation is from the file that a guess is about. A user may have joined the
 * histories of several files.
 */
export function isOfFile(operation: AnyOperation, { lines }: Pick<WeakGuess, 'lines'>): boolean {
  return guessesIn(operation).some((one) => one.lines === lines);
}

/** Attaches the guesses about a file to each of its operations. */
export function withGuesses(history: History, guesses: readonly WeakGuess[]): History {
  return guesses.length === 0 ? history : history.map((one) => marked(one, guesses));
}

/** Returns a history that has only the first reading of its file. */
export function withoutGuesses<H extends History>(history: H): H {
  if (guessesOf(history).length === 0) return history;
  return history.map((one) => marked(one, NONE)) as History as H;
}

/** Applies a change to a history, and also to each of its second readings. */
export function inEveryReading<H extends History, R extends H>(
  history: H,
  change: (history: H) => R,
): R {
  const changed = new Map<WeakGuess, WeakGuess>();
  for (const guess of guessesOf(history)) {
    const reread: WeakGuess['reread'] = (given) => {
      const second = guess.reread(given);
      return second && change(second as H);
    };
    changed.set(guess, { ...guess, reread, isStale: isStale(guess, history) });
  }
  if (changed.size === 0) return change(history);
  const guessesFor = (one: AnyOperation): WeakGuess[] =>
    guessesIn(one).map((guess) => changed.get(guess)!);
  return change(history).map((one) => marked(one, guessesFor(one))) as History as R;
}

/** Yields a history without each of its guesses, and then without all of them. */
export function* rereadings<H extends History>(history: H): Generator<Rereading<H>, void> {
  const all = guessesOf(history);
  const stale = all.find((one) => isStale(one, history));
  if (stale !== undefined)
    return yield { guesses: [stale], history: undefined, lost: lostGuess(stale) };
  for (const guesses of [...all.map((one) => [one]), ...(all.length > 1 ? [all] : [])]) {
    let second: History | undefined = history;
    for (const guess of guesses) second &&= guess.reread(second);
    if (second !== undefined || guesses.length === 1)
      yield { guesses, history: second && withoutGuesses(second as H) };
  }
}

function lostGuess({ lines, readings, remedy }: WeakGuess): Ambiguity {
  const cause = 'Only the first reading could be checked, because the operations were converted';
  return { line: first(lines), message: `${readings}. ${cause}. ${remedy}` };
}

/**
 * Describes a second reading that fails the check.
 * @param involved - the indices of the operations that contradict each other under that reading
 */
export function ambiguityOf(
  { guesses, history = [] }: Rereading<History>,
  involved: readonly number[],
): Ambiguity {
  const suspects = involved.flatMap(
    (index) => (history[index] && fileLineOf(history[index])) ?? [],
  );
  const places = guesses.map(({ lines }) => suspects.find((one) => lines.has(one)) ?? first(lines));
  const texts = guesses.map(({ readings, remedy }, i) => {
    if (guesses.length === 1)
      return `${readings}. The history passes only under the first reading. ${remedy}`;
    return `${i === 0 ? '' : `Also, in line ${places[i]}, `}${readings}. ${remedy}`;
  });
  if (guesses.length > 1) texts.push('The history fails if the second reading is right each time');
  return { line: places[0]!, message: texts.join('. ') };
}

/** Returns the warnings about a second reading under which the file is malformed. */
export function unconfirmedWarnings({ guesses }: Rereading<History>): string[] {
  return guesses.map(
    ({ lines, readings, remedy }) =>
      `line ${first(lines)}: ${readings}. Only the first reading could be checked. ${remedy}`,
  );
}

function first(lines: ReadonlySet<number>): number {
  return lines.values().next().value!;
}

function guessesIn({ metadata }: AnyOperation): readonly WeakGuess[] {
  return (metadata as Metadata)?.[GUESSES]?.guesses ?? NONE;
}

/**
 * Returns true if the caller has replaced an input or output of a guess's file, as for its own
 * model. A second reading would put the file's unconverted operations among the converted ones.
 */
function isStale(guess: WeakGuess, history: History): boolean {
  if (guess.isAboutTimes === true) return false;
  if (guess.isStale === true) return true;
  return history.some(({ input, output, metadata }) => {
    const mark = (metadata as Metadata)?.[GUESSES];
    return mark?.guesses.includes(guess) && (mark.input !== input || mark.output !== output);
  });
}

function guessesOf(history: History): WeakGuess[] {
  const found = new Set<WeakGuess>();
  // A malformed operation is reported when the history is validated.
  for (const one of history) for (const guess of one ? guessesIn(one) : NONE) found.add(guess);
  return [...found];
}

function marked(operation: AnyOperation, guesses: readonly WeakGuess[]): AnyOperation {
  if (guesses.length + guessesIn(operation).length === 0) return operation;
  const mark: Mark = { guesses, input: operation.input, output: operation.output };
  return { ...operation, metadata: { ...(operation.metadata as object), [GUESSES]: mark } };
}
