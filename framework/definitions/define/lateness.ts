/** Passes the due time of a client's next operation from its workload to the history. */

const latenessMs = new WeakMap<object, number>();

/**
 * Notes how long a client's next operation is overdue. A duration, unlike a time, means nearly the
 * same on a clock that drifts.
 * @param client the object that the client then passes to `t.record`
 */
export function noteLateness(client: object, ms: number): void {
  latenessMs.set(client, Math.max(0, ms));
}

/** Returns the time at which the operation that a client starts now was due, in µs, if any. */
export function takeDueUs(client: object, nowUs: number): number | undefined {
  const ms = latenessMs.get(client);
  latenessMs.delete(client);
  return ms === undefined ? undefined : Math.max(0, nowUs - Math.round(1000 * ms));
}
