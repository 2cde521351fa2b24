/**
 * Raft (lab 3) and the replicated state machine built on it (lab 4A), with their interfaces.
 *
 * @module
 */
export {
  CommandTooLarge,
  type Apply,
  type ApplyMessage,
  type Command,
  type LogView,
  type MakeRaft,
  type Persister,
  type Raft,
  type RaftLayers,
  type RaftView,
  type Role,
  type ServerState,
  type StartResult,
} from './contract.ts';
export type {
  AppendEntriesArgs,
  AppendEntriesReply,
  InstallSnapshotArgs,
  LogEntry,
  RequestVoteArgs,
  RequestVoteReply,
} from './core/messages.ts';
export type { Rules as RaftRules, TimerCause } from './core/rules.ts';
export { applier, type ApplierOptions } from './applier.ts';
export { raftInvariant, type IndexedEntry, type RaftState } from './checking/invariant.ts';
export { logView } from './checking/log-view.ts';
export type { Ports as RaftPorts } from './ports.ts';
export { makeRaft } from './server.ts';
export { DamagedState } from './storage/record.ts';
export type {
  MakeRsm,
  Rsm,
  RsmHost,
  RsmLayers,
  StateMachine,
  SubmitResult,
} from './rsm/contract.ts';
export { makeRsm } from './rsm/rsm.ts';
