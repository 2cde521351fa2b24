/** The DynamoDB-specific scenarios. `defineSystem` adds the standard ones. */
import {
  accounts,
  crashAtEach,
  FIRST_BALANCE,
  fleet,
  type Intent,
  seen,
  tellCrashes,
  type Transact,
  transactionsAreSerializable,
} from '../../framework/authoring/index.ts';
import { oneRunIn } from '../../framework/definitions/judge/probes.ts';
import type { Env, FaultAction } from '../../sim/index.ts';
import { TableClient } from './client.ts';
import { type Params, tableOf, type TableScenario } from './cluster.ts';
import { crashPoints } from './contract.ts';
import { ledgerDecides, timestampsGrow, withinCapacity } from './invariants.ts';
import { TAKEN_ON } from './ledger.ts';
import { mechanismScenarios } from './mechanism.ts';
import { FOUND_PENDING } from './storage-node.ts';
import { tableWorkload } from './workload.ts';

function nodesOf(key: string, params: Params): readonly string[] {
  const table = tableOf(params);
  return table.partitions[table.partitionOf(key)]!;
}

/** A transfer between two partitions: `k1` is in `p1`, and `k2` is in `p2`. */
export const TRANSFER: { op: string; steps: { key: string; add: number }[] } = {
  op: 'transfer',
  steps: [
    { key: 'k1', add: -1 },
    { key: 'k2', add: 1 },
  ],
};

function times(count: number, ...intents: readonly Intent[]): Intent[] {
  return Array.from({ length: count }, () => intents).flat();
}

const chaos: TableScenario = {
  name: 'dynamodb/chaos',
  atLeast: { commits: 40, cancels: 10, crashes: 3 },
  probes: [
    { name: 'a crash point was reached', within: oneRunIn(3), seen: seen.crashPoint },
    { name: 'a message was lost', within: oneRunIn(2), seen: seen.lost },
    { name: TAKEN_ON, within: oneRunIn(3) },
    { name: FOUND_PENDING, within: 60 },
  ],
};

const raftChaos: TableScenario = {
  name: 'dynamodb/raft',
  basedOn: 'dynamodb/chaos',
  description: 'random faults, with the ledger and each partition replicated by Raft',
  defaults: { replicas: 3 },
};

const quiet: TableScenario = {
  name: 'dynamodb/quiet',
  description: 'one client reads two accounts in a transaction, and nothing fails',
  defaults: { coordinators: 1, keys: 3, chaosMs: 3000 },
  plan() {
    const intents = [{ op: 'audit', steps: [{ key: 'k1' }, { key: 'k2' }], thinkMs: 0 }];
    return { profile: 'steady', clients: [{ id: 'c0', settings: {}, intents }] };
  },
  run: (_, cluster) => cluster.healAndFinish(),
};

const throttled: TableScenario = {
  name: 'dynamodb/throttled',
  description: "clients send more requests than the table's capacity, and are throttled",
  defaults: { capacity: 50, operations: 60, thinkMs: 0 },
  atLeast: { throttled: 5 },
  invariants: [ledgerDecides, timestampsGrow, withinCapacity],
};

/**
 * A scenario with many conflicting transactions. Nothing crashes, but some links from coordinators
 * to partitions have extra latency.
 */
const contention: TableScenario = {
  name: 'dynamodb/contention',
  description: 'many clients compete for three accounts, so many attempts are rejected',
  atLeast: { commits: 40, cancels: 40 },
  plan(stream, params) {
    const clients = tableWorkload.drawClients(stream, {
      ...params,
      clients: 8,
      operations: 16,
      keys: 3,
      thinkMs: 0,
    });
    const table = tableOf(params);
    const faults = table.coordinators.flatMap((from) =>
      table.partitions.map((to, i): FaultAction => {
        const ms = stream('distances').pick([0, 0, 10, 30]);
        return { id: `${from}-p${i}`, kind: 'delay', atMs: 0, from, to, extraMs: [ms, ms] };
      }),
    );
    return { clients, faults };
  },
};

/**
 * A scenario that repeatedly deletes and recreates items. A deleted item has no log sequence number
 * of its own, so a read must use that of the partition's last delete to detect a change.
 */
const comeAndGo: TableScenario = {
  name: 'dynamodb/come-and-go',
  description:
    'transactions delete one item and create another, and readers must never find both missing',
  atLeast: { commits: 100 },
  plan(stream, params) {
    const random = stream('pauses');
    const [k0, k1] = [{ key: 'k0' }, { key: 'k1' }];
    const moves = Array.from({ length: 100 }, (_, i): Intent => {
      const [gone, there] = i % 2 === 0 ? [k0, k1] : [k1, k0];
      // The client turns a write of the default value, `FIRST_BALANCE`, into a delete.
      const steps = [
        { ...gone, set: FIRST_BALANCE },
        { ...there, set: 1 },
      ];
      return { op: 'write', steps, thinkMs: random.between(5, 20) };
    });
    const audits = times(60, { op: 'audit', steps: [k0, k1], thinkMs: 0 });
    const { coordinators, partitions } = tableOf(params);
    const far = coordinators[0]!;
    const late = { kind: 'delay', atMs: 0, extraMs: [0, 40] } as const;
    return {
      // The delays spread out the reads of the two accounts, and the two rounds of gets in a read
      // transaction, so that a write can commit in between.
      faults: [
        { ...late, id: 'there', from: far, to: nodesOf('k1', params) },
        { ...late, id: 'back', from: partitions.flat(), to: far },
      ],
      clients: [
        { id: 'writer', settings: {}, intents: moves },
        ...fleet('reader', 3).map((id) => ({ id, settings: {}, intents: audits })),
      ],
    };
  },
};

