/** The scenarios that the register has in addition to the standard ones. */
import {
  chaosProbes,
  type ClientLoad,
  type ClientPlan,
  expectPrompt,
  fleet,
  scriptedSessions,
  seen,
  steadyRegions,
  type SystemParams,
  type SystemScenario,
} from '../../harness/index.ts';
import type { Strength } from './contract.ts';
import type { RegisterLayers } from './reference.ts';

export type RegisterParams = SystemParams<
  {
    readonly strength: Strength;
    readonly checkedAs: Strength | 'promised';
    readonly readQuorum: number;
    readonly writeQuorum: number;
    readonly gossipMs: number;
  },
  ClientLoad
>;

type RegisterScenario = SystemScenario<RegisterParams, RegisterLayers, undefined>;

const [US, EU, AP] = [0, 1, 2];
/**
 * The latency limit for a local operation, in ms. It is less than the round trip between any two
 * regions.
 */
const LOCAL_MS = 80;

/** A forum. c0 asks a question, c1 answers it, and c2 reads both and leaves a note. */
const forum: readonly ClientPlan[] = scriptedSessions(
  [
    US,
    { op: 'write', key: 'question', value: 'why?', atMs: 10 },
    { op: 'read', key: 'note', atMs: 700 },
  ],
  [
    EU,
    { op: 'read', key: 'question', atMs: 200 },
    { op: 'write', key: 'answer', value: 'because' },
  ],
  [
    AP,
    { op: 'read', key: 'answer', atMs: 500 },
    { op: 'read', key: 'question' },
    { op: 'write', key: 'note', value: 'hello' },
    { op: 'read', key: 'question' },
  ],
);

/**
 * Returns a scenario in which the register of one consistency level fails the check for the next
 * stronger level.
 */
function weakerThan(strength: Strength, checkedAs: Strength, anomaly: string): RegisterScenario {
  return {
    name: `consistency/${strength}-is-not-${checkedAs}`,
    basedOn: 'consistency/partition',
    description: `the ${strength} register fails the ${checkedAs} check: ${anomaly}`,
    expect: 'violation',
    defaults: { strength, checkedAs },
  };
}

/**
 * Returns a scenario in which all regions are cut off from each other, and all operations must
 * still complete with local latency.
 */
function availableAt(strength: Strength): RegisterScenario {
  return {
    name: `consistency/${strength}-stays-available`,
    description: `all regions are cut off from each other, and the ${strength} register continues`,
    defaults: { strength, chaosMs: 4000 },
    plan(_, { clients, operations, keys }) {
      const sessions = fleet('c', clients).map((id, i) => {
        const intents = Array.from({ length: operations }, (__, n) => {
          return {
            op: n % 3 === 0 ? 'write' : 'read',
            key: `k${n % keys}`,
            site: i % 3,
            thinkMs: 20,
          };
        });
        return { id, settings: {}, intents };
      });
      const groups = [US, EU, AP].map((site) => {
        return [`s${site}`, ...fleet('c', clients).filter((__, i) => i % 3 === site)];
      });
      const faults = [{ id: 'cut', kind: 'partition', atMs: 0, groups }] as const;
      return { ...steadyRegions, clients: sessions, faults };
    },
    async run(t, cluster) {
      await t.inTime(t.params.chaosMs, t.clientsDone());
      expectPrompt(t, 'operations are local', LOCAL_MS);
      await cluster.healAndFinish(t.world.now());
    },
  };
}

export const scenarios: readonly RegisterScenario[] = [
  // Replicas do not crash, so the standard probe for a crash does not apply.
  { name: 'consistency/chaos', probes: chaosProbes.filter((probe) => probe.seen !== seen.crash) },
  ...(['linearizable', 'sequential', 'eventual'] as const).map((strength) => ({
    name: `consistency/${strength}`,
    basedOn: 'consistency/chaos',
    description: `random faults, with the ${strength} register`,
    defaults: { strength },
  })),
  {
    name: 'consistency/partition',
    description: 'three clients use a forum while Asia is cut off from the other replicas',
    defaults: { warmUpMs: 0, chaosMs: 1000 },
    plan() {
      // c1 is on neither side, so it can reach every replica.
      const groups = [
        ['s0', 's1', 'c0'],
        ['s2', 'c2'],
      ];
      const faults = [{ id: 'cut', kind: 'partition', atMs: 0, groups }] as const;
      return { ...steadyRegions, clients: forum, faults };
    },
    run: (_, cluster) => cluster.healAndFinish(),
  },
  {
    name: 'consistency/slow-link',
    basedOn: 'consistency/partition',
    description: "the forum's answer reaches Asia before its question",
    plan: () => ({
      ...steadyRegions,
      clients: forum,
      faults: [{ id: 'slow', kind: 'delay', from: 's0', to: 's2', atMs: 0, extraMs: [700, 700] }],
    }),
  },
  weakerThan('sequential', 'linearizable', 'a read misses a completed write'),
  weakerThan('causal', 'sequential', "two clients each miss the other's write"),
  weakerThan('eventual', 'causal', 'an answer is visible without its question'),
  availableAt('causal'),
  availableAt('eventual'),
  {
    name: 'consistency/overlapping-quorums',
    description:
      'R = W = 2 is not linearizable: a read returns a new value, and a later one the old',
    expect: 'violation',
    defaults: { strength: 'eventual', checkedAs: 'linearizable', readQuorum: 2, writeQuorum: 2 },
    plan: () => ({
      ...steadyRegions,
      clients: scriptedSessions(
        [US, { op: 'write', key: 'k0', atMs: 10 }],
        [US, { op: 'read', key: 'k0', atMs: 20 }],
        [AP, { op: 'read', key: 'k0', atMs: 200 }],
      ),
      faults: [
        { id: 'write', kind: 'cut', from: ['c0', 's0'], to: ['s1', 's2'], atMs: 0, untilMs: 600 },
        { id: 'read', kind: 'cut', from: 'c2', to: 's0', atMs: 0, untilMs: 600 },
      ],
    }),
  },
  {
    name: 'consistency/lost-messages',
    description:
      'the first copies of an eventual write are lost, and one replica misses all gossip',
    defaults: { strength: 'eventual' },
    plan: () => ({
      ...steadyRegions,
      clients: scriptedSessions([
        US,
        { op: 'write', key: 'k0', atMs: 10 },
        { op: 'read', key: 'k0' },
      ]),
      faults: [
        { id: 'client', kind: 'cut', from: 'c0', to: ['s0', 's1'], atMs: 0, untilMs: 200 },
        { id: 'replica', kind: 'cut', from: ['c0', 's0', 's1'], to: 's2', atMs: 0 },
      ],
    }),
    run: (_, cluster) => cluster.healAndFinish(),
  },
];
