import { z } from 'zod';
import {
  bankWorkload,
  countOutcomes,
  fleet,
  lastingKinds,
  type Pack,
  roles,
  settableMs,
} from '../../framework/authoring/index.ts';
import { maxRenewalMs, boundedDrift } from '../parts/lease.ts';
import { membershipProblem } from '../parts/membership.ts';
import { bugs } from './bugs.ts';
import {
  connect,
  connectAuditor,
  layoutOf,
  outagesOf,
  recoveryMsOf,
  REPEAT_MS,
  startMachine,
  startManager,
} from './cluster.ts';
import { commit, messages, reads } from './figure.ts';
import { hints } from './hints.ts';
import { oneSided } from './lesson.ts';
import { allOrNothing, expectRecovered, FarmObserver } from './observer.ts';
import { farmLayers } from './reference.ts';
import { crashPoints, scenarios } from './scenarios.ts';
import { views } from './view.ts';
import { defineCourseSystem } from '../parts/course-system.ts';

export const farm: Pack = defineCourseSystem({
  name: 'farm',
  file: 'systems/farm/system.ts',
  isBuiltIn: true,
  title: 'FaRM',
  topic: 'Transactions',
  summary:
    'Transactions take microseconds, because they read remote memory without locks and check ' +
    'at commit that nothing has changed.',
  params: {
    machines: z.int().min(2).max(20).default(5).describe('number of machines'),
    regions: z
      .int()
      .min(1)
      .max(10)
      .default(3)
      .describe('number of memory regions across which the accounts are spread'),
    backups: z.int().min(1).max(5).default(2).describe('backups per region (f in the paper)'),
    leaseMs: settableMs(20, 100, "length of a machine's lease"),
    rejoins: z
      .boolean()
      .default(true)
      .describe('let a machine join again after a restart or a removal, and copy its regions'),
    memory: z
      .enum(['volatile', 'non-volatile'])
      .default('volatile')
      .describe('non-volatile: a machine keeps its regions and logs across a crash'),
  },
  sizes: ['machines', 'regions', 'backups'],
  layers: farmLayers,
  contract: {
    makeFarmCoordinator: [
      'transact',
      'onLockReply',
      'onNewConfiguration',
      'onConfigurationCommitted',
      'undecided',
      'onRecovered',
      'unfinished',
    ],
  },
  loadFollowsFaults: true,
  workload: bankWorkload(),
  observer(t) {
    const { machines, backups } = t.params;
    if (backups >= machines)
      t.refuse(`backups: ${backups} needs at least ${backups + 1} machines, got ${machines}`);
    if (t.params.memory === 'non-volatile' && !t.params.rejoins)
      t.refuse('memory: non-volatile needs rejoins=true, because a restarted machine must return');
    return new FarmObserver(t.world, layoutOf(t.params));
  },
  invariants: [allOrNothing],
  roles: {
    manager: {
      nodes: (params) => layoutOf(params).managers,
      start: startManager,
      crashes: 'never',
      isSynchronous: true,
      restricts: { ask: ({ from, content }) => membershipProblem(from, content) },
    },
    machine: {
      nodes: ({ machines }) => fleet('s', machines),
      start: startMachine,
      crashesFor: ({ memory }) => (memory === 'volatile' ? 'one-at-a-time' : 'any'),
      crashPoints,
      isSynchronous: true,
    },
  },
  client: (env, { observer, index }) =>
    env.id === 'auditor' ? connectAuditor(env, observer) : connect(env, observer.layout, index),
  clientsRestart: true,
  cluster: {
    assumes: boundedDrift,
    resize: (machines) => ({ machines, ...(machines === 2 && { backups: 1 }) }),
    servers: ({ machines }) => fleet('s', machines),
    // The regions share their machines, so these roles are those of the first region.
    roles: {
      primary: (_, { observer }) => observer.liveReplicasOf('r0')[0],
      backup: (_, { observer }) => observer.liveReplicasOf('r0')[1],
    },
    canLose: (_, { observer }, nodes) => observer.canLose(nodes),
    delayLimits: ({ leaseMs }) => ({ leaseMs: maxRenewalMs(leaseMs) }),
  },
  experiment: { counters: ['commits', 'aborts', 'recoveries'] },
  timeouts: ({ leaseMs }) => ({ lease: leaseMs, retransmit: REPEAT_MS }),
  recoveryMs: recoveryMsOf,
  tolerates: outagesOf,
  selectors: {
    'primary of r0': (_, { observer }) => observer.expendableReplica('r0', 0),
    'backup of r0': (_, { observer }) => observer.expendableReplica('r0', 1),
    'primary of r1': (_, { observer }) => observer.expendableReplica('r1', 0),
    'backup of r1': (_, { observer }) => observer.expendableReplica('r1', 1),
  },
  // Random faults may crash several machines. The crashes target the `selectors` above, which never
  // pick the last replica of a region.
  chaos: (_, params) => ({
    profiles: ['lan', 'madsim'],
    disks: ['perfect'],
    servers: fleet('s', params.machines),
    others: ['manager'],
    kinds: { ...lastingKinds, clock: 1, buggify: 1 },
    aimed: [
      {
        name: 'crash',
        node: roles('primary of r0', 'backup of r0', 'primary of r1', 'backup of r1'),
        counts: [0, 1, 2, 2],
      },
    ],
  }),
  unrecoverable: (_, { observer }) => (observer.hasLostRegion() ? 'a region was lost' : undefined),
  afterHealing: (t, { observer }) => expectRecovered(t, observer),
  count(t, { observer }) {
    countOutcomes(t, observer.state());
    t.count('recoveries', observer.membership!.view.epoch - 1);
  },
  scenarios,
  measurements: [commit],
  bugs,
  hints,
  figures: [messages, reads],
  lessons: [oneSided],
  views,
});
