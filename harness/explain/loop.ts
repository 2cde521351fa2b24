/** The stories of a run that makes no progress: what repeats, and what has stopped. */
import { groupBy } from '../group-by.ts';
import { TESTER } from '../run/scenario-tester.ts';
import type { Candidate, Draft } from './choose-steps.ts';
import type { Step } from './recording.ts';
import { hasNote, type RunEvent, type RunIndex } from './run-index.ts';

/** The loop is looked for in this last part of the run, in µs. */
const WINDOW_US = 5_000_000;

/** A path counts as a loop if it was taken at least this often. */
const REPEATS_MIN = 3;

/** A client's retry ranks like a path that is taken about 50 times as often. */
const RETRY_WORTH = 4;

/** Returns the events at the end of the run, after the last operation that completed. */
export function stuckEvents({ events }: RunIndex): RunEvent[] {
  const endUs = events.at(-1)?.record.timeUs ?? 0;
  // If the run has only just started, leave out its first half, in which it may have progressed.
  const fromUs = Math.max(endUs - WINDOW_US, endUs / 2);
  return events.filter(({ record }) => record.timeUs >= fromUs);
}

/** Returns the paths that repeat. Those that were rare before the run got stuck come first. */
export function loopStory(
  index: RunIndex,
  stuck: readonly RunEvent[],
  count: number,
): Draft | undefined {
  const novelty = noveltyOf(index);
  const loops = rankedLoops(index, stuck, novelty);
  // Take one path of each type of event before a second path of any.
  const byLabel = [
    ...groupBy(
      loops,
      ({ event: { record, steps } }) =>
        `${record.label} ${record.from === undefined ? steps[0]?.[0] : ''}`,
    ).values(),
  ];
  const chosen = [0, 1].flatMap((i) => byLabel.flatMap((paths) => paths[i] ?? [])).slice(0, count);
  if (chosen.length === 0) return undefined;
  const isIdle = (step: Step): boolean =>
    index.siteOf(step).kind === 'assignment' && !index.isChange(step);
  // The last condition of an event is usually the one that ends it without progress.
  const decisions = new Set(
    chosen.map(({ event }) =>
      event.steps.findLast((step) => index.siteOf(step).kind === 'condition'),
    ),
  );
  const candidates = chosen.map(({ same, event, isRetry }, i): Candidate => {
    const others = new Set(same.flatMap(({ node }) => (node === event.node ? [] : (node ?? []))));
    // Each line of a loop is frequent, so without a bonus the loop would get no room.
    const base = Number(isRetry);
    const bonus = (step: Step): number =>
      base +
      2 * (index.latenessOf(step) - 0.5) +
      2 * novelty(step) +
      Number(isIdle(step) || decisions.has(step));
    return {
      event,
      state:
        chosen.findIndex((one) => one.event.node === event.node) === i
          ? index.stateBefore(event)
          : undefined,
      times: same.length,
      others: [...others],
      bonus,
    };
  });
  const seconds = (stuck.at(-1)!.record.timeUs - stuck[0]!.record.timeUs) / 1e6;
  return { kind: 'loop', title: `What repeats in the last ${seconds.toFixed(1)} s`, candidates };
}

/** The events that took one path through the code. */
interface Loop {
  readonly same: readonly RunEvent[];
  /** The last event that took the path. */
  readonly event: RunEvent;
  readonly isRetry: boolean;
}

function rankedLoops(
  index: RunIndex,
  stuck: readonly RunEvent[],
  novelty: (step: Step) => number,
): Loop[] {
  const hasCode = index.recording.events.length > 0;
  const shown = stuck
    .filter(({ node }) => node !== TESTER)
    .filter(({ steps, record }) =>
      hasCode ? steps.length > 0 : record.kind === 'message' || record.kind === 'answer',
    );
  const clients = new Set(
    index.events.filter((event) => hasNote(event, 'invocation')).map(({ node }) => node),
  );
  // A client decides whether to retry when it handles a reply.
  const isRetry = ({ record, node }: RunEvent): boolean =>
    record.kind === 'answer' && clients.has(node);
  // These events send through a task that they start, as a heartbeat's timer does.
  const starters = new Set(
    stuck
      .filter((event) => event.record.kind === 'start' && hasNote(event, 'send'))
      .map(({ record }) => record.cause),
  );
  return [...groupBy(shown, (event) => index.pathOf(event)).values()]
    .filter((same) => same.length >= REPEATS_MIN)
    .map((same) => {
      const event = same.at(-1)!;
      // A timer that sends nothing ticks in a healthy run too.
      const isTimer =
        event.record.from === undefined &&
        !hasNote(event, 'send') &&
        !starters.has(event.record.event);
      const retry = isRetry(event) ? RETRY_WORTH : 0;
      const worth = Math.log(same.length) + 3 * Math.max(0, ...event.steps.map(novelty)) + retry;
      const isLower = hasCode && event.steps.every((step) => index.isLowerLayer(step));
      return {
        same,
        isRetry: isRetry(event),
        event,
        worth:
          worth -
          6 * Number(isLower) -
          (isTimer || event.record.from === TESTER
            ? 6
            : 2 * Number(event.record.from === undefined)),
      };
    })
    .toSorted((a, b) => b.worth - a.worth);
}

/** Returns a function that is 1 for an outcome that occurred only after the last progress. */
export function noveltyOf(index: RunIndex): (step: Step) => number {
  const progress = index.events.findLastIndex((event) => hasNote(event, 'completion'));
  const before = new Map<number, number>();
  for (const { steps } of index.events.slice(0, progress + 1)) {
    for (const outcome of new Set(steps.map((step) => index.outcomeOf(step)))) {
      before.set(outcome, (before.get(outcome) ?? 0) + 1);
    }
  }
  // A run can be stuck far longer than it has worked, so compare rates and not counts.
  const progressUs = index.events[progress]?.record.timeUs ?? 0;
  const stuckUs = (index.events.at(-1)?.record.timeUs ?? 0) - progressUs;
  const weight = Math.max(1, stuckUs / Math.max(1, progressUs));
  return (step) => {
    const earlier = before.get(index.outcomeOf(step)) ?? 0;
    const later = index.countOf(step) - earlier;
    return later / (later + weight * earlier);
  };
}

/** Returns the last events that ran a function, or a branch of one, that no event runs any more. */
export function stoppedStory(
  index: RunIndex,
  stuck: readonly RunEvent[],
  count: number,
): Draft | undefined {
  const changes = ({ steps, node }: RunEvent): number[] =>
    node === TESTER ? [] : steps.map(([site]) => site);
  const seen = new Set(stuck.flatMap(changes));
  const candidates: Candidate[] = [];
  for (const event of index.events.slice(0, index.events.length - stuck.length).toReversed()) {
    const last = new Set(changes(event).filter((site) => !seen.has(site)));
    if (last.size === 0 || (event.record.timeUs === 0 && stuck.length > 0)) continue;
    for (const site of last) seen.add(site);
    candidates.unshift({ event, bonus: ([site]) => (last.has(site) ? 0.5 : -0.5) });
    if (candidates.length === count) break;
  }
  if (candidates.length === 0) return undefined;
  return { kind: 'stopped', title: 'The last events of code that no longer runs', candidates };
}
