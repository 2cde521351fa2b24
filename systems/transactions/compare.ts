/**
 * The same bank under several protocols: all of them in one world, each with nodes of its own, and
 * with clients that do the same.
 */
import { z } from 'zod';
import {
  type Cluster,
  type ClusterInvariant,
  defineScenario,
  drawClients,
  drawTransactions,
  judgedOn,
  type Pack,
  type Scenario,
  settableMs,
  type Tester,
  type TransactionState,
  transactionsAreSerializable,
} from '../../harness/index.ts';
import type { Env } from '../../sim/index.ts';
import * as chardonnay from '../chardonnay/cluster.ts';
import { isGet, type TableObserver } from '../dynamodb/cluster.ts';
import { dynamodb } from '../dynamodb/system.ts';
import * as farm from '../farm/cluster.ts';
import type { SpannerObserver } from '../spanner/observer.ts';
import { spanner } from '../spanner/system.ts';
import type { CommitObserver } from '../two-phase-commit/invariants.ts';
import { twoPhaseCommit } from '../two-phase-commit/system.ts';

/** A system with the size, and the code, that it has here. */
interface Compared<P, L, C> {
  readonly name: string;
  readonly params: P;
  readonly layers: L;
  /** Adds its nodes and clients. */
  readonly add: (t: Tester<P, L>) => C;
  /** What it says of itself while it runs. */
  readonly invariant?: ClusterInvariant<C>;
  /** How many tries of transactions were in vain. */
  readonly failedTries: (cluster: C) => number;
}
type AnySystem = Compared<unknown, unknown, unknown>;

/** So that TypeScript finds out about the types of each. */
function compared<P, L, C>(system: Compared<P, L, C>): AnySystem {
  return system as unknown as AnySystem;
}

/** Returns the fields of {@link Compared} that build a system as its scenario `name` does. */
function builtLike(
  { scenarios }: Pack,
  name: string,
  params: object,
): Pick<Compared<unknown, unknown, never>, 'params' | 'layers' | 'add'> {
  const scenario = scenarios.find((one) => one.name === name)!;
  return {
    params: scenario.params.parse(params),
    layers: scenario.layers,
    add: (t) => scenario.setup(t as never) as never,
  };
}

function countAborts({ outcomes }: TransactionState): number {
  return outcomes.filter((outcome) => outcome === 'ABORTED').length;
}

/** What can be told apart of two-phase commit: where its commit point is. */
const commits = {
  'one node': {},
  raft: { replicas: 3 },
  paxos: { replicas: 3, isPaxosCommit: true },
} as const;

/** By the name that its clients begin with. Another system is another entry. */
const systems: Readonly<Record<string, AnySystem>> = {
  commit: compared({
    name: 'two-phase commit',
    ...builtLike(twoPhaseCommit, '2pc/chaos', { workers: 3, coordinators: 1, replicas: 1 }),
    failedTries: ({ observer }: Cluster<CommitObserver>) => countAborts(observer.state()),
  }),
  spanner: compared({
    name: 'Spanner',
    ...builtLike(spanner, 'spanner/chaos', { groups: 3, replicas: 3, leaseMs: 10_000 }),
    failedTries: ({ observer }: Cluster<SpannerObserver>) =>
      observer.clients.reduce((sum, { retries }) => sum + retries, 0),
  }),
  farm: compared({
    name: 'FaRM',
    params: { machines: 4, regions: 3, backups: 1, leaseMs: 100 },
    layers: farm.farmLayers,
    add: farm.addFarm,
    invariant: farm.oneOutcome,
    failedTries: ({ outcomes }) =>
      [...outcomes.values()].filter((outcome) => outcome === 'ABORTED').length,
  }),
  chardonnay: compared({
    name: 'Chardonnay',
    params: {
      ranges: 3,
      replicas: 1,
      epochMs: 10,
      diskMs: 2,
      leaseEpochs: 50,
      giveUpMs: 1000,
      readsSnapshots: false,
    },
    layers: chardonnay.chardonnayLayers,
    add: chardonnay.addRanges,
    failedTries: (ranges: chardonnay.Cluster) =>
      ranges.look().outcomes.filter((outcome) => outcome === 'ABORTED').length,
  }),
  dynamodb: compared({
    name: 'DynamoDB',
    ...builtLike(dynamodb, 'dynamodb/chaos', { partitions: 3, coordinators: 3, replicas: 1 }),
    failedTries: ({ observer }: Cluster<TableObserver>) => observer.refused,
  }),
};

/** What one of them has done. */
interface Measured {
  readonly system: AnySystem;
  readonly prefix: string;
  readonly nodes: Set<string>;
  messages: number;
  cluster: unknown;
}

