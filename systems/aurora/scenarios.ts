/** The scenarios that Aurora has in addition to the standard ones. */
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
} from '../../harness/index.ts';
import type { FaultAction } from '../../sim/index.ts';
import type { AuroraEvent } from './contract.ts';
import {
  type AuroraObserver,
  lsnsStayWithinLimit,
  replicaFollowsVdl,
  replicaNeverGoesBack,
  vdlNeverFalls,
} from './invariants.ts';
import { type AuroraLayers, makeClient, REPLICAS, volumeOf, WRITERS, zoneOf } from './reference.ts';

type AuroraParams = SystemParams<{ readonly groups: number; readonly leaseMs: number }, ClientLoad>;
type AuroraScenario = SystemScenario<AuroraParams, AuroraLayers, AuroraObserver, AuroraEvent>;

/** Lets a read take effect before it was called, because a replica lags behind the writer. */
const readsMayLag = judgedOn(transactionsAreSerializable, (line) => {
  if (!(line.input as Transaction).steps.every(isRead)) return [line];
  return [
    { ...line, client: `${line.client} read ${line.id}`, invoked: -1 - line.id, invokedUs: 0 },
  ];
});

/** Returns a scenario with fixed faults. On a steady network, w0 is always the first writer. */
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

/** Returns clients that each run a small transfer, and 300 ms later one over all accounts. */
function largeTransfers({ clients, keys }: AuroraParams): ClientPlan[] {
  const steps = fleet('k', keys).map((key, i) => ({ key, add: i === 0 ? 1 - keys : 1 }));
  const intents = [
    { ...transfer('k0', 'k1'), thinkMs: 300 },
    { op: 'transfer', steps, thinkMs: 0 },
  ];
  return fleet('c', clients).map((id) => ({ id, settings: {}, intents }));
}

export const scenarios: readonly AuroraScenario[] = [
  {
    name: 'aurora/chaos',
    atLeast: { 'under faults': 5, recoveries: 2 },
    probes: [
      ...chaosProbes,
      { name: 'a crash point was reached', within: 20, seen: seen.crashPoint },
    ],
  },
  {
    name: 'aurora/replica-reads',
    basedOn: 'aurora/chaos',
    description: 'random faults, with reads at the replica, which must see some committed state',
    clientSide: { workload: bankWorkload(), client: (env) => makeClient(env, REPLICAS) },
    checks: [readsMayLag],
  },
  {
    name: 'aurora/quiet',
    description: 'clients run transactions without any faults',
    ...scripted(() => []),
  },
  {
    name: 'aurora/zone-down',
    description: 'a zone and the writer fail permanently, and commits must resume soon',
    atLeast: { crashes: 3 },
    plan(stream, params) {
      const zone = stream('zone').pick(['A', 'B', 'C']);
      const node = ['w0', ...storageOf(params).filter((id) => zoneOf(id) === zone)];
      return { profile: 'steady', faults: [{ id: 'zone', kind: 'crash', node, atMs: 250 }] };
    },
    async run(t, cluster) {
      await cluster.audit();
      expectPrompt(t, 'commits continue without one zone', 2 * t.params.leaseMs + 1000);
    },
  },
  {
    name: 'aurora/two-halves',
    description:
      'the writer is cut off with three storage nodes, and the standby recovers from the others',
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
    description:
      'the writer is cut off with a client, and must stop serving reads before it is replaced',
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
    description: 'recovery adopts a record that only s0 has, and then s0 and the new writer fail',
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
      { id: 'second', kind: 'crash', node: ['w1', 's0'], atMs: 900 },
    ]),
  },
  {
    name: 'aurora/backlog',
    description: 'the writer has no write quorum, while clients send more records than its limit',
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
    description: 's0 misses the latest records, and a new writer can still ask it for pages',
    defaults: { groups: 1 },
    ...scripted(() => [
      { id: 'no records', kind: 'cut', to: 's0', types: ['store', 'fill'], atMs: 250 },
      { id: 'crash', kind: 'crash', node: 'w0', atMs: 500 },
    ]),
  },
  {
    name: 'aurora/replica-restart',
    description: 'the read replica restarts, and gets reads before it can reach the writer',
    clientSide: { workload: bankWorkload(), client: (env) => makeClient(env, REPLICAS) },
    checks: [readsMayLag],
    invariants: [vdlNeverFalls, replicaFollowsVdl, replicaNeverGoesBack],
    ...scripted(() => [
      { id: 'restart', kind: 'crash', node: 'r0', atMs: 500, untilMs: 510 },
      { id: 'cut', kind: 'cut', from: 'r0', to: WRITERS, atMs: 500, untilMs: 1000 },
    ]),
  },
  {
    name: 'aurora/four-lost',
    description: 'four nodes of a protection group lose their disks, so recovery misses commits',
    expect: 'violation',
    defaults: { groups: 1 },
    ...scripted(() => [
      { id: 'wipe', kind: 'crash', wipe: true, node: fleet('s', 4), atMs: 300, untilMs: 350 },
      { id: 'down', kind: 'crash', node: ['w0', 's4', 's5'], atMs: 300 },
    ]),
  },
];
