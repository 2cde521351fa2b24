import pc from 'picocolors';
import { codeLines } from '../../explain/code/code-lines.ts';
import { unfoldedSteps } from '../../explain/code/fold-calls.ts';
import { errorOrigin } from '../../explain/code/error-origin.ts';
import { DependencyGraph } from '../../explain/code/graph.ts';
import type { JobReport } from '../../harness/job/job.ts';
import { wholePast } from '../../explain/questions/whole-past.ts';
import { Exchanges } from '../../explain/timeline/exchanges.ts';
import { partsOfSubject } from '../../definitions/judge/subject.ts';
import { isNodeStart } from '../../explain/trace/run-index.ts';
import { layerCallOf } from '../../definitions/recording/layer-call.ts';
import { OMITTED_ELEMENT } from '../../common/value-text.ts';
import {
  NO_RECORDING,
  type RecordedEvent,
  type Recording,
} from '../../definitions/recording/recording.ts';
import { isEvent, type Trace, type TraceRecord } from '../../../sim/index.ts';
import { toJson } from '../json.ts';
import {
  earlierWork,
  laterWork,
  messageOrigins,
  type MessageOrigin,
} from '../trace/message-origins.ts';
import { codeText, fittedExcerpt } from './explanation.ts';
import { fold } from '../fold.ts';
import { LineForm } from './lines.ts';

/** The number of lines for the statement that built a message. */
const ORIGIN_LINES = 16;

/** The number of later events that are named. */
const LATER_MAX = 4;

export const CODE_INDENT: string = ' '.repeat(8);

interface EventOptions extends Partial<Pick<JobReport, 'recording' | 'result' | 'focus'>> {
  /** Default: the events of all nodes. */
  readonly nodes?: readonly string[] | undefined;
  /** True to also show the calls that have changed and decided nothing. Default: false. */
  readonly showsAllCode?: boolean | undefined;
}

/**
 * Formats a range of events with all of their notes, their full payloads and their code. A single
 * event also has the statements that built the message that it handles, and a later reply.
 */
export function eventLines(
  trace: Trace,
  first: number,
  last: number,
  width: number,
  { recording = NO_RECORDING, result, focus, nodes, showsAllCode = false }: EventOptions = {},
): string[] {
  const records = eventRecords(trace, first, last, nodes);
  if (records.length === 0 && nodes !== undefined)
    return [`None of these events involves ${nodes.join(' or ')}.`];
  const exchanges = new Exchanges(wholePast(trace));
  const earlier = first === last ? earlierWork(exchanges, recording, first) : [];
  const later = first === last ? laterWork(trace, first) : [];
  const origins =
    first === last ? messageOrigins(exchanges, recording, first, focus?.lowerLayerNames) : [];
  const form = new LineForm(records, width, exchanges.messages);
  // A check that fails on a reply may have found a bug of its sender, so all of that code is shown.
  const handled = origins.find(
    ({ isHandledReply }) => isHandledReply && hasFailedIn(result, first),
  );
  const deciding = handled?.excerpt!.event.event;
  const numbers = new Set([...records.map(({ event }) => event), ...earlier, deciding]);
  const whole = recording.events.filter(({ event }) => numbers.has(event));
  const ending = endingSteps(trace, recording, result);
  const events = whole.map((one) => {
    const isStart = trace.of(one.event).some(isNodeStart);
    return showsAllCode ? one : { ...one, steps: unfoldedSteps(recording, one, isStart, ending) };
  });
  const shown = { ...recording, events };
  const folded = [
    ...(events.some(({ steps }, i) => steps.length < whole[i]!.steps.length)
      ? ['the calls that were left out']
      : []),
    ...(recording.foldedLayer === undefined ? [] : [`the reference ${recording.foldedLayer}`]),
  ];
  return [
    form.header(),
    ...records.flatMap((record) => [
      ...form.rows(record),
      ...more(record, width),
      ...(isEvent(record) ? code(shown, record.event, width) : []),
    ]),
    ...earlier.flatMap((event) => [
      '',
      `This continues event ${event}, which ran this code:`,
      ...code(shown, event, width),
    ]),
    ...(later.length === 0 ? [] : ['', ...fold(continuationText(later), width)]),
    ...origins.flatMap((one) =>
      one === handled
        ? [
            '',
            ...fold(`${one.text} This code of event ${deciding} decided it:`, width),
            ...code(shown, deciding!, width),
          ]
        : originLines(one, width),
    ),
    ...(folded.length === 0 ? [] : ['', pc.dim(`--more adds ${folded.join(', and ')}.`)]),
  ];
}

