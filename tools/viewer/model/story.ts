import { failureLine } from '../../../framework/report/failed-check.ts';
import type { View } from '../../../framework/pack/view.ts';
import { layerCallOf } from '../../../framework/definitions/recording/layer-call.ts';
import type { FaultSpan } from '../../../framework/explain/trace/fault-spans.ts';
import type { Failure } from './failure.ts';
import { REPLY } from '../../../framework/explain/trace/messages.ts';
import { faultStartedBy, lossText, OUTAGES, recordText } from './fault-text.ts';
import type { Flights } from './flights.ts';
import type { NodeHistory } from './states.ts';
import type { Operations } from './operations.ts';
import type { RunData } from './run-data.ts';

/** The kinds of line in the story, which is the summary of a run. */
export const storyKinds = [
  'violation',
  'fault',
  'repair',
  'network',
  'node',
  'state',
  'commit',
  'message',
  'probe',
  'log',
] as const;
export type StoryKind = (typeof storyKinds)[number];

/** One line of a run's summary, which describes a notable event such as a crash or an election. */
export interface StoryItem {
  readonly kind: StoryKind;
  readonly timeUs: number;
  /** The index of the trace record that this line of the summary describes. */
  readonly record: number;
  readonly who: string;
  readonly text: string;
}

/** Returns the notable events of a run, in order. */
export function storyOf(
  data: RunData,
  nodes: ReadonlyMap<string, NodeHistory>,
  operations: Operations,
  flights: Flights,
  faults: readonly FaultSpan[],
): StoryItem[] {
  const items = [
    ...recorded(data, flights, faults),
    ...stateChanges(data, nodes),
    ...violations(data, operations),
  ];
  return items.toSorted((a, b) => a.timeUs - b.timeUs || a.record - b.record);
}

/** Returns the index of the trace record of the run's violation, or undefined if it has none. */
export function violationIn(data: RunData, story: readonly StoryItem[]): number | undefined {
  const { event } = data.about.result;
  const found = story.filter(({ kind }) => kind === 'violation');
  return (found.find(({ record }) => data.event[record] === event) ?? found[0])?.record;
}

/**
 * Adds a line to a run's summary for each lost, duplicated or delayed message that is listed as a
 * cause of the run's failure.
 */
export function withMessageFaults(
  story: readonly StoryItem[],
  failure: Failure | undefined,
): readonly StoryItem[] {
  const added = (failure?.causes ?? [])
    .filter(({ isMessage }) => isMessage === true)
    .map(({ timeUs, record, text }): StoryItem => ({
      kind: 'network',
      timeUs,
      record,
      who: '',
      text,
    }));
  return added.length === 0
    ? story
    : [...story, ...added].toSorted((a, b) => a.timeUs - b.timeUs || a.record - b.record);
}

function recorded(data: RunData, flights: Flights, faults: readonly FaultSpan[]): StoryItem[] {
  const items: StoryItem[] = [];
  for (let i = 0; i < data.length; i++) {
    const sentence = data.sentenceOf(i);
    if (sentence !== '') {
      const who = data.string(data.from[i] as number);
      const timeUs = data.timeUs[i] as number;
      const isLost = flights.begunBy(i).every((flight) => flights.fateOf(flight) === 'lost');
      const text = sentence + (isLost ? lossText(data.string(data.label[i]!).endsWith(REPLY)) : '');
      items.push({ kind: 'message', timeUs, record: i, who, text });
    }
    const kind = storyKindOf(data.kindAt(i));
    if (kind === undefined) continue;
    const record = data.record(i);
    const { label, timeUs, node: who = '', text = '' } = record;
    // Every request makes such calls, so they would bury the lines that the code has printed.
    if (layerCallOf(record)?.isRoutine === true) continue;
    if (kind === 'fault' && text !== '' && faultStartedBy(faults, record) === undefined) continue;
    if (kind === 'repair') {
      const ended = faults.find(({ id, untilUs }) => id === label && untilUs === timeUs);
      // The end of a crash or a pause has its own line, in which the node restarts or resumes.
      if (ended === undefined || OUTAGES.has(ended.action.kind)) continue;
    }
    // A change of the network's profile is recorded as a fault without a description.
    const shownAs = kind === 'fault' && text === '' ? 'network' : kind;
    items.push({ kind: shownAs, timeUs, record: i, who, text: recordText(faults, record) });
  }
  return items;
}

