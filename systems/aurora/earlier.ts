/** The earlier version of the storage nodes, with which stored plans run. */
import { predates } from '../../framework/harness/define/upgrade.ts';
import type { Plan } from '../../framework/harness/index.ts';
import type { StorageConfig } from './storage.ts';

/** Returns the settings with which a plan's storage nodes run. */
export function plannedConfig(plan: Plan, config: StorageConfig): StorageConfig {
  return predates(plan, 'Aurora takes checkpoints')
    ? { ...config, checkpointBytes: Infinity }
    : config;
}
