import type { TraceRecord } from '../../../sim/index.ts';
import type { FaultSpan } from '../../../framework/explain/trace/fault-spans.ts';
import type { StartedAction } from '../../../framework/explain/trace/started-action.ts';
import { localEventWords, messageName } from '../../../framework/explain/trace/event-words.ts';

/** The kinds of fault that stop a node. The node's own trace records describe their effect. */
export const OUTAGES: ReadonlySet<string> = new Set(['crash', 'crash-point', 'pause']);

/** Returns true if a fault only makes a node's timers fire early. */
export function isForcedTimeout({
  skipMs = 0,
  offsetMs = 0,
  driftPpm = 0,
}: StartedAction): boolean {
  return skipMs > 0 && offsetMs === 0 && driftPpm === 0;
}

/**
 * Returns the end of a sentence about a message that will not arrive.
 * @param receivers the nodes that miss the message, if it reaches others
 */
export function lossText(isReply: boolean, receivers?: string): string {
  return ` (${isReply ? 'reply' : 'message'}${receivers ? ` to ${receivers}` : ''} lost)`;
}

/** Describes the start of a fault. A crash point starts long before the crash that it causes. */
function startText(fault: FaultSpan): string {
  return `${fault.action.kind === 'crash-point' ? 'from now on, wait to ' : ''}${fault.text}`;
}

/** Returns the fault that a `fault` record starts, or undefined if the fault had no target. */
export function faultStartedBy(
  faults: readonly FaultSpan[],
  { label, timeUs }: TraceRecord,
): FaultSpan | undefined {
  return faults.find(({ id, fromUs }) => id === label && fromUs === timeUs);
}

/**
 * Describes a trace record for the timeline. A fault is described by what it does, because its ID,
 * such as `move-13`, means nothing to the reader.
 */
export function recordText(faults: readonly FaultSpan[], record: TraceRecord): string {
  const { kind, label, text = '', timeUs, from, to, n } = record;
  if (kind === 'fault' && text !== '') {
    const started = faultStartedBy(faults, record);
    return started === undefined ? text : startText(started);
  }
  if (kind === 'action')
    return label.endsWith(' skips') ? 'a clock skips ahead' : 'a fault starts or ends';
  if (kind === 'crash') return label.startsWith('exit') ? `crashes (${label})` : 'crashes';
  if (kind === 'restart' || kind === 'pause' || kind === 'resume') return `${kind}s`;
  if (kind === 'send') return `sends ${messageName(label)} #${n} to ${to}`;
  if ((kind === 'message' || kind === 'answer') && from !== undefined) {
    return `receives ${messageName(label)} #${n} from ${from}`;
  }
  if (kind !== 'heal') return localEventWords(record);
  const fault = faults.findLast(({ id, fromUs }) => id === label && fromUs <= timeUs);
  return `end of ${fault === undefined ? 'a fault' : `“${fault.text}”`}`;
}
