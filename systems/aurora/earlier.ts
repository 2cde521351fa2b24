/** The earlier version of the storage nodes, with which stored plans run. */
import { keepsEarlier, type PlannedRun } from '../../framework/harness/run/earlier-parts.ts';
import type { StorageConfig } from './storage.ts';

/** Returns the settings with which a plan's storage nodes run. */
export function plannedConfig(t: PlannedRun, config: StorageConfig): StorageConfig {
  return keepsEarlier(t, 'Aurora takes checkpoints', 'storage node')
    ? { ...config, checkpointBytes: Infinity }
    : config;
}
