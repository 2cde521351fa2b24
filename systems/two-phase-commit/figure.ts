import { z } from 'zod';
import {
  accounts,
  defineScenario,
  EventDispatcher,
  type Figure,
  type FigureCurve,
  fleet,
  recordedTransact,
  type Scenario,
  settableMs,
} from '../../framework/authoring/index.ts';
import type { Disk, Env, FaultAction } from '../../sim/index.ts';
import { connect, coordinatorGroups, startCoordinator, startWorker } from './cluster.ts';
import { allOrNothing, CommitObserver } from './invariants.ts';
import { commitLayers } from './reference.ts';

const COUNTED = ['messages', 'messages and acknowledgements', 'forced writes'] as const;

/**
 * The name of the RPC that executes a transaction step. It is not counted, because the book's
 * formulas cover only the messages of the commit protocol.
 */
const EXECUTION = 'do';

interface Costs {
  /**
   * The number of requests, replies and one-way messages between servers, except acknowledgements.
   */
  messages: number;
  /** The number of replies to COMMIT. */
  acknowledgements: number;
  forcedWrites: number;
}

/** Returns an `env` that adds the node's messages and forced writes to `spent`. */
function metered(env: Env, spent: Costs): Env {
  const disk = Object.create(env.disk) as Disk;
  disk.save = (file, content) => {
    spent.forcedWrites++;
    env.disk.save(file, content);
  };
  disk.flush = (file, done) => {
    spent.forcedWrites++;
    env.disk.flush(file, done);
  };
  const send: Env['send'] = (...message) => {
    spent.messages++;
    env.send(...message);
  };
  const request: Env['request'] = (to, method, args, done, options) => {
    if (method === EXECUTION) return env.request(to, method, args, done, options);
    spent.messages++;
    const onReply = (reply: unknown): void => {
      if (reply !== undefined) spent[method === 'commit' ? 'acknowledgements' : 'messages']++;
      done(reply);
    };
    env.request(to, method, args, onReply, options);
  };
  const replaced = { disk: { value: disk }, send: { value: send }, request: { value: request } };
  return Object.create(env, replaced) as Env;
}

/** Measures one transaction that adds to one account at each worker. */
export const costs: Scenario = defineScenario({
  name: '2pc/costs',
  allow: ['unchecked-history'],
  description:
    "measures one transaction's messages, forced disk writes, and time until its outcome",
  once: true,
  params: z.object({
    workers: z.int().min(1).max(10).default(2).describe('number of workers (N in the book)'),
    coordinators: z.int().min(1).max(1).default(1).describe('number of coordinators'),
    replicas: z
      .int()
      .min(1)
      .max(7)
      .default(1)
      .describe('number of nodes per coordinator; more than one replicates it with Raft'),
    counted: z.enum(COUNTED).default('messages').describe('which cost of the transaction to count'),
    abort: z
      .boolean()
      .default(false)
      .describe('if true, one worker crashes before it votes, which aborts the transaction'),
    downMs: settableMs(
      0,
      0,
      'how long the coordinator stays down after it has collected the votes (0: no crash)',
    ),
  }),
  layers: commitLayers,
  plan(_, { abort, downMs }) {
    const faults: FaultAction[] = [];
    const crash = { kind: 'crash-point', atMs: 0 } as const;
    const [worker, coordinator] = ['worker:before-prepared', 'coordinator:before-committed'];
    if (abort) faults.push({ ...crash, id: 'abort', node: 'w0', point: worker, downMs: 10 });
    if (downMs > 0) faults.push({ ...crash, id: 'down', node: 'tc0', point: coordinator, downMs });
    return { profile: 'steady', faults };
  },
  setup(t) {
    const { params } = t;
    const coordinators = coordinatorGroups(params).flat();
    const observer = new CommitObserver(t, coordinators);
    const events = new EventDispatcher(t, observer, [allOrNothing]);
    const spent: Costs = { messages: 0, acknowledgements: 0, forcedWrites: 0 };
    const addRole = (nodes: readonly string[], start: typeof startWorker): void =>
      t.addNodes(nodes, (env) => {
        const [layers, report] = [t.layers(env), events.reporterFor(env)];
        start(metered(env, spent), { params, layers, observer, report });
      });
    addRole(fleet('w', params.workers), startWorker);
    addRole(coordinators, startCoordinator);
    return { observer, spent };
  },
  async run(t, { observer, spent }) {
    const { params } = t;
    // A replicated coordinator must elect its leader first.
    await t.sleep(1000);
    const startMs = t.now();
    Object.assign(spent, { messages: 0, acknowledgements: 0, forcedWrites: 0 });
    t.addClient('c', async (env) => {
      const steps = accounts(params.workers).map((key) => ({ key, add: 1 }));
      await recordedTransact(t, env, connect(env, params, 0))({ op: 'deposit', steps });
    });
    while (observer.outcomes.size === 0) await t.sleep(1);
    t.count('ms blocked', t.now() - startMs);
    // After a commit, keep running so that any retransmissions are counted. After an abort, stop at
    // once, so that the transaction's retry is not counted.
    if (observer.state().outcomes[0] === 'COMMITTED') await t.sleep(1000);
    const counts = {
      messages: spent.messages,
      'messages and acknowledgements': spent.messages + spent.acknowledgements,
      'forced writes': spent.forcedWrites,
    };
    t.count('count', counts[params.counted]);
  },
});

