/**
 * Finds the sleep whose end has started a chain of events. One event of a native run has the steps
 * of all goroutines that ran at about the same time, so only the recorded steps can link the two.
 */
import type { TraceRecord } from '../../../../sim/index.ts';
import type { CodeSite } from '../../../../framework/definitions/recording/recording.ts';
import type { ConvertedTrace } from './convert-trace.ts';
import { findStatement, type FoundStep } from './find-step.ts';
import { WAKE_US } from './trace-builder.ts';

interface GoroutineStep extends FoundStep {
  /** The ID of the step with which the goroutine has started. */
  readonly goroutine: number | undefined;
}

/** Matches a receive from the channel of a timer or a ticker. */
const TIMER_CHANNEL = /<-\s*(time\.(After|Tick)\(|[\w.]+\.C\b)/;

/**
 * Follows the code that has continued a chain backwards, through `go` statements and channels.
 * Returns undefined unless that leads to a sleep which has ended in the chain's first event.
 * @param chain events of which each has caused the next
 */
export function sleepBefore(
  traced: ConvertedTrace,
  chain: readonly TraceRecord[],
): FoundStep | undefined {
  const { node = '', timeUs } = chain[0]!;
  const arrival = chain.slice(1).find(({ from }) => from !== undefined);
  const steps = stepsOf(traced, node, arrival?.cause ?? chain.at(-1)!.event);
  const timeOf = ({ event }: FoundStep): number => traced.trace.of(event)[0]!.timeUs;
  let step = arrival === undefined ? steps.at(-1) : senderOf(traced, steps, arrival);
  while (step !== undefined && timeOf(step) >= timeUs - WAKE_US) {
    if (isEndOfSleep(step.site)) return timeOf(step) <= timeUs + WAKE_US ? step : undefined;
    step = predecessorOf(steps, step);
  }
  return undefined;
}

function isEndOfSleep({ kind, awaits, text }: CodeSite): boolean {
  return kind === 'resume' && (awaits === 'timer' || TIMER_CHANNEL.test(text));
}

/** Returns the steps of a node up to an event. */
function stepsOf({ recording }: ConvertedTrace, node: string, last: number): GoroutineStep[] {
  const byId = new Map<number | undefined, GoroutineStep>();
  const events = recording.events.filter((one) => one.node === node && one.event <= last);
  for (const { event, steps, dependencies = [] } of events) {
    for (const [i, step] of dependencies.entries()) {
      const [site, parent] = [recording.sites[steps[i]![0]]!, byId.get(step.parent)];
      const isStart = site.kind === 'function' && (parent?.site.text.startsWith('go ') ?? true);
      const goroutine = isStart ? step.id : (parent?.goroutine ?? step.parent);
      byId.set(step.id, { ...step, event, site, goroutine });
    }
  }
  return [...byId.values()];
}

/** Returns the call that has sent a request, or the last step of the handler that has replied. */
function senderOf(
  traced: ConvertedTrace,
  steps: readonly GoroutineStep[],
  { kind, event, cause, from = '', to, n }: TraceRecord,
): GoroutineStep | undefined {
  if (kind === 'message') {
    const { stack = [] } = traced.rpcs.find(({ arrivalEvent }) => arrivalEvent === event) ?? {};
    const call = findStatement(traced, from, cause, { step: 0, stack });
    return steps.find(({ id }) => id === call?.id);
  }
  const { replyTo } = traced.trace.of(cause).find((one) => one.to === to && one.n === n) ?? {};
  const handler = steps.find((one) => one.event === replyTo && one.id === one.goroutine);
  return handler && steps.findLast(({ goroutine }) => goroutine === handler.id);
}

/** Returns the step that has started or woken a goroutine, or else its own previous step. */
function predecessorOf(
  steps: readonly GoroutineStep[],
  step: GoroutineStep,
): GoroutineStep | undefined {
  const { id, parent, goroutine, site } = step;
  if (id === goroutine) return steps.findLast((one) => one.id === parent);
  const previous = steps.findLast((one) => one.goroutine === goroutine && one.id < id);
  if (site.kind !== 'resume' || site.awaits !== undefined) return previous;
  // The step after a receive reads the value. A later send means that the receiver was waiting.
  const { reads = [] } = steps.find((one) => one.goroutine === goroutine && one.id > id) ?? {};
  const isSend = (one: GoroutineStep): boolean =>
    one.site.kind === 'wait' && one.id < id && reads.some(({ from }) => from === one.id);
  const send = steps.findLast(isSend);
  return send !== undefined && send.id > (previous?.id ?? 0) ? send : previous;
}
