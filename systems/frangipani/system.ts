import { z } from 'zod';
import {
  anyOf,
  directoryWorkload,
  fleet,
  notFrom,
  type Pack,
  refuseLong,
  settableMs,
} from '../../framework/authoring/index.ts';
import { bugs } from './bugs.ts';
import { crashPoints } from './contract.ts';
import {
  CACHED_CHECK,
  families,
  INODES_CHECK,
  LOCAL_CHECK,
  PREFIX_CHECK,
  TRIM_CHECK,
} from './families.ts';
import { sharingFigure, writeSharing } from './figure.ts';
import {
  FrangipaniObserver,
  fsckIsClean,
  logComesFirst,
  logsKeepUncompletedChanges,
  oneUncompletedChange,
} from './invariants.ts';
import { INVALID_CALLS_CHECK } from './invalid-calls.ts';
import { cachesAndLogs } from './lesson.ts';
import { LOCKS } from './lock-service.ts';
import { makeClient, RETRY_MS, serveMachine } from './machine.ts';
import { PETAL } from './petal.ts';
import { frangipaniLayers } from './reference.ts';
import { scenarios } from './scenarios.ts';
import { views } from './view.ts';
import { boundedDrift } from '../parts/lease.ts';
import { defineCourseSystem } from '../parts/course-system.ts';

const retryMs = RETRY_MS;

