import { z } from 'zod';
import {
  type CausalClerk,
  causalWorkload,
  defineSystem,
  type Pack,
  regionNames,
  settableMs,
} from '../../harness/index.ts';
import type { Env, NodeOptions } from '../../sim/index.ts';
import { retryUntilReply } from '../parts/retry.ts';
import { bugs } from './bugs.ts';
import type { Item } from './cache-server.ts';
import { crashPoints } from './contract.ts';
import { Database } from './database.ts';
import {
  configOf,
  type MemcacheParams,
  regionsOf,
  REPEAT_MS,
  sitesOf,
  webConfigOf,
} from './deployment.ts';
import { herdFigure, hotKey } from './figure.ts';
import { staleForever } from './lesson.ts';
import { COMMITTED_CHECK, MemcacheObserver, OWN_WRITES_CHECK } from './observer.ts';
import { memcacheLayers } from './reference.ts';
import { scenarios } from './scenarios.ts';
import { serveGutter, serveMarkers } from './support-servers.ts';
import { views } from './view.ts';

const REGIONS_RULE = 'there must be 1 to 3 regions, because the network has 3';
/**
 * The upper limit of `tokenIntervalMs`. A reader may wait one interval for each lease token, and
 * all readers must finish within `convergeMs`.
 */
const MAX_TOKEN_INTERVAL_MS = 1000;

/** The settings that all roles share. A node's name starts with its region. */
const inRegion = {
  options: (id: string): NodeOptions => ({ labels: { region: id.slice(0, 2) } }),
  isSynchronous: true,
};

/** Returns the audit's clerk that reads the master database, which all clusters must agree with. */
function masterReader(env: Env): CausalClerk {
  return {
    read: (key) =>
      new Promise((resolve) => {
        const onReply = ({ value }: Item): void => resolve(value);
        retryUntilReply(env, ['us-db'], 'select', { key }, onReply, { repeatMs: REPEAT_MS });
      }),
    write: () => Promise.reject(new Error('the audit cannot write')),
  };
}

export const memcache: Pack = defineSystem({
  name: 'memcache',
  file: 'systems/memcache/system.ts',
  title: 'Memcache at Facebook',
  params: {
    regions: z
      .int()
      .min(1, REGIONS_RULE)
      .max(3, REGIONS_RULE)
      .default(2)
      .describe('number of regions'),
    clusters: z.int().min(1).max(4).default(2).describe('number of frontend clusters per region'),
    caches: z.int().min(1).max(8).default(1).describe('number of cache servers per cluster'),
    tokenIntervalMs: settableMs(1, 100, 'shortest time between two lease tokens for one key'),
    holdOffMs: settableMs(1, 2000, 'time after a delete in which a cache rejects warm values'),
    coldCluster: z.boolean().default(false).describe('fill the cluster us-b from the cluster us-a'),
  },
  defaults: { keys: 3, operations: 30 },
  layers: memcacheLayers,
  contract: { makeCacheServer: [], makeWebServer: ['read', 'write'], makeInvalidationDaemon: [] },
  workload: causalWorkload<MemcacheParams>({ sites: sitesOf, checks: [] }),
  observer(t) {
    const { coldCluster, clusters, tokenIntervalMs } = t.params;
    if (coldCluster && clusters < 2) {
      t.refuse(`coldCluster needs a warm cluster too, but clusters is ${clusters}; use at least 2`);
    }
    if (tokenIntervalMs > MAX_TOKEN_INTERVAL_MS) {
      t.refuse(
        `tokenIntervalMs: ${tokenIntervalMs} is more than ` +
          `${MAX_TOKEN_INTERVAL_MS}, so readers of ` +
          'keys that change this often would not finish; memcache/hot-key uses 10 s',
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
    },
    cache: {
      ...inRegion,
      nodes: (params) => regionsOf(params).flatMap(({ clusters }) => clusters.flat()),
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
      start: serveGutter,
    },
  },
  client(env, { layers, params, observer }) {
    const site = Number(env.labels['site']);
    if (sitesOf(params)[site]!.isAuditOnly === true) return masterReader(env);
    const config = webConfigOf(params, site);
    return observer.watch(env.id, layers.makeWebServer(env, config), config);
  },
  timeouts: () => ({ repeat: REPEAT_MS }),
  world: { profile: 'wan' },
  chaos: () => ({ profiles: ['wan', 'wan', 'lan', 'madsim', 'vopr'] }),
  count: (t, { observer }) =>
    t.count('longest staleness, ms', Math.round(observer.longestStalenessMs)),
  scenarios,
  measurements: [hotKey],
  bugs,
  hints: [
    {
      checks: [OWN_WRITES_CHECK, COMMITTED_CHECK],
      guarantee: 'after a write with a confirmed delete, its web server reads no older value',
      source: 'Scaling Memcache at Facebook §4.1, §5',
      tests: [],
      questions: [
        'Is the marker set before the commit, and the key deleted after it?',
        'Does a miss get its token before it checks the marker and reads the database?',
        'Does every write have its own ID, and does it wait for the commit?',
      ],
    },
    {
      checks: ['one miss fills the cache', 'operations continue without a cache server'],
      guarantee: 'the cache protects the database, and the loss of a cache server blocks no reader',
      source: 'Scaling Memcache at Facebook §3.2.1, §3.3',
      tests: [],
      questions: [
        'What does the cache reply to a miss while another web server holds a token?',
        'Does a web server give up on a cache server after one timeout?',
      ],
    },
  ],
  figures: [herdFigure],
  lessons: [staleForever],
  views,
});
