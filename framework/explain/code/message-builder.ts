/** Finds the statement that built a message of the trace. */
import type { TraceRecord } from '../../../sim/index.ts';
import type { CitedMessage, MessageId } from '../../definitions/define/diagnosis.ts';
import { captureValue } from '../../common/value-text.ts';
import { REPLY } from '../trace/messages.ts';
import type { CitedStep } from './excerpts.ts';
import type { DependencyGraph, GraphStep } from './graph.ts';
import { originIn } from './judged-result.ts';

/**
 * Returns undefined unless the recording links a step to the message.
 * @param name the words for the message in the heading. Default: `the reply` or `the message`
 */
export function messageBuilder(
  graph: DependencyGraph,
  send: TraceRecord,
  name?: string,
): CitedStep | undefined {
  return send.label.endsWith(REPLY)
    ? replyBuilder(graph, send, name ?? 'the reply')
    : requestBuilder(graph, send, name ?? 'the message');
}

/** Returns the statement that built a message which a finding is about. */
export function citedBuilder(graph: DependencyGraph, message: CitedMessage): CitedStep | undefined {
  const { notes = [] } = graph.index.at(message.event) ?? {};
  const send = notes.find((note) => note.kind === 'send' && isSameMessage(note, message));
  return send && messageBuilder(graph, send, message.name);
}

function isSameMessage(a: MessageId, b: MessageId): boolean {
  return a.event === b.event && a.to === b.to && a.label === b.label && a.n === b.n;
}

/** One event can send equal replies to several requests, so the request's own calls come first. */
function replyBuilder(
  graph: DependencyGraph,
  send: TraceRecord,
  name: string,
): CitedStep | undefined {
  const { event, replyTo, payload } = send;
  const steps = graph.stepsOf(graph.index.at(event));
  const own = steps.filter(({ parent }) => graph.step(parent)?.event.record.event === replyTo);
  const step =
    endOfGoHandler(graph, send) ??
    originIn(graph, own.length > 0 ? own : steps, payload, 'reply')?.step;
  return step && { step, remark: `produced ${name}` };
}

/** Returns the `return` of a handler in Go, or else its last write to the reply's parameter. */
function endOfGoHandler(graph: DependencyGraph, send: TraceRecord): GraphStep | undefined {
  const method = `.${send.label.slice(0, -REPLY.length)}`;
  const entry = graph
    .stepsOf(graph.index.at(send.replyTo ?? -1))
    .find(({ site }) => site.kind === 'function' && site.within.endsWith(method));
  if (entry === undefined || !isGo(graph, entry)) return undefined;
  const reply = `${entry.writes.at(-1)?.name}.`;
  return graph
    .siblingsOf(entry)
    .findLast(
      ({ site, writes }) =>
        site.kind === 'return' || writes.some(({ name }) => name.startsWith(reply)),
    );
}

function isGo({ recording }: DependencyGraph, { site }: GraphStep): boolean {
  return recording.files[site.file]!.path.endsWith('.go');
}

/** Follows the content of a request from the call that has sent it back to its first statement. */
function requestBuilder(
  graph: DependencyGraph,
  send: TraceRecord,
  name: string,
): CitedStep | undefined {
  const { sends } = graph.recording;
  const call = graph.step(sends?.find((one) => isSameMessage(one, send))?.step);
  if (call === undefined) return undefined;
  // Go writes a struct with other names than the trace, but a call passes it before its reply.
  const text = isGo(graph, call)
    ? call.reads.find(({ kind }) => kind === 'object')?.value
    : captureValue(send.payload).text;
  for (let step = call; ;) {
    const copied = step.reads.find(({ value }) => value === text);
    const source = copied && graph.sourceOf(step, copied);
    if (source === undefined || source.order >= step.order || source.event.node !== send.from)
      return {
        step,
        remark: `${step === call || step.site.kind === 'call' ? 'sent' : 'built'} ${name}`,
      };
    step = source;
  }
}