export const frangipani: Pack = defineCourseSystem({
  name: 'frangipani',
  file: 'systems/frangipani/system.ts',
  isBuiltIn: true,
  title: 'Frangipani',
  topic: 'Storage',
  summary:
    'Workstations share one file system and still work from their own caches, because a lock ' +
    'must be handed over before another may use the data.',
  params: {
    servers: z.int().min(1).max(20).default(3).describe('number of file servers'),
    leaseMs: settableMs(400, 500, "length of a file server's lease"),
    logInMemory: z
      .boolean()
      .default(false)
      .describe('let log records stay in memory, so that a crash may lose acknowledged calls'),
  },
  defaults: { clients: 4, operations: 20, thinkMs: 100, chaosMs: 4000, convergeMs: 60_000 },
  sizes: ['servers'],
  layers: frangipaniLayers,
  contract: { makeFrangipaniServer: ['execute', 'revoke', 'recover', 'sync'] },
  parts: { 'log-in-memory': { hasLogInMemory: [] } },
  loadFollowsFaults: true,
  workload: directoryWorkload(({ activity }, result) =>
    activity.has(
      result?.server === undefined ? 'expired leases' : `expired leases of ${result.server}`,
    ),
  ),
  observer(t) {
    refuseLong(t, 'leaseMs');
    return new FrangipaniObserver(t);
  },
  invariants: [oneUncompletedChange, logsKeepUncompletedChanges],
  checks: [fsckIsClean],
  roles: {
    petal: {
      nodes: () => [PETAL],
      start(env, { layers, observer, report }) {
        observer.petal = layers.makePetal(env, { report });
      },
      crashes: 'never',
      restricts: notFrom(['server'], ['fence', 'free-log']),
    },
    locks: {
      nodes: () => [LOCKS],
      start(env, { layers, observer, report, params: { leaseMs } }) {
        observer.locks = layers.makeLockService(env, { leaseMs, retryMs, report });
      },
      crashes: 'never',
      isSynchronous: true,
    },
    server: {
      nodes: ({ servers }) => fleet('s', servers),
      start: (env, { layers, params: { leaseMs, logInMemory } }) =>
        serveMachine(env, { leaseMs, retryMs, logInMemory }, layers.makeFrangipaniServer),
      crashPoints,
    },
  },
  client(env, { index, params: { leaseMs, servers } }) {
    const client = makeClient(env, { leaseMs, retryMs });
    return async (call, number = index) => {
      const server = `s${number % servers}`;
      const reply = await client(server, call);
      return reply !== undefined && call.op === 'write' ? { ...reply, server } : reply;
    };
  },
  // Any servers but one may fail, together with the clients that use them.
  tolerates: ({ servers, clients }) =>
    [1, servers - 1]
      .flatMap((count) => (count < servers ? anyOf(fleet('s', servers), count) : []))
      .map(({ nodes }) => ({
        nodes: [
          ...nodes,
          ...fleet('c', clients).filter((_, i) => nodes.includes(`s${i % servers}`)),
        ],
      })),
  clientsRestart: true,
  cluster: {
    assumes: boundedDrift,
    size: 'servers',
    servers: ({ servers }) => fleet('s', servers),
    // A server writes only in the first two thirds of a lease, which must cover the next renewal.
    delayLimits: ({ leaseMs }) => ({ leaseMs: leaseMs / 3 }),
  },
  experiment: { counters: ['expired leases', 'recoveries'] },
  timeouts: ({ leaseMs }) => ({ lease: leaseMs, 'write margin': leaseMs / 3 }),
  scenarios: [...scenarios, ...families],
  measurements: [writeSharing],
  bugs,
  hints: [
    {
      checks: [oneUncompletedChange.name, fsckIsClean.name, 'the history is linearizable'],
      scenarios: ['server-dies', 'crash-between-writes', 'replace-servers', 'outage'].map(
        (name) => `frangipani/${name}`,
      ),
      guarantee: "replaying a dead server's log completes its changes, and undoes no later ones",
      source: 'Frangipani §4',
      tests: [],
      questions: [
        'Another server may have changed a block since the record was logged. Does recover() ' +
          "compare the record's version with that of the block in Petal?",
        'Does every change of an inode increase its version, even one that frees or reuses it?',
        'Does recover() wait for all of its writes? The log is emptied as soon as it returns.',
      ],
    },
    {
      checks: [
        oneUncompletedChange.name,
        logsKeepUncompletedChanges.name,
        logComesFirst.name,
        fsckIsClean.name,
      ],
      guarantee: 'the blocks in Petal and the logs together always form a valid directory tree',
      source: 'Frangipani §4, §5',
      tests: [],
      questions: [
        'Is each operation within a single log record, and does that record reach Petal ' +
          'before any of the changed blocks?',
        'Does the server write its dirty blocks to Petal before it releases their lock, and ' +
          'before it trims its log?',
        'Does recover() skip a change if the block in Petal already has a later version?',
      ],
    },
    {
      checks: [TRIM_CHECK],
      guarantee: 'a log holds only the changes that have not reached their blocks yet',
      source: 'Frangipani §4',
      tests: [],
      questions: ['Does sync() call trimLog once it has written the dirty blocks?'],
    },
    {
      checks: [INVALID_CALLS_CHECK],
      guarantee: 'an invalid call returns the error that the handout defines, and changes nothing',
      source: "the system's handout",
      tests: [],
      questions: [
        'Does the server check for errors in the order that the handout lists, and before it ' +
          'changes anything?',
      ],
    },
    {
      checks: ["a dead server's locks are freed"],
      guarantee:
        "a dead server's locks are freed once its lease has expired and its log is replayed",
      source: 'Frangipani §4',
      tests: [],
      questions: ['Does recover() wait for a lock that the dead server still holds?'],
    },
    {
      checks: [INODES_CHECK],
      isEssential: true,
      guarantee:
        'servers share a tree of inodes, which they lock one by one and change through a log',
      source: 'Frangipani §3 to §5',
      tests: [],
      questions: [
        'Is each file and directory a block `i<n>` that its parent directory refers to?',
        'Does a call that changes several inodes append them to the log as one record?',
        'Does a call take the lock of each inode that it uses, or one lock for everything?',
      ],
    },
    {
      checks: [CACHED_CHECK],
      isEssential: true,
      guarantee: 'a server keeps its locks and their blocks until another server needs them',
      source: 'Frangipani §5, §6',
      tests: [],
      questions: ['Does the server release a lock, or drop a block, without being asked to?'],
    },
    {
      checks: [LOCAL_CHECK, PREFIX_CHECK],
      guarantee: 'changes stay in memory until a revocation or a sync, which writes the log first',
      source: 'Frangipani §4, §5',
      tests: [],
      questions: [
        'Do a revocation, a synced write and sync() each write all earlier log records, in order?',
        'Does a lookup take only shared locks on the directories that it does not change?',
      ],
    },
  ],
  figures: [sharingFigure],
  lessons: [cachesAndLogs],
  views,
});
