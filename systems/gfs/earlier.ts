/** The earlier version of the master, with which stored plans run. */
import { predates } from '../../framework/harness/define/upgrade.ts';
import type { Plan } from '../../framework/harness/index.ts';
import type { GfsSettings } from './contract.ts';

/** Returns the settings with which a plan's master runs. */
export function plannedSettings(plan: Plan, settings: GfsSettings): GfsSettings {
  return predates(plan, 'GFS takes checkpoints')
    ? { ...settings, checkpointBytes: Infinity }
    : settings;
}
