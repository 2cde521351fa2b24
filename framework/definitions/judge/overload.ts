/** A device whose queue is longer than the timeout of the calls to its node. */
export interface Overload {
  readonly node: string;
  readonly device: 'CPU' | 'disk' | 'network card';
  /** The time for which work waits in the queue, in ms. */
  readonly queueMs: number;
  /** The time at which the queue had that length, in ms. */
  readonly atMs: number;
  /** The number of calls to the node that have timed out while a queue was longer than that. */
  readonly calls: number;
  /** The longest time for which one of those calls waited, in ms. */
  readonly timeoutMs: number;
}

/** Describes an overload, for the note of a failure and for a pass. */
export function overloadText({ node, device, queueMs, atMs, calls, timeoutMs }: Overload): string {
  const timedOut =
    calls === 1
      ? `1 call to ${node} timed out after`
      : `${calls} calls to ${node} timed out after at most`;
  return (
    `the queue for the ${device} of ${node} was ${seconds(queueMs)} long at ${seconds(atMs)}, ` +
    `and ${timedOut} ${seconds(timeoutMs)}`
  );
}

function seconds(ms: number): string {
  return `${Number((ms / 1000).toFixed(ms < 100 ? 6 : 3))} s`;
}
