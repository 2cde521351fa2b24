/** Scenarios that draw a family of cases for one requirement of the handout. */
import {
  causalWorkload,
  expectPrompt,
  fleet,
  type Intent,
  scriptedSessions,
  steadyRegions,
  Traffic,
} from '../../framework/authoring/index.ts';
import type { FaultAction, Random } from '../../sim/index.ts';
import { connect } from './client.ts';
import { STALE_VALUE_MS } from './contract.ts';
import { cachesOf, type MemcacheParams, regionsOf, REPEAT_MS, sitesOf } from './deployment.ts';
import {
  expectFresh,
  expectGutterHits,
  expectHits,
  expectHitsOnceCached,
  expectLookAside,
  expectStaleValues,
  expectWarmCopies,
  SETTLE_MS,
} from './mechanism.ts';
import { CACHE_DOWN_CHECK, type MemcacheScenario, read, slowLink, write } from './scenarios.ts';
import { withOptionalFaults } from '../parts/optional-faults.ts';

/**
 * Returns two clients per site whose operations do not overlap. Each step writes a key or not,
 * pauses for `pauseMs`, and then reads the key at several sites.
 */
function drawSequence(
  random: Random,
  { sites, keys, pauseMs }: { sites: number; keys: number; pauseMs: number },
): ReturnType<typeof scriptedSessions> {
  const sessions = Array.from({ length: 2 * sites }, (): Intent[] => []);
  let atMs = 0;
  for (let step = 0; step < 6; step++) {
    const key = random.pick(fleet('k', keys));
    if (random.chance(2, 3)) random.pick(sessions).push(write(`v${step}`, atMs, key));
    atMs += pauseMs;
    for (let i = 0; i < 2 * sites; i++) random.pick(sessions).push(read((atMs += 400), key));
    atMs += 400;
  }
  return scriptedSessions(...sessions.map((intents, i) => [i % sites, ...intents] as const));
}

const hits: MemcacheScenario = {
  name: 'memcache/hits',
  description: 'operations run one at a time; the databases must see only the unavoidable reads',
  defaults: { caches: 2, convergeMs: 60_000 },
  plan: (stream, { regions, clusters, keys }) => ({
    ...steadyRegions,
    clients: drawSequence(stream('clients'), {
      sites: regions * clusters,
      keys,
      pauseMs: SETTLE_MS,
    }),
  }),
  async run(t, cluster) {
    const traffic = new Traffic(t);
    await cluster.healAndFinish();
    expectHits(t, cluster.observer);
    if (!t.params.coldCluster) expectLookAside(t, cluster.observer, traffic);
  },
};

/** A cache matters most when the database is slow, but the handout does not promise this. */
const slowHits: MemcacheScenario = {
  name: 'memcache/slow-outage',
  description: 'the database is slower than the timeouts around it; a hot key must still be cached',
  defaults: { regions: 1, clusters: 1 },
  atLeast: { operations: 1, 'reads from the cache': 1 },
  plan(stream, { clients, operations, tokenIntervalMs }) {
    const random = stream('faults');
    const timeoutMs = random.pick([tokenIntervalMs, REPEAT_MS]);
    const ms = random.between(timeoutMs + 1, 2 * timeoutMs);
    const reads = Array.from({ length: operations }, () => read(0));
    const sessions = Array.from({ length: clients }, () => [0, ...reads] as const);
    return {
      ...steadyRegions,
      clients: scriptedSessions(...sessions),
      faults: [{ id: 'slow', kind: 'delay', from: 'us-db', atMs: 0, extraMs: [ms, ms] }],
    };
  },
  async run(t, cluster) {
    await t.inTime(t.params.convergeMs, t.clientsDone());
    expectHitsOnceCached(t, cluster.observer);
    await cluster.healAndFinish(t.now());
  },
};

const lostRequests: MemcacheScenario = {
  name: 'memcache/lost-requests',
  description: 'a web server with a lagging database reads its own writes, and loses any request',
  defaults: { clusters: 1 },
  plan(stream, { keys }) {
    const random = stream('clients');
    const intents = fleet('v', 12).flatMap((value) => {
      const key = random.pick(fleet('k', keys));
      return [write(value, 0, key), read(0, key), read(0, key)];
    });
    return {
      ...steadyRegions,
      clients: scriptedSessions([1, ...intents]),
      faults: [
        slowLink('us-db', 'eu-db', 2000),
        { id: 'loss', kind: 'loss', from: 'c0', ppm: 200_000, atMs: 0 },
      ],
    };
  },
  async run(t, cluster) {
    await t.inTime(t.params.convergeMs, t.clientsDone());
    await cluster.healAndFinish(t.now());
  },
};

