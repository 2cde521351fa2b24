/** Adapts the timeouts of calls to a slow network; see `CallOptions.backsOff`. */

/** A call whose timeout can grow. All times are in µs. */
export interface TimedCall {
  readonly backoff: Backoff;
  readonly sentUs: number;
  readonly timeoutUs: number;
}

/** The timeout that one node has learned for one method. */
export class Backoff {
  /** The timeout that recent replies have needed, or 0 if the caller's has always sufficed. */
  private neededUs = 0;
  /** The first late reply since the last one that was in time. */
  private late: { readonly arrivedUs: number; readonly tookUs: number } | undefined;

  /** Starts a call for which the caller has chosen the timeout `chosenUs`. */
  start(sentUs: number, chosenUs: number): TimedCall {
    return { backoff: this, sentUs, timeoutUs: Math.max(chosenUs, this.neededUs) };
  }

  /**
   * Learns from the arrival of a reply. A link that was blocked once releases many late replies, so
   * the timeout grows only if a call that started after a late reply is late too.
   */
  onReply({ sentUs, timeoutUs }: TimedCall, arrivedUs: number): void {
    const { late, neededUs } = this;
    const tookUs = arrivedUs - sentUs;
    if (tookUs < timeoutUs) {
      this.late = undefined;
      if (2 * tookUs < neededUs) this.neededUs -= Math.ceil((neededUs - 2 * tookUs) / 4);
    } else if (late === undefined || sentUs >= late.arrivedUs) {
      this.neededUs = Math.max(neededUs, 2 * Math.min(tookUs, late?.tookUs ?? 0));
      this.late = { arrivedUs, tookUs };
    }
  }
}

/** The learned timeouts of each incarnation, by method. */
const backoffs = new WeakMap<object, Map<string, Backoff>>();

export function backoffOf(caller: object, method: string): Backoff {
  if (!backoffs.has(caller)) backoffs.set(caller, new Map());
  const byMethod = backoffs.get(caller)!;
  if (!byMethod.has(method)) byMethod.set(method, new Backoff());
  return byMethod.get(method)!;
}
