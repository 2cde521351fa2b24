/** The story of code that has been waiting for a long time, and of the locks that it waits for. */
import { groupBy } from '../group-by.ts';
import { TESTER } from '../run/scenario-tester.ts';
import type { Candidate, Draft } from './choose-steps.ts';
import { placeOf } from './code-lines.ts';
import type { Step } from './recording.ts';
import type { RunEvent, RunIndex } from './run-index.ts';

/** Matches a wait for a lock. */
const LOCK = /\.r?lock\(\)$/i;

interface Wait {
  readonly event: RunEvent;
  readonly step: Step;
}

function openWaits(index: RunIndex): Wait[] {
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
  return [...open.values()].flatMap((lines) => [...lines.values()].flat());
}

/** Returns the waits that have not ended, one for each line, the latest first. */
export function waitsStory(
  index: RunIndex,
  stuck: readonly RunEvent[],
  count: number,
): Draft | undefined {
  const all = openWaits(index);
  // In a deadlock nothing repeats, and the waits may have begun in the last event.
  const fromUs = stuck.length === 0 ? Infinity : stuck[0]!.record.timeUs;
  // A line that a node reached recently is part of a loop, and is not blocked.
  const blocked = [...groupBy(all, ({ event, step }) => `${event.node} ${step[0]}`).values()]
    .filter((same) =>
      same.every(({ event }) => event.record.timeUs <= fromUs && event.node !== TESTER),
    )
    .flat();
  const candidates = [...groupBy(blocked, ({ step }) => step[0]).values()]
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

/**
 * Returns a wait for a lock that has lasted for a second, and the last event that took that lock.
 */
export function lockStory(index: RunIndex): Draft | undefined {
  const endUs = index.events.at(-1)?.record.timeUs ?? 0;
  for (const { event, step } of openWaits(index)) {
    const { text } = index.siteOf(step);
    if (!LOCK.test(text) || endUs - event.record.timeUs < 1_000_000) continue;
    const takes = (one: Step): boolean =>
      index.siteOf(one).kind === 'resume' &&
      LOCK.test(index.siteOf(one).text) &&
      index.siteOf(one).text.replace(LOCK, '') === text.replace(LOCK, '');
    const holder = index.eventsOf(event.node).findLast(({ steps }) => steps.some(takes));
    if (holder === undefined || endUs - holder.record.timeUs < 1_000_000) continue;
    const name = index.functionOf(holder.steps.findLast(takes)!);
    const isHolder = (one: Step): boolean => index.functionOf(one) === name;
    // The function may have continued in later events.
    const last = index.eventsOf(event.node).findLast(({ steps }) => steps.some(isHolder))!;
    const bonus = (one: Step): number => {
      if (one !== step && !isHolder(one)) return -1;
      return index.siteOf(one).kind === 'wait' ? 9 : 3;
    };
    return {
      kind: 'waits',
      title: `A lock that ${event.node} is waiting for, and the last call that got such a lock`,
      candidates: [...new Set([holder, last, event])]
        .toSorted((a, b) => a.record.event - b.record.event)
        .map((one) => ({ event: one, bonus })),
    };
  }
  return undefined;
}
