import { z } from 'zod';
import { defineSystem, fleet, type Pack, settableMs, stringWorkload } from '../../harness/index.ts';
import { bugs } from './bugs.ts';
import { crashPoints } from './contract.ts';
import { figure5, throughput } from './figure.ts';
import { hints } from './hints.ts';
import { invariants, ZooKeeperObserver } from './invariants.ts';
import { neverBack } from './lesson.ts';
import { addLockNodes } from './lock-workload.ts';
import { zooKeeperLayers } from './reference.ts';
import { Replica } from './replica.ts';
import { chaosSettings, scenarios } from './scenarios.ts';
import { connect } from './session-checker.ts';
import { Tree } from './tree.ts';
import { views } from './view.ts';
import { textClient } from './workloads.ts';

export const zookeeper: Pack = defineSystem({
  name: 'zookeeper',
  file: 'systems/zookeeper/system.ts',
  title: 'ZooKeeper',
  params: {
    // At least two servers are needed. A single one would not run Raft, and would reply before an
    // entry is on its disk.
    servers: z.int().min(2).max(9).default(3).describe('number of servers'),
    sessionMs: settableMs(600, 1200, "time after which a silent client's session expires"),
  },
  // Faults start only after `warmUpMs`, which leaves time for the first leader election.
  defaults: { operations: 30, warmUpMs: 1000 },
  sizes: ['servers'],
  layers: zooKeeperLayers,
  contract: {
    makeZooKeeperServer: ['onRequest', 'onClosed', 'onApplied', 'onRestored', 'checkConnections'],
  },
  workload: stringWorkload(),
  observer(t) {
    const observer = new ZooKeeperObserver(t);
    const { lockedStore } = t.declaredLayers();
    if (lockedStore !== 'none') addLockNodes({ t, observer }, lockedStore === 'fenced');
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
  client: (env, context) => textClient(connect(env, context), true),
  timeouts: ({ sessionMs }) => ({
    session: sessionMs,
    write: sessionMs / 3,
    retransmit: sessionMs / 20,
  }),
  selectors: {
    leader: ({ world }, { observer: { replicas } }) =>
      [...replicas.keys()].find(
        (id) => replicas.get(id)!.isLeader && world.machine(id).life !== undefined,
      ),
    holder: (_, { observer }) => observer.holder,
  },
  chaos: () => chaosSettings,
  scenarios,
  measurements: [throughput],
  bugs,
  checkTitles: {
    'all servers carry out the same, as sessions allow':
      'all servers apply the same writes, in the order of each session',
    'who holds the lock leads': 'only the holder of the lock acts as the leader',
    'a client has one place in line': "a client has at most one znode in a lock's queue",
    'a lock goes to the first in line': 'a lock is granted to the first client in its queue',
    'exists alone waits for a node that is not there':
      'only exists can set a watch on a znode that does not exist',
    'an event is of something that is watched':
      'a client receives events only for the znodes that it watches',
    'an event comes before the change is seen':
      'a client receives a watch event before it can read the change',
    'a session never goes back in time': 'the zxids that a client sees never decrease',
    'a free lock wakes one client': 'releasing a lock wakes only one waiting client',
    'who is there keeps its session': 'the session of an active client does not expire',
    'a read answers the state that it names': 'a read returns the state at the zxid in its reply',
    'a configuration that is ready is whole': 'a configuration that is marked as ready is complete',
  },
  hints,
  figures: [figure5],
  lessons: [neverBack],
  views,
});
