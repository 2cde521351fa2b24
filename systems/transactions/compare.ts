/**
 * Runs the same bank workload under several protocols. All systems share one simulated world, and
 * each has its own servers and its own copy of the clients.
 */
import { z } from 'zod';
import {
  type Cluster,
  defineScenario,
  drawBankClients,
  judgedOn,
  type Pack,
  type Scenario,
  settableMs,
  type Step,
  type Tester,
  type TransactionState,
  transactionsAreSerializable,
} from '../../framework/authoring/index.ts';
import type { Env } from '../../sim/index.ts';
import { chardonnay } from '../chardonnay/system.ts';
import { isGet, type TableObserver } from '../dynamodb/cluster.ts';
import { dynamodb } from '../dynamodb/system.ts';
import { farm } from '../farm/system.ts';
import type { SpannerObserver } from '../spanner/observer.ts';
import { spanner } from '../spanner/system.ts';
import { twoPhaseCommit } from '../two-phase-commit/system.ts';

/**
 * A system in the comparison. Its nodes and invariants are set up by its own chaos scenario.
 */
interface ComparedSystem {
  readonly name: string;
  readonly pack: Pack;
  /** Overrides for the default parameters of the system's chaos scenario. */
  readonly params: object;
  /**
   * Returns the number of aborted or rejected transaction attempts, given the system's observer.
   */
  readonly countFailures: (observer: never) => number;
}

function countAborts(observer: { state(): TransactionState }): number {
  return observer.state().outcomes.filter((outcome) => outcome === 'ABORTED').length;
}

/** The systems, by the prefix of their clients' names. */
const systems: Readonly<Record<string, ComparedSystem>> = {
  commit: {
    name: 'two-phase commit',
    pack: twoPhaseCommit,
    params: { workers: 3, coordinators: 1, replicas: 1 },
    countFailures: countAborts,
  },
  spanner: {
    name: 'Spanner',
    pack: spanner,
    params: { groups: 3, replicas: 3, leaseMs: 10_000 },
    countFailures: ({ clients }: SpannerObserver) =>
      clients.reduce((sum, { retries }) => sum + retries, 0),
  },
  farm: {
    name: 'FaRM',
    pack: farm,
    params: { machines: 4, regions: 3, backups: 1 },
    countFailures: countAborts,
  },
  chardonnay: {
    name: 'Chardonnay',
    pack: chardonnay,
    params: { ranges: 3, replicas: 1, giveUpMs: 1000, hasObserver: false },
    countFailures: countAborts,
  },
  dynamodb: {
    name: 'DynamoDB',
    pack: dynamodb,
    params: { partitions: 3, coordinators: 3, replicas: 1 },
    countFailures: ({ refused }: TableObserver) => refused,
  },
};

/**
 * Maps each value of this scenario's `commit` parameter to the parameters that configure the
 * two-phase commit system for that variant.
 */
const COMMIT_VARIANTS = {
  'one node': {},
  raft: { replicas: 3 },
  paxos: { replicas: 3, isPaxosCommit: true },
} as const;

/** A system that has been added to the world. */
interface RunningSystem {
  readonly cluster: Cluster;
  /** Returns the number of requests and one-way messages that the system's nodes have sent. */
  countMessages(): number;
}

/** Returns an `env` that calls `onSend` for each request and one-way message. */
function countingMessages(env: Env, onSend: () => void): Env {
  const send: Env['send'] = (...message) => {
    onSend();
    env.send(...message);
  };
  const request: Env['request'] = (...message) => {
    onSend();
    env.request(...message);
  };
  return Object.create(env, { send: { value: send }, request: { value: request } }) as Env;
}

/**
 * Adds one system's servers and clients to the simulated world. The system's clients are those
 * whose names start with `prefix`.
 */
function addSystem(t: Tester<unknown, unknown>, prefix: string, variant: object): RunningSystem {
  const { pack, params } = systems[prefix]!;
  const scenario = pack.scenarios.find(({ name }) => name.endsWith('/chaos'))!;
  let messages = 0;
  const counted = (env: Env): Env => countingMessages(env, () => messages++);
  const addNode: typeof t.addNode = (id, program, options) =>
    t.addNode(id, (env) => program(counted(env)), options);
  const addClient: typeof t.addClient = (id, program, options) =>
    t.addClient(id, (env) => program(counted(env)), options);
  const ownTester: unknown = Object.create(t, {
    params: { value: { ...scenario.params.parse(params), ...variant } },
    layers: { value: () => scenario.layers },
    declaredLayers: { value: () => scenario.layers },
    clients: { value: t.clients.filter(({ id }) => id.startsWith(prefix)) },
    addNode: { value: addNode },
    addClient: { value: addClient },
  });
  return { cluster: scenario.setup(ownTester as never) as Cluster, countMessages: () => messages };
}

export const compare: Scenario = defineScenario({
  name: 'transactions/compare',
  description: 'runs the same clients on five systems, and compares latency, aborts and messages',
  once: true,
  params: z.object({
    clients: z.int().min(1).max(20).default(4).describe('number of clients per system'),
    keys: z
      .int()
      .min(2)
      .max(16)
      .default(5)
      .describe('number of accounts; fewer accounts cause more contention'),
    operations: z.int().min(1).max(1000).default(50).describe('number of transactions per client'),
    thinkMs: settableMs(0, 20, "maximum pause between a client's transactions"),
    commit: z
      .enum(['one node', 'raft', 'paxos'])
      .default('one node')
      .describe(
        'how two-phase commit runs its coordinator: on one node, on Raft, or with Paxos Commit',
      ),
  }),
  checks: Object.entries(systems).map(([prefix, { name }]) => ({
    ...judgedOn(transactionsAreSerializable, (line) => {
      // Leave single-item reads out of the check, because DynamoDB does not guarantee that they are
      // strictly serializable with its transactions.
      const { steps } = line.input as { readonly steps: readonly Step[] };
      return line.client.startsWith(prefix) && !isGet(steps) ? [line] : [];
    }),
    name: `${name} is strictly serializable`,
  })),
  plan(stream, params) {
    const clients = drawBankClients(stream, params);
    return {
      profile: 'lan',
      clocks: 'truetime',
      clients: Object.keys(systems).flatMap((prefix) =>
        clients.map((client) => ({ ...client, id: `${prefix}-${client.id}` })),
      ),
    };
  },
  setup: (t) =>
    Object.keys(systems).map((prefix) => {
      const variant = prefix === 'commit' ? COMMIT_VARIANTS[t.params.commit] : {};
      return { prefix, running: addSystem(t, prefix, variant) };
    }),
  async run(t, all) {
    await t.clientsDone();
    for (const { prefix, running } of all) {
      const { name, countFailures } = systems[prefix]!;
      const lines = t.history.lines.filter(({ client }) => client.startsWith(prefix));
      const medianMs = (op: string): string => {
        const latencies = lines
          .filter(({ input }) => (input as { readonly op: string }).op === op)
          .map(({ invokedUs, completedUs = Infinity }) => (completedUs - invokedUs) / 1000);
        return (latencies.toSorted((a, b) => a - b)[latencies.length >> 1] ?? 0).toFixed(1);
      };
      const failures = countFailures(running.cluster.observer as never);
      // The column names are keys of the JSON result, so they must not change.
      t.row({
        system: name,
        'transfer, ms': medianMs('transfer'),
        'audit, ms': medianMs('audit'),
        'failed tries of 100': ((100 * failures) / lines.length).toFixed(0),
        'messages of each': (running.countMessages() / lines.length).toFixed(1),
      });
    }
  },
});