const SOURCE = 'Saltzer and Kaashoek, Principles of Computer System Design, 2009, §9.6.3';

function curveOverWorkers(
  name: string,
  set: FigureCurve['set'],
  formula: (workers: number) => number,
  workers: readonly number[] = [1, 2, 3, 5, 10],
): FigureCurve {
  return { name, set, tolerance: 0, points: workers.map((n) => [n, formula(n)] as const) };
}

export const messages: Figure = {
  name: 'messages',
  title: 'Messages and forced writes of one transaction with N workers',
  takeaway:
    'Each further worker adds the same number of messages and forced disk writes to a ' +
    'transaction.',
  source: `${SOURCE} (messages); the forced writes follow from this implementation's protocol`,
  kind: 'formula',
  brokenBy: 'TP7',
  scenario: costs.name,
  measure: 'count',
  axes: { x: 'workers', y: 'messages or forced writes' },
  vary: 'workers',
  runs: 1,
  curves: [
    curveOverWorkers('messages, 3N', { counted: 'messages' }, (n) => 3 * n),
    curveOverWorkers(
      'with acknowledgements, 4N',
      { counted: 'messages and acknowledgements' },
      (n) => 4 * n,
    ),
    curveOverWorkers('forced writes, 2N+1', { counted: 'forced writes' }, (n) => 2 * n + 1),
    // The worker that causes the abort crashes before it forces a PREPARED record. With presumed
    // abort, no node forces a record of the outcome.
    curveOverWorkers(
      'forced writes of an abort, N-1',
      { counted: 'forced writes', abort: true },
      (n) => n - 1,
      [2, 3, 5, 10],
    ),
  ],
};

export const blocking: Figure = {
  name: 'blocking',
  title: 'Time for which a prepared transaction blocks its keys while its coordinator is down',
  takeaway:
    'A prepared worker cannot decide alone, so its keys stay locked for as long as the ' +
    'coordinator is down.',
  source: `${SOURCE}: a prepared worker waits for its coordinator`,
  kind: 'formula',
  brokenBy: 'TP3',
  scenario: costs.name,
  measure: 'ms blocked',
  axes: { x: 'time that the coordinator is down (ms)', y: 'time blocked (ms)' },
  vary: 'downMs',
  runs: 1,
  curves: [
    {
      name: 'two workers',
      set: {},
      // Workers poll for the outcome every 100 ms, so they notice the restart up to 100 ms late.
      tolerance: [0, 0.15],
      points: [1000, 2000, 4000, 8000, 16_000, 32_000].map((ms) => [ms, ms] as const),
    },
  ],
};
