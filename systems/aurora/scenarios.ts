/** Aurora's scenarios, in addition to the standard ones that `defineSystem` generates. */
import {
  chaosProbes,
  type ClientLoad,
  type ClientPlan,
  drawBankClients,
  bankWorkload,
  expectPrompt,
  fleet,
  isRead,
  judgedOn,
  seen,
  type SystemParams,
  type SystemScenario,
  type Transaction,
  transactionsAreSerializable,
  transfer,
} from '../../framework/authoring/index.ts';
import { oneRunIn } from '../../framework/definitions/judge/probes.ts';
import type { FaultAction } from '../../sim/index.ts';
import type { AuroraEvent } from './contract.ts';
import { runFailovers } from './failovers.ts';
import {
  type AuroraObserver,
  lsnsStayWithinLimit,
  recoveryCompletesLog,
  replicaFollowsVdl,
  replicaNeverGoesBack,
  vdlNeverFalls,
} from './invariants.ts';
import { type AuroraLayers, makeClient, REPLICAS, volumeOf, WRITERS, zoneOf } from './reference.ts';
import { withAllBalances } from '../../framework/authoring/workload/transactions.ts';

type AuroraParams = SystemParams<{ readonly groups: number; readonly leaseMs: number }, ClientLoad>;
export type AuroraScenario = SystemScenario<
  AuroraParams,
  AuroraLayers,
  AuroraObserver,
  AuroraEvent
>;

/**
 * A serializability check that allows stale reads, because the read replica lags behind the writer.
 * It treats each read-only transaction as if it had been invoked at the start of the run.
 */
const readsMayLag = judgedOn(transactionsAreSerializable, (line) => {
  if (!(line.input as Transaction).steps.every(isRead)) return [line];
  return [
    { ...line, client: `${line.client} read ${line.id}`, invoked: -1 - line.id, invokedUs: 0 },
  ];
});

/**
 * Returns the `plan` and `run` of a scenario that injects exactly the given faults. The network is
 * otherwise fault-free, so w0 is always the first writer and the faults can target it by name.
 */
function scripted(
  faults: (params: AuroraParams) => FaultAction[],
  disk = 'perfect',
): Pick<AuroraScenario, 'plan' | 'run'> {
  return {
    plan: (_, params) => ({ profile: 'steady', disk, faults: faults(params) }),
    run: (_, cluster) => cluster.healAndFinish(),
  };
}

const storageOf = ({ groups }: AuroraParams): string[] => volumeOf(groups).groups.flat();

/**
 * Returns the plans of clients that each run a transfer between two accounts, and 300 ms later a
 * transfer that changes all accounts.
 */
function largeTransfers({ clients, keys }: AuroraParams): ClientPlan[] {
  const steps = fleet('k', keys).map((key, i) => ({ key, add: i === 0 ? 1 - keys : 1 }));
  const intents = [
    { ...transfer('k0', 'k1'), thinkMs: 300 },
    { op: 'transfer', steps, thinkMs: 0 },
  ];
  return fleet('c', clients).map((id) => ({ id, settings: {}, intents }));
}

/**
 * Returns a plan in which the third of `nodes` acknowledges records and then loses its disk, while
 * those records are still on their way to the last three. The first two never get them.
 */
function lostAcknowledgement(
  nodes: readonly string[],
  atMs: number,
): ReturnType<NonNullable<AuroraScenario['plan']>> {
  const [lagging, wiped, late] = [nodes.slice(0, 2), nodes[2]!, nodes.slice(3)];
  const fromWriter = { from: 'w0', types: ['store'], atMs };
  return {
    profile: 'steady',
    faults: [
      { id: 'lag', kind: 'cut', to: lagging, ...fromWriter },
      { id: 'late', kind: 'delay', to: late, extraMs: [100, 100], ...fromWriter },
      { id: 'no gossip', kind: 'cut', types: ['fill'], atMs },
      { id: 'deposed', kind: 'cut', between: ['w0', 'control'], atMs },
      { id: 'wipe', kind: 'crash', wipe: true, node: wiped, atMs: atMs + 70, untilMs: atMs + 75 },
      { id: 'no more', kind: 'cut', to: wiped, ...fromWriter, atMs: atMs + 70 },
      { id: 'slow', kind: 'delay', from: late, to: 'w1', extraMs: [30, 30], atMs },
    ],
  };
}

export const QUORUM_CHECK = 'nothing commits without a write quorum';

