/** Describes the faults, crashes and disk errors of a run. */
import { byName } from '../../common/lists.ts';
import type { MessageOverride, TraceRecord } from '../../../sim/index.ts';
import { crashPlaceText } from '../trace/crash-place.ts';
import { faultSpans, type FaultSpan } from '../trace/fault-spans.ts';
import { diskLossText } from './disk-losses.ts';
import { timeText, type Fact, type Past } from './fact.ts';

/** @param crashEvents the event in which each crash point has fired, by the fault's ID */
export function faultFacts(
  { records }: Past,
  crashEvents: ReadonlyMap<string, number> = new Map(),
): Fact[] {
  const spans = faultSpans(records);
  const starts = records.filter(({ kind }) => kind === 'fault');
  const lasting = spans
    .filter(({ action }) => !action.kind.startsWith('crash'))
    .filter((span) => !isWithoutEffect(span, records))
    .map(({ id, text, fromUs, untilUs, action, nodes }) => {
      const start = starts.find(({ label, timeUs }) => label === id && timeUs === fromUs)!;
      if (action.kind === 'reset') return faultAt(start, resetText(start, nodes, records) ?? text);
      const end = untilUs === Infinity ? '' : `, until ${timeText(untilUs)}`;
      return faultAt(start, (action.kind === 'partition' ? withSortedSides(text) : text) + end);
    });
  const calls = records.filter(isFaultedCall);
  const described = new Set(calls.map(({ event }) => event));
  const errors = records.flatMap((record) => {
    const { kind, node, label, payload } = record;
    const { call, file } = (kind === 'save' ? (payload ?? {}) : {}) as {
      call?: string;
      file?: string;
    };
    return call === undefined || described.has(record.event)
      ? []
      : [faultAt(record, `${call} of ${file} fails on ${node} with ${label}`)];
  });
  const exits = records
    .filter(isExit)
    .map((record) => ({ ...faultAt(record, record.text!), nodes: [record.node!] }));
  const crashes = crashFacts(records, crashEvents);
  const losses = records.flatMap((record) => {
    const text = isHalfOpen(record) ? record.text : diskLossText(record);
    return text === undefined ? [] : faultAt(record, text);
  });
  return [...lasting, ...crashes, ...losses, ...exits, ...errors, ...calls.map(callFact)];
}

