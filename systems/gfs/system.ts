import { z } from 'zod';
import {
  anyOf,
  fileWorkload,
  fleet,
  notFrom,
  type Pack,
  refuseLong,
  settableMs,
  writesAreConsistent,
  writesAreDefined,
} from '../../framework/authoring/index.ts';
import { bugs } from './bugs.ts';
import { crashPoints } from './contract.ts';
import { contentChecks, families, REQUESTS_CHECK, rivalWrites } from './families.ts';
import { figure3, measurements } from './figure.ts';
import { oneWriter } from './hdfs/lesson.ts';
import { hdfsHint, hdfsScenarios, hdfsVariant } from './hdfs/scenarios.ts';
import { GfsObserver, mutationsAreOrdered } from './invariants.ts';
import { tableOne } from './lesson.ts';
import { mapReduceOnGfs } from './mapreduce.ts';
import { gfsLayers, RETRY_MS, settingsOf } from './reference.ts';
import { ATTEMPTS } from './rpc.ts';
import { RESUME_CHECK, scenarios } from './scenarios.ts';
import { views } from './view.ts';
import { boundedDrift } from '../parts/lease.ts';
import { defineCourseSystem } from '../parts/course-system.ts';

/** A cached location may name a stale replica, or a file that has been renamed (§2.7.1). */
const READS_LOCATE = 'a read that must be up to date uses no cached location';

export const gfs: Pack = defineCourseSystem({
  name: 'gfs',
  file: 'systems/gfs/system.ts',
  isBuiltIn: true,
  title: 'GFS and HDFS',
  topic: 'Storage',
  summary:
    'Huge files live on cheap machines that often fail, as replicated chunks that one master ' +
    'keeps track of without handling their data.',
  params: {
    chunkservers: z.int().min(1).max(20).default(4).describe('number of chunkservers'),
    racks: z.int().min(1).max(20).default(1).describe('number of racks, which only HDFS uses'),
    leaseMs: settableMs(200, 400, "length of a primary's lease"),
    retryMs: settableMs(
      20,
      RETRY_MS,
      `time between heartbeats and retries; a node is unreachable after ${ATTEMPTS} of them`,
    ),
    locationCacheMs: settableMs(
      0,
      0,
      "time for which a client reuses a chunk's location for reads",
    ),
  },
  defaults: { clients: 3, operations: 15, convergeMs: 60_000 },
  sizes: ['chunkservers'],
  layers: gfsLayers,
  contract: { makeGfsChunkserver: [] },
  parts: { hdfs: { makeHdfsDataNode: [] } },
  loadFollowsFaults: true,
  workload: fileWorkload(),
  observer(t) {
    refuseLong(t, 'leaseMs');
    return new GfsObserver(t);
  },
  invariants: [mutationsAreOrdered],
  roles: {
    master: {
      nodes: () => ['master'],
      start(env, { layers, params, observer }) {
        const settings = settingsOf(params);
        observer.masters.push(layers.makeGfsMaster(env, settings));
      },
      crashPoints: ['master:before-log', 'master:after-version'],
      restricts: notFrom(['chunkserver'], ['name', 'locate', 'count', 'close']),
    },
    chunkserver: {
      nodes: ({ chunkservers }) => fleet('s', chunkservers),
      start: (env, { layers, params, report }) =>
        void layers[layers.storageLayer](env, { ...settingsOf(params), report }),
      crashPoints,
    },
  },
  client: (env, { layers, params }) => layers.makeGfsClient(env, settingsOf(params)),
  variants: { 'hdfs/': hdfsVariant },
  clientsRestart: true,
  cluster: {
    assumes: (params, clocks) => ({
      ...boundedDrift(params, clocks),
      [READS_LOCATE]: params.locationCacheMs === 0,
    }),
    protects: { [READS_LOCATE]: { safety: contentChecks.map(({ name }) => name) } },
    trustedDisks: { expendable: /^s\d/, checksummed: /^s\d/ },
    size: 'chunkservers',
    servers: ({ chunkservers }) => fleet('s', chunkservers),
    // Each chunk has its own primary, so these roles are those of the latest lease.
    roles: {
      primary: (_, { observer }) => observer.masters.at(-1)?.lastLeased()[0],
      secondary: (_, { observer }) => observer.masters.at(-1)?.lastLeased()[1],
    },
    // Data passes along three replicas within the attempts of one request, and within one lease.
    delayLimits: ({ retryMs, leaseMs }) => ({
      retryMs: (ATTEMPTS * retryMs) / 3,
      leaseMs: leaseMs / 4,
    }),
  },
  timeouts: ({ leaseMs, retryMs }) => ({ lease: leaseMs, unreachable: ATTEMPTS * retryMs }),
  // A chunk that was created before all chunkservers had started needs time to get its replicas.
  tolerates: ({ chunkservers, leaseMs }) =>
    chunkservers < 3 ? [] : anyOf(fleet('s', chunkservers), 1, { afterMs: 3 * leaseMs }),
  count(t, { observer }) {
    for (const master of observer.masters) t.count('chunk versions', master.versionCount);
  },
  scenarios: [...scenarios, ...families, ...hdfsScenarios],
  measurements: [...measurements, mapReduceOnGfs],
  // Any order is correct if it leaves the replicas equal, which the clients' reads check.
  advice: [mutationsAreOrdered.name],
  bugs,
  hints: [
    hdfsHint,
    {
      checks: [writesAreDefined.name, writesAreConsistent.name],
      scenarios: [rivalWrites.name],
      isEssential: true,
      guarantee: 'all replicas apply concurrent mutations in the order that the primary chooses',
      source: 'GFS §3.1',
      tests: [],
      questions: [
        'Does the primary give each mutation a serial number?',
        'What does a secondary do with a mutation that arrives early, late or twice?',
      ],
    },
    {
      checks: [mutationsAreOrdered.name],
      guarantee:
        'a replica applies only mutations for its current chunk version, in serial number order',
      source: 'GFS §3.1, §4.5',
      tests: [],
      questions: [
        'Does a secondary reject a mutation from an earlier primary, which has an older chunk ' +
          'version?',
        'Does a replica remember the serial number of its last mutation across a restart?',
      ],
    },
    {
      checks: ['appends continue with one replica', RESUME_CHECK],
      guarantee: 'mutations resume soon after a chunkserver has failed',
      source: 'GFS §3.1',
      tests: [],
      questions: [
        'Does the primary give up on a secondary that does not reply, and release its lease?',
        'Does a primary that has lost its replica keep renewing its lease?',
      ],
    },
    {
      checks: [REQUESTS_CHECK],
      guarantee: 'a stale replica serves no read, and never becomes current without a copy',
      source: 'GFS §4.5',
      tests: [],
      questions: [
        'Do read, version and copy each compare the versions as the table in the handout says?',
        'Is a new version on disk before the chunkserver confirms it?',
      ],
    },
  ],
  figures: [figure3],
  lessons: [tableOne, oneWriter],
  views,
});
