/** The story of the data that a failure is about: its requests, writes, crashes and replies. */
import { groupBy } from '../group-by.ts';
import type { Candidate, Draft } from './choose-steps.ts';
import type { Step } from './recording.ts';
import { restartEvents } from './restart.ts';
import { hasNote, type RunEvent, type RunIndex } from './run-index.ts';
import { payloadText, type Datum } from './subjects.ts';

/** A story follows at most this many data, those that the fewest events mention. */
const DATA_MAX = 2;

/** The data that a story follows, and the events that mention them. */
export interface Trail {
  readonly names: readonly string[];
  readonly events: readonly RunEvent[];
  readonly isAbout: (step: Step) => boolean;
}

/** Returns undefined if no event mentions the data. */
export function trailOf(index: RunIndex, data: readonly Datum[]): Trail | undefined {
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
  return events.length === 0
    ? undefined
    : { names: followed.map(({ datum }) => datum.name), events, isAbout };
}

/**
 * Returns the events that did most with the data.
 * @param nodes the nodes that the failure is about
 * @param shown events that other stories show
 */
export function dataStory(
  index: RunIndex,
  { names, events, isAbout }: Trail,
  nodes: ReadonlySet<string | undefined>,
  count: number,
  shown: ReadonlySet<RunEvent>,
): Draft | undefined {
  const calls = index.events.filter((event) => hasNote(event, 'invocation'));
  const clients = new Set(calls.map(({ node }) => node));
  const interest = (step: Step): number =>
    Number(isAbout(step)) * (index.fieldWritten(step) === undefined ? 1 : 2);
  const chosen = distinct(index, events)
    .filter(({ event }) => !shown.has(event))
    .map((one) => ({
      one,
      worth:
        worthOf(index, one.event, isAbout) -
        Number(clients.has(one.event.node)) +
        Number(nodes.has(one.event.node)),
    }))
    .toSorted((a, b) => b.worth - a.worth)
    .slice(0, count)
    .map(({ one }): Candidate => Object.assign(one, { bonus: interest }));
  if (chosen.length === 0) return undefined;
  const own = chosen.map(({ event }) => event);
  const involved = [...own, ...shown];
  // A restart matters most between the events shown, but any since the data existed can lose it.
  const isNamed = ({ node }: RunEvent): boolean => nodes.has(node);
  const restart = [
    own.filter(isNamed),
    involved.filter(isNamed),
    [...shown, ...events].filter(isNamed),
    own,
  ]
    .map((some) => restartBetween(index, inOrder(some)))
    .find((found) => found !== undefined);
  const around =
    restart === undefined || shown.has(restart) ? [] : restartEvents(index, restart, 0);
  // The restart includes the tasks that it starts.
  const restored = new Set(around.at(-1)?.event.steps);
  const others = [...chosen, ...senderOf(index, chosen[0]!.event, involved)].filter(
    ({ event }) => !restored.has(event.steps[0]!),
  );
  const numbers = new Set(others.map(({ event }) => event.record.event));
  const candidates = [
    ...others,
    ...around
      .filter(({ event }) => !numbers.has(event.record.event))
      .map(({ event, bonus }): Candidate => ({
        event,
        bonus: (step) => bonus!(step) + Number(isAbout(step)),
      })),
  ];
  return {
    kind: 'data',
    title: `What happened to ${names.join(' and ')}`,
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
    steps.some((step) => datum.isIn(step, index.siteOf(step)) && !index.isTestCode(step)),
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
  return Math.min(writes, 2) + 3 * Math.max(0, ...event.steps.map((step) => index.rarityOf(step)));
}

/** Returns the latest restart of a node between two of that node's events in the story. */
function restartBetween(index: RunIndex, events: readonly RunEvent[]): RunEvent | undefined {
  const byNode = groupBy(events, ({ node }) => node);
  return index.events.findLast((event) => {
    const own = index.isRestart(event) ? (byNode.get(event.node) ?? []) : [];
    const [first, last] = [own[0]?.record.event ?? Infinity, own.at(-1)?.record.event ?? 0];
    return first < event.record.event && event.record.event < last;
  });
}
