/** Treats the loss, delay and duplication of a network profile like faults that do the same. */
import {
  hardwareByName,
  type FaultAction,
  type NetworkProfile,
  type World,
} from '../../../sim/index.ts';
import type { Plan } from './plan.ts';

/** For each style of network, the profile on which messages arrive in time. */
const HEALTHY_PROFILES = { labrpc: 'lab-reliable', datagram: 'lan' } as const;

/** The usual latency and the loss of those profiles are at most this high. */
const HEALTHY = { latencyUs: 1000, lossPpm: 10 };

/** The longest time for which labrpc's long reordering holds a reply, in ms. */
const LONG_REPLY_MS = 2200;

/** Returns by how much a profile's latency usually exceeds that of a healthy network, in ms. */
export function extraLatencyMs({ latencyUs, meanExtraUs }: NetworkProfile): number {
  return Math.max(0, Math.ceil((latencyUs[1] + meanExtraUs - HEALTHY.latencyUs) / 1000));
}

/** Returns the faults with which a healthy network would be as harsh as a profile. */
export function profileFaults(profile: NetworkProfile): FaultAction[] {
  const { requestDelayMs, longReplyPpm, duplicatePpm } = profile;
  // A fault delays both the request and the reply, whereas these apply once per round trip.
  const onceMs = requestDelayMs[1] + (longReplyPpm > 0 ? LONG_REPLY_MS : 0);
  const delayMs = extraLatencyMs(profile) + Math.ceil(onceMs / 2);
  const ppm = Math.max(profile.requestLossPpm, profile.replyLossPpm);
  return [
    ppm > HEALTHY.lossPpm && ({ kind: 'loss', ppm } as const),
    delayMs > 0 && ({ kind: 'delay', extraMs: [0, delayMs] } as const),
    duplicatePpm > 0 && ({ kind: 'duplicate', ppm: duplicatePpm } as const),
  ].flatMap((fault) => (fault ? { ...fault, id: `${fault.kind} of the profile`, atMs: 0 } : []));
}

/** Switches to a fast and reliable network that reports failures as the present one does. */
export function healProfile({ network }: World): void {
  network.setProfile(HEALTHY_PROFILES[network.profile.style]);
}

/** Returns the whole ms that a save takes on the hardware that a user has chosen. */
export function chosenSaveMs({ hasChosenEnvironment, hardware }: Plan): number {
  return hasChosenEnvironment ? Math.floor(hardwareByName(hardware).diskAccessUs / 1000) : 0;
}
