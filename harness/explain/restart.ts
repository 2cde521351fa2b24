/** The story of a restart: what a node had saved, its crash, and what it restored. */
import { groupBy } from '../group-by.ts';
import type { Candidate, Draft } from './choose-steps.ts';
import type { Step } from './recording.ts';
import { hasNote, isNodeStart, type RunEvent, type RunIndex } from './run-index.ts';

/** Matches a call that writes to a disk. */
const SAVE = /\.(save|write|append|rename)\w*\(/i;

/** A restart is recent if the node's code has run in at most this many events since. */
const RECENT_EVENTS = 20;

/** Returns the last restart of one of the nodes, or undefined if none has restarted. */
export function restartStory(
  index: RunIndex,
  nodes: ReadonlySet<string | undefined>,
): Draft | undefined {
  const restart = index.events.findLast((event) => nodes.has(event.node) && index.isRestart(event));
  if (restart === undefined) return undefined;
  const since = index
    .eventsOf(restart.node)
    .filter(({ record, steps }) => record.event > restart.record.event && steps.length > 0);
  return {
    kind: 'restart',
    title: `What ${restart.node} last saved and restored`,
    candidates: restartEvents(index, restart, since.length <= RECENT_EVENTS ? 1.5 : -0.5),
  };
}

/**
 * Returns the last saves before a restart, the crash, and the restart.
 * @param base is added to the interest of their lines
 */
export function restartEvents(index: RunIndex, restart: RunEvent, base: number): Candidate[] {
  const { node } = restart;
  const isEarlier = ({ record }: RunEvent): boolean => record.event < restart.record.event;
  const before = index.eventsOf(node).filter(isEarlier);
  const crash = index.events.findLast(
    (one) =>
      isEarlier(one) && one.notes.some((note) => note.kind === 'crash' && note.node === node),
  );
  const first = before.find(({ record }) => isNodeStart(record));
  const initial = new Set(first && index.wholeStart(first).steps.map((step) => step.join()));
  const event = index.wholeStart(restart);
  // A function that sees the same values as in the first start restores nothing.
  const restoring = index.functionsOf(
    event.steps.filter(
      (step) => index.siteOf(step).kind !== 'assignment' && !initial.has(step.join()),
    ),
  );
  const bonus = (step: Step): number => base + (restoring.has(index.functionOf(step)) ? 1 : -1);
  return [
    ...lastSaves(
      index,
      before.filter((one) => one !== crash),
      base,
    ),
    ...(crash === undefined ? [] : [{ event: { ...crash, node }, bonus: () => base }]),
    { event, bonus },
  ];
}

/**
 * Returns the last event in which each function wrote to the disk, with only that function's lines.
 */
function lastSaves(index: RunIndex, events: readonly RunEvent[], base: number): Candidate[] {
  const isSave = (step: Step): boolean =>
    index.siteOf(step).kind !== 'resume' && SAVE.test(index.siteOf(step).text);
  // An asynchronous write reaches the disk in an event that its call causes.
  const saving = new Set(
    events
      .filter((one) => hasNote(one, 'save'))
      .flatMap(({ record }) => [record.event, record.cause]),
  );
  const last = new Map<string, RunEvent>();
  for (const event of events.filter(({ record }) => saving.has(record.event))) {
    const saves = event.steps.filter(isSave);
    for (const name of index.functionsOf(saves)) last.set(name, event);
  }
  return [...groupBy([...last], ([, event]) => event).keys()]
    .toSorted((a, b) => a.record.event - b.record.event)
    .map((event) => ({
      event,
      bonus: (step) =>
        last.get(index.functionOf(step)) === event ? base + 1 + Number(isSave(step)) : -Infinity,
    }));
}
