/** Spanner's own scenarios, which add to those that `defineSystem` generates for every system. */
import {
  accounts,
  type ClientPlan,
  crashAtEach,
  drawClients,
  expectOtherShardsServe,
  type Intent,
  planLostShard,
  seen,
  tellCrashes,
  transfer,
} from '../../framework/authoring/index.ts';
import { oneRunIn } from '../../framework/definitions/judge/probes.ts';
import type { FaultAction } from '../../sim/index.ts';
import { connect, type Params, replicasOf, type SpannerScenario, universeOf } from './cluster.ts';
import { crashPoints } from './contract.ts';
import { BLOCKED } from './participant.ts';
import { timestampScenarios } from './timestamps.ts';
import { drawSpannerClients } from './workload.ts';
import { withOptionalFaults } from '../parts/optional-faults.ts';

/** Returns a client that performs `count` transactions. */
function clientOf(id: string, count: number, makeIntent: () => Intent): ClientPlan {
  return { id, settings: {}, intents: Array.from({ length: count }, makeIntent) };
}

function withdrawal(key: string, thinkMs: number): Intent {
  return { op: 'withdraw', steps: [{ key, add: -1 }], thinkMs };
}

/**
 * Returns two faults: a partition that separates group g0 from the other groups for 850 ms, and a
 * crash of the leader named by `select`, `crashAfterMs` into the partition. The timing lets the
 * crashed leader's group elect a new leader before the coordinator stops waiting for votes.
 */
function failoverWhilePrepared(
  params: Params,
  episode: number,
  select: string,
  crashAfterMs: number,
): FaultAction[] {
  const [first = [], ...others] = Object.values(universeOf(params).groups);
  const atMs = 1500 * episode + 1000;
  const down = { atMs: atMs + crashAfterMs, untilMs: atMs + crashAfterMs + 100 };
  return [
    {
      id: `cut${episode}`,
      kind: 'cut',
      between: [first, others.flat()],
      atMs,
      untilMs: atMs + 850,
    },
    { id: `crash${episode}`, kind: 'crash', node: { select }, ...down },
  ];
}

/** The number of clients with short transactions in `spanner/turns`. */
const SHORT_CLIENTS = 6;

