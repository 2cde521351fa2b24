import { z } from 'zod';
import {
  drawCrashes,
  anyMinority,
  fleet,
  type Pack,
  settableMs,
  stringWorkload,
} from '../../framework/authoring/index.ts';
import { announcingRaftRules, raftDelayLimit } from '../parts/service.ts';
import { bugs } from './bugs.ts';
import { crashPoints } from './contract.ts';
import { failures, figure8 } from './failures.ts';
import { figure5, throughput } from './figure.ts';
import { hints } from './hints.ts';
import { invariants, ZooKeeperObserver } from './invariants.ts';
import { neverBack } from './lesson.ts';
import { addLockNodes, FENCED, LOCK, LockingClient } from './lock-workload.ts';
import { zooKeeperLayers } from './reference.ts';
import { Replica } from './replica.ts';
import { chaosSettings, laggingFollowers, scenarios, variants } from './scenarios.ts';
import { connect, type EnsembleParams } from './session-checker.ts';
import { Tree } from './tree.ts';
import { views } from './view.ts';
import { textClient } from './workloads.ts';
import { absentServer, absentServerHint } from './absent-server.ts';
import { defineCourseSystem } from '../parts/course-system.ts';

const READS_SYNC = 'a read that must be up to date follows a sync';

export const zookeeper: Pack = defineCourseSystem({
  name: 'zookeeper',
  file: 'systems/zookeeper/system.ts',
  isBuiltIn: true,
  title: 'ZooKeeper',
  topic: 'Replication and consensus',
  summary:
    'Applications build locks and elections on a small replicated tree of files, in which ' +
    'writes are ordered and any replica serves reads.',
  params: {
    // At least two servers are needed. A single one would not run Raft, and would reply before an
    // entry is on its disk.
    servers: z.int().min(2).max(9).default(3).describe('number of servers'),
    sessionMs: settableMs(600, 1200, "time after which a silent client's session expires"),
    dropsIsolated: z
      .boolean()
      .default(true)
      .describe('a server that has lost contact with the majority disconnects its clients'),
    syncsReads: z
      .boolean()
      .default(true)
      .describe('send a sync before each read; without it, reads are local and can be stale'),
  },
  // Faults start only after `warmUpMs`, which leaves time for the first leader election.
  defaults: { operations: 30, warmUpMs: 1000 },
  sizes: ['servers'],
  layers: zooKeeperLayers,
  contract: {
    makeZooKeeperServer: ['onRequest', 'onClosed', 'onApplied', 'onRestored', 'checkConnections'],
  },
  loadFollowsFaults: true,
  workload: stringWorkload(),
  observer(t) {
    const observer = new ZooKeeperObserver(t);
    addLockNodes({ t, observer }, t.declaredLayers());
    return observer;
  },
  invariants,
  roles: {
    server: {
      nodes: ({ servers }) => fleet('s', servers),
      start(env, { params, observer, layers: { makeZooKeeperServer, rules }, report }) {
        const replica = new Replica(env, {
          servers: fleet('s', params.servers),
          sessionMs: params.sessionMs,
          dropsIsolated: params.dropsIsolated,
          raftRules: announcingRaftRules,
          tree: new Tree(rules),
          createServer: (config) => makeZooKeeperServer(env, config, rules),
          report,
        });
        observer.replicas.set(env.id, replica);
      },
      crashPoints,
      isSynchronous: true,
    },
  },
  client: (env, context) =>
    (context.params as EnsembleParams).locks === true
      ? new LockingClient(env, context)
      : textClient(env, connect(env, context), context.params.syncsReads || env.id === 'auditor'),
  clientsRestart: true,
  cluster: {
    assumes: ({ syncsReads }) => ({ [READS_SYNC]: syncsReads }),
    protects: { [READS_SYNC]: { safety: ['the history is linearizable'] } },
    size: 'servers',
    servers: ({ servers }) => fleet('s', servers),
    // A follower gives a write, which takes up to three round trips, a third of a session.
    delayLimits: ({ sessionMs, servers }) => ({
      sessionMs: sessionMs / 9,
      ...raftDelayLimit(servers),
    }),
  },
  experiment: { counters: ['expired sessions', FENCED] },
  timeouts: ({ sessionMs }) => ({
    session: sessionMs,
    write: sessionMs / 3,
    retransmit: sessionMs / 20,
  }),
  selectors: {
    leader: ({ world }, { observer: { replicas } }) =>
      [...replicas.keys()].find(
        (id) => replicas.get(id)!.isLeader && world.machine(id).currentIncarnation !== undefined,
      ),
    holder: ({ plan }, { observer }) =>
      plan.params['locks'] === true ? observer.firstChildData(LOCK) : observer.holder,
  },
  chaos: (stream, params) => ({
    ...chaosSettings,
    faults: [
      ...drawCrashes(stream, params, fleet('s', params.servers), crashPoints, 6),
      laggingFollowers,
    ],
  }),
  tolerates: ({ servers }) => anyMinority(fleet('s', servers)),
  scenarios: [...scenarios, absentServer],
  variants,
  measurements: [throughput, failures],
  bugs,
  hints: [...hints, absentServerHint],
  figures: [figure5, figure8],
  lessons: [neverBack],
  views,
});
