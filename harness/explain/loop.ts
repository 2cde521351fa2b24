/** The stories of a run that makes no progress: what repeats, what has stopped, and what waits. */
import { groupBy } from '../group-by.ts';
import { TESTER } from '../run/scenario-tester.ts';
import type { Candidate, Draft } from './choose-steps.ts';
import { placeOf } from './code-lines.ts';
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
  const hasCode = index.recording.events.length > 0;
  const shown = stuck.filter(({ steps, record }) =>
    hasCode ? steps.length > 0 : record.kind === 'message' || record.kind === 'answer',
  );
  const novelty = noveltyOf(index);
  const clients = new Set(
    index.events.filter((event) => hasNote(event, 'invocation')).map(({ node }) => node),
  );
  // A client decides whether to retry when it handles a reply.
  const isRetry = ({ record, node }: RunEvent): boolean =>
    record.kind === 'answer' && clients.has(node);
  const loops = [...groupBy(shown, (event) => index.pathOf(event)).values()]
    .filter((same) => same.length >= REPEATS_MIN)
    .map((same) => {
      const event = same.at(-1)!;
      // A timer that sends nothing ticks in a healthy run too.
      const isTimer = event.record.from === undefined && !hasNote(event, 'send');
      const retry = isRetry(event) ? RETRY_WORTH : 0;
      const worth = Math.log(same.length) + 3 * Math.max(0, ...event.steps.map(novelty)) + retry;
      return {
        same,
        event,
        worth: worth - (isTimer ? 6 : 2 * Number(event.record.from === undefined)),
      };
    })
    .toSorted((a, b) => b.worth - a.worth);
  // Take one path of each type of event before a second path of any.
  const byLabel = [...groupBy(loops, ({ event }) => event.record.label).values()];
  const chosen = [0, 1].flatMap((i) => byLabel.flatMap((paths) => paths[i] ?? [])).slice(0, count);
  if (chosen.length === 0) return undefined;
  const isIdle = (step: Step): boolean =>
    index.siteOf(step).kind === 'assignment' && !index.isChange(step);
  const candidates = chosen.map(({ same, event }): Candidate => {
    const others = new Set(same.flatMap(({ node }) => (node === event.node ? [] : (node ?? []))));
    // Each line of a loop is frequent, so without a bonus the loop would get no room.
    const base = isRetry(event) ? 1.5 : 0;
    const bonus = (step: Step): number => base + 2 * novelty(step) + Number(isIdle(step));
    return {
      event,
      state: index.stateBefore(event),
      times: same.length,
      others: [...others],
      bonus,
    };
  });
  const seconds = (stuck.at(-1)!.record.timeUs - stuck[0]!.record.timeUs) / 1e6;
  return { kind: 'loop', title: `What repeats in the last ${seconds.toFixed(1)} s`, candidates };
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
    if (last.size === 0) continue;
    for (const site of last) seen.add(site);
    candidates.unshift({ event, bonus: ([site]) => (last.has(site) ? 1 : -0.5) });
    if (candidates.length === count) break;
  }
  if (candidates.length === 0) return undefined;
  return { kind: 'stopped', title: 'The last events that made progress', candidates };
}

interface Wait {
  readonly event: RunEvent;
  readonly step: Step;
}

/** Returns the waits that have not ended, one for each line, the latest first. */
export function waitsStory(
  index: RunIndex,
  stuck: readonly RunEvent[],
  count: number,
): Draft | undefined {
  const { droppedUntil = 0 } = index.recording;
  // The open waits of each node, by line, the oldest first.
  const open = new Map<string | undefined, Map<string, Wait[]>>();
  for (const event of index.events) {
    for (const { kind, node } of event.notes) if (kind === 'crash') open.delete(node);
    const lines = open.get(event.node) ?? new Map<string, Wait[]>();
    open.set(event.node, lines);
    for (const step of event.steps) {
      const site = index.siteOf(step);
      if (site.kind !== 'wait' && site.kind !== 'resume') continue;
      const waits = lines.get(placeOf(site)) ?? [];
      lines.set(placeOf(site), waits);
      if (site.kind === 'wait') {
        waits.push({ event, step });
        continue;
      }
      // Where events were dropped, the ends of earlier waits may be among them.
      const isDoubtful = (wait: Wait): boolean => wait.event.record.event <= droppedUntil;
      const certain = waits.findIndex((wait) => !isDoubtful(wait));
      waits.splice(0, certain === -1 ? waits.length : Math.max(certain, 1));
    }
  }
  const all = [...open.values()].flatMap((lines) => [...lines.values()].flat());
  // In a deadlock nothing repeats, and the waits may have begun in the last event.
  const fromUs = stuck.length === 0 ? Infinity : stuck[0]!.record.timeUs;
  const bySite = groupBy(all, ({ step }) => step[0]);
  const candidates = [...bySite.values()]
    // A line that was reached recently is part of a loop, and is not blocked.
    .filter((same) =>
      same.every(({ event }) => event.record.timeUs <= fromUs && event.node !== TESTER),
    )
    .map((same): Candidate => {
      const { event, step } = same[0]!;
      const others = new Set(same.flatMap((one) => one.event.node ?? []));
      others.delete(event.node ?? '');
      return { event, others: [...others], bonus: (one) => (one === step ? 9 : -1) };
    })
    .toSorted((a, b) => b.event.record.event - a.event.record.event)
    .filter(({ event }, i, all) => all[i - 1]?.event !== event)
    .slice(0, count);
  if (candidates.length === 0) return undefined;
  return { kind: 'waits', title: 'Code that has been waiting since', candidates };
}
