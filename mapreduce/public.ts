/**
 * MapReduce (lab 1): the coordinator, workers, applications and their interfaces.
 *
 * @module
 */
export type {
  Application,
  AssignArgs,
  AssignReply,
  Attempt,
  BadRecord,
  ChangesArgs,
  ChangesReply,
  CompleteArgs,
  CompleteReply,
  Coordinator,
  CoordinatorView,
  GaspArgs,
  Intermediate,
  Job,
  JobCounts,
  KeyValue,
  Loss,
  LostArgs,
  MakeApplication,
  MakeCoordinator,
  MakeWorker,
  MapOutput,
  MapReduceLayers,
  OutputChange,
  Split,
  TaskKind,
  TaskView,
  WorkerHost,
} from './contract.ts';
export { makeCoordinator } from './coordinator.ts';
export type { Files } from './files.ts';
export { grep } from './apps/grep.ts';
export { invertedIndex } from './apps/inverted-index.ts';
export { sort } from './apps/sort.ts';
export { wordCount } from './apps/word-count.ts';
export { partitionOf } from './pairs.ts';
export { makeWorker } from './worker.ts';
export { coordinatorInvariant, workerInvariant } from './invariant.ts';
export type { CoordinatorState, WorkerState } from './invariant.ts';
