/** The scenarios specific to two-phase commit. `defineSystem` adds those that every system has. */
import { z } from 'zod';
import {
  crashAtEach,
  drawBankClients,
  fleet,
  seen,
  tellCrashes,
  transfer,
} from '../../framework/authoring/index.ts';
import { oneRunIn } from '../../framework/definitions/judge/probes.ts';
import type { FaultAction } from '../../sim/index.ts';
import { halfCommitted } from './atomicity.ts';
import {
  type CommitScenario,
  connect,
  coordinatorGroups,
  DOWN_MS,
  type Params,
  TIMEOUTS,
} from './cluster.ts';
import { coordinatorCrashPoints, workerCrashPoints } from './contract.ts';
import { independenceScenarios, STARVATION_CHECK } from './independence.ts';
import { commitLayers } from './reference.ts';
import { withOptionalFaults } from '../parts/optional-faults.ts';

const coordinatorsOf = (params: Params): string[] => coordinatorGroups(params).flat();
const serversOf = (params: Params): string[] => [
  ...fleet('w', params.workers),
  ...coordinatorsOf(params),
];

/**
 * A transfer that involves two workers. With the default parameters, `w0` stores `k1` and `w1`
 * stores `k2`.
 */
const TRANSFER = transfer('k1', 'k2');

/**
 * The latency below which a transaction never counts as starved, however short the run is. It
 * allows for ten aborts, each followed by a pause of up to one retransmission interval.
 */
const MIN_STARVED_MS = 10 * TIMEOUTS.repeatMs;

