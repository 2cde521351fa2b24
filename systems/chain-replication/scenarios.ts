/**
 * Chain replication's scenarios, in addition to the standard ones that `defineSystem` generates.
 */
import {
  chaosProbes,
  type ClientLoad,
  drawReaderAndWriters,
  expectPrompt,
  fleet,
  seen,
  type SystemParams,
  type SystemScenario,
} from '../../framework/authoring/index.ts';
import { oneRunIn } from '../../framework/definitions/judge/probes.ts';
import type { FaultAction } from '../../sim/index.ts';
import { chainRules } from './chain.ts';
import type { ChainEvent } from './contract.ts';
import type { ChainObserver } from './invariants.ts';
import { type ChainLayers, weakLayers } from './reference.ts';

export type ChainParams = SystemParams<
  { readonly servers: number; readonly masters: number; readonly leaseMs: number },
  ClientLoad
>;

export type ChainScenario = SystemScenario<ChainParams, ChainLayers, ChainObserver, ChainEvent>;

export const scenarios: readonly ChainScenario[] = [
  {
    name: 'chain/chaos',
    probes: [
      ...chaosProbes,
      { name: 'a crash point was reached', within: oneRunIn(8), seen: seen.crashPoint },
    ],
  },
  {
    name: 'chain/quiet',
    description: 'clients append and query without any faults',
    plan: () => ({ profile: 'steady' }),
    run: (_, cluster) => cluster.healAndFinish(),
  },
  {
    name: 'chain/one-left',
    description: 'all servers but one crash permanently, and updates must resume soon',
    atLeast: { crashes: 2 },
    plan(stream, { servers }) {
      const [, ...node] = stream('survivor').shuffle(fleet('s', servers));
      const atMs = stream('crash').between(100, 600);
      return { faults: [{ id: 'all but one', kind: 'crash', node, atMs }] };
    },
    async run(t, cluster) {
      await cluster.audit();
      // Allow one lease period for the crashed servers' leases to expire, about one more for the
      // surviving server to learn the new configuration, and a margin of one second.
      expectPrompt(
        t,
        'updates continue while only one server is left',
        2 * t.params.leaseMs + 1000,
      );
    },
  },
  {
    name: 'chain/new-tail',
    description: 'the tail restarts, and rejoins the chain over a slow link while clients append',
    defaults: { keys: 1 },
    atLeast: { crashes: 1 },
    plan(_, { servers }) {
      const [tail, ...others] = fleet('s', servers).toReversed();
      return {
        faults: [
          { id: 'restart', kind: 'crash', node: tail!, atMs: 100, untilMs: 120 },
          { id: 'slow', kind: 'delay', atMs: 120, from: others, to: tail!, extraMs: [400, 400] },
        ],
      };
    },
  },
  {
    name: 'chain/late-retry',
    description:
      "a client's reply is lost, and its retry arrives after every server has been replaced",
    defaults: { keys: 1, operations: 12 },
    atLeast: { crashes: 1 },
    plan(stream, { servers, leaseMs }) {
      const random = stream('faults');
      const nodes = random.shuffle(fleet('s', servers));
      const [deafMs, gapMs] = [random.between(50, 200), 5 * leaseMs];
      const untilMs = deafMs + 100 + servers * gapMs;
      const restarts = nodes.map((node, i): FaultAction => {
        const atMs = deafMs + 100 + i * gapMs;
        return { id: `replace ${node}`, kind: 'crash', node, atMs, untilMs: atMs + 10 };
      });
      const away = ['c0', 'c1'];
      return {
        profile: 'steady',
        faults: [
          { id: 'no reply', kind: 'cut', from: nodes, to: away, atMs: deafMs, untilMs },
          { id: 'no retry', kind: 'cut', from: away, to: nodes, atMs: deafMs + 100, untilMs },
          ...(servers > 1 ? restarts : []),
        ],
      };
    },
  },
  // Unlike `chain/deposed-server`, this makes servers leave and rejoin several times in one run.
  { name: 'chain/isolate-role', isGraded: true },
  {
    name: 'chain/cut-off',
    isGraded: false, // `chain/deposed-server` covers it.
    description:
      'a partition isolates the tail with one client, and the tail must stop replying before ' +
      'it is replaced',
    defaults: { keys: 1 },
    plan(stream, params) {
      const [reader, ...writers] = fleet('c', params.clients);
      const [tail, ...others] = fleet('s', params.servers).toReversed();
      const groups = [
        [tail!, reader!],
        [...others, ...fleet('m', params.masters), ...writers],
      ];
      return {
        profile: 'steady',
        clients: drawReaderAndWriters(stream, params, { operations: 2 * params.operations }),
        faults: [{ id: 'cut', kind: 'partition', atMs: 200, untilMs: 3000, groups }],
      };
    },
  },
  {
    name: 'chain/weak',
    description:
      'any server replies to queries from its own state, so a read can return an older value ' +
      'than an earlier read',
    expect: 'violation',
    defaults: { keys: 1 },
    layers: weakLayers,
    plan: () => ({
      faults: [{ id: 'slow', kind: 'delay', atMs: 0, from: 's0', to: 's1', extraMs: [100, 100] }],
    }),
  },
  {
    name: 'chain/fail-stop',
    basedOn: 'chain/cut-off',
    description:
      'shows that without leases, a partitioned tail keeps running and serves stale data',
    expect: 'violation',
    layers: { rules: { ...chainRules, mayAnswer: ({ isReady }) => isReady } },
  },
];
