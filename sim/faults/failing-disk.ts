import type { DiskEffect } from '../disk/disk-effect.ts';
import type { DiskStore } from '../disk/disk-store.ts';
import { eventLabel } from '../kernel/event.ts';
import { isTime, MAX_MS, msToUs } from '../kernel/time.ts';
import { overDisks, type DiskFault } from './disk-fault.ts';
import { formatValue, type FaultSite, type Lift, type Problem } from './fault-kind.ts';
import { nodesOf } from './target.ts';

/** Fields shared by the faults that make disk operations throw. */
export interface FailingDisk extends DiskFault {
  /**
   * If set, a node that does not catch the error crashes, and restarts after this many ms or when
   * the fault ends. That includes every node that shares the disk. By default, an uncaught error
   * fails the run.
   */
  readonly restartMs?: number | undefined;
  /**
   * Counts the operations that the fault would hit, starting at 1. A `disk-error` then fails only
   * that one, and a `disk-full` starts with it. Default: all of them are hit.
   */
  readonly nth?: number | undefined;
}

export function failingDiskProblem({ restartMs, nth = 1 }: FailingDisk): Problem | undefined {
  if (!Number.isInteger(nth) || nth < 1)
    return { field: 'nth', why: `expected a positive integer, got ${formatValue(nth)}` };
  if (restartMs === undefined || (isTime(restartMs) && restartMs >= 1)) return undefined;
  const why = `expected milliseconds from 1 to ${MAX_MS}, got ${formatValue(restartMs)}`;
  return { field: 'restartMs', why };
}

/** Like {@link overDisks}, but also restarts the nodes that do not catch the disk's errors. */
export function failDisks(
  site: FaultSite,
  action: FailingDisk,
  effectOf: (disk: DiskStore) => DiskEffect,
): Lift {
  const { kernel } = site;
  const { id, node, restartMs } = action;
  const lift = overDisks(site, action, effectOf);
  const down = new Set<string>();
  let downUs = msToUs(restartMs ?? 0, 'restartMs');
  const restart = (name: string): void => void (down.delete(name) && site.releaseHold(name));
  const crashAndHold = (name: string): void => {
    down.add(name);
    kernel.schedule('action', undefined, kernel.now + downUs, () => restart(name), eventLabel(id));
    // If the error has already ended the process, the disk must not see a second crash.
    site.crashAndHold(name, site.machine(name).currentIncarnation === undefined);
  };
  const owners = nodesOf(node).flatMap((name) => [site.machine(name), site.disk(name)]);
  const fault: ErrorHandling = {
    afterDiskError: restartMs === undefined ? undefined : crashAndHold,
  };
  const releases = owners.map((owner) => handleErrors(owner, fault));
  return () => {
    lift();
    for (const release of releases) release();
    downUs = 0;
    for (const name of down) restart(name);
  };
}

type ErrorHandling = Pick<DiskStore, 'afterDiskError'>;

/** The active faults of each machine and each disk, in the order in which they started. */
const activeFaults = new WeakMap<ErrorHandling, readonly ErrorHandling[]>();

/** Lets the latest active fault that has a `restartMs` handle the errors of a machine or disk. */
function handleErrors(owner: ErrorHandling, fault: ErrorHandling): Lift {
  const setActive = (faults: readonly ErrorHandling[]): void => {
    activeFaults.set(owner, faults);
    // The last handler outlasts its fault, because a node may learn of a failed fsync later.
    if (faults.length > 0)
      owner.afterDiskError = faults.findLast((one) => one.afterDiskError)?.afterDiskError;
  };
  setActive([...(activeFaults.get(owner) ?? []), fault]);
  return () => setActive(activeFaults.get(owner)!.filter((one) => one !== fault));
}
