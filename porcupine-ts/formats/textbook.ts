import { HistoryError } from '../history/history-error.ts';
import type { Operation } from '../history/operation.ts';
import type { RegisterInput, RegisterOutput } from '../models/register.ts';
import type { AnnotatedHistory, HistoryWarning } from './annotated-history.ts';
import { assertWithinLimits } from './lines.ts';
import { isIgnored, readLine, type WrittenLine, type WrittenOperation } from './textbook-line.ts';

/** An operation together with the line that it is on. */
interface Placed extends WrittenOperation {
  readonly line: number;
  readonly client: string;
}

/**
 * Parses a history of registers in the notation of lectures and textbooks. Each line is one client,
 * and the horizontal position is time, so an operation's timestamps are column numbers.
 *
 * ```text
 * C1: |--Wx1--|  |--Wx2--|          P1: W(x)a
 * C2:     |---Rx2---|               P2:        R(x)NIL  R(x)a
 * ```
 *
 * The warnings say how the text was turned into times, and name every other assumption.
 *
 * @throws HistoryError with the line number, if the text is malformed or ambiguous
 */
export function parseTextbook(text: string): AnnotatedHistory<RegisterInput, RegisterOutput> {
  assertWithinLimits(text, isIgnored);
  const lines = text
    .split('\n')
    .flatMap((each, index) => (isIgnored(each) ? [] : [readLine(each, index + 1)]));
  assertDistinctClients(lines);
  const placed = lines.flatMap(({ line, client = `(line ${line})`, operations }) =>
    operations.map((operation): Placed => ({ ...operation, line, client })),
  );
  assertOneStyle(placed);
  const zeroReads = readsOfUnwrittenZero(placed);
  const history = placed.map((operation) =>
    toOperation(zeroReads.has(operation) ? { ...operation, value: null } : operation),
  );
  const warnings = [
    ...timeWarning(placed),
    ...tieWarning(placed),
    ...unnamedWarning(lines),
    ...zeroWarning(zeroReads),
  ];
  return { history: history.toSorted((a, b) => a.call - b.call), annotations: [], warnings };
}

function toOperation(placed: Placed): Operation<RegisterInput, RegisterOutput> {
  const { client: clientId, isWrite, key, value, first, last, line } = placed;
  const input: RegisterInput = isWrite ? { op: 'write', key, value } : { op: 'read', key };
  const called = { clientId, input, call: first, metadata: { line } };
  return last === undefined
    ? called
    : { ...called, return: last, output: isWrite ? {} : { value } };
}

/** Rejects a second line of a client, which could continue its first line or run next to it. */
function assertDistinctClients(lines: readonly WrittenLine[]): void {
  const seen = new Map<string, number>();
  for (const { client, line } of lines) {
    if (client === undefined) continue;
    const earlier = seen.get(client);
    if (earlier !== undefined) {
      const problem =
        `${client} is also on line ${earlier}; put all of a client's operations on one line, ` +
        'because the horizontal position is time';
      throw new HistoryError(problem, { line });
    }
    seen.set(client, line);
  }
}

/** Rejects a mix of styles, because an operation without a bar then has no known duration. */
function assertOneStyle(placed: readonly Placed[]): void {
  const bar = placed.find(({ hasBar }) => hasBar);
  const bare = placed.find(({ hasBar }) => !hasBar);
  if (bar === undefined || bare === undefined) return;
  throw new HistoryError(
    `this operation has no bar, but the one in line ${bar.line}, column ${bar.first} has; ` +
      'give every operation a bar, as in |--Wx1--|, or none',
    { line: bare.line, field: `column ${bare.first}` },
  );
}

/** Returns the reads of 0 from keys to which no operation writes 0. Textbooks start keys at 0. */
function readsOfUnwrittenZero(placed: readonly Placed[]): Set<Placed> {
  const zeros = placed.filter(({ value }) => value === 0);
  const written = new Set(zeros.filter(({ isWrite }) => isWrite).map(({ key }) => key));
  return new Set(zeros.filter(({ key }) => !written.has(key)));
}

function timeWarning([first]: readonly Placed[]): HistoryWarning[] {
  if (first === undefined) return [];
  const how = first.hasBar
    ? 'each operation runs from its left "|" to its right "|"'
    : 'each operation lasts as long as its text is wide, so it precedes those that start to the ' +
      'right of its end. If the positions do not mean time, check sequential consistency instead';
  return [{ message: `times are column numbers: ${how}`, isDescription: true }];
}

/** Reports the first operation that starts in the column in which another one ends. */
function tieWarning(placed: readonly Placed[]): HistoryWarning[] {
  const endingIn = new Map(placed.map((operation) => [operation.last, operation]));
  const tied = placed.find(({ first }) => endingIn.has(first));
  if (tied === undefined) return [];
  const message =
    `an operation starts in column ${tied.first}, in which one in line ` +
    `${endingIn.get(tied.first)!.line} ends; such operations count as concurrent`;
  return [{ line: tied.line, message }];
}

function unnamedWarning(lines: readonly WrittenLine[]): HistoryWarning[] {
  const unnamed = lines.find(({ client }) => client === undefined);
  if (unnamed === undefined) return [];
  return [{ line: unnamed.line, message: 'each line without a name is a client of its own' }];
}

function zeroWarning([first]: ReadonlySet<Placed>): HistoryWarning[] {
  if (first === undefined) return [];
  const message =
    `no operation writes 0 to ${first.key}, so a read of 0 is taken to return the initial ` +
    'value, which is shown as null';
  return [{ line: first.line, message }];
}