export const scenarios: readonly SpannerScenario[] = [
  {
    name: 'spanner/chaos',
    atLeast: { commits: 25, aborts: 5, crashes: 3 },
    probes: [
      { name: 'a crash point was reached', within: oneRunIn(5), seen: seen.crashPoint },
      { name: 'a message was lost', within: oneRunIn(2), seen: seen.lost },
      { name: BLOCKED, within: oneRunIn(2) },
    ],
  },
  {
    name: 'spanner/quiet',
    description: 'clients transfer money without any faults, and clocks are off by up to 10 ms',
    plan: () => ({ profile: 'steady', clocks: 'ntp' }),
    run: (_, cluster) => cluster.healAndFinish(),
  },
  {
    name: 'spanner/clocks',
    description: 'nothing fails, but clocks differ by up to 20 ms, within their error bounds',
    // With more groups, it is more likely that two leaders' clocks differ widely.
    defaults: { groups: 5 },
    // Turn the internal invariants off, so that a bug is reported as an anomaly that clients see.
    invariants: [],
    plan: (stream, params) => ({
      clocks: 'ntp',
      clients: drawSpannerClients(stream, { ...params, operations: 50, thinkMs: 10 }),
    }),
  },
  ...timestampScenarios,
  {
    name: 'spanner/lost-group',
    description: "a whole group is lost, and the other groups' accounts must stay usable",
    defaults: { groups: 3, keys: 6, operations: 6 },
    plan(stream, params, turn) {
      const { groups, groupOf } = universeOf(params);
      return planLostShard(stream, params, (key) => groups[groupOf(key)]!, turn);
    },
    async run(t, cluster) {
      await expectOtherShardsServe(t);
      await cluster.healAndFinish(t.now());
    },
  },
  {
    name: 'spanner/turns',
    description:
      'one long transaction updates all accounts, and many short ones must not starve it',
    plan(stream, params) {
      const keys = accounts(params.keys);
      const steps = keys.map((key) => ({ key, add: 1 }));
      const long = clientOf('long', 1, () => ({ op: 'write', steps, thinkMs: 0 }));
      const short = drawClients(stream, SHORT_CLIENTS, (random) =>
        Array.from({ length: 100 }, () => withdrawal(random.pick(keys), 0)),
      );
      return { clients: [long, ...short] };
    },
    async run(t, { observer }) {
      await t.clientsDone();
      // Only an older transaction may abort the long one, which client 0 runs. At most
      // `SHORT_CLIENTS` transactions are older: the first one of each other client.
      const { retries } = observer.clients[0]!;
      t.expectInTime(
        'a transaction is aborted only by older transactions',
        retries <= SHORT_CLIENTS,
        () => ({
          message:
            `a transaction was aborted ${retries} times, but at most ${SHORT_CLIENTS} ` +
            'transactions were older and therefore allowed to abort it',
          kind: `it has begun again ${retries} times, and ${SHORT_CLIENTS} were older at most`,
        }),
      );
    },
  },
  {
    name: 'spanner/echoes',
    description: 'requests arrive twice, often after their transaction has lost its locks',
    atLeast: { aborts: 20 },
    plan(stream, params) {
      const clients = drawSpannerClients(stream, { ...params, keys: 3, thinkMs: 0 });
      const copies = { kind: 'duplicate', ppm: 1_000_000, laterMs: [1, 60] } as const;
      const faults = Object.entries(universeOf(params).groups).map(([group, to]): FaultAction => {
        const others = replicasOf(params).filter((node) => !to.includes(node));
        const from = [...clients.map(({ id }) => id), ...others];
        return { id: `twice to ${group}`, ...copies, atMs: 0, from, to };
      });
      return { clients, faults };
    },
  },
  // The lease outlasts an election, so a successor has to wait for it.
  { name: 'spanner/deposed-server', defaults: { groups: 1, keys: 2, leaseMs: 2000 } },
  {
    name: 'spanner/cut-off',
    isGraded: false, // `spanner/deposed-server` covers it.
    description:
      'a leader is partitioned away with one client, and must stop replying when its lease expires',
    // Use a long lease, so that it is still valid when the next Raft leader has been elected.
    defaults: { leaseMs: 4000 },
    plan(stream, params) {
      const clients = drawSpannerClients(stream, { ...params, keys: 2, operations: 30 });
      const read = { op: 'read', steps: [{ key: 'k0' }], thinkMs: 5 };
      const others = [...replicasOf(params), ...clients.map(({ id }) => id)];
      const between = [{ select: 'leader of g0' }, others] as const;
      return {
        clients: [...clients, clientOf('reader', 400, () => read)],
        faults: [{ id: 'cut', kind: 'cut', atMs: 1200, untilMs: 7000, between }],
      };
    },
  },
  {
    name: 'spanner/unseen-renewal',
    description: 'a leader renews its lease, and is cut off before the others learn of the commit',
    // The lease outlasts an election, so the next leader must wait for a renewal that is in its log
    // but that it has not applied.
    defaults: { groups: 1, leaseMs: 2000 },
    atLeast: { 'renewals before a cut': 2 },
    plan(stream) {
      const random = stream('pauses');
      const read = { op: 'read', steps: [{ key: 'k0' }], thinkMs: 50 };
      const writer = clientOf('writer', 40, () => withdrawal('k0', random.between(100, 400)));
      return { clients: [writer, clientOf('reader', 200, () => read)] };
    },
    async run(t, cluster) {
      const { observer } = cluster;
      const { leaseMs } = t.params;
      for (const id of ['first cut', 'second cut', 'third cut']) {
        await t.sleep(leaseMs / 2);
        const leader = observer.leaderOf('g0');
        if (leader === undefined) continue;
        const [end, deadline] = [observer.leaseEndOf(leader), t.now() + leaseMs];
        while (observer.leaseEndOf(leader) === end && t.now() < deadline) await t.sleep(5);
        if (observer.leaseEndOf(leader) > end) t.count('renewals before a cut');
        const others = [...replicasOf(t.params), 'writer'].filter((node) => node !== leader);
        t.inject({ id, kind: 'cut', between: [leader, others] });
        await t.sleep(leaseMs);
        t.heal(id);
      }
      await cluster.healAndFinish(t.now());
    },
  },
  withOptionalFaults({
    name: 'spanner/takeovers',
    description: 'the groups are cut off from each other during a commit, and a leader crashes',
    defaults: { leaseMs: 200 },
    atLeast: { crashes: 5 },
    plan(stream, params) {
      const random = stream('crashes');
      const faults = Array.from({ length: 6 }, (_, episode) => {
        const leader = random.pick(['leader of g0', 'leader of g1']);
        return failoverWhilePrepared(params, episode, leader, random.between(0, 100));
      });
      const clients = drawSpannerClients(stream, { ...params, operations: 15, thinkMs: 20 });
      // Add one client per account. Its transactions stay within one group, so a partition between
      // the groups delays them only if they wait for a lock.
      const local = accounts(params.keys).map((key) =>
        clientOf(`only ${key}`, 100, () => withdrawal(key, random.between(0, 100))),
      );
      return { clocks: 'ntp', clients: [...clients, ...local], faults: faults.flat() };
    },
  }),
  {
    name: 'spanner/read-locks',
    description:
      "a participant's leader crashes while a prepared transaction holds only a read lock on it",
    defaults: { leaseMs: 200 },
    atLeast: { crashes: 2 },
    plan(stream, params) {
      const random = stream('pauses');
      // g0 coordinates, because it stores the first key. At g1, the transaction only reads k1.
      const steps = [{ key: 'k0', add: -1 }, { key: 'k1' }];
      const clients = [
        clientOf('c0', 80, () => ({ op: 'withdraw', steps, thinkMs: 0 })),
        // c1 tries to overwrite k1. c2 writes to g0, so that g0's timestamps keep increasing.
        clientOf('c1', 30, () => withdrawal('k1', random.between(50, 150))),
        clientOf('c2', 50, () => withdrawal('k2', random.between(30, 70))),
      ];
      const faults = [0, 1].flatMap((i) => failoverWhilePrepared(params, i, 'leader of g1', 60));
      return { clients, faults };
    },
  },
  {
    name: 'spanner/crash-points',
    description: 'a leader crashes at each step of a commit, and a table shows the outcomes',
    plan: (_, params) => ({
      profile: 'steady',
      clients: [],
      faults: crashAtEach(replicasOf(params), crashPoints),
    }),
    async run(t, cluster) {
      const { observer } = cluster;
      const state = () => observer.state();
      await tellCrashes(t, transfer('k0', 'k1'), (env) => connect(env, t, observer), state);
      await cluster.audit();
    },
  },
  {
    name: 'spanner/broken-clock',
    basedOn: 'spanner/clocks',
    description:
      "a leader's clock is off by more than its error bound, so reads miss completed writes",
    expect: 'violation',
    plan(stream, params) {
      // Keep each transaction within one group. With several groups, the prepare timestamp of a
      // group with a correct clock would raise the commit timestamp and hide the clock error.
      const clients = drawClients(stream, params.clients, (random) =>
        Array.from({ length: 100 }, () => {
          const key = random.pick(accounts(params.keys));
          const read = { op: 'read', steps: [{ key }], thinkMs: 10 };
          return random.chance(1, 2) ? read : withdrawal(key, 10);
        }),
      );
      const node = { select: 'leader of g0' };
      return {
        clients,
        faults: [{ id: 'wrong', kind: 'clock', atMs: 1000, node, offsetMs: -100 }],
      };
    },
  },
];