function storyKindOf(kind: string): StoryKind | undefined {
  switch (kind) {
    case 'fault':
      return 'fault';
    case 'heal':
      return 'repair';
    case 'crash':
    case 'restart':
    case 'pause':
    case 'resume':
      return 'node';
    case 'probe':
      return 'probe';
    case 'log':
      return 'log';
    default:
      return undefined;
  }
}

function stateChanges(data: RunData, nodes: ReadonlyMap<string, NodeHistory>): StoryItem[] {
  const rules = data.about.views.flatMap((view: View) =>
    view.kind === 'fields' ? (view.story ?? []) : [],
  );
  const items: StoryItem[] = [];
  for (const { field, becomes, words, beside } of rules) {
    const found: StoryItem[] = [];
    for (const [who, { shown }] of nodes) {
      for (const [i, { record, fields, changed }] of shown.entries()) {
        if (!changed.includes(field)) continue;
        // Leave a field's initial value out of the summary, because only changes are notable.
        if (i === 0 && becomes === undefined) continue;
        const value = fields[field];
        if (becomes !== undefined ? value !== becomes : typeof value !== 'number') continue;
        const also = beside === undefined ? '' : `, ${beside.title ?? beside.name} `;
        const tail = becomes === undefined ? ` ${String(value)}` : '';
        const besides = beside === undefined ? '' : String(fields[beside.name]);
        const text = `${words}${tail}${also}${besides}`;
        const kind = becomes === undefined ? 'commit' : 'state';
        found.push({ kind, timeUs: data.timeUs[record] as number, record, who, text });
      }
    }
    items.push(...(becomes === undefined ? firstToReach(found, nodes, field) : found));
  }
  return items;
}

/**
 * Filters summary lines about a growing field such as the commit index. For each value, it keeps
 * only the line of the first node in each replica group to reach that value.
 */
function firstToReach(
  found: readonly StoryItem[],
  nodes: ReadonlyMap<string, NodeHistory>,
  field: string,
): StoryItem[] {
  // The nodes of a group share the prefix before the last dot, as in `g1.s0`.
  const highest = new Map<string, number>();
  return found
    .toSorted((a, b) => a.record - b.record)
    .filter(({ who, record }) => {
      const group = who.includes('.') ? who.slice(0, who.lastIndexOf('.')) : '';
      const value = Number(nodes.get(who)?.after(record)?.fields[field]);
      if (!(value > (highest.get(group) ?? -1))) return false;
      highest.set(group, value);
      return true;
    });
}

function violations(data: RunData, operations: Operations): StoryItem[] {
  const { result } = data.about;
  const items: StoryItem[] = [];
  const { event, reason = '' } = result;
  if (event !== undefined && reason !== '') {
    const record = Math.min(data.firstOf(event), Math.max(0, data.length - 1));
    const timeUs = data.timeUs[record] ?? data.endUs;
    items.push({ kind: 'violation', timeUs, record, who: '', text: failureLine(result) });
  }
  // Several checks may fail on the same history. List each violation at the time of the operation
  // that exposed it.
  if (event === undefined) {
    for (const { culprit, reason: why, check } of operations.blames) {
      const operation = operations.get(culprit);
      if (operation === undefined) continue;
      const timeUs = operation.untilUs;
      const record = Math.max(0, data.firstAt(timeUs + 1) - 1);
      const text = failureLine({ verdict: 'violation', check, reason: why });
      items.push({ kind: 'violation', timeUs, record, who: operation.client, text });
    }
  }
  return items;
}
