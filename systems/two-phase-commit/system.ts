import { z } from 'zod';
import {
  bankWorkload,
  countOutcomes,
  expectLocksReleased,
  fleet,
  type Pack,
  runsReference,
} from '../../framework/authoring/index.ts';
import { raftDelayLimit } from '../parts/service.ts';
import { bugs } from './bugs.ts';
import { connect, coordinatorGroups, startCoordinator, startWorker, TIMEOUTS } from './cluster.ts';
import { coordinatorCrashPoints, workerCrashPoints } from './contract.ts';
import { blocking, costs, messages } from './figure.ts';
import { hints } from './hints.ts';
import { allOrNothing, CommitObserver, lockPointOrder } from './invariants.ts';
import { preparedMustWait } from './lesson.ts';
import { commitLayers } from './reference.ts';
import { ACKNOWLEDGED_CHECK, scenarios } from './scenarios.ts';
import { views } from './view.ts';
import { defineCourseSystem } from '../parts/course-system.ts';

/** The time allowed for the last outcomes to reach the workers: ten retransmission intervals. */
const SETTLE_MS = 10 * TIMEOUTS.repeatMs;

export const twoPhaseCommit: Pack = defineCourseSystem({
  name: 'two-phase-commit',
  prefix: '2pc',
  file: 'systems/two-phase-commit/system.ts',
  isBuiltIn: true,
  title: 'Two-phase commit with two-phase locking',
  topic: 'Transactions',
  summary:
    'A transaction on several servers commits on all or on none, because each server first ' +
    'promises that it can commit and a coordinator then decides.',
  params: {
    workers: z.int().min(1).max(20).default(3).describe('number of nodes that store accounts'),
    coordinators: z.int().min(1).max(10).default(2).describe('number of coordinators'),
    replicas: z
      .int()
      .min(1)
      .max(7)
      .default(1)
      .describe('number of nodes per coordinator; more than one replicates it with Raft'),
  },
  // Give the clients a long time to finish after the faults end. On a slow network, a hundred
  // transactions can be queued for the most contended account.
  defaults: { convergeMs: 120_000 },
  sizes: ['workers', 'coordinators', 'replicas'],
  layers: commitLayers,
  contract: { makeCommitWorker: ['lockedKeys'], makeCommitCoordinator: [] },
  loadFollowsFaults: true,
  workload: bankWorkload(),
  observer: (t) => new CommitObserver(t, coordinatorGroups(t.params).flat()),
  invariants: [allOrNothing],
  checks: [lockPointOrder],
  roles: {
    worker: {
      nodes: ({ workers }) => fleet('w', workers),
      start: startWorker,
      crashPoints: workerCrashPoints,
      isSynchronous: true,
    },
    coordinator: {
      nodes: (params) => coordinatorGroups(params).flat(),
      start: startCoordinator,
      crashPoints: coordinatorCrashPoints,
      isSynchronous: true,
    },
  },
  client: (env, { params, index }) => connect(env, params, index),
  clientsRestart: true,
  cluster: {
    size: 'workers',
    groups: (params) =>
      params.replicas === 1
        ? {}
        : Object.fromEntries(coordinatorGroups(params).map((nodes, i) => [`tc${i}`, nodes])),
    fixedRoles: ({ workers }) => ({ participant: fleet('w', workers) }),
    roles: { leader: (_, { observer }) => observer.coordinatorNodes(true) },
    // A coordinator sends the steps of a transaction one by one, and then collects the votes.
    delayLimits: ({ replicas }) => ({
      'the timeout of a transaction': TIMEOUTS.giveUpMs / 8,
      ...raftDelayLimit(replicas),
    }),
  },
  experiment: { counters: ['commits', 'aborts', 'blocked'] },
  timeouts: () => ({ retransmit: TIMEOUTS.repeatMs, giveUp: TIMEOUTS.giveUpMs }),
  selectors: {
    'those who lead': (_, { observer }) => observer.coordinatorNodes(true),
    'those who do not lead': (_, { observer }) => observer.coordinatorNodes(false),
  },
  afterHealing(t, { observer }) {
    // Check that all locks are released in time. A delayed duplicate of a request can lock a key
    // after its transaction has ended. The reference worker polls the coordinator and soon frees
    // such a lock. Other implementations may keep it until the attempt times out, so they get an
    // extra `giveUpMs`.
    const isReference = runsReference(t, commitLayers, [
      'makeCommitWorker',
      'makeCommitCoordinator',
    ]);
    const limitMs = SETTLE_MS + (isReference ? 0 : TIMEOUTS.giveUpMs);
    return expectLocksReleased(t, () => observer.state(), SETTLE_MS, limitMs);
  },
  count(t, { observer }) {
    countOutcomes(t, observer.state());
    t.count('blocked', observer.countBlocked());
  },
  scenarios,
  measurements: [costs],
  // Any serial order is correct, and a repeated COMMIT is harmless.
  advice: [lockPointOrder.name, ACKNOWLEDGED_CHECK],
  bugs,
  hints,
  figures: [messages, blocking],
  lessons: [preparedMustWait],
  views,
});