/** Sorts the nodes on each side of a partition, which a generator lists in a random order. */
function withSortedSides(text: string): string {
  const [, list, rest = ''] = /^partition ([^,(]*?)((?:,| \().*)?$/.exec(text) ?? [];
  const sides = list?.split(' | ').map((side) => side.split(' ').toSorted(byName).join(' '));
  return sides === undefined ? text : `partition ${sides.join(' | ')}${rest}`;
}

/** See {@link Past.overriddenEvents}. */
export function overriddenEvents(
  records: readonly TraceRecord[],
  overrides: readonly MessageOverride[] = [],
): Set<number> {
  const names = new Set(overrides.map(({ link, type, n }) => `${link} ${type} ${n}`));
  const own = records.filter(
    ({ from, to, label, n }) => names.size > 0 && names.has(`${from}>${to} ${label} ${n}`),
  );
  return new Set(
    own.flatMap(({ kind, event, replyTo = [] }) => (kind === 'send' ? replyTo : event)),
  );
}

/** A partition that is shorter than this many µs seems to last no time in a report. */
const INSTANT_US = 1000;

/** The kinds of record with which a fault starts or ends. */
export const FAULT_KINDS: ReadonlySet<string> = new Set(['fault', 'heal', 'crash', 'restart']);

/**
 * Returns true for a partition that a test only passes through while it starts servers or
 * rearranges links. A partition that a script injects on its own counts, however brief it is.
 */
export function isWithoutEffect(
  { id, action, fromUs, untilUs }: FaultSpan,
  records: readonly TraceRecord[],
): boolean {
  const isOfLinks = action.kind === 'partition' || action.kind === 'cut';
  if (!isOfLinks || untilUs - fromUs >= INSTANT_US) return false;
  const during = records.filter(({ timeUs }) => fromUs <= timeUs && timeUs <= untilUs);
  if (during.some(({ kind }) => kind === 'lost')) return false;
  // An action without an ID was not injected, but derived from the links of a Go test.
  return (
    !('id' in action) || during.some(({ kind, label }) => FAULT_KINDS.has(kind) && label !== id)
  );
}

/** Returns true for the record of a Node.js program's call that a fault has hit. */
export function isFaultedCall({ kind, label }: TraceRecord): boolean {
  return kind === 'log' && label === 'faulted call';
}

/** Returns true for the record of a TCP connection whose other end has crashed unnoticed. */
export function isHalfOpen({ kind, label }: TraceRecord): boolean {
  return kind === 'log' && label === 'half open';
}

/** Returns true for the record of a process that has ended itself while its node stays up. */
export function isExit({ kind, label }: TraceRecord): boolean {
  return kind === 'log' && label === 'exit';
}

function callFact(record: TraceRecord): Fact {
  return faultAt(record, `on ${record.node}, ${record.text}`);
}

/** Names both ends of the connections that a fault has reset. Undefined if it hit none at once. */
function resetText(
  start: TraceRecord,
  nodes: ReadonlySet<string>,
  records: readonly TraceRecord[],
): string | undefined {
  const ends = records
    .filter(
      ({ kind, label, timeUs }) =>
        kind === 'send' && label === 'tcp.reset' && timeUs === start.timeUs,
    )
    .filter(({ event, from = '' }) => event > start.event && nodes.has(from))
    .map(({ from, to }) => `${from} and ${to}`);
  return ends.length === 0 ? undefined : `reset the connection between ${ends.join(', ')}`;
}

/** Returns the nodes whose disk a fault's record wipes. */
export function wipedBy({ kind, payload }: TraceRecord): string[] {
  const { wipe, node = [] } = (kind === 'fault' ? (payload ?? {}) : {}) as {
    wipe?: boolean;
    node?: string | string[];
  };
  return wipe === true ? [node].flat() : [];
}

function faultAt(record: TraceRecord, text: string): Fact {
  const { event, timeUs } = record;
  const isEffect = record.kind !== 'fault' && record.label !== 'crash';
  return { type: 'fault', record, event, timeUs, isEffect, nodes: [], text: () => text };
}

/** Returns one fact for the nodes that crash at the same time, and restart at the same time. */
function crashFacts(
  records: readonly TraceRecord[],
  crashEvents: ReadonlyMap<string, number>,
): Fact[] {
  const faultIds = new Map([...crashEvents].map(([id, event]) => [event, id]));
  const lives = records.filter(({ kind }) => kind === 'crash' || kind === 'restart');
  const wipes = new Set(records.flatMap((one) => wipedBy(one).map((id) => `${id} ${one.event}`)));
  const crashes = lives.flatMap((crash, i) => {
    if (crash.kind !== 'crash') return [];
    const restart = lives.find(({ node }, at) => at > i && node === crash.node);
    const wipe = wipes.has(`${crash.node} ${crash.event}`) ? ' and wipe the disk' : '';
    const end = restart === undefined ? '' : `, restart at ${timeText(restart.timeUs)}`;
    const id = faultIds.get(crash.event);
    const place = id === undefined ? '' : ` ${crashPlaceText(records, crash, id)}`;
    return [{ crash, end: place + wipe + end }];
  });
  const groups = Map.groupBy(crashes, ({ crash, end }) => `${crash.timeUs} ${crash.label} ${end}`);
  return [...groups.values()].map((group) => {
    const { crash, end } = group[0]!;
    // A node that restarts at once can crash again at the same time.
    const nodes = [...new Set(group.map((one) => one.crash.node!))];
    // A process that an uncaught error has ended is listed under its own name, and not as a fault.
    const isInjected = crash.label === 'crash';
    const text = `${isInjected ? `crash ${nodes.join(' ')}` : crash.label}${end}`;
    return { ...faultAt(crash, text), nodes: isInjected ? [] : nodes, crashed: nodes };
  });
}
