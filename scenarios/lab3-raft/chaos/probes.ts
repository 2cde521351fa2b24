/** The events that the sweeps of Raft, and of the services on it, must produce. */
import type { Probe } from '../../../framework/definitions/define/check.ts';
import { oneRunIn, seen, withFault } from '../../../framework/definitions/judge/probes.ts';
import { damagesDisks, type FaultAction } from '../../../sim/index.ts';

/** Requires that at least one run of a sweep installs a snapshot, unless snapshots are disabled. */
export const snapshotInstalled: Probe = {
  name: 'a snapshot was installed',
  within: 20,
  when: ({ params }) => params['snapshotEvery'] !== 0,
};

/** Returns true if the fault is an outage of a whole zone. */
function isOutage({ id }: FaultAction): boolean {
  return id.startsWith('outage');
}

export const REFUSED: Probe = {
  name: 'a server refused to start',
  within: oneRunIn(6),
  when: ({ faults }) => faults.some(({ kind }) => damagesDisks(kind)),
};

/** Events that must occur during a sweep with all fault kinds enabled. */
export const everythingProbes: readonly Probe[] = [
  { name: 'a server crashed', within: oneRunIn(2), when: withFault('crash'), seen: seen.crash },
  {
    name: 'a server ended because its disk failed',
    within: oneRunIn(2),
    when: withFault('disk-error', 'disk-full'),
  },
  REFUSED,
  {
    name: 'a whole zone was down',
    within: oneRunIn(2),
    when: ({ faults }) => faults.some(isOutage),
    seen: ({ world }) => world.faultsStarted.some(isOutage),
  },
  snapshotInstalled,
  { name: 'an entry was overwritten', within: oneRunIn(4) },
];
