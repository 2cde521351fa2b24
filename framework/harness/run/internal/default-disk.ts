/** Decides what a crash does to the unsynced writes of a scenario that has chosen no disk. */
import type { AutoFaults } from '../../../definitions/define/auto-faults.ts';
import type { Scenario } from '../../../definitions/define/scenario.ts';

/** The default profile of a scenario. */
export const DEFAULT_DISK = 'lossy';

/** Returns true unless a scenario says that no unsynced write is lost. */
export function losesWrites({ hasCourseDefaults, autoFaults }: Scenario): boolean {
  return hasCourseDefaults !== true && !keepsWrites({ ...autoFaults });
}

/** Returns true if the settings of a search turn lost writes off, or make it choose the disks. */
export function decidesDisks(settings: AutoFaults): boolean {
  const { unsynced, writeback, all = false, crash } = settings;
  const isOn = unsynced === true || writeback === true || (all !== false && crash !== false);
  return isOn || keepsWrites(settings);
}

function keepsWrites({ unsynced, all }: AutoFaults): boolean {
  return (unsynced ?? all) === false;
}
