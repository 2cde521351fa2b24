import { z } from 'zod';
import {
  anyOf,
  causalWorkload,
  notFrom,
  type Pack,
  regionNames,
  settableMs,
} from '../../framework/authoring/index.ts';
import type { NodeOptions } from '../../sim/index.ts';
import { bugs } from './bugs.ts';
import { connect } from './client.ts';
import { crashPoints } from './contract.ts';
import { Database } from './database.ts';
import {
  cachesOf,
  configOf,
  type MemcacheParams,
  regionsOf,
  REPEAT_MS,
  sitesOf,
} from './deployment.ts';
import { families } from './families.ts';
import { herdFigure, hotKey } from './figure.ts';
import { hints } from './hints.ts';
import { staleForever } from './lesson.ts';
import { SOURCE_CHECK } from './mechanism.ts';
import { MemcacheObserver } from './observer.ts';
import { memcacheLayers } from './reference.ts';
import { scenarios } from './scenarios.ts';
import { serveGutter, serveMarkers } from './support-servers.ts';
import { views } from './view.ts';
import { defineCourseSystem } from '../parts/course-system.ts';

const REGIONS_ERROR = 'there must be 1 to 3 regions, because the simulated network has only 3';
/**
 * The upper limit of `tokenIntervalMs`. A reader may have to wait that long for each lease token,
 * so a longer interval could keep readers from finishing before the run's deadline (`convergeMs`).
 */
const MAX_TOKEN_INTERVAL_MS = 1000;

/** The node options that all roles share. The first two letters of a node's name are its region. */
const inRegion = {
  options: (id: string): NodeOptions => ({ labels: { region: id.slice(0, 2) } }),
  isSynchronous: true,
};

export const memcache: Pack = defineCourseSystem({
  name: 'memcache',
  file: 'systems/memcache/system.ts',
  isBuiltIn: true,
  title: 'Memcache at Facebook',
  topic: 'Weak consistency',
  summary:
    'A cache shields a database from a flood of reads, and leases keep a slow client from ' +
    'filling the cache with a stale value.',
  params: {
    regions: z
      .int()
      .min(1, REGIONS_ERROR)
      .max(3, REGIONS_ERROR)
      .default(2)
      .describe('number of regions'),
    clusters: z.int().min(1).max(4).default(2).describe('number of frontend clusters per region'),
    caches: z.int().min(1).max(8).default(1).describe('number of cache servers per cluster'),
    tokenIntervalMs: settableMs(1, 100, 'shortest time between two lease tokens for one key'),
    holdOffMs: settableMs(
      1,
      2000,
      'how long after deleting a key a cache rejects copies of it from a warm cluster',
    ),
    coldCluster: z
      .boolean()
      .default(false)
      .describe('make the cluster us-b cold, so that it fills its caches from the cluster us-a'),
  },
  defaults: { keys: 3, operations: 30 },
  layers: memcacheLayers,
  contract: { makeCacheServer: [], makeWebServer: ['read', 'write'], makeInvalidationDaemon: [] },
  parts: { 'buffered-deletes': { hasBufferedDeletes: [] }, 'stale-values': { hasStaleValues: [] } },
  loadFollowsFaults: true,
  workload: causalWorkload<MemcacheParams>({ sites: sitesOf, checks: [] }),
  observer(t) {
    const { coldCluster, clusters, tokenIntervalMs } = t.params;
    if (coldCluster && clusters < 2) {
      t.refuse(`coldCluster needs a warm cluster too, but clusters is ${clusters}; use at least 2`);
    }
    if (tokenIntervalMs > MAX_TOKEN_INTERVAL_MS) {
      t.refuse(
        `tokenIntervalMs is ${tokenIntervalMs}, which is more than ${MAX_TOKEN_INTERVAL_MS}. ` +
          'Readers would wait too long for lease tokens to finish the run. Use a smaller value, ' +
          'or run memcache/hot-key, which uses 10 s.',
      );
    }
    return new MemcacheObserver(t);
  },
  roles: {
    database: {
      ...inRegion,
      nodes: (params) => regionsOf(params).map(({ database }) => database),
      start: (env, { params, observer }) =>
        void new Database(env, configOf(params, env.labels['region']), observer),
      restricts: notFrom(['cache', 'daemon'], ['commit']),
    },
    cache: {
      ...inRegion,
      nodes: cachesOf,
      start: (env, { params, layers }) =>
        void layers.makeCacheServer(env, configOf(params, env.labels['region'])),
    },
    daemon: {
      ...inRegion,
      nodes: ({ regions }) => regionNames.slice(0, regions).map((name) => `${name}-daemon`),
      start: (env, { params, layers }) =>
        void layers.makeInvalidationDaemon(env, configOf(params, env.labels['region'])),
      crashPoints,
    },
    marker: {
      ...inRegion,
      nodes: (params) => regionsOf(params).flatMap(({ markerServer }) => markerServer ?? []),
      start(env, { layers, observer, index }) {
        observer.markerRestarts[index + 1] = env.incarnation - 1;
        serveMarkers(env, layers.markerOf);
      },
    },
    gutter: {
      ...inRegion,
      nodes: (params) => regionsOf(params).map(({ gutter }) => gutter),
      start: (env, { observer }) => serveGutter(env, (key) => observer.onGutterHit(key)),
      restricts: notFrom(['cache', 'daemon'], ['gutter_set']),
    },
  },
  client: (env, context) => connect(env, context),
  tolerates: (params) => anyOf(cachesOf(params)),
  clientsRestart: true,
  cluster: {
    size: 'caches',
    groups: (params) => ({ caches: cachesOf(params) }),
    fixedRoles: (params) => ({ master: [regionsOf(params)[0]!.database] }),
  },
  experiment: {
    counters: [
      'reads from the cache',
      'reads from the gutter',
      'reads from the database',
      'stale reads',
    ],
  },
  timeouts: () => ({ repeat: REPEAT_MS }),
  world: { profile: 'wan' },
  chaos: () => ({ profiles: ['wan', 'wan', 'lan', 'madsim', 'vopr'] }),
  count(t, { observer }) {
    const longestMs = observer.reads.reduce((ms, { staleMs }) => Math.max(ms, staleMs), 0);
    t.count('longest staleness, ms', Math.round(longestMs));
  },
  scenarios: [...scenarios, ...families],
  measurements: [hotKey],
  // The databases record which reads reach them, whatever source a web server reports.
  advice: [SOURCE_CHECK],
  bugs,
  hints,
  figures: [herdFigure],
  lessons: [staleForever],
  views,
});
