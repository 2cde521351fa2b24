/** Lets a request with {@link CallOptions.waitsForStart} wait for a node that is still starting. */
import { eventLabel } from '../kernel/event.ts';
import type { Call, Request } from './call.ts';
import type { Network } from './network.ts';

/** The longest time for which a request waits, from when it was sent. */
const MAX_WAIT_US = 5_000_000;

/** The interval at which a waiting request looks for the node's handlers. */
const POLL_US = 5000;

const WAIT = eventLabel('wait for start');
const TIME_OUT = eventLabel('time-out');

/**
 * Delivers a request again later if its receiver serves nothing yet. Returns false if the request
 * does not wait.
 * @param expire fails a call at its timeout, which starts again with each wait
 */
export function waitForStart(
  network: Network,
  request: Request,
  expire: (call: Call) => void,
): boolean {
  const { kernel, profile } = network;
  const { call } = request;
  const { caller, waitsForStart, hasFailed, sentUs, timeOut } = call;
  if (!waitsForStart || hasFailed || kernel.now >= sentUs + MAX_WAIT_US) return false;
  if (network.endpointOf(call.link)!.calls.size > 0) return false;
  const at = kernel.now + POLL_US;
  kernel.schedule('answer', caller, at, () => request.deliver(), WAIT);
  if (timeOut === undefined) return true;
  kernel.cancel(timeOut);
  const endUs = at + 1000 * profile.callTimeoutMs;
  call.timeOut = kernel.schedule('timer', caller, endUs, expire, TIME_OUT, 0, undefined, call);
  return true;
}
