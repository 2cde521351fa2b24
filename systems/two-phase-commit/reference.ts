import { releasingAfterRead } from './bugs.ts';
import { Coordinator, coordinatorRules } from './coordinator.ts';
import type { CommitLayers } from './layers.ts';
import { PaxosCommitCoordinator, PaxosCommitWorker } from './paxos-commit.ts';
import { Worker, workerRules } from './worker.ts';

export const commitLayers: CommitLayers = {
  makeCommitWorker(env, config, { rules, isPaxosCommit }) {
    const Correct = isPaxosCommit ? PaxosCommitWorker : Worker;
    const Chosen = rules.releasesAfterRead() ? releasingAfterRead(Correct) : Correct;
    return new Chosen(env, config, rules);
  },
  makeCommitCoordinator: (env, config, { rules, isPaxosCommit }) =>
    new (isPaxosCommit ? PaxosCommitCoordinator : Coordinator)(env, config, rules),
  worker: { ...workerRules, releasesAfterRead: () => false },
  coordinator: coordinatorRules,
};
