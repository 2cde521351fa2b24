import type { Trace, TraceRecord } from '../../../sim/index.ts';
import { causesOf, type EventWithNotes } from '../trace/event-groups.ts';
import { faultSpans, type FaultSpan } from '../../explain/trace/fault-spans.ts';
import { milliseconds } from './gutter.ts';
import { Messages } from '../../explain/trace/messages.ts';
import { LineForm } from './lines.ts';
import { counted } from './run.ts';
import { wordsOf } from '../../explain/trace/words.ts';
import { isPlainWakeUp, stepOf } from '../trace/why-steps.ts';

/** Number of causes to show by default, counting back from the event. */
const NEAREST = 24;

export interface WhyOptions {
  /** Maximum line width in columns, at least 60. */
  readonly width: number;
  /** Whether to show the whole chain, including every wake-up. */
  readonly isComplete?: boolean | undefined;
  /** The command or option to suggest for seeing the whole chain. Default: `--all`. */
  readonly toComplete?: string | undefined;
  /** The nodes whose causes to show. The other causes are only counted. Default: all nodes. */
  readonly nodes?: readonly string[] | undefined;
}

/** One element of the explanation: an event, a summary of several events, or a fault. */
type Piece =
  | { readonly kind: 'step'; readonly records: readonly TraceRecord[] }
  | { readonly kind: 'folded'; readonly text: string }
  | { readonly kind: 'fault'; readonly span: FaultSpan };

/**
 * Explains why an event happened. It lists the chain of causes back to a timer, a fault or the
 * start of the run, with the sending of each message and the faults that were active.
 */
export function whyLines(trace: Trace, event: number, options: WhyOptions): string[] {
  const { isComplete = false, toComplete = '--all', width, nodes } = options;
  const all = causesOf(trace, event);
  const selected = causesOn(all, nodes);
  const isWhole = isComplete || selected.length <= NEAREST;
  const chain = isWhole ? all : all.slice(all.indexOf(selected.at(-NEAREST)!));
  const messages = new Messages(trace);
  const steps = stepsOf(chain, new Set(selected), messages, isComplete);
  const records = steps.flatMap((piece) => (piece.kind === 'step' ? piece.records : []));
  const form = new LineForm(records, width, messages);
  const left = all.slice(0, all.length - chain.length);
  const lines = [form.header(), ...earlier(left, toComplete).flatMap((text) => form.remark(text))];
  for (const piece of withFaults(steps, faultSpans(trace))) {
    if (piece.kind === 'step') lines.push(...piece.records.flatMap((record) => form.rows(record)));
    else if (piece.kind === 'fault') lines.push(...form.rule(spanText(piece.span)));
    else lines.push(...form.remark(piece.text));
  }
  return lines;
}

/** Narrows a chain to some nodes. Its last event stays, and so do those of no node, like faults. */
export function causesOn(
  chain: readonly EventWithNotes[],
  nodes: readonly string[] | undefined,
): EventWithNotes[] {
  return chain.filter(
    ({ event: { node } }, i) =>
      nodes === undefined || node === undefined || nodes.includes(node) || i === chain.length - 1,
  );
}

/** Summarizes the omitted causes before the first event that is shown. */
function earlier(left: readonly EventWithNotes[], toComplete: string): string[] {
  const [first] = left;
  if (first === undefined) return [];
  const { event, node = 'the world', timeUs } = first.event;
  const origin = `${node}: ${wordsOf(first.event)} at ${milliseconds(timeUs)} ms`;
  const count = left.length === 1 ? '1 earlier cause' : `${left.length} earlier causes`;
  return [`... ${count}, back to event ${event} (${origin}); ${toComplete} shows them`];
}

/**
 * Converts a chain of causes to the pieces of an explanation. Consecutive wake-ups of one node are
 * merged into one piece, unless `isComplete` is true. Events that are not selected are counted.
 */
function stepsOf(
  chain: readonly EventWithNotes[],
  selected: ReadonlySet<EventWithNotes>,
  messages: Messages,
  isComplete: boolean,
): Piece[] {
  const pieces: Piece[] = [];
  for (let i = 0; i < chain.length;) {
    if (!selected.has(chain[i]!)) {
      const others: (string | undefined)[] = [];
      while (!selected.has(chain[i]!)) others.push(chain[i++]!.event.node);
      const text = `... ${counted(others.length, 'event')} on ${[...new Set(others)].join(', ')}`;
      pieces.push({ kind: 'folded', text });
      continue;
    }
    const { node } = (chain[i] as EventWithNotes).event;
    const last = isComplete ? i : chain.length;
    let end = i;
    while (end < last && isPlainWakeUp(chain, end) && chain[end]?.event.node === node) end++;
    if (end - i >= 2) {
      pieces.push({ kind: 'folded', text: `${end - i} wake-ups of ${node}` });
      i = end;
    } else {
      pieces.push({ kind: 'step', records: stepOf(chain, i, messages) });
      i++;
    }
  }
  return pieces;
}

/** Inserts each fault before the first step that it may have affected. */
function withFaults(steps: readonly Piece[], spans: readonly FaultSpan[]): Piece[] {
  const pieces: Piece[] = [];
  const known = new Set<FaultSpan>();
  let sinceUs = Infinity;
  for (const step of steps) {
    const records = step.kind === 'step' ? step.records : [];
    for (const span of spans) {
      if (known.has(span)) continue;
      // A fault that starts in this event is already shown by the event's own records.
      const startsHere = records.some(({ kind, label }) => kind === 'fault' && label === span.id);
      if (!startsHere && !records.some((record) => touches(span, record, sinceUs))) continue;
      known.add(span);
      if (!startsHere) pieces.push({ kind: 'fault', span });
    }
    sinceUs = records.at(-1)?.timeUs ?? sinceUs;
    pieces.push(step);
  }
  return pieces;
}

/** Returns true if a fault was active since the previous step and names a node of this record. */
function touches(span: FaultSpan, record: TraceRecord, sinceUs: number): boolean {
  const { node, from, to, timeUs } = record;
  const isThen = span.fromUs <= timeUs && span.untilUs >= Math.min(sinceUs, timeUs);
  return isThen && [node, from, to].some((id) => id !== undefined && span.nodes.has(id));
}

function spanText({ id, text, fromUs, untilUs }: FaultSpan): string {
  const end = untilUs === Infinity ? 'the end' : `${milliseconds(untilUs)} ms`;
  return `${id}: ${text}, from ${milliseconds(fromUs)} to ${end}`;
}
