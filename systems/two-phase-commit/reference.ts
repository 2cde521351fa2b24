import { Coordinator, coordinatorRules } from './coordinator.ts';
import type { CommitLayers } from './layers.ts';
import { PaxosCommitCoordinator, PaxosCommitWorker } from './paxos-commit.ts';
import { Worker, workerRules } from './worker.ts';

export const commitLayers: CommitLayers = {
  makeCommitWorker: (env, config, { rules, isPaxosCommit }) =>
    new (isPaxosCommit ? PaxosCommitWorker : Worker)(env, config, rules),
  makeCommitCoordinator: (env, config, { rules, isPaxosCommit }) =>
    new (isPaxosCommit ? PaxosCommitCoordinator : Coordinator)(env, config, rules),
  worker: workerRules,
  coordinator: coordinatorRules,
};
