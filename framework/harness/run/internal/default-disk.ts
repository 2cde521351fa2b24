/** Decides what a crash does to the unsynced writes of a scenario that has chosen no disk. */
import type { AutoFaults } from '../../../definitions/define/auto-faults.ts';
import type { Scenario } from '../../../definitions/define/scenario.ts';

/** The default profile of a user's own scenario. */
export const DEFAULT_DISK = 'lossy';

/** Returns true for a user's own scenario, unless it says that no unsynced write is lost. */
export function losesWrites({ isBuiltIn, lab, contract, autoFaults = {} }: Scenario): boolean {
  return (isBuiltIn ?? lab ?? contract) === undefined && !keepsWrites(autoFaults);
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