export const scenarios: readonly AuroraScenario[] = [
  {
    name: 'aurora/chaos',
    // A failed writer stalls all clients, so more clients mean more operations under faults.
    defaults: { clients: 5, operations: 15 },
    atLeast: { 'under faults': 5, recoveries: 2 },
    probes: [
      ...chaosProbes,
      { name: 'a crash point was reached', within: oneRunIn(8), seen: seen.crashPoint },
    ],
  },
  {
    name: 'aurora/replica-reads',
    basedOn: 'aurora/chaos',
    description:
      'injects random faults while clients read from the read replica, which may return stale ' +
      'data but only committed data',
    clientSide: {
      workload: bankWorkload(),
      client: (env) => withAllBalances(makeClient(env, REPLICAS)),
    },
    checks: [readsMayLag],
  },
  {
    name: 'aurora/quiet',
    description: 'clients run transactions without any faults',
    ...scripted(() => []),
  },
  {
    name: 'aurora/zone-down',
    description:
      'one zone and the writer fail permanently, and the standby must soon commit transactions',
    atLeast: { crashes: 3 },
    plan(stream, params) {
      const zone = stream('zone').pick(['A', 'B', 'C']);
      const node = ['w0', ...storageOf(params).filter((id) => zoneOf(id) === zone)];
      return { profile: 'steady', faults: [{ id: 'zone', kind: 'crash', node, atMs: 250 }] };
    },
    async run(t, cluster) {
      await cluster.audit();
      expectPrompt(t, 'commits continue when one zone is down', 2 * t.params.leaseMs + 1000);
    },
  },
  {
    name: 'aurora/two-halves',
    description:
      'a partition isolates the writer with three storage nodes, and the standby recovers from ' +
      'the other three',
    defaults: { groups: 1 },
    ...scripted(() => [
      {
        id: 'split',
        kind: 'partition',
        atMs: 250,
        groups: [
          ['w0', 's0', 's1', 's2'],
          ['control', 'w1', 's3', 's4', 's5'],
        ],
      },
    ]),
  },
  {
    name: 'aurora/gap',
    description: 'the writer cannot reach one protection group, and then crashes',
    ...scripted(() => [
      { id: 'cut', kind: 'cut', from: 'w0', to: fleet('s', 6), atMs: 300 },
      { id: 'crash', kind: 'crash', node: 'w0', atMs: 700 },
    ]),
  },
  {
    name: 'aurora/deposed-writer',
    isGraded: false, // `aurora/deposed-server` covers it.
    description:
      'a partition isolates the writer with one client, and the writer must stop serving reads ' +
      'before the standby takes over',
    defaults: { keys: 2 },
    plan(stream, params) {
      const others = [
        'control',
        'w1',
        ...storageOf(params),
        ...fleet('c', params.clients).slice(1),
      ];
      return {
        profile: 'steady',
        clients: drawBankClients(stream, params, { hasReader: true, spanMs: 1500 }),
        faults: [{ id: 'cut', kind: 'partition', atMs: 300, groups: [['w0', 'c0'], others] }],
      };
    },
    run: (_, cluster) => cluster.healAndFinish(),
  },
  {
    name: 'aurora/power-failure',
    description: 'all zones restart at once, and lose the data that was not flushed',
    ...scripted(
      (params) => [
        {
          id: 'power',
          kind: 'crash',
          node: [...WRITERS, ...storageOf(params)],
          atMs: 300,
          untilMs: 350,
        },
      ],
      'lossy',
    ),
  },
  {
    name: 'aurora/single-copy',
    description:
      'recovery finds a record on only one storage node, and then that node and the new writer ' +
      'fail',
    defaults: { groups: 1 },
    ...scripted(() => [
      {
        id: 'only s0',
        kind: 'cut',
        from: 'w0',
        to: fleet('s', 6).slice(1),
        atMs: 250,
        untilMs: 400,
      },
      { id: 'no gossip', kind: 'cut', between: ['s0', fleet('s', 6).slice(1)], atMs: 250 },
      { id: 'first', kind: 'crash', node: 'w0', atMs: 400, untilMs: 900 },
      { id: 'second', kind: 'crash', node: ['w1', 's0'], wipe: true, atMs: 900 },
    ]),
  },
  {
    name: 'aurora/three-copies',
    description:
      'recovery finds a record on few storage nodes, and can at first copy it to only three',
    defaults: { groups: 1, thinkMs: 20 },
    invariants: [vdlNeverFalls, recoveryCompletesLog],
    plan(stream, { leaseMs }) {
      const random = stream('faults');
      const nodes = random.shuffle(fleet('s', 6));
      const [unreached, late] = [nodes.slice(random.between(1, 2)), nodes.slice(3)];
      const [atMs, untilMs] = [random.between(150, 300), 600 + 3 * leaseMs];
      return {
        profile: 'steady',
        faults: [
          { id: 'few', kind: 'cut', from: 'w0', to: unreached, atMs },
          { id: 'no gossip', kind: 'cut', types: ['fill'], atMs, untilMs: untilMs + 500 },
          { id: 'crash', kind: 'crash', node: 'w0', atMs: 400 },
          { id: 'three', kind: 'cut', from: 'w1', to: late, atMs, untilMs },
        ],
      };
    },
    run: (t, cluster) => cluster.healAndFinish(1200 + 3 * t.params.leaseMs),
  },
  {
    name: 'aurora/failovers',
    description:
      'writers fail one after another, some during recovery, and each recovery hears first from ' +
      'the storage nodes that know least',
    defaults: { operations: 30 },
    atLeast: { recoveries: 3 },
    plan: () => ({ profile: 'steady' }),
    async run(t, cluster) {
      await runFailovers(t, volumeOf(t.params.groups));
      await cluster.healAndFinish(t.world.now());
    },
  },
  {
    name: 'aurora/no-quorum',
    description: 'three nodes of each protection group are down, and messages arrive twice',
    defaults: { thinkMs: 20, chaosMs: 800 },
    plan(stream, { groups }) {
      const random = stream('faults');
      const node = volumeOf(groups).groups.flatMap((nodes) => random.shuffle(nodes).slice(0, 3));
      return {
        profile: 'steady',
        faults: [
          { id: 'down', kind: 'crash', node, atMs: random.between(0, 100) },
          { id: 'twice', kind: 'duplicate', ppm: 500_000, atMs: 0 },
        ],
      };
    },
    async run(t, cluster) {
      await t.sleep(t.params.chaosMs);
      const downMs = t.plan.faults.find(({ id }) => id === 'down')?.atMs ?? Infinity;
      for (const { client, input, invokedUs, status } of t.history.lines) {
        const isWrite = !(input as Transaction).steps.every(isRead);
        t.expect(QUORUM_CHECK, !isWrite || status !== 'ok' || invokedUs <= 1000 * downMs, () => ({
          kind: 'commit without a quorum',
          message: `a transaction of ${client} committed while each group had only three nodes`,
        }));
      }
      await cluster.healAndFinish(t.world.now());
    },
  },
  {
    name: 'aurora/repair',
    description:
      'up to three nodes of a group lose their disks while two others lag; repair must restore ' +
      'every commit and the write quorum',
    defaults: { groups: 1 },
    atLeast: { recoveries: 2 },
    widensWindows: true,
    plan(stream, _, turn = 0) {
      const random = stream('faults');
      const nodes = random.shuffle(fleet('s', 6));
      if (turn % 4 === 3) return lostAcknowledgement(nodes, random.between(200, 400));
      const [lagging, node] = [nodes.slice(0, 2), nodes.slice(2, 5 - (turn % 4))];
      // The intact nodes reply last, so that a read quorum depends on the repaired ones.
      const intact = nodes.slice(2 + node.length);
      // Widening holds the clients for a lease before a crash, and they must commit before that.
      const atMs = random.between(600, 800);
      const slowMs = random.between(10, 40);
      const faults: FaultAction[] = [
        { id: 'lag', kind: 'cut', to: lagging, types: ['store'], atMs: 150, untilMs: atMs },
        { id: 'no gossip', kind: 'cut', types: ['fill'], atMs: 150, untilMs: atMs + 800 },
        { id: 'wipe', kind: 'crash', wipe: true, node, atMs, untilMs: atMs + 20 },
        { id: 'slow', kind: 'delay', from: intact, extraMs: [slowMs, slowMs], atMs },
        { id: 'crash', kind: 'crash', node: 'w0', atMs, untilMs: atMs + 20 },
      ];
      return { profile: 'steady', disk: 'lossy', faults: faults.slice(0, random.pick([4, 5, 5])) };
    },
    run: (_, cluster) => cluster.healAndFinish(),
  },
  {
    name: 'aurora/backlog',
    description:
      'three storage nodes are down, while clients submit more log records than the LSN ' +
      'allocation limit allows',
    defaults: { groups: 1, clients: 12, keys: 10, operations: 2 },
    invariants: [vdlNeverFalls, replicaFollowsVdl, lsnsStayWithinLimit],
    plan: (_, params) => ({
      profile: 'steady',
      clients: largeTransfers(params),
      faults: [
        { id: 'down', kind: 'crash', node: fleet('s', 6).slice(3), atMs: 250, untilMs: 900 },
      ],
    }),
    run: (_, cluster) => cluster.healAndFinish(),
  },
  {
    name: 'aurora/stale-segment',
    description:
      'the storage node s0 misses the latest log records, and a new writer may then read pages ' +
      'from s0',
    defaults: { groups: 1 },
    ...scripted(() => [
      { id: 'no records', kind: 'cut', to: 's0', types: ['store', 'fill'], atMs: 250 },
      { id: 'crash', kind: 'crash', node: 'w0', atMs: 500 },
    ]),
  },
  {
    name: 'aurora/replica-restart',
    description:
      'the read replica restarts, and receives reads before it can fetch the log from the writer',
    clientSide: {
      workload: bankWorkload(),
      client: (env) => withAllBalances(makeClient(env, REPLICAS)),
    },
    checks: [readsMayLag],
    invariants: [vdlNeverFalls, replicaFollowsVdl, replicaNeverGoesBack],
    ...scripted(() => [
      { id: 'restart', kind: 'crash', node: 'r0', atMs: 500, untilMs: 510 },
      { id: 'cut', kind: 'cut', from: 'r0', to: WRITERS, atMs: 500, untilMs: 1000 },
    ]),
  },
  {
    name: 'aurora/four-lost',
    description: 'four nodes of a protection group lose their disks, so no read quorum remains',
    expect: 'violation',
    defaults: { groups: 1, convergeMs: 3000 },
    ...scripted(() => [
      { id: 'wipe', kind: 'crash', wipe: true, node: fleet('s', 4), atMs: 300, untilMs: 350 },
      { id: 'down', kind: 'crash', node: ['w0', 's4', 's5'], atMs: 300 },
    ]),
  },
];