/**
 * A scenario that checks that transactions without conflicts succeed. Rejecting a request never
 * violates safety, so the safety checks would pass a table that rejects requests needlessly.
 */
const alone: TableScenario = {
  name: 'dynamodb/alone',
  description: 'a single client uses the table without faults, so no request may be rejected',
  atLeast: { commits: 40 },
  plan: (stream, params) => ({
    clients: tableWorkload.drawClients(stream, {
      ...params,
      clients: 1,
      operations: 100,
      thinkMs: 5,
    }),
  }),
  async run(t, cluster) {
    await t.clientsDone();
    const { refused } = cluster.observer;
    const { profile, clocks } = t.plan;
    // Skip the check if clocks can be skewed or the network can cause duplicate requests. Both can
    // make a correct table reject a request.
    if (clocks !== 'perfect' || !['lan', 'steady'].includes(profile)) return;
    t.expectInTime('no request is rejected without a conflict', refused === 0, () => ({
      message: `${refused} requests were rejected, although there was no other client`,
      kind: `${refused} requests`,
    }));
  },
};

const lateCopies: TableScenario = {
  name: 'dynamodb/late-copies',
  description: 'duplicates of requests arrive up to two seconds late, and must have no effect',
  atLeast: { commits: 40 },
  plan(stream, params) {
    const table = tableOf(params);
    const servers = [...table.coordinators, ...table.ledger, ...table.partitions.flat()];
    const clients = tableWorkload.drawClients(stream, { ...params, keys: 4, thinkMs: 200 });
    const from = [...table.coordinators, ...clients.map(({ id }) => id)];
    const again = { kind: 'duplicate', ppm: 300_000, laterMs: [20, 2000] } as const;
    return {
      clients,
      faults: [{ id: 'again', ...again, atMs: 0, untilMs: 3000, from, to: servers }],
    };
  },
};

const oldRequest: TableScenario = {
  name: 'dynamodb/old-request',
  description: 'the prepare and commit of one transfer arrive again a second later',
  plan(_, params) {
    const [from, to] = [tableOf(params).coordinators, nodesOf('k1', params)];
    const audit = { op: 'audit', steps: accounts(3).map((key) => ({ key })), thinkMs: 600 };
    const again = { kind: 'duplicate', ppm: 1_000_000, laterMs: [1000, 1000] } as const;
    return {
      profile: 'steady',
      clients: [
        { id: 'c0', settings: {}, intents: [{ ...TRANSFER, thinkMs: 900 }, ...times(5, audit)] },
      ],
      faults: [{ id: 'again', ...again, atMs: 0, untilMs: 100, from, to }],
    };
  },
};

const crashTable: TableScenario = {
  name: 'dynamodb/crash-points',
  description: 'a coordinator crashes at each named point, and another one finishes its work',
  isGraded: false,
  plan: (_, params) => ({
    profile: 'steady',
    clients: [],
    faults: crashAtEach(tableOf(params).coordinators, crashPoints),
  }),
  async run(t, cluster) {
    const ended = { COMMITTING: 'committed', CANCELLING: 'cancelled' };
    const { observer } = cluster;
    const connect = (env: Env): Transact =>
      observer.transactWith(env, new TableClient(env, observer.table, FIRST_BALANCE));
    await tellCrashes(t, TRANSFER, connect, () => ({
      outcomes: [...observer.outcomes.values()].map((outcome) => ended[outcome]),
      blocked: observer.pendingKeys(),
    }));
    await cluster.audit();
  },
};

/**
 * Shows that single gets are not strictly serializable. A get is serialized before any transaction
 * that is pending on its item (§4), even if an earlier get has seen that transaction's writes.
 */
const singleGets: TableScenario = {
  name: 'dynamodb/single-gets',
  description: 'two separate gets see half of a transfer, because they are not a read transaction',
  expect: 'violation',
  checks: [transactionsAreSerializable],
  plan(_, params) {
    const [k0, k1] = [{ key: 'k0' }, { key: 'k1' }];
    const transfer = {
      op: 'transfer',
      steps: [
        { ...k0, add: -1 },
        { ...k1, add: 1 },
      ],
    };
    // The reader pauses after each pair of gets, so that it outlasts the first few transfers.
    const reads = [
      { op: 'read', steps: [k0], thinkMs: 0 },
      { op: 'read', steps: [k1], thinkMs: 10 },
    ];
    const [from, to] = [tableOf(params).coordinators, nodesOf('k1', params)];
    return {
      faults: [{ id: 'far', kind: 'delay', atMs: 0, from, to, extraMs: [20, 20] }],
      clients: [
        { id: 'c0', settings: {}, intents: times(50, { ...transfer, thinkMs: 5 }) },
        { id: 'c1', settings: {}, intents: times(50, ...reads) },
      ],
    };
  },
};

export const scenarios: readonly TableScenario[] = [
  chaos,
  raftChaos,
  quiet,
  contention,
  comeAndGo,
  alone,
  ...mechanismScenarios,
  lateCopies,
  oldRequest,
  crashTable,
  throttled,
  singleGets,
];
