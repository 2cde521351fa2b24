/** The register's scenarios, in addition to the standard ones that `defineSystem` generates. */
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
} from '../../framework/authoring/index.ts';
import type { Strength } from './contract.ts';
import { SingleWriterClient } from './eventual.ts';
import { readsSeeLastWrite } from './last-write.ts';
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

/**
 * The scripts of three clients that use the register as a forum. c0 posts a question, c1 posts an
 * answer, and c2 reads both and then posts a note.
 */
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
    description:
      `all regions are partitioned from each other, and the ${strength} register must stay ` +
      'available',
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
      expectPrompt(t, 'operations complete without contacting another region', LOCAL_MS);
      await cluster.healAndFinish(t.now());
    },
  };
}

/** Returns a scenario with random faults, in which the read and write quorums overlap. */
function strictQuorums(name: string, readQuorum: number, writeQuorum: number): RegisterScenario {
  return {
    name: `consistency/${name}`,
    basedOn: 'consistency/eventual',
    description: `injects random faults into a register with R = ${readQuorum}, W = ${writeQuorum}`,
    part: 'strict-quorums',
    defaults: { readQuorum, writeQuorum, keys: 2, operations: 15 },
    checks: [readsSeeLastWrite],
  };
}

const majorityOutage: RegisterScenario = {
  ...strictQuorums('majority-outage', 2, 2),
  description: 'with R = W = 2, clients finish while any one replica stays cut off',
  isChaos: false,
  probes: [],
  plan(stream, _, turn = 0) {
    const atMs = stream('outage').below(1000);
    return { faults: [{ id: 'outage', kind: 'cut', between: [`s${turn % 3}`], atMs }] };
  },
  async run(t, cluster) {
    const { convergeMs } = t.params;
    await t.expectDone(
      'an operation waits only for its quorum',
      convergeMs,
      t.clientsDone(),
      () => {
        return `an operation is still pending after ${convergeMs} ms, although two replicas are up`;
      },
    );
    await cluster.healAndFinish(t.now());
  },
};

const echoedReplies: RegisterScenario = {
  ...strictQuorums('echoed-replies', 2, 2),
  description: 'with R = W = 2, every message arrives twice, and the replicas cannot gossip',
  isChaos: false,
  probes: [],
  plan: () => ({
    ...steadyRegions,
    faults: [
      { id: 'twice', kind: 'duplicate', atMs: 0, ppm: 1_000_000, laterMs: [1, 5] },
      { id: 'no gossip', kind: 'cut', from: fleet('s', 3), to: fleet('s', 3), atMs: 0 },
    ],
  }),
  run: (_, cluster) => cluster.healAndFinish(),
};

const secondWriter: RegisterScenario = {
  name: 'consistency/second-writer',
  description: 'one client writes twice, and a second client writes long afterwards',
  part: 'strict-quorums',
  defaults: { strength: 'eventual', readQuorum: 2, writeQuorum: 2 },
  checks: [readsSeeLastWrite],
  plan: () => ({
    ...steadyRegions,
    clients: scriptedSessions(
      [
        US,
        { op: 'write', key: 'k0', value: 'a', atMs: 10 },
        { op: 'write', key: 'k0', value: 'b' },
      ],
      [EU, { op: 'write', key: 'k0', value: 'c', atMs: 500 }],
      [AP, { op: 'read', key: 'k0', atMs: 900 }],
    ),
  }),
};

