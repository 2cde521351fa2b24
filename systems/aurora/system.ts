import { z } from 'zod';
import {
  anyOf,
  bankWorkload,
  inEachGroup,
  notFrom,
  minorityOf,
  type Pack,
  refuseLong,
  settableMs,
} from '../../framework/authoring/index.ts';
import { boundedDrift, maxRenewalMs } from '../parts/lease.ts';
import { bugs } from './bugs.ts';
import { crashPoints } from './contract.ts';
import { quorumFigure, quorums } from './figure.ts';
import { replicaLag, replicaLagHint } from './replica-lag.ts';
import { table1, writeOnly } from './table-1.ts';
import { answerPings } from './contact.ts';
import { CONTROL, serveControlPlane, serveInstance } from './instance.ts';
import {
  AuroraObserver,
  lsnsStayWithinLimit,
  replicaFollowsVdl,
  vdlNeverFalls,
} from './invariants.ts';
import { zonePlusOne } from './lesson.ts';
import { onlyTheLog } from './lesson-traffic.ts';
import { redoLog, redoLogHints } from './redo-log.ts';
import {
  auroraLayers,
  makeClient,
  peersOf,
  REPLICAS,
  RETRY_MS,
  volumeOf,
  WRITERS,
  zoneOf,
} from './reference.ts';
import { QUORUM_CHECK, scenarios } from './scenarios.ts';
import { SINGLE_READ_CHECK, smartStorage, smartStorageHints } from './smart-storage.ts';
import { views } from './view.ts';
import { withAllBalances } from '../../framework/authoring/workload/transactions.ts';
import { defineCourseSystem } from '../parts/course-system.ts';

/** Returns the storage nodes of each availability zone, by names such as `zoneA`. */
function zonesOf(nodes: readonly string[]): Record<string, string[]> {
  const zones: Record<string, string[]> = {};
  for (const id of nodes) (zones[`zone${zoneOf(id)}`] ??= []).push(id);
  return zones;
}

