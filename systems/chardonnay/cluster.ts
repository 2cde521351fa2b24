/** Defines the node names of a Chardonnay cluster, and starts its nodes and clients. */
import {
  accounts,
  type ClientLoad,
  FIRST_BALANCE,
  fleet,
  isRead,
  type NodeContext,
  type SystemParams,
  type SystemScenario,
  type Transact,
} from '../../framework/authoring/index.ts';
import type { Env } from '../../sim/index.ts';
import { serveWithCheckQuorum } from '../parts/service.ts';
import { partOf } from '../parts/transaction.ts';
import type { ChardonnayEvent, Layout } from './contract.ts';
import type { ChardonnayLayers } from './layers.ts';
import type { ChardonnayObserver } from './observer.ts';
import { TransactionStore } from './services.ts';
import { withAllBalances } from '../../framework/authoring/workload/transactions.ts';

export interface ClusterParams {
  readonly ranges: number;
  readonly replicas: number;
  readonly epochMs: number;
  readonly diskMs: number;
  readonly leaseEpochs: number;
  readonly giveUpMs: number;
}

export type Params = SystemParams<
  ClusterParams & {
    readonly readsSnapshots: boolean;
    readonly hasObserver: boolean;
    readonly snapshotPauseMs: number;
  },
  ClientLoad
>;
export type ChardonnayScenario = SystemScenario<
  Params,
  ChardonnayLayers,
  ChardonnayObserver,
  ChardonnayEvent
>;

type Context = Pick<
  NodeContext<unknown, ChardonnayLayers, ChardonnayObserver, ChardonnayEvent>,
  'layers' | 'observer' | 'report'
>;

export const REPEAT_MS = 100;

export function layoutOf(params: ClusterParams): Layout {
  const { ranges, replicas, diskMs, leaseEpochs, giveUpMs } = params;
  const names = fleet('r', ranges);
  return {
    epochs: ['epochs'],
    stores: ['store'],
    ranges: Object.fromEntries(names.map((name) => [name, fleet(`${name}-`, replicas)])),
    rangeOf: (key) => names[partOf(key, ranges)]!,
    leaseEpochs,
    diskMs,
    repeatMs: REPEAT_MS,
    giveUpMs,
  };
}

/** Returns the names of the replicas of all ranges. */
export function replicasOf(params: ClusterParams): string[] {
  return Object.values(layoutOf(params).ranges).flat();
}

export function startStore(env: Env, { observer }: Pick<Context, 'observer'>): void {
  observer.store = new TransactionStore();
  serveWithCheckQuorum(env, observer.layout.stores, observer.store);
}

export function startReplica(env: Env, { layers, observer, report }: Context): void {
  const { layout } = observer;
  const replicas = Object.values(layout.ranges).find((nodes) => nodes.includes(env.id))!;
  const config = { ...layout, replicas, initialValue: FIRST_BALANCE, report };
  observer.replicas.set(env.id, layers.makeRangeServer(env, config, layers.rules));
}

/**
 * Starts a client that keeps reading snapshots of five accounts, and records them for the checks
 * of snapshots.
 */
export function startSnapshotReader(
  env: Env,
  { layers, observer, params }: Context & { readonly params: Params },
): void {
  const client = layers.makeChardonnayClient(env, observer.layout, layers.rules);
  const keys = accounts(5);
  const read = (): void => {
    const calledIn = observer.epoch;
    client.readSnapshot(keys, (values, epoch) => {
      observer.snapshots.push({ epoch, keys, values, calledIn, returnedIn: observer.epoch });
      env.setTimer(params.snapshotPauseMs, read);
    });
  };
  read();
}

/**
 * Creates a client, and returns a function that runs a transaction on it.
 * @param readsSnapshots if true, read-only transactions read the previous epoch without waiting
 */
export function connect(
  env: Env,
  { layers, observer }: Omit<Context, 'report'>,
  readsSnapshots = false,
): Transact {
  const client = layers.makeChardonnayClient(env, observer.layout, layers.rules);
  return withAllBalances(
    (steps) =>
      new Promise((resolve) => {
        const keys = steps.map(({ key }) => key);
        if (readsSnapshots && steps.every(isRead)) client.readSnapshot(keys, resolve);
        else client.transact(steps, resolve);
      }),
  );
}
