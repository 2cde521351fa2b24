import type { Env } from '../../sim/index.ts';
import type { CommitCoordinatorConfig, CommitWorker, CommitWorkerConfig } from './contract.ts';
import type { CoordinatorRules } from './coordinator.ts';
import type { WorkerRules } from './worker.ts';

/** The settings that only the reference implementation uses. */
interface ReferenceOptions<Rules> {
  readonly rules: Rules;
  readonly isPaxosCommit: boolean;
}

/**
 * The parts of two-phase commit that can be replaced. A user's implementation replaces the two
 * `make` functions. An injected bug usually overrides a method of `worker` or `coordinator`.
 */
export interface CommitLayers {
  readonly makeCommitWorker: (
    env: Env,
    config: CommitWorkerConfig,
    options: ReferenceOptions<WorkerRules>,
  ) => CommitWorker;
  readonly makeCommitCoordinator: (
    env: Env,
    config: CommitCoordinatorConfig,
    options: ReferenceOptions<CoordinatorRules>,
  ) => object;
  readonly worker: WorkerRules;
  readonly coordinator: CoordinatorRules;
}