/** Scenarios in which each coordinator is a single node. */
const plain: readonly CommitScenario[] = [
  {
    name: '2pc/chaos',
    // Leave time for transactions to start between the faults, so that more are interrupted.
    defaults: { chaosMs: 3000, thinkMs: 80 },
    atLeast: { commits: 100, aborts: 20, blocked: 2, crashes: 3 },
    probes: [
      { name: 'a crash point was reached', within: oneRunIn(2), seen: seen.crashPoint },
      { name: 'a message was lost', within: oneRunIn(2), seen: seen.lost },
    ],
  },
  // Use more clients than the default to keep the system busy. This scenario holds messages for
  // about as long as a timeout, which leaves each affected client waiting for a long time.
  { name: '2pc/near-timeouts', defaults: { clients: 8, operations: 60 } },
  {
    name: '2pc/crash-points',
    description: 'a node crashes at each step of a commit, and a table shows the outcomes',
    plan: (_, params) => ({
      profile: 'steady',
      disk: 'lossy',
      clients: [],
      faults: crashAtEach(serversOf(params), [...workerCrashPoints, ...coordinatorCrashPoints]),
    }),
    async run(t, cluster) {
      const state = () => cluster.observer.state();
      await tellCrashes(t, TRANSFER, (env) => connect(env, t.params, 0), state);
      await cluster.audit();
    },
  },
  {
    name: '2pc/blocked',
    description:
      "a coordinator crashes after the votes, and only its transaction's keys may stay locked",
    atLeast: { blocked: 1 },
    plan(stream) {
      const point = stream('point').pick(coordinatorCrashPoints);
      const unrelated = { ...transfer('k3', 'k4'), thinkMs: 100 };
      return {
        profile: 'steady',
        clients: [
          { id: 'c0', settings: {}, intents: [{ ...TRANSFER, thinkMs: 0 }] },
          { id: 'c1', settings: {}, intents: Array.from({ length: 20 }, () => unrelated) },
        ],
        faults: [{ id: 'down', kind: 'crash-point', node: 'tc0', atMs: 0, point, downMs: DOWN_MS }],
      };
    },
    async run(t, cluster) {
      await t.sleep(DOWN_MS);
      const done = t.history.lines.filter(({ status }) => status === 'ok').length;
      t.expectInTime('a blocked transaction does not block unrelated keys', done >= 20, () => ({
        message:
          `only ${done} of 20 transfers finished while coordinator tc0 was down for ${DOWN_MS} ` +
          'ms, although they use neither tc0 nor the accounts of its transaction',
        kind: `${done} of 20 transfers are done`,
      }));
      await cluster.audit();
    },
  },
  {
    name: '2pc/contention',
    description: 'eight clients compete for three accounts, and none may deadlock or starve',
    atLeast: { aborts: 20 },
    plan: (stream) => ({
      clients: drawBankClients(stream, { clients: 8, operations: 40, keys: 3, thinkMs: 0 }),
    }),
    async run(t) {
      await t.clientsDone();
      const runMs = t.now();
      for (const { client, invokedUs, completedUs = Infinity } of t.history.lines) {
        const tookMs = (completedUs - invokedUs) / 1000;
        t.expectInTime('transactions do not deadlock', tookMs < TIMEOUTS.giveUpMs, () => ({
          message:
            `a transaction of ${client} took ${tookMs} ms, which suggests that it was deadlocked ` +
            'until a timeout',
          kind: `a transaction of ${client} took ${tookMs} ms, until another one gave up`,
        }));
        t.expectInTime(STARVATION_CHECK, tookMs < Math.max(runMs / 3, MIN_STARVED_MS), () => ({
          message:
            `a transaction of ${client} took ${tookMs} ms, which is more than a third of the ` +
            `whole run (${runMs} ms)`,
          kind: `a transaction of ${client} took ${tookMs} ms of ${runMs}`,
        }));
      }
    },
  },
  withOptionalFaults({
    name: '2pc/echoes',
    description:
      'every message to a server arrives twice, often after the receiving worker has restarted',
    atLeast: { crashes: 10 },
    plan(stream, params) {
      const random = stream('crashes');
      const [servers, workers] = [serversOf(params), fleet('w', params.workers)];
      const crashes = Array.from({ length: 50 }, (_, i): FaultAction => {
        const [atMs, node] = [random.between(0, 4000), random.pick(workers)];
        const untilMs = atMs + random.between(1, 20);
        return { id: `crash${i}`, kind: 'crash', node, atMs, untilMs };
      });
      // Slow down some coordinator-worker links. A transaction then waits for its slow worker while
      // competing transactions run at its other workers, which makes more of them overlap.
      const distances = coordinatorGroups(params).flatMap((from) =>
        workers.map((to): FaultAction => {
          const ms = stream('distances').pick([0, 0, 150]);
          return { id: `${from[0]}-${to}`, kind: 'delay', atMs: 0, from, to, extraMs: [ms, ms] };
        }),
      );
      const clients = drawBankClients(stream, { ...params, keys: 3, thinkMs: 0 });
      const link = { from: [...servers, ...clients.map(({ id }) => id)], to: servers };
      const copies = { kind: 'duplicate', ppm: 1_000_000, laterMs: [1, 60], ...link } as const;
      const faults = [{ id: 'twice', atMs: 0, ...copies }, ...distances, ...crashes];
      return { profile: 'madsim', disk: 'torn', clients, faults };
    },
  }),
  {
    name: '2pc/quiet',
    description: 'clients transfer money without any faults',
    plan: () => ({ profile: 'steady' }),
    run: (_, cluster) => cluster.healAndFinish(),
  },
  {
    name: '2pc/acknowledgements',
    description: 'coordinators stop sending COMMIT once the workers have acknowledged it',
    // Do not use this scenario to grade a user's implementation. It counts messages of the type
    // `commit`, a name that only the reference implementation is known to use.
    isGraded: false,
    defaults: { operations: 5 },
    async run(t, cluster) {
      const countCommits = (): number => t.world.network.counters.byType.get('commit') ?? 0;
      await cluster.audit();
      await t.sleep(1000);
      const before = countCommits();
      await t.sleep(1000);
      const more = countCommits() - before;
      t.expectInTime(ACKNOWLEDGED_CHECK, more === 0, () => {
        return `coordinators sent ${more} COMMIT messages more than a second after the last commit`;
      });
    },
  },
  {
    name: '2pc/lost-disk',
    description:
      'a worker restarts with an empty disk, although two-phase commit requires stable storage',
    expect: 'violation',
    plan: () => ({
      faults: [{ id: 'wipe', kind: 'crash', node: 'w0', atMs: 300, untilMs: 400, wipe: true }],
    }),
  },
];

