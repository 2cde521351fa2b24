/** Describes the calls between the layers of a node, and follows a cited request through them. */
import type { HistoryLine } from '../../definitions/define/history.ts';
import { partsOfSubject, subjectOfRecords } from '../../definitions/judge/subject.ts';
import {
  isUnchanged,
  itemText,
  layerCallOf,
  layerCallText,
  type LayerCall,
  type ViewedItem,
} from '../../definitions/recording/layer-call.ts';
import { callText, operationName } from '../../common/value-text.ts';
import type { TraceRecord } from '../../../sim/index.ts';
import { isEqual, isResultOf } from './differences.ts';
import {
  callTerms,
  fitting,
  isRedirect,
  RESULT_ROOM,
  soleString,
  timeText,
  type Fact,
  type Past,
} from './fact.ts';
import { mentionsIn } from './mentions.ts';

/** An event that the check cites gets a line for this many of its last calls. */
const CITED_CALLS = 2;

/** A stall shows this many of the calls that have not returned. */
const WAITING_CALLS = 2;

/** A line lists this many items of a view. */
const ITEMS_MAX = 3;

/** A longer snapshot is left out of a line that shows the restored items. */
const SNAPSHOT_MAX = 60;

/** One line: a recorded call, and the records that share its line. */
interface Step {
  readonly record: TraceRecord;
  readonly call: LayerCall;
  /** For a return, the start of the same call, and vice versa. */
  partner?: Step | undefined;
  /** For a start, the call of the layer below that it has made at once. */
  inner?: LayerCall;
}

/** Says which calls the failure is about. */
export interface CitedCalls {
  /** The operations that the check cites. */
  readonly operations: readonly HistoryLine[];
  /** The events whose calls the check cites. */
  readonly events: readonly number[];
}

/**
 * Returns the facts of the calls. A routine call has one only if it is cited, belongs to a cited
 * request or changes the cited data.
 * @param withRoutine true to return the facts of all calls
 */
export function layerCallFacts(
  past: Past,
  withRoutine: boolean,
  { operations, events }: CitedCalls = { operations: [], events: [] },
): Fact[] {
  const steps = stepsOf(past);
  const cited = new Set(
    events.flatMap((event) => {
      // The line of an operation already has the result that the calls in its event pass on.
      const hasReturned = operations.some((line) => line.event === event);
      const own = steps.filter(
        ({ record, call }) => record.event === event && !(hasReturned && call.isRoutine === true),
      );
      return own.slice(-CITED_CALLS);
    }),
  );
  const waiting = past.isStall ? waitingCalls(past, steps) : [];
  const path = pathOf(steps, new Set([...cited, ...waiting]), operations);
  const shown = steps.filter(
    (step) =>
      withRoutine ||
      step.call.isRoutine !== true ||
      path.has(step) ||
      itemsOf(past, step).some((item) => !isUnchanged(item)),
  );
  return shown
    .filter((step) => !isImplied(past, step))
    .map((step) => factOf(past, step, cited.has(step), path.has(step)));
}

function stepsOf({ records }: Past): Step[] {
  const steps: Step[] = [];
  const starts = new Map<string | undefined, Step>();
  for (const record of records) {
    const call = layerCallOf(record);
    if (call === undefined) continue;
    const last = steps.at(-1);
    const isInner =
      last?.call.isStart === true &&
      last.inner === undefined &&
      last.record.event === record.event &&
      call.id === undefined &&
      call.index === undefined &&
      call.result !== undefined;
    if (isInner) {
      last.inner = call;
      continue;
    }
    const step: Step = { record, call };
    if (call.isStart === true) starts.set(call.id, step);
    else step.partner = starts.get(call.id);
    if (step.partner !== undefined) step.partner.partner = step;
    steps.push(step);
  }
  return steps;
}

/** Returns the oldest calls that have not returned, on nodes that have not crashed since. */
function waitingCalls({ records }: Past, steps: readonly Step[]): Step[] {
  const crashes = records.filter(({ kind }) => kind === 'crash');
  const crashEvents = new Map(crashes.map(({ node, event }) => [node, event]));
  return steps
    .filter(({ call, partner }) => call.isStart === true && partner === undefined)
    .filter(({ record }) => record.event > (crashEvents.get(record.node) ?? 0))
    .slice(0, WAITING_CALLS);
}

function entryOf({ call, inner }: Step): string | undefined {
  return (inner ?? call).entry;
}

/**
 * Returns the cited steps, the other steps of their calls, and the applications of their entries.
 */
function pathOf(
  steps: readonly Step[],
  cited: ReadonlySet<Step>,
  operations: readonly HistoryLine[],
): Set<Step> {
  const calls = [...cited].flatMap((step) => [step, ...(step.partner ? [step.partner] : [])]);
  const applied = operations.flatMap((line) => steps.filter(applicationTest(line)));
  const entries = new Set([...calls, ...applied].flatMap((step) => entryOf(step) ?? []));
  const hasCall = calls.some(({ call }) => call.id !== undefined);
  const related = steps.filter(
    (step) =>
      entries.has(entryOf(step)!) &&
      (hasCall || step.call.index !== undefined || step.call.isRoutine !== true),
  );
  return new Set([...calls, ...related]);
}

