/** The earlier version of the master, with which stored plans run. */
import { keepsEarlier, type PlannedRun } from '../../framework/harness/run/earlier-parts.ts';
import type { GfsSettings } from './contract.ts';

/** Returns the settings with which a plan's master runs. */
export function plannedSettings(t: PlannedRun, settings: GfsSettings): GfsSettings {
  return keepsEarlier(t, 'GFS takes checkpoints', 'master')
    ? { ...settings, checkpointBytes: Infinity }
    : settings;
}
