/** Compares the loss and the latency of the moment with what a service tolerates. */
import { describeShare } from '../../../../sim/faults/message-rule.ts';
import type { FaultAction, NetworkProfile } from '../../../../sim/index.ts';
import type { ToleratedFaults } from '../../../definitions/define/cluster.ts';
import { longestDelayMs } from '../regions.ts';

export interface NetworkState {
  /** A `slow` network is beyond the tolerance, but within its `slowNetwork`. */
  readonly quality: 'good' | 'slow' | 'bad';
  /** The share of lost messages, from 0 to 1. */
  readonly loss: number;
  /** Describes the loss and the latency, if there are any. */
  readonly texts: readonly string[];
}

const MILLION = 1_000_000;

export function isNetworkFault(
  fault: FaultAction,
): fault is Extract<FaultAction, { kind: 'loss' | 'delay' }> {
  return fault.kind === 'loss' || fault.kind === 'delay';
}

/** @param latencyMs the latency that counts as a fault, but is not one of the kind `delay` */
export function networkStateOf(
  active: readonly FaultAction[],
  profile: NetworkProfile,
  latencyMs: number,
  tolerance: Pick<ToleratedFaults, 'maxLossPpm' | 'maxRoundTripMs' | 'slowNetwork'>,
): NetworkState {
  const faults = active.filter(isNetworkFault);
  const losses = faults.filter((fault) => fault.kind === 'loss');
  const lossPpm = combinedPpm(losses, profile);
  const delayMs = profile.requestDelayMs[1] + 2 * (latencyMs + longestDelayMs(faults));
  const isWithin = (limits: typeof tolerance | undefined): boolean =>
    limits !== undefined &&
    lossPpm <= limits.maxLossPpm &&
    delayMs <= limits.maxRoundTripMs &&
    profile.longReplyPpm === 0;
  const isEverywhere = ({ from, to, between, types, typePpm }: (typeof faults)[number]): boolean =>
    (from ?? to ?? between ?? types ?? typePpm) === undefined;
  // An answer shows that timeouts suit the survivors' links only if all links are alike. The other
  // style of profile has rare long latencies, which `delayMs` does not cover.
  const isSlow =
    isWithin(tolerance.slowNetwork) && faults.every(isEverywhere) && profile.style === 'labrpc';
  const cuts = losses.filter(({ ppm, from, to }) => ppm === MILLION && (from ?? to) !== undefined);
  const shares = losses.filter((one) => !cuts.includes(one));
  const sharePpm = combinedPpm(shares, profile);
  const share = `${sharePpm / 10_000}%`;
  const lost = shares.every(isEverywhere) ? `${share} of the` : `up to ${share} of some nodes'`;
  const messages = [
    ...cuts.map((cut) => describeShare(cut)),
    ...(sharePpm > 0 ? [`${lost} messages`] : []),
  ].join(' and ');
  const lossText = losses.some(({ ppm }) => ppm > 0)
    ? `${messages} were lost`
    : `the network profile had a loss rate of ${share}`;
  return {
    quality: isWithin(tolerance) ? 'good' : isSlow ? 'slow' : 'bad',
    loss: lossPpm / MILLION,
    texts: [
      lossPpm > 0 && lossText,
      delayMs > 0 && `round trips took up to ${delayMs} ms longer`,
      profile.longReplyPpm > 0 && 'replies were seconds late',
    ].filter((text) => text !== false),
  };
}

/** Returns the share of messages that the profile or one of some faults loses. */
function combinedPpm(losses: readonly { readonly ppm: number }[], profile: NetworkProfile): number {
  return losses.reduce(
    (total, { ppm }) => total + ppm - Math.round((total * ppm) / MILLION),
    Math.max(profile.requestLossPpm, profile.replyLossPpm),
  );
}