/**
 * Returns a scenario in which each coordinator is a Raft group of three nodes. It injects the fault
 * from `drawFault`, and adds random delays between the coordinators and the workers.
 */
function withReplicas(
  name: string,
  description: string,
  drawFault: (params: Params) => FaultAction,
): CommitScenario {
  return {
    name,
    description,
    isGraded: false,
    defaults: { replicas: 3 },
    plan(stream, params) {
      const [servers, workers] = [serversOf(params), fleet('w', params.workers)];
      // Delay messages by up to twice the polling interval, so that workers poll for outcomes.
      const delay = { kind: 'delay', atMs: 0, extraMs: [0, 200] } as const;
      return {
        clients: drawBankClients(stream, { ...params, thinkMs: 200 }),
        faults: [
          drawFault(params),
          { ...delay, id: 'slow outcomes', from: servers, to: workers },
          { ...delay, id: 'slow votes', from: workers, to: servers },
        ],
      };
    },
  };
}

/**
 * Scenarios in which each coordinator runs on Raft. A user's implementation is not graded on them.
 */
const replicated: readonly CommitScenario[] = [
  withReplicas(
    '2pc/two-leaders',
    "a coordinator's leader is cut off from its followers, and workers poll old and new leaders",
    (params) => ({
      ...{ id: 'cut', kind: 'cut', atMs: 1500, untilMs: 5000 },
      between: [{ select: 'those who lead' }, coordinatorsOf(params)],
    }),
  ),
  withReplicas(
    '2pc/no-majority',
    "a coordinator's followers pause, so storing a commit takes longer than the abort timeout",
    () => ({
      ...{ id: 'still', kind: 'pause', atMs: 1500, untilMs: 8000 },
      node: { select: 'those who do not lead' },
    }),
  ),
  withReplicas(
    '2pc/late-votes',
    'a worker is unreachable until its transactions time out, and then its votes arrive',
    (params) => ({
      ...{ id: 'cut', kind: 'cut', atMs: 1500, untilMs: 1500 + TIMEOUTS.giveUpMs },
      between: ['w0', coordinatorsOf(params)],
    }),
  ),
];

function withPaxosCommit(name: string, basedOn: string, description: string): CommitScenario {
  return {
    name,
    basedOn,
    description: `with Paxos Commit: ${description}`,
    params: {
      isPaxosCommit: z
        .boolean()
        .default(true)
        .describe(
          "if true, the coordinator's replicas agree on each vote instead of on the outcome",
        ),
    },
    defaults: { replicas: 3 },
    // Only the reference implementation supports Paxos Commit, so keep its coordinator even if the
    // user supplies another implementation with `--impl`.
    layers: { makeCommitCoordinator: commitLayers.makeCommitCoordinator },
  };
}

export const ACKNOWLEDGED_CHECK = 'commits are acknowledged';

export const scenarios: readonly CommitScenario[] = [
  ...plain,
  ...independenceScenarios,
  halfCommitted,
  {
    name: '2pc/raft',
    basedOn: '2pc/chaos',
    description: 'random faults, with each coordinator replicated by Raft',
    isGraded: false,
    defaults: { replicas: 3 },
  },
  withPaxosCommit('2pc/paxos-commit', '2pc/chaos', 'random faults of all kinds'),
  ...replicated.flatMap((scenario) => [
    scenario,
    withPaxosCommit(`${scenario.name}-paxos`, scenario.name, scenario.description!),
  ]),
];
