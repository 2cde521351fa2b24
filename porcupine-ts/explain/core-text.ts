import type { Operation } from '../history/operation.ts';
import { calledAt, hasTime, returnedAt } from '../history/format-time.ts';
import type { Model } from '../model/model.ts';
import { describeCall } from './describe.ts';
import { drawIntervals } from './interval-diagram.ts';
import type { MinimalHistory } from './minimise.ts';
import { readHistory } from '../reading/read-history.ts';

/** Options for {@link describeMinimal}. */
export interface DescribeMinimalOptions {
  /** Maps an operation index to a location, such as a line number. Default: the index itself. */
  readonly placeOf?: ((index: number) => string | number) | undefined;
  /** The heading of the location column. Default: `operation`. */
  readonly placeName?: string | undefined;
}

/** A contradiction with more operations than this is listed without a diagram. */
const MAX_DRAWN = 8;
/** The maximum number of contradicting operations to list. The last ones are shown. */
const MAX_LISTED = 20;
/** The maximum length of an operation's description. Longer ones are shortened in the middle. */
const MAX_CHARACTERS = 160;
/** If any timestamp is this large, all are shown relative to the first call. */
const MAX_PLAIN_TIMESTAMP = 1_000_000;

/**
 * Formats a minimal set of contradictory operations as several lines of text. The operations are
 * listed in call order, each with its client, its timestamps and a bar from call to return. The
 * last lines say that the contradiction does not depend on the remaining operations.
 *
 * @param history - the history that was minimised
 */
export function describeMinimal<S, I, O>(
  model: Model<S, I, O>,
  history: readonly Operation<I, O>[],
  { core, relaxed, before, isMinimal }: MinimalHistory<I, O>,
  { placeOf = (index) => index, placeName = 'operation' }: DescribeMinimalOptions = {},
): string {
  const listed = core.slice(-MAX_LISTED);
  const read = readHistory(model, history).operations;
  const operations = listed.map((index) => read[index]!);
  const columns = [
    ['', ...(core.length <= MAX_DRAWN ? drawIntervals(operations) : [])],
    [placeName, ...listed.map((index) => String(placeOf(index)))],
    ['client', ...operations.map(({ clientId }) => String(clientId))],
    ['when', ...formatIntervals(operations)],
    ['', ...operations.map((operation) => shorten(describeCall(model, operation)))],
  ].filter((column) => column.length > 1);
  const rows = ['', ...operations].map((_, row) => {
    const cells = columns.map((column) => column[row]!.padEnd(widest(column)));
    return `  ${cells.join('  ')}`.trimEnd();
  });
  const one = core.length === 1;
  const title = one
    ? 'This result is impossible'
    : `These ${core.length} results contradict each other`;
  return [
    isMinimal ? `${title}:` : `${title} (the step limit ended the search for a smaller set):`,
    ...rows,
    ...(core.length > MAX_LISTED ? [`  and ${core.length - MAX_LISTED} earlier ones`] : []),
    ...describeEarlier(before.length),
    ...describeRelaxed(relaxed.length),
  ].join('\n');
}

function describeEarlier(count: number): string[] {
  if (count === 0) return [];
  const earlierOperations =
    count === 1 ? 'the earlier operation' : `the ${count} earlier operations`;
  return [`This holds regardless of what ${earlierOperations} did.`];
}

function describeRelaxed(count: number): string[] {
  if (count === 0) return [];
  const otherOperations = count === 1 ? '1 other operation' : `${count} other operations`;
  return [`This holds regardless of whether and when ${otherOperations} took effect.`];
}

/** Formats intervals as `[1.2 s, 1.3 s]` or `[10, 20]`. Large timestamps are shown as offsets. */
function formatIntervals(operations: readonly Operation<unknown, unknown>[]): string[] {
  if (operations.every(hasTime)) {
    return operations.map((operation) => {
      const end = operation.return === undefined ? 'pending' : returnedAt(operation);
      return `[${calledAt(operation)}, ${end}]`;
    });
  }
  const all = operations.flatMap(({ call, return: end }) => [call, end ?? call]);
  const isLarge = all.some((stamp) => Math.abs(stamp) >= MAX_PLAIN_TIMESTAMP);
  const origin = isLarge ? Math.min(...all) : 0;
  const text = (stamp: number): string => `${isLarge ? '+' : ''}${stamp - origin}`;
  return operations.map(
    ({ call, return: end }) => `[${text(call)}, ${end === undefined ? 'pending' : text(end)}]`,
  );
}

function widest(column: readonly string[]): number {
  return Math.max(...column.map((cell) => cell.length));
}

/** Shortens a long description, keeping both ends because lists grow at the end. */
function shorten(text: string): string {
  if (text.length <= MAX_CHARACTERS) return text;
  const half = MAX_CHARACTERS / 2;
  return `${text.slice(0, half)} ... ${text.slice(-half)}`;
}
