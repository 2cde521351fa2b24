/** Finds the part of a run that precedes its failure, and the data that the failure is about. */
import type { HistoryLine } from '../../definitions/define/history.ts';
import { layerCallOf, viewChangeOf } from '../../definitions/recording/layer-call.ts';
import { CHECKED_FIELDS } from '../../definitions/define/revealed.ts';
import { partsOfSubject } from '../../definitions/judge/subject.ts';
import type { StoryLine } from '../../definitions/define/verdict.ts';
import { isEvent, topicOf, Trace, type Topic, type TraceRecord } from '../../../sim/index.ts';
import { isWhole, type Past } from './fact.ts';
import { overriddenEvents } from './faults.ts';
import {
  distinctiveData,
  fieldsIn,
  itemsIn,
  mentionsIn,
  quoteWithMentions,
  relatedData,
} from './mentions.ts';
import { valueText, withoutEscapes } from '../../common/value-text.ts';
import { wholeText } from './whole-text.ts';
import type { JobReport } from '../../harness/job/job.ts';

/** The parts of a failed run that say what has happened in it. */
export type FailedRun = Pick<JobReport, 'result' | 'trace' | 'focus'> &
  Partial<Pick<JobReport, 'history' | 'checkedFields' | 'plan'>> & {
    /** True if the run's plan has been shrunk, so that each fault matters. Default: false. */
    readonly isShrunk?: boolean;
  };

/** To limit memory, messages and timers are read only from this many records before the failure. */
const RECENT_RECORDS = 200_000;
const TRANSIENT: ReadonlySet<Topic> = new Set(['network', 'timer']);

/** Returns where the recent records before `end` start, or -1. Printed lines do not count. */
export function recentStart(trace: Trace, end: number = trace.length): number {
  let left = RECENT_RECORDS;
  for (let i = end - 1; i >= left - 1; i--)
    if (trace.at(i).kind !== 'log' && --left === 0) return i;
  return -1;
}

/** Returns the records up to the failure, with the fields that its check has read. */
function recordsOf(failure: FailedRun): TraceRecord[] {
  const { result, trace, history = [], checkedFields = [] } = failure;
  const all = Trace.from(trace);
  const records: TraceRecord[] = [];
  let end = all.length;
  // A check of the history may cite operations that return after the one that fails.
  const { story = [], event: failedEvent = Infinity } = result;
  const toldUs = Math.max(-1, ...story.map(({ timeUs }) => timeUs));
  const eventOf = ({ who }: StoryLine): number =>
    history.findLast((one) => one.client === who && one.completedUs === toldUs)?.event ?? Infinity;
  const toldEvent = Math.max(...story.filter(({ timeUs }) => timeUs === toldUs).map(eventOf));
  const { event: numbers, timeUs: times } = trace.numbers;
  const isUntold = (i: number): boolean => times[i]! > toldUs || numbers[i]! > toldEvent;
  while (end > 0 && numbers[end - 1]! > failedEvent && isUntold(end - 1)) end--;
  // A check may fail long after the event that it is about.
  const { events, fields } = partsOfSubject(result.subject, new Set());
  const citedEvent = Math.max(...events);
  const citedEnd = numbers.findLastIndex((event) => event <= citedEvent) + 1;
  const stuck = result.class === 'liveness' ? [result.subject?.['client'] ?? []].flat() : [];
  const [citedStart, start] = [recentStart(all, citedEnd), recentStart(all, end)];
  for (let i = 0; i < end; i++) {
    const record = all.at(i);
    const isRecent = i >= (i < citedEnd ? citedStart : start);
    // The requests with which a stuck client has entered its loop may be much older.
    const isOfStuck =
      records.length < RECENT_RECORDS && stuck.some((id) => id === record.from || id === record.to);
    if (isRecent || isOfStuck || !TRANSIENT.has(topicOf(record.kind))) records.push(record);
  }
  const checked = checkedFields.flatMap(({ event, timeUs, node, change }): TraceRecord[] => {
    const named = Object.entries(change as object).filter(([name]) => fields.includes(name));
    if (named.length === 0 || event > numbers[end - 1]!) return [];
    const payload = Object.fromEntries(named);
    return [{ kind: 'state', label: CHECKED_FIELDS, event, cause: event, timeUs, node, payload }];
  });
  return [...records, ...checked].toSorted((a, b) => a.event - b.event);
}

export function pastOf(failure: FailedRun): Past {
  const { result, history = [], focus = {} } = failure;
  const records = recordsOf(failure);
  const citedEvent = Math.max(...partsOfSubject(result.subject, new Set()).events);
  const named = { event: result.event ?? [], ...result.subject };
  const nodes = new Set(records.map(({ node }) => node));
  const subject = partsOfSubject(named, nodes);
  const { relatedFields = [] } = focus;
  const isGuessed = subject.data.length === 0 && result.verdict === 'violation';
  const own = isGuessed
    ? itemsIn(result.reason ?? '', nodes)
    : distinctiveData(subject.data, relatedFields);
  const data = [...own, ...relatedData(records, own, relatedFields)];
  // An operation that has returned too late, or with too old a value, has not stalled.
  const hasReturned = (line: HistoryLine): boolean => line.event === citedEvent;
  // Neither has a request that a state machine has just applied without a result.
  const isApplying = (one: TraceRecord): boolean =>
    one.event === result.event &&
    layerCallOf(one)?.index !== undefined &&
    subject.nodes.includes(one.node!);
  const isStall =
    result.class === 'liveness' && !history.some(hasReturned) && !records.some(isApplying);
  const isLower = (name: string): boolean => focus.lowerLayerNames?.test(name) === true;
  const isAboutLower =
    !('layer' in named) && [...Object.keys(named), ...subject.fields].some(isLower);
  const isHidden = (name: string): boolean => !isAboutLower && isLower(name);
  const weigh = (name: string, part: unknown): number =>
    isHidden(name)
      ? -1
      : mentionsIn(data, part, name).length +
        Number(name === 'key' || subject.fields.includes(name));
  const shared = data.filter(
    ([name, value]) => typeof value === 'string' || relatedFields.includes(name),
  );
  const dataFor: Past['dataFor'] = (some) =>
    subject.nodes.length === 0 || some.some((id) => subject.nodes.includes(id!)) ? data : shared;
  return {
    records,
    events: new Map(records.filter(isEvent).map((record) => [record.event, record])),
    subject: { ...subject, data },
    isStall,
    hasStory: records.some((one) => (layerCallOf(one)?.index ?? viewChangeOf(one)) !== undefined),
    isShrunk: failure.isShrunk === true,
    overriddenEvents: overriddenEvents(records, failure.plan?.overrides),
    dataFor,
    mentions: (value, some) => mentionsIn(dataFor(some), value).length,
    operationNames: focus.operationNames ?? {},
    style: focus.timelineStyle ?? {},
    lastEvent:
      isStall || (result.story ?? []).length > 0 || subject.events.length === 0
        ? Infinity
        : Math.max(...subject.events),
    isHidden,
    quote: (value, room) =>
      withoutEscapes(
        isWhole(room)
          ? wholeText(value, weigh)
          : quoteWithMentions(data, fieldsIn(result.reason ?? ''), value, room, (own) =>
              valueText(value, own, weigh),
            ),
      ),
  };
}
