/** Names and starts the workers, coordinators and clients. */
import {
  type ClientLoad,
  FIRST_BALANCE,
  fleet,
  type NodeContext,
  type SystemParams,
  type SystemScenario,
  type Transact,
} from '../../framework/authoring/index.ts';
import type { Env } from '../../sim/index.ts';
import { sumOf } from '../parts/transaction.ts';
import { TransactionClient } from './client.ts';
import type { CommitConfig, CommitEvent } from './contract.ts';
import type { CommitObserver } from './invariants.ts';
import type { CommitLayers } from './layers.ts';
import { withAllBalances } from '../../framework/authoring/workload/transactions.ts';

export interface ClusterParams {
  readonly workers: number;
  readonly coordinators: number;
  readonly replicas: number;
  /** True to use Paxos Commit. Only the scenarios for Paxos Commit have this parameter. */
  readonly isPaxosCommit?: boolean | undefined;
}

export type Params = SystemParams<ClusterParams, ClientLoad>;
export type CommitScenario = SystemScenario<Params, CommitLayers, CommitObserver, CommitEvent>;

type Context = Pick<
  NodeContext<ClusterParams, CommitLayers, CommitObserver, CommitEvent>,
  'params' | 'layers' | 'observer' | 'report'
>;

export const TIMEOUTS: Omit<CommitConfig, 'report'> = { repeatMs: 100, giveUpMs: 5000 };

/** The downtime of a node in the scenarios that test blocking. It exceeds every timeout. */
export const DOWN_MS = 8000;

/** Returns the name of the worker that stores a key. */
export function workerOf(key: string, { workers }: ClusterParams): string {
  return `w${sumOf(key) % workers}`;
}

/**
 * Returns one list per coordinator, with the names of the nodes that replicate that coordinator.
 */
export function coordinatorGroups({ coordinators, replicas }: ClusterParams): string[][] {
  const names = fleet('tc', coordinators);
  return names.map((name) => (replicas === 1 ? [name] : fleet(`${name}-`, replicas)));
}

export function startWorker(env: Env, { params, layers, observer, report }: Context): void {
  const config = { ...TIMEOUTS, report, initialValue: FIRST_BALANCE };
  const options = { rules: layers.worker, isPaxosCommit: params.isPaxosCommit === true };
  observer.addWorker(env, layers.makeCommitWorker(env, config, options));
}

export function startCoordinator(env: Env, { params, layers, report }: Context): void {
  const group = coordinatorGroups(params).find((nodes) => nodes.includes(env.id))!;
  const config = { ...TIMEOUTS, report, group, workerOf: (key: string) => workerOf(key, params) };
  const options = { rules: layers.coordinator, isPaxosCommit: params.isPaxosCommit === true };
  layers.makeCommitCoordinator(env, config, options);
}

/** Creates a client. Clients are assigned to the coordinators in turn, by their index. */
export function connect(env: Env, params: ClusterParams, index: number): Transact {
  const group = coordinatorGroups(params)[index % params.coordinators]!;
  const client = new TransactionClient(env, group, 3 * TIMEOUTS.repeatMs);
  return withAllBalances((steps) => new Promise((resolve) => client.transact(steps, resolve)));
}