export const aurora: Pack = defineCourseSystem({
  name: 'aurora',
  file: 'systems/aurora/system.ts',
  isBuiltIn: true,
  title: 'Aurora',
  topic: 'Storage',
  summary:
    'A database survives the loss of a data centre by sending only its log to six storage nodes, ' +
    'of which any four make a write durable.',
  params: {
    groups: z
      .int()
      .min(1)
      .max(4)
      .default(2)
      .describe('number of protection groups, each of which has six storage nodes'),
    leaseMs: settableMs(100, 300, "length of the writer's lease"),
  },
  defaults: { clients: 3, operations: 20, thinkMs: 80 },
  sizes: ['groups'],
  layers: auroraLayers,
  contract: { makeAuroraWriter: ['transact'] },
  parts: { 'smart-storage': { hasSmartStorage: [] } },
  loadFollowsFaults: true,
  workload: bankWorkload(),
  observer(t) {
    refuseLong(t, 'leaseMs');
    return new AuroraObserver(t);
  },
  invariants: [vdlNeverFalls, replicaFollowsVdl],
  roles: {
    control: {
      nodes: () => [CONTROL],
      start: (env, { params, observer }) =>
        serveControlPlane(env, params.leaseMs, (node) => void (observer.writer = node)),
      isSynchronous: true,
      restricts: {
        ...notFrom(['writer'], ['new_epoch']),
        lease: ({ from, content: { holder } }) =>
          new RegExp(`^${from}/\\d+$`).test(String(holder))
            ? undefined
            : 'a lease names only its holder',
      },
    },
    storage: {
      nodes: ({ groups }) => volumeOf(groups).groups.flat(),
      start(env, { layers, params, report, observer }) {
        const isNew = !observer.started.has(env.id);
        const volume = volumeOf(params.groups);
        const peers = peersOf(env.id, volume);
        const config = { ...volume, peers, isNew, checkpointBytes: 100_000, report };
        answerPings(env);
        layers.makeStorageNode(env, config);
        observer.started.add(env.id);
      },
      options: (id) => ({ labels: { zone: zoneOf(id) } }),
      isSynchronous: true,
      restricts: notFrom(['writer'], ['copy', 'gossip', 'fill']),
    },
    writer: {
      nodes: () => WRITERS,
      start: (env, { layers, params, report }) =>
        serveInstance(env, params.leaseMs, volumeOf(params.groups), (config) =>
          layers.makeAuroraWriter(env, { ...volumeOf(params.groups), ...config, report }),
        ),
      crashPoints,
      isSynchronous: true,
    },
    replica: {
      nodes: () => REPLICAS,
      start: (env, { layers, params, report }) =>
        void layers.makeReadReplica(env, { ...volumeOf(params.groups), writers: WRITERS, report }),
      isSynchronous: true,
    },
  },
  client: (env) => withAllBalances(makeClient(env)),
  tolerates: ({ groups }) =>
    inEachGroup([anyOf(WRITERS), ...volumeOf(groups).groups.map((nodes) => anyOf(nodes, 2))]),
  clientsRestart: true,
  cluster: {
    trustedDisks: { expendable: /^s\d/ },
    resize: (servers) =>
      servers % 6 === 0 && servers <= 24
        ? { groups: servers / 6 }
        : '6, 12, 18 or 24 storage nodes',
    servers: ({ groups }) => [...volumeOf(groups).groups.flat(), ...WRITERS],
    groups: ({ groups }) =>
      Object.fromEntries(volumeOf(groups).groups.map((nodes, i) => [`g${i}`, nodes])),
    fixedRoles: ({ groups }) => zonesOf(volumeOf(groups).groups.flat()),
    roles: {
      writer: (_, { observer }) => observer.writer,
      standby: (_, { observer }) => WRITERS.find((id) => id !== observer.writer),
    },
    spares: ({ groups }) => [
      ...volumeOf(groups).groups.map(minorityOf),
      { nodes: WRITERS, count: 1 },
      { nodes: REPLICAS, count: REPLICAS.length },
    ],
    assumes: boundedDrift,
    delayLimits: ({ leaseMs }) => ({ leaseMs: maxRenewalMs(leaseMs) }),
  },
  timeouts: ({ leaseMs }) => ({ lease: leaseMs, retransmit: RETRY_MS }),
  // Aim extra faults at the writers. Most nodes are storage nodes, so faults at randomly chosen
  // nodes would rarely cause a failover and a recovery.
  chaos: () => ({ aimed: [{ name: 'writer', node: { oneOf: WRITERS }, counts: [1, 2, 4] }] }),
  scenarios: [...scenarios, redoLog, replicaLag, smartStorage],
  measurements: [quorums, writeOnly],
  // The clients' histories show lost records, and asking a lagging node costs only a message.
  advice: [vdlNeverFalls.name, SINGLE_READ_CHECK],
  bugs,
  hints: [
    ...redoLogHints,
    replicaLagHint,
    ...smartStorageHints,
    {
      checks: [QUORUM_CHECK],
      isEssential: true,
      guarantee: 'a transaction commits only when four storage nodes have each of its records',
      source: 'Aurora §2.1, §4.2.2',
      tests: [],
      questions: [
        'Does the writer send its records to the storage nodes, and wait for a write quorum?',
        'Does a repeated acknowledgement from one node count twice?',
      ],
    },
    {
      checks: [vdlNeverFalls.name, replicaFollowsVdl.name],
      guarantee:
        'every record up to the volume durable LSN (VDL) is on four storage nodes, so every ' +
        'recovery finds it',
      source: 'Aurora §4.1, §4.3',
      tests: [],
      questions: [
        'Can the writer advance its durable LSN past a record with fewer than four ' +
          'acknowledgements?',
        'If recovery finds a record on only one storage node, does it copy the record to four?',
      ],
    },
    {
      checks: [lsnsStayWithinLimit.name],
      guarantee:
        'recovery annuls every record that an earlier writer may have sent with an LSN above the ' +
        'volume durable LSN (VDL)',
      source: 'Aurora §4.2.1, §4.3',
      tests: [],
      questions: [
        'What does the writer do with a transaction whose LSNs would exceed the durable LSN by ' +
          'more than the allocation limit, `lal`?',
      ],
    },
    {
      checks: ['commits continue when one zone is down'],
      guarantee: 'four nodes of each protection group are enough to recover and to commit',
      source: 'Aurora §2.1',
      tests: [],
      questions: [
        'Does a commit or a recovery ever wait for all six storage nodes, or for one particular ' +
          'node?',
      ],
    },
  ],
  figures: [table1, quorumFigure],
  lessons: [zonePlusOne, onlyTheLog],
  views,
});
