/** Names and starts the replicas and clients. */
import {
  type ClientLoad,
  FIRST_BALANCE,
  fleet,
  isRead,
  type NodeContext,
  type SystemParams,
  type SystemScenario,
  type Tester,
  type Transact,
} from '../../framework/authoring/index.ts';
import { type Env, firstRequestNumber } from '../../sim/index.ts';
import { partOf, type Step } from '../parts/transaction.ts';
import { announcingRaftRules } from '../parts/service.ts';
import { type CommittedTransaction, SpannerClient } from './client.ts';
import type { SpannerEvent, Universe } from './contract.ts';
import type { SpannerObserver } from './observer.ts';
import type { SpannerLayers } from './reference.ts';
import { withAllBalances } from '../../framework/authoring/workload/transactions.ts';

export interface ClusterParams {
  readonly groups: number;
  readonly replicas: number;
  readonly leaseMs: number;
  readonly giveUpMs?: number;
}

export type Params = SystemParams<Required<ClusterParams>, ClientLoad>;
export type SpannerScenario = SystemScenario<Params, SpannerLayers, SpannerObserver, SpannerEvent>;

export const REPEAT_MS = 100;
export const GIVE_UP_MS = 1000;

export function universeOf({
  groups,
  replicas,
  leaseMs,
  giveUpMs = GIVE_UP_MS,
}: ClusterParams): Universe {
  const names = fleet('g', groups);
  return {
    groups: Object.fromEntries(names.map((name) => [name, fleet(`${name}-`, replicas)])),
    groupOf: (key) => names[partOf(key, groups)]!,
    leaseMs,
    repeatMs: REPEAT_MS,
    giveUpMs,
  };
}

/** Returns the names of all replicas. */
export function replicasOf(params: ClusterParams): string[] {
  return Object.values(universeOf(params).groups).flat();
}

/** Returns the name of a replica's group. */
export function groupOfReplica(node: string): string {
  return node.split('-')[0]!;
}

type Context = NodeContext<unknown, SpannerLayers, SpannerObserver, SpannerEvent>;

export function startReplica(
  env: Env,
  { layers, observer, report }: Pick<Context, 'layers' | 'observer' | 'report'>,
): void {
  const raftRules = announcingRaftRules;
  const own = { group: groupOfReplica(env.id), initialValue: FIRST_BALANCE, raftRules, report };
  const replica = layers.makeSpannerReplica(env, { ...observer.universe, ...own }, layers.rules);
  observer.addReplica(env.id, replica);
}

/**
 * How long a client waits after a commit before it verifies the commit with a snapshot read.
 * Serving a read forces a leader to assign greater timestamps from then on, so an immediate read
 * could hide a bug that assigns too small a timestamp.
 */
const READ_BACK_MS = 300;

/**
 * Creates a client that records the timestamp of each transaction in `observer`, for the check of
 * external consistency. The client also verifies each commit with a later snapshot read at the
 * commit timestamp.
 */
export function connect(
  env: Env,
  t: Pick<Tester<unknown, SpannerLayers>, 'layers' | 'expect'>,
  observer: SpannerObserver,
): Transact {
  const client = new SpannerClient(env, observer.universe, t.layers(env).rules);
  observer.addClient(env.id, client);
  let nextNumber = firstRequestNumber(env);
  return withAllBalances(
    (steps) =>
      new Promise((resolve) => {
        const [number, isReadOnly] = [nextNumber++, steps.every(isRead)];
        client.transact(steps, (result) => {
          observer.onReturn(env.id, number, result.ts, isReadOnly);
          if (!isReadOnly) env.setTimer(READ_BACK_MS, () => readBack(t, client, steps, result));
          resolve(result.values);
        });
      }),
  );
}

/** Asserts that a snapshot read at a transaction's commit timestamp returns its final values. */
function readBack(
  t: Pick<Tester<unknown, unknown>, 'expect'>,
  client: SpannerClient,
  steps: readonly Step[],
  { values, ts }: CommittedTransaction,
): void {
  const finalValues = steps.map(({ key }) => {
    const last = steps.findLastIndex((step) => step.key === key);
    return values[last]! + (steps[last]!.add ?? 0);
  });
  client.readAt(ts, steps, (snapshot) => {
    const keys = steps.map(({ key }) => key).join(', ');
    const [expectedValues, snapshotValues] = [finalValues.join(', '), snapshot.join(', ')];
    const isCorrect = snapshotValues === expectedValues;
    t.expect("a read at a commit timestamp sees that transaction's writes", isCorrect, () => ({
      message:
        `a transaction committed at ${ts} µs with the final values ${expectedValues} for the ` +
        `keys ${keys}, but a snapshot read at that timestamp returned ${snapshotValues}`,
      kind: `it has left ${expectedValues}, and at ${ts} there was ${snapshotValues}`,
    }));
  });
}