const warmCopies: MemcacheScenario = {
  name: 'memcache/warm-copies',
  description: 'a cold cluster must take old values from the warm cluster, not from the database',
  defaults: { regions: 1, coldCluster: true, holdOffMs: 500 },
  plan: (stream, { keys, holdOffMs }) => ({
    ...steadyRegions,
    clients: drawSequence(stream('clients'), { sites: 2, keys, pauseMs: SETTLE_MS + holdOffMs }),
  }),
  async run(t, cluster) {
    await cluster.healAndFinish();
    expectHits(t, cluster.observer);
    expectWarmCopies(t, cluster.observer);
  },
};

const gutterHits: MemcacheScenario = {
  name: 'memcache/gutter-hits',
  description: 'the cache server is down or cut off, and the gutter must absorb repeated reads',
  defaults: { regions: 1, clusters: 1 },
  plan(stream, { keys }) {
    const [random, atMs] = [stream('clients'), stream('faults').below(2000)];
    return {
      ...steadyRegions,
      clients: drawSequence(random, { sites: 1, keys, pauseMs: 0 }),
      faults: [drawFailure(stream('failure'), 'us-a0', atMs)],
    };
  },
  async run(t, cluster) {
    await t.inTime(t.params.convergeMs, t.clientsDone());
    expectPrompt(t, CACHE_DOWN_CHECK, 3 * REPEAT_MS + t.params.tokenIntervalMs);
    expectGutterHits(t, cluster.observer, t.plan.faults[0]?.atMs ?? Infinity);
    await cluster.healAndFinish();
  },
};

/** The length of one race, in ms. It leaves time for the slowest operations to finish. */
const RACE_MS = 1500;

/**
 * Draws one race per key between a writer and some other clients. Each link is slow in some races,
 * so that an operation can fall between any two steps of another, whatever their messages are. A
 * stale value that a race leaves behind is found by the audit, because no later race uses its key.
 */
function drawRaces(
  random: Random,
  params: MemcacheParams,
  site: number,
): ReturnType<NonNullable<MemcacheScenario['plan']>> {
  const regions = regionsOf(params);
  const { database, markerServer, clusters } = regions[Math.floor(site / params.clusters)]!;
  const daemon = database.replace('db', 'daemon');
  const databases = [...new Set([regions[0]!.database, database])];
  const cluster = clusters[site % params.clusters]!;
  const servers = [...databases, ...cluster, ...(markerServer === undefined ? [] : [markerServer])];
  const links = ['c0', 'c1']
    .flatMap((client) => servers.map((server) => [client, server] as const))
    .flatMap(([a, b]) => [[a, b] as const, [b, a] as const]);
  const background = clusters
    .flat()
    .flatMap((cache) => [[daemon, cache] as const, [cache, daemon] as const]);
  if (databases.length > 1) background.push([regions[0]!.database, database]);
  const sessions = Array.from({ length: 5 }, (): Intent[] => []);
  const faults = fleet('k', params.keys).flatMap((key, race) => {
    const fromMs = (race + 1) * RACE_MS;
    const someMs = (): number => fromMs + random.below(250);
    if (random.chance(1, 2)) sessions[3]!.push(write(`old ${key}`, fromMs - 400, key));
    if (random.chance(1, 2)) sessions[3]!.push(read(fromMs - 100, key));
    sessions[0]!.push(write(`new ${key}`, fromMs + 60, key), read(0, key), read(someMs(), key));
    sessions[1]!.push(read(fromMs + random.below(80), key), read(someMs(), key));
    if (random.chance(1, 4)) sessions[2]!.push(write(`rival ${key}`, fromMs + 70, key));
    for (const afterMs of [70, 130, 190])
      sessions[2]!.push(read(fromMs + afterMs + random.below(60), key));
    // Only the daemon removes the value that a write in another cluster has replaced.
    if (random.chance(1, 2)) sessions[4]!.push(write(`remote ${key}`, someMs() + 60, key));
    // In some races the writer's own delete is lost, and the daemon's is very late.
    const isCut = random.chance(1, 4);
    const cut: FaultAction = {
      id: `${key} cut`,
      kind: 'cut',
      from: 'c0',
      to: cluster,
      atMs: fromMs,
      untilMs: fromMs + 200,
    };
    if (isCut) sessions[0]!.push(read(fromMs + 400, key));
    const slow = [
      ...random
        .shuffle(links)
        .slice(0, random.between(2, 3))
        .map((link) => [link, 140] as const),
      ...background
        .filter(() => random.chance(2, 3))
        .map((link) => [link, isCut ? 900 : 280] as const),
    ];
    const delays = slow.map(([[from, to], maxMs]) => ({
      ...slowLink(from, to, random.between(40, maxMs), fromMs),
      id: `${key} ${from}>${to}`,
      untilMs: fromMs + 800,
    }));
    return isCut ? [...delays, cut] : delays;
  });
  // c3 prepares each key in the region's first cluster, which is the warm one if any is. c4 writes
  // in the cluster after that of the race.
  const first = site - (site % params.clusters);
  const sites = [site, site, site, first, first + ((site + 1) % params.clusters)];
  const clients = scriptedSessions(...sessions.map((ops, i) => [sites[i]!, ...ops] as const));
  return { ...steadyRegions, clients, faults };
}