/** Returns a scenario in which clients change sites faster than replicas exchange writes. */
function movingClients(strength: Strength): RegisterScenario {
  return {
    name: `consistency/${strength}-moves`,
    description: `clients of the ${strength} register change sites faster than their writes spread`,
    defaults: { strength, keys: 2, operations: 12 },
    plan(stream, { clients, operations, keys }) {
      const random = stream('clients');
      const sessions = fleet('c', clients).map((id, i) => {
        // Every other client only reads, so that its context comes from its reads alone.
        const ops = i % 2 === 0 ? ['write', 'read'] : ['read'];
        const intents = fleet('', operations).map(() => {
          return {
            op: random.pick(ops),
            key: `k${random.below(keys)}`,
            site: random.below(3),
            thinkMs: 0,
          };
        });
        return { id, settings: {}, intents };
      });
      const replicas = fleet('s', 3);
      const faults = replicas.map((from) => {
        const ms = stream('links').pick([200, 400, 600]);
        return {
          id: `slow ${from}`,
          kind: 'delay',
          from,
          to: replicas,
          atMs: 0,
          extraMs: [ms, ms],
        } as const;
      });
      return { ...steadyRegions, clients: sessions, faults };
    },
    run: (_, cluster) => cluster.healAndFinish(),
  };
}

/** The scenarios whose only fault is a slow link, so that a violation shows a missing mechanism. */
export const moves: readonly RegisterScenario[] = (
  ['causal', 'sequential', 'linearizable'] as const
).map(movingClients);

export const scenarios: readonly RegisterScenario[] = [
  // Replicas never crash in this system, so drop the standard requirement that some run has a
  // crash.
  { name: 'consistency/chaos', probes: chaosProbes.filter((probe) => probe.seen !== seen.crash) },
  ...(['linearizable', 'sequential', 'eventual'] as const).map((strength) => ({
    name: `consistency/${strength}`,
    basedOn: 'consistency/chaos',
    description: `injects random faults into the ${strength} register`,
    defaults: { strength },
  })),
  {
    name: 'consistency/partition',
    description:
      'three clients read and write forum posts while the replica in Asia is partitioned',
    defaults: { warmUpMs: 0, chaosMs: 1000 },
    plan() {
      // The client c1 is in neither group of the partition, so it can reach every replica.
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
    description: 'a slow link makes the answer to a forum post reach Asia before the post itself',
    plan: () => ({
      ...steadyRegions,
      clients: forum,
      faults: [{ id: 'slow', kind: 'delay', from: 's0', to: 's2', atMs: 0, extraMs: [700, 700] }],
    }),
  },
  weakerThan('sequential', 'linearizable', 'a read misses a completed write'),
  weakerThan('causal', 'sequential', "two clients each miss the other's write"),
  weakerThan('eventual', 'causal', 'a client sees an answer but not the earlier question'),
  ...moves,
  availableAt('causal'),
  availableAt('eventual'),
  strictQuorums('majority-quorums', 2, 2),
  strictQuorums('read-one-write-all', 1, 3),
  strictQuorums('read-all-write-one', 3, 1),
  majorityOutage,
  echoedReplies,
  secondWriter,
  {
    name: 'consistency/simultaneous-reads',
    description: 'two linearizable reads start at the same time, and a write comes between them',
    // Another design may order the three operations differently.
    isGraded: false,
    defaults: { strength: 'linearizable' },
    atLeast: { 'distinct values': 2 },
    plan: () => ({
      ...steadyRegions,
      clients: scriptedSessions(
        [US, { op: 'write', key: 'k0', atMs: 30 }],
        [US, { op: 'read', key: 'k0', atMs: 10 }],
        [AP, { op: 'read', key: 'k0', atMs: 10 }],
      ),
    }),
    async run(t) {
      await t.clientsDone();
      const reads = t.history.lines.filter(({ client }) => client !== 'c0');
      t.count('distinct values', new Set(reads.map(({ output }) => JSON.stringify(output))).size);
    },
  },
  {
    name: 'consistency/overlapping-quorums',
    description:
      'shows that read and write quorums of 2 out of 3 are not linearizable: one read returns ' +
      'a new value, and a later read returns the old value',
    expect: 'violation',
    defaults: { strength: 'eventual', checkedAs: 'linearizable', readQuorum: 2, writeQuorum: 2 },
    // Only c0 writes, so it need not read first. The anomaly is then due to the reads alone.
    layers: { makeRegisterClient: (...args) => new SingleWriterClient(...args) },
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
      "a client's first attempt to write to the eventual register is lost, and one replica " +
      'receives no gossip until the network heals',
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
