/** Finds the event up to which the code of a stall must be recorded. */
import { AGE_MIN } from '../code/pending-calls.ts';
import type { Past } from './fact.ts';
import { FAULT_KINDS } from './faults.ts';
import type { Repetition, Stall } from './repetitions.ts';

/** A recording ends this many rounds after the last step that was new. */
const ROUNDS = 3;

/** That part is also at least this long, in µs, for the timers that a timeline does not show. */
const MIN_US = 1_000_000;

/**
 * Returns an event by which a stall's loop has repeated. No fault, call or result of an operation
 * follows it, so the same operations are pending as at the end. Undefined if there is none.
 * @param knownUs the time before which the stall lacks most messages, in µs
 */
export function settledEvent(
  { stem, loop, startUs }: Stall,
  { records }: Past,
  knownUs: number,
): number | undefined {
  const roundUs = loop.map(intervalOf).toSorted((a, b) => a - b)[loop.length >> 1] ?? 0;
  const lastPartUs = Math.max(MIN_US, ROUNDS * roundUs);
  const news = [
    records.findLast(
      ({ kind }) => kind === 'invocation' || kind === 'completion' || FAULT_KINDS.has(kind),
    ),
    // The last requests of a run differ from those of its loop, because they have no reply yet.
    stem.findLast(({ type }) => type !== 'request'),
    ...loop.map(({ facts }) => facts[0]!).filter(({ timeUs }) => timeUs > knownUs + lastPartUs),
  ];
  const newUs = news.reduce((last, one) => Math.max(last, one?.timeUs ?? 0), startUs);
  const endUs = Math.max(newUs + lastPartUs, newUs / (1 - AGE_MIN));
  return records.find(({ timeUs }) => timeUs > endUs)?.event;
}

/** Returns the mean time between the occurrences of a step, in µs. */
function intervalOf({ facts }: Repetition): number {
  return (facts.at(-1)!.timeUs - facts[0]!.timeUs) / Math.max(1, facts.length - 1);
}