/** Returns a test for the applications of requests that contain all of an operation's input. */
function applicationTest({ input, invokedUs, completedUs }: HistoryLine): (step: Step) => boolean {
  const { data } = partsOfSubject(subjectOfRecords([input]), new Set());
  // Many reads have the same input, but a write that is applied again may come at any later time.
  const endUs = data.length > 1 ? Infinity : (completedUs ?? Infinity);
  // The numbers of a request such as `['put', key, value, version]` have no names.
  const hasAll = (args: unknown): boolean =>
    data.every(
      (one) => mentionsIn([one], args).length > 0 || (Array.isArray(args) && args.includes(one[1])),
    );
  return ({ record: { timeUs }, call }) =>
    call.index !== undefined &&
    invokedUs <= timeUs &&
    timeUs <= endUs &&
    data.length > 0 &&
    hasAll(call.args) &&
    (data.length > 1 || Object.values(call.args as object).includes((input as { op: unknown }).op));
}

/** Returns the items of a step's view that the failure's subject names. */
function itemsOf({ subject }: Past, { call }: Step): ViewedItem[] {
  const { items = [] } = call;
  const isWhole = call.items !== undefined && call.hasAllKeys === true;
  const named = new Map(subject.data.map((one) => [one.join(' '), one]));
  return [...named.values()].flatMap(([kind, id]) => {
    const item = items.find((one) => one.kind === kind && one.id === id);
    return (
      item ?? (isWhole && kind === 'key' ? { kind, id, before: undefined, after: undefined } : [])
    );
  });
}

/** Returns true for a start that returns at once, and for a result that only passes on a reply. */
function isImplied({ events }: Past, { record, call, partner }: Step): boolean {
  if (call.isStart === true) return partner?.record.event === record.event;
  const { kind, payload } = events.get(record.event) ?? {};
  const isPassedOn = kind === 'answer' && Boolean(payload) && isResultOf(payload, call.result);
  return isPassedOn && call.index === undefined;
}

function factOf(past: Past, step: Step, isCited: boolean, isOnPath: boolean): Fact {
  const { record, call, partner, inner } = step;
  const { event, timeUs, node = '' } = record;
  const { name, args, result, index, isStart = false } = call;
  const named = itemsOf(past, step);
  const mentions = past.mentions([args, result, inner?.result, { index }], [node]) + named.length;
  const isPending = isStart && partner === undefined;
  const [start, end] = isStart ? [step, partner] : [partner, step];
  const values = [name, args, result ?? inner?.result, index, isStart];
  // An item that stays the same matters in a cited step and in a restore, and a status on the path.
  const shown = named.filter(
    (item) =>
      isCited ||
      index === undefined ||
      !isUnchanged(item) ||
      (isOnPath && typeof item.after === 'string'),
  );
  const remarks = [
    isPending ? (inner ? `${name} has not returned` : 'unfinished') : '',
    !isStart && partner && partner.record.event < event
      ? `called at ${timeText(partner.record.timeUs)}`
      : '',
  ];
  return {
    ...{ type: 'call', record, event, timeUs, isCited },
    name: `${name} ${isStart ? 'is called' : operationName(args)}`,
    nodes: [node],
    // The replicas that apply an entry with the same outcome can share a line.
    twinKey: index === undefined ? undefined : call,
    // A call without a result is what has stopped, so it is never part of a loop.
    ...(!isPending && { values }),
    isAboutSubject: mentions > 0,
    isAttempt: isOnPath && !isCited,
    isRedirect:
      start !== undefined &&
      end !== undefined &&
      isRedirect(past, end.call.result, end.record.timeUs - start.record.timeUs),
    isOwnCall: call.isRoutine !== true,
    changesSubject: named.some((item) => !isUnchanged(item)),
    keepsSubject: named.length > 0 && named.every(isUnchanged),
    ...(index === undefined && {
      repeats: { series: `call ${node}`, isRepeatedBy: (next) => isEqual(next.values, values) },
    }),
    terms: () => [
      ...callTerms(past, name, args, result),
      ...(inner ? callTerms(past, inner.name, inner.args, inner.result) : []),
    ],
    text: (room) => fitting(room, (left) => stepText(past, step, named, shown, left)),
    remarks: () => remarks,
  };
}

function stepText(
  past: Past,
  { call, inner }: Step,
  named: readonly ViewedItem[],
  shown: readonly ViewedItem[],
  room: number,
): string {
  const quote = (value: unknown): string => past.quote(value, room);
  const quoteShort = (value: unknown): string => past.quote(value, Math.max(room, RESULT_ROOM));
  const quoteResult = (value: unknown): string => quoteShort(soleString(value));
  const changed = (call.items ?? []).filter((item) => !isUnchanged(item));
  const items = named.length > 0 ? shown : changed;
  const texts = items.slice(0, ITEMS_MAX).map((item) => itemText(item, quoteShort));
  if (items.length > ITEMS_MAX) texts.push(`and ${items.length - ITEMS_MAX} more changes`);
  const isLong = typeof call.args === 'string' && call.args.length > SNAPSHOT_MAX;
  const own = layerCallText(
    isLong && texts.length > 0 ? { ...call, args: undefined } : call,
    // A name alone, such as `inc`, would not read as a request.
    call.index === undefined || Object.keys(call.args ?? {}).length < 2
      ? quote
      : (request) => callText(request, quoteShort),
    quoteResult,
  );
  const below = inner && `: ${layerCallText({ ...inner, args: undefined }, quoteShort)}`;
  return own + (below ?? '') + (texts.length > 0 ? `; ${texts.join(', ')}` : '');
}