function originLines({ text, excerpt }: MessageOrigin, width: number): string[] {
  const lines = excerpt === undefined ? [] : fittedExcerpt(excerpt, width, ORIGIN_LINES);
  return ['', ...fold(text, width), ...lines];
}

/** Returns true if a check has failed in an event, or is about it. */
function hasFailedIn(result: EventOptions['result'], event: number): boolean {
  if (result?.verdict !== 'violation' || result.class === 'liveness') return false;
  return [result.event, ...partsOfSubject(result.subject, new Set()).events].includes(event);
}

/** Says in which events the tasks run that an event has started or woken. */
function continuationText(later: readonly TraceRecord[]): string {
  const shown = later.slice(0, LATER_MAX).map((one) => `event ${one.event}`);
  const rest = later.length > LATER_MAX ? `, and ${later.length - LATER_MAX} more` : '';
  return `${later[0]!.node} continues this work in ${shown.join(', ')}${rest}.`;
}

/** Returns the IDs of the steps at which a run's check has failed or its error has started. */
function endingSteps(trace: Trace, recording: Recording, result: EventOptions['result']): number[] {
  const origin =
    result?.verdict === 'crash'
      ? errorOrigin(new DependencyGraph(trace, recording, result.event), result)
      : undefined;
  return [origin?.step.id, recording.failedStep, recording.rejectedStep].filter(
    (id) => id !== undefined,
  );
}

function code(recording: Recording, event: number, width: number): string[] {
  const own = recording.events.filter((recorded) => recorded.event === event);
  if (own.length === 0 && event <= (recording.droppedUntil ?? 0)) {
    return [pc.yellow(`${CODE_INDENT}To limit memory, the code of this event was not kept.`)];
  }
  return own.flatMap((one) => recordedLines(recording, one, width));
}

/** Formats the steps of an event, one row for each execution of a line. */
export function recordedLines(
  recording: Recording,
  { steps, omitted }: RecordedEvent,
  width: number,
): string[] {
  return [
    ...codeText(codeLines(recording, steps), CODE_INDENT, width),
    ...(omitted ? [pc.yellow(`${CODE_INDENT}${omitted} steps in the middle were not kept.`)] : []),
  ];
}

/** Returns the records of a range of events, or of those events in it that involve some nodes. */
export function eventRecords(
  trace: Trace,
  first: number,
  last: number,
  nodes?: readonly string[],
): TraceRecord[] {
  const records = [...trace].filter(({ event }) => event >= first && event <= last);
  if (nodes === undefined) return records;
  const own = records.filter(({ node, from }) => nodes.some((id) => id === node || id === from));
  const events = new Set(own.map(({ event }) => event));
  return records.filter(({ event }) => events.has(event));
}

/** Formats the details below a record: the event's cause, and the payload as JSON. */
function more(record: TraceRecord, width: number): string[] {
  const { event, cause } = record;
  const call = layerCallOf(record);
  const payload = call === undefined ? record.payload : { args: call.args, result: call.result };
  const details = [
    ...(cause === event
      ? []
      : [cause === 0 ? 'scheduled during setup' : `caused by event ${cause}`]),
    ...(payload === undefined ? [] : [payloadText(payload)]),
  ];
  return details.flatMap((text) => fold(text, width - 8).map((line) => pc.dim(`        ${line}`)));
}

/** Formats a payload as JSON, with a count in place of the elements that were not recorded. */
function payloadText(payload: unknown): string {
  const element = `,${toJson(OMITTED_ELEMENT)}`;
  return toJson(payload).replaceAll(
    new RegExp(`(?:${element}){2,}(?=])`, 'g'),
    (omitted) => `,… ${omitted.length / element.length} more`,
  );
}
