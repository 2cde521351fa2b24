/** The story of the data that a failure is about: its requests, writes, crashes and replies. */
import { groupBy } from '../group-by.ts';
import type { Candidate, Draft } from './choose-steps.ts';
import type { Step } from './recording.ts';
import { hasNote, isNodeStart, type RunEvent, type RunIndex } from './run-index.ts';
import { payloadText, type Datum } from './subjects.ts';

/** A story follows at most this many data, those that the fewest events mention. */
const DATA_MAX = 2;

/** Returns the events that did most with the data, or undefined if none mentions them. */
export function dataStory(
  index: RunIndex,
  data: readonly Datum[],
  count: number,
  shown: ReadonlySet<RunEvent>,
): Draft | undefined {
  const followed = data
    .map((datum) => ({ datum, events: mentions(index, datum) }))
    .filter(({ events }) => events.length > 0)
    .toSorted((a, b) => a.events.length - b.events.length)
    .filter(
      ({ events }, i, [rarest]) => i < DATA_MAX && events.length <= 10 * rarest!.events.length,
    );
  const isAbout = (step: Step): boolean =>
    followed.some(({ datum }) => datum.isIn(step, index.siteOf(step)));
  const events = inOrder([...new Set(followed.flatMap((one) => one.events))]);
  const calls = index.events.filter((event) => hasNote(event, 'invocation'));
  const clients = new Set(calls.map(({ node }) => node));
  const chosen = distinct(index, events)
    .filter(({ event }) => !shown.has(event))
    .map((one) => ({
      one,
      worth: worthOf(index, one.event, isAbout) - Number(clients.has(one.event.node)),
    }))
    .toSorted((a, b) => b.worth - a.worth)
    .slice(0, count)
    .map(({ one }): Candidate => Object.assign(one, { bonus: (s: Step) => Number(isAbout(s)) }));
  if (chosen.length === 0) return undefined;
  const own = chosen.map(({ event }) => event);
  const involved = [...own, ...shown];
  // A restart matters most between the events shown, but any since the data existed can lose it.
  const nodes = new Set([...shown].map(({ node }) => node));
  const restarts = [own, involved, [...shown, ...events.filter(({ node }) => nodes.has(node))]]
    .map((some) => restartsBetween(index, inOrder(some)))
    .find((found) => found.length > 0);
  const candidates = [
    ...chosen,
    ...senderOf(index, chosen[0]!.event, involved),
    ...(restarts ?? []),
  ];
  return {
    kind: 'data',
    title: `What happened to ${followed.map(({ datum }) => datum.name).join(' and ')}`,
    candidates: candidates.toSorted((a, b) => a.event.record.event - b.event.record.event),
  };
}

/** Returns the event on another node whose code sent the message that an event received. */
function senderOf(index: RunIndex, receiver: RunEvent, known: readonly RunEvent[]): Candidate[] {
  const { from } = receiver.record;
  if (from === undefined) return [];
  for (const event of index.causesOf(receiver)) {
    if (event.node !== from || event.steps.length === 0) continue;
    return known.includes(event) ? [] : [{ event, bonus: () => -0.5 }];
  }
  return [];
}

function inOrder(events: readonly RunEvent[]): RunEvent[] {
  return events.toSorted((a, b) => a.record.event - b.record.event);
}

/** Returns the events whose code mentions a datum or, failing that, whose payloads do. */
function mentions(index: RunIndex, datum: Datum): RunEvent[] {
  const inCode = index.events.filter(({ steps }) =>
    steps.some((step) => datum.isIn(step, index.siteOf(step))),
  );
  if (inCode.length > 0) return inCode;
  return index.events.filter((event) => datum.isInPayload(payloadText(event)));
}

/**
 * Merges the events in which several nodes did the same. If one node did it more than once, its
 * first and last time stay apart, because doing something twice is a common bug.
 */
function distinct(index: RunIndex, events: readonly RunEvent[]): Candidate[] {
  return [...groupBy(events, (event) => index.pathOf(event)).values()].flatMap((same) => {
    const byNode = groupBy(same, ({ node }) => node);
    const [own] = [...byNode.values()].toSorted((a, b) => b.length - a.length);
    const others = [...byNode.keys()].flatMap((node) =>
      node === own![0]!.node ? [] : (node ?? []),
    );
    const [first, last] = [own![0]!, own!.at(-1)!];
    return first === last
      ? [{ event: first, others }]
      : [{ event: first, others }, { event: last }];
  });
}

/** An event is worth more if it wrote the data, and if its path through the code is rare. */
function worthOf(index: RunIndex, event: RunEvent, isAbout: (step: Step) => boolean): number {
  const writes = event.steps.filter((step) => index.fieldWritten(step) && isAbout(step)).length;
  const rarest = Math.min(index.events.length, ...event.steps.map((step) => index.countOf(step)));
  const rarity = 1 - Math.log(rarest) / Math.log(index.events.length + 1);
  return Math.min(writes, 2) + 3 * rarity;
}

/** Returns the latest restart of a node between two of that node's events in the story. */
function restartsBetween(index: RunIndex, events: readonly RunEvent[]): Candidate[] {
  const byNode = groupBy(events, ({ node }) => node);
  const restart = index.events.findLast(({ record, node }) => {
    const own = isNodeStart(record) ? (byNode.get(node) ?? []) : [];
    const [first, last] = [own[0]?.record.event ?? Infinity, own.at(-1)?.record.event ?? 0];
    return first < record.event && record.event < last;
  });
  if (restart === undefined || events.includes(restart)) return [];
  const crash = index.events.findLast(
    (event) =>
      event.record.event < restart.record.event &&
      hasNote(event, 'crash') &&
      event.notes.some(({ kind, node }) => kind === 'crash' && node === restart.node),
  );
  const crashes = crash === undefined || events.includes(crash) ? [] : [crash];
  return [
    ...crashes.map((event) => ({ event: { ...event, node: restart.node } })),
    { event: index.wholeStart(restart), bonus: () => -0.5 },
  ];
}