/** The same tester for one of the systems, which also counts its messages. */
function testerOf(t: Tester<unknown, unknown>, measured: Measured): Tester<unknown, unknown> {
  const { system, prefix, nodes } = measured;
  const counting = (env: Env): Env => {
    const send: Env['send'] = (...message) => {
      measured.messages++;
      env.send(...message);
    };
    const request: Env['request'] = (...message) => {
      measured.messages++;
      env.request(...message);
    };
    return Object.create(env, { send: { value: send }, request: { value: request } }) as Env;
  };
  const addNode: typeof t.addNode = (id, program, options) => {
    nodes.add(id);
    t.addNode(id, (env) => program(counting(env)), options);
  };
  const addClient: typeof t.addClient = (id, program, options) =>
    t.addClient(id, (env) => program(counting(env)), options);
  return Object.create(t, {
    params: { value: system.params },
    layers: { value: () => system.layers },
    declaredLayers: { value: () => system.layers },
    clients: { value: t.clients.filter(({ id }) => id.startsWith(prefix)) },
    addNode: { value: addNode },
    addClient: { value: addClient },
  }) as typeof t;
}

/** Each node is watched by the invariant of its system. */
const ownInvariants: ClusterInvariant<readonly Measured[]> = {
  name: 'the invariants of each system',
  check(shown, change, all) {
    const own = all.find(({ nodes }) => nodes.has(change.node));
    const { invariant } = own?.system ?? {};
    const isWatched = Object.keys(change.fields).some((field) =>
      invariant?.watches?.includes(field),
    );
    return isWatched ? invariant!.check(shown, change, own!.cluster) : undefined;
  },
};

export const compare: Scenario = defineScenario({
  name: 'transactions/compare',
  description: 'the same clients under every protocol: latency, tries that fail, and messages',
  once: true,
  params: z.object({
    clients: z.int().min(1).max(20).default(4).describe('clients of each system'),
    keys: z.int().min(2).max(16).default(5).describe('accounts: the fewer, the more contention'),
    operations: z.int().min(1).max(1000).default(50).describe('transactions of each client'),
    thinkMs: settableMs(0, 20, 'longest pause between two transactions'),
    commit: z
      .enum(['one node', 'raft', 'paxos'])
      .default('one node')
      .describe('coordinators of two-phase commit: one node, on Raft, or as Paxos Commit'),
  }),
  checks: Object.entries(systems).map(([prefix, { name }]) => ({
    ...judgedOn(transactionsAreSerializable, (line) => {
      const { steps } = line.input as { readonly steps: Parameters<typeof isGet>[0] };
      return line.client.startsWith(prefix) && !isGet(steps) ? [line] : [];
    }),
    name: `${name} is strictly serializable`,
  })),
  plan(stream, drawn) {
    const clients = drawClients(stream, drawn.clients, (random) => drawTransactions(random, drawn));
    return {
      profile: 'lan',
      clocks: 'truetime',
      clients: Object.keys(systems).flatMap((prefix) =>
        clients.map((client) => ({ ...client, id: `${prefix}-${client.id}` })),
      ),
    };
  },
  setup: (t) =>
    Object.entries(systems).map(([prefix, system]): Measured => {
      const chosen = prefix === 'commit' ? commits[t.params.commit] : {};
      const params = { ...(system.params as object), ...chosen };
      const measured = {
        system: { ...system, params },
        prefix,
        nodes: new Set<string>(),
        messages: 0,
        cluster: undefined,
      };
      return Object.assign(measured, { cluster: system.add(testerOf(t, measured)) });
    }),
  invariants: [ownInvariants],
  async run(t, all) {
    await t.clientsDone();
    for (const { system, prefix, messages, cluster } of all) {
      const lines = t.history.lines.filter(({ client }) => client.startsWith(prefix));
      const medianMs = (isWanted: (op: string) => boolean): string => {
        const took = lines
          .filter(({ input }) => isWanted((input as { readonly op: string }).op))
          .map(({ invokedUs, completedUs = Infinity }) => (completedUs - invokedUs) / 1000);
        return (took.toSorted((a, b) => a - b)[took.length >> 1] ?? 0).toFixed(1);
      };
      t.row({
        system: system.name,
        'transfer, ms': medianMs((op) => op === 'transfer'),
        'audit, ms': medianMs((op) => op === 'audit'),
        'failed tries of 100': ((100 * system.failedTries(cluster)) / lines.length).toFixed(0),
        'messages of each': (messages / lines.length).toFixed(1),
      });
    }
  },
});