const races: MemcacheScenario = withOptionalFaults({
  name: 'memcache/races',
  description: 'readers and writers of one key overtake each other on links of different speeds',
  defaults: { keys: 8, chaosMs: 9 * RACE_MS },
  plan: (stream, params, turn = 0) =>
    drawRaces(stream('races'), params, (turn % params.regions) * params.clusters),
  run: (_, cluster) => cluster.healAndFinish(),
});

const coldRaces: MemcacheScenario = withOptionalFaults({
  name: 'memcache/cold-races',
  basedOn: races.name,
  description: 'the races of memcache/races, in a cluster that fills itself from a warm one',
  defaults: { regions: 1, coldCluster: true },
  plan: (stream, params) => drawRaces(stream('races'), params, 1),
});

/** The client that accepts stale values. */
const IMPATIENT = 'c2';

const staleValues: MemcacheScenario = {
  name: 'memcache/stale-values',
  part: 'stale-values',
  description: 'while a slow reader holds a lease, c2 accepts the deleted value and c3 waits',
  defaults: { regions: 1, clusters: 1, keys: 4, chaosMs: 12_000 },
  clientSide: {
    workload: causalWorkload<MemcacheParams>({ sites: sitesOf, checks: [] }),
    client: (env, context) => connect(env, context, { acceptsStale: env.id === IMPATIENT }),
  },
  plan(stream, { keys }) {
    const random = stream('clients');
    const sessions = Array.from({ length: 4 }, (): Intent[] => []);
    for (const [i, key] of fleet('k', keys).entries()) {
      const writeMs = 3000 * i + 300;
      const missMs = writeMs + random.between(150, 2.4 * STALE_VALUE_MS);
      if (random.chance(3, 4)) sessions[0]!.push(write(`old ${key}`, writeMs - 290, key));
      sessions[0]!.push(read(writeMs - 150, key), write(`new ${key}`, writeMs, key));
      sessions[1]!.push(read(missMs, key));
      for (const waiter of sessions.slice(2))
        waiter.push(read(missMs + random.between(2, 30), key));
    }
    const clients = scriptedSessions(...sessions.map((intents) => [0, ...intents] as const));
    return { ...steadyRegions, clients, faults: [slowLink('us-db', 'c1', 80)] };
  },
  async run(t, cluster) {
    await cluster.healAndFinish();
    expectStaleValues(t, cluster.observer, IMPATIENT);
  },
};

function drawFailure(random: Random, node: string, atMs: number): FaultAction {
  return random.chance(1, 2)
    ? { id: 'dead', kind: 'crash', node, atMs }
    : { id: 'dead', kind: 'cut', between: [node], atMs };
}

const deadCache: MemcacheScenario = {
  name: 'memcache/dead-cache',
  part: 'buffered-deletes',
  description:
    'one cache server is down or cut off for a long time; the other caches must stay fresh, and ' +
    'the server must get its deletes when it returns',
  defaults: { keys: 6, clients: 4, operations: 50, thinkMs: 250, chaosMs: 9000 },
  atLeast: { 'reads from the cache': 1 },
  plan(stream, params, turn = 0) {
    const caches = cachesOf(params);
    const node = caches[turn % caches.length]!;
    const random = stream('faults');
    const atMs = random.between(50, 1500);
    const failure = drawFailure(random, node, atMs);
    const restartMs = atMs + random.between(500, 6000);
    const daemon = `${node.slice(0, 2)}-daemon`;
    const restarts: FaultAction[] = random.chance(1, 2)
      ? [{ id: 'restart', kind: 'crash', node: daemon, atMs: restartMs, untilMs: restartMs + 10 }]
      : [];
    return { ...steadyRegions, faults: [failure, ...restarts] };
  },
  async run(t, cluster) {
    await t.sleep(t.params.chaosMs);
    const dead = t.plan.faults.flatMap((fault) => {
      if (fault.kind === 'crash') return fault.node;
      return fault.kind === 'cut' ? (fault.between ?? []) : [];
    });
    expectFresh(t, cluster.observer, dead);
    await cluster.healAndFinish();
  },
};

export const families: readonly MemcacheScenario[] = [
  hits,
  lostRequests,
  warmCopies,
  gutterHits,
  races,
  coldRaces,
  staleValues,
  deadCache,
  { name: 'memcache/outage', part: 'buffered-deletes' },
  slowHits,
];
