import { z } from 'zod';
import {
  fleet,
  healToLan,
  type Pack,
  refuseLong,
  settableMs,
} from '../../framework/authoring/index.ts';
import { bugs } from './bugs.ts';
import { crashPoints, type SundrClientConfig } from './contract.ts';
import { box, detection } from './figure.ts';
import { invariants, linearizableIfHonest, seesFreshStamp } from './invariants.ts';
import { forkForever } from './lesson.ts';
import { LyingServer } from './lying-server.ts';
import { SundrObserver } from './observer.ts';
import { sundrLayers } from './reference.ts';
import { RESUME_CHECK, scenarios } from './scenarios.ts';
import { boxFor, runBox } from './time-stamp-box.ts';
import { serveUser } from './user-machine.ts';
import { views } from './view.ts';
import { fileWorkload, makeApplication } from './workload.ts';
import { defineCourseSystem } from '../parts/course-system.ts';

/** A client compares the box's time stamp with its own clock, and waits while it seems too old. */
const CLOCKS_AGREE = 'clocks are wrong by at most a quarter of boxMs';

export const sundr: Pack = defineCourseSystem({
  name: 'sundr',
  file: 'systems/sundr/system.ts',
  isBuiltIn: true,
  title: 'SUNDR',
  topic: 'Untrusted nodes',
  summary:
    'Users share files on a server that they do not trust, and sign what they have seen, so ' +
    'that a server that hides an update must keep them apart forever.',
  params: {
    users: z.int().min(2).max(10).default(3).describe('number of users'),
    lockMs: settableMs(50, 600, "time after which the server may revoke a client's global lock"),
    boxMs: settableMs(0, 0, 'interval at which a time stamp box writes the time; 0 for no box'),
  },
  defaults: { clients: 3, operations: 12, thinkMs: 200 },
  layers: sundrLayers,
  contract: { makeSundrClient: ['fetch', 'modify'] },
  parts: { 'time-stamp-box': { hasTimeStampBox: [] } },
  loadFollowsFaults: true,
  workload: fileWorkload,
  observer(t) {
    refuseLong(t, 'lockMs');
    return new SundrObserver();
  },
  invariants,
  checks: [linearizableIfHonest],
  roles: {
    server: {
      nodes: () => ['server'],
      start(env, { params: { lockMs }, observer, report }) {
        void new LyingServer(env, { lockMs, hash: observer.hash, report });
      },
      isSynchronous: true,
    },
    user: {
      nodes: ({ users }) => fleet('u', users),
      start(env, { params, layers, observer: { hash, signatures }, report }) {
        const sign = signatures.signer(env.id);
        const config: SundrClientConfig = {
          server: 'server',
          lockMs: params.lockMs,
          hash,
          sign: (version) => sign('version', version),
          verify: (structure) => signatures.verify('version', structure),
          box: boxFor(env.id, params),
        };
        serveUser(env, layers.makeSundrClient(env, config, layers.rules), report);
      },
      crashPoints,
    },
    box: {
      nodes: ({ boxMs }) => (boxMs === 0 ? [] : ['box']),
      start: (env, { params }) => runBox(env, params.boxMs),
      crashes: 'never',
    },
  },
  adversary: {
    coalitions: () => [['server']],
    types: ['lock.reply', 'retrieve.reply', 'commit.reply'],
    onLie: (observer, lie) => observer.onLie(lie),
  },
  client: makeApplication,
  clientsRestart: true,
  cluster: {
    resize: (servers) => (servers === 1 ? {} : 'one server'),
    assumes: ({ boxMs }, { errorMs }) => ({ [CLOCKS_AGREE]: boxMs === 0 || errorMs <= boxMs / 4 }),
    protects: { [CLOCKS_AGREE]: { safety: [seesFreshStamp.name], progress: true } },
    // An operation needs up to four round trips while it holds the lock.
    delayLimits: ({ lockMs, boxMs }) => ({
      lockMs: lockMs / 4,
      // A time stamp must still be fresh after the operations that write and read it (§3.2).
      ...(boxMs > 0 && { boxMs: boxMs / 8 }),
    }),
  },
  timeouts: ({ lockMs }) => ({ lock: lockMs, call: 300 }),
  count(t, { observer }) {
    t.count('detected lies', observer.alarms.size);
    t.count('forks', observer.forked.size);
    if (observer.isAmbiguous) t.count('not checked: a client accepted two structures of its user');
  },
  // `healToLan` switches to a fast network when the faults end. An operation needs four round trips
  // before its lock expires, and would rarely finish on the slowest network.
  scenarios: [
    { name: 'sundr/chaos', atLeast: { 'under faults': 2 }, run: healToLan },
    // A user stops at the first lie that it detects, so more users are shown more lies.
    {
      name: 'sundr/derived-lies',
      defaults: { users: 8, clients: 4, operations: 20 },
      atLeast: { lies: 1, operations: 5 },
    },
    {
      name: 'sundr/malformed-lies',
      defaults: { users: 8, clients: 4, operations: 20 },
      atLeast: { lies: 1, operations: 1 },
    },
    ...scenarios,
    box,
  ],
  bugs,
  hints: [
    {
      checks: ['fork consistency', 'the lie is detected', 'a fetch returns the signed content'],
      scenarios: ['sundr/outdate', 'sundr/swallow-seen'],
      isEssential: true,
      guarantee: "a user's structure in the list is at least as new as any other user has seen it",
      source: 'SUNDR §3.3',
      tests: [],
      questions: [
        "Another user's vector counts the operations of u0 that it has seen. Do you compare that " +
          "count with the version number in u0's own structure?",
      ],
    },
    {
      checks: ['fork consistency', 'the lie is detected'],
      isEssential: true,
      guarantee:
        "if one user sees another user's operation, both agree on the history up to that operation",
      source: 'SUNDR §3.1, §3.3',
      tests: [],
      questions: [
        'Which pairs of version vectors must your client compare, and which operations must it ' +
          'sign?',
        'Can your client ever sign two different version structures with the same version number?',
        'Is every signature verified, and every block compared with its hash?',
      ],
    },
    {
      checks: [
        'a fetch returns the signed content',
        'an operation changes only the file that it modifies',
      ],
      guarantee: "a user's files contain what that user has written to them",
      source: 'SUNDR §3.3',
      tests: [],
      questions: [
        "Is every signature verified, and every block checked, even the user's own table?",
        'If the list has two structures of one user, can your client read from one and count the ' +
          'other in its vector?',
        "Does a modification keep the user's other files, and does a fetch keep the handle?",
      ],
    },
    {
      checks: ['an operation completes only with a fresh time stamp', RESUME_CHECK],
      guarantee: 'a user who has been forked from the time stamp box soon completes no operation',
      source: 'SUNDR §3.2',
      tests: [],
      questions: [
        "Do both fetches and modifications read the box's file, from the list that they use?",
        'While your client waits for a fresh time stamp, does it release the lock and try again?',
      ],
    },
    {
      checks: ['an honest server is never accused', 'the history is linearizable'],
      guarantee:
        'with an honest server, operations are linearizable despite crashes and lost messages',
      source: 'the handout',
      tests: [],
      questions: [
        "If the reply to a commit is lost, which of your user's version structures may an honest " +
          'server return next?',
        'What must be on disk before a commit is sent?',
      ],
    },
  ],
  figures: [detection],
  lessons: [forkForever],
  views,
});
