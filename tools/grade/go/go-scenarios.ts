/** Adapts Faultlab's scenarios to a Go solution and its edition. */
import { labNumberIn, type Edition } from '../../../framework/go/build/edition.ts';
import type { GradedTest } from '../grading.ts';

/** Scenarios that do not apply to Go. */
const NOT_FOR_GO = [
  // They measure the JavaScript heap.
  ...['kv/memory-many-clerks', 'kv/memory-many-clerks-2025', 'kvraft/memory'],
  // The course's lab 2 server keeps its data in memory.
  ...['kv/crash-points', 'kv/growth'],
  // The course's workers share one disk that loses nothing, and its task timeout is fixed.
  ...['mapreduce/chaos-local', 'mapreduce/dead-worker', 'mapreduce/moved-outputs'],
  ...['mapreduce/unsynced-local', 'mapreduce/unsynced-shared'],
  ...['mapreduce/growth', 'mapreduce/any-duration'],
  // They submit commands of types that are not registered with gob.
  ...['raft/any-command', 'raft/any-value'],
  // They need the group clerk or the controller's results, which Go does not have.
  ...['shardkv/any-move-request', 'shardkv/any-crash', 'shardkv/ctrler-crash'],
  // They demand what the course does not, such as parallel moves or a timeout for each call.
  ...['shardkv/half-moved', 'shardkv/dead-destination', 'shardkv/skipped-number'],
  ...['kvraft/steady-load', 'kvraft/stuck-leader'],
  // Like kvraft/any-request, it needs a clerk that gives up.
  'kvraft/any-snapshot',
];

/**
 * The extra tests, by name, that demand only what the course does. Any other extra test may use a
 * limit or a situation from Faultlab's handouts, so it reports bugs in Go but costs no points.
 */
export const SCORED: readonly string[] = [
  ...['mapreduce/any-pairs', 'mapreduce/chaos-shared', 'mapreduce/each-rpc', 'mapreduce/long-job'],
  ...['kv/any-version', 'kv/each-rpc', 'kv/in-memory'],
  ...['lock/in-memory', 'lock/lost-puts'],
  ...['raft/backup-unreliable', 'raft/busy-service', 'raft/chaos-3'],
  ...['raft/chaos-3 snapshotEvery=0', 'raft/chaos-5', 'raft/chaos-5 late-wakes'],
  ...['raft/chaos-5 snapshotEvery=0', 'raft/crash-at-save', 'raft/deaf-leader', 'raft/each-rpc'],
  ...['raft/election-chaos', 'raft/endless-elections', 'raft/failovers', 'raft/figure-8-by-hand'],
  ...['raft/first-votes', 'raft/forgetful-voter', 'raft/forgotten-election'],
  ...['raft/forgotten-entry', 'raft/forgotten-term', 'raft/halves', 'raft/hunt-5'],
  ...['raft/hunt-5 snapshotEvery=0', 'raft/late-replies', 'raft/late-votes', 'raft/log-shapes'],
  ...['raft/long-logs', 'raft/many-terms', 'raft/old-matches', 'raft/old-requests'],
  ...['raft/slow-service', 'raft/slow-snapshots', 'raft/snapshot-ahead', 'raft/snapshot-overtaken'],
  ...['raft/snapshot-shapes', 'raft/stale-candidates', 'raft/stale-leader', 'raft/steady'],
  'raft/wrong-clocks',
  ...['rsm/deposed-under-way', 'rsm/index-again', 'rsm/overtaken-by-snapshot'],
  ...['kvraft/any-version', 'kvraft/appends', 'kvraft/chaos-3', 'kvraft/chaos-3 late-wakes'],
  ...['kvraft/chaos-5', 'kvraft/deposed-put', 'kvraft/each-rpc', 'kvraft/leader-changes'],
  ...['kvraft/lock-chaos', 'kvraft/long-outage', 'kvraft/old-leader'],
  ...['shardkv/any-version', 'shardkv/chaos-3', 'shardkv/chaos-3 late-wakes', 'shardkv/chaos-5'],
  ...['shardkv/deposed-put', 'shardkv/each-rpc', 'shardkv/gid-again', 'shardkv/interrupted-moves'],
  ...['shardkv/join-leave-move', 'shardkv/late-ctrler', 'shardkv/late-requests'],
  ...['shardkv/late-while-frozen', 'shardkv/long-outage', 'shardkv/lost-reply'],
  ...['shardkv/missed-changes', 'shardkv/old-owner', 'shardkv/repeated-requests'],
  'shardkv/slow-ctrler',
];

/**
 * The scenarios that Go runs in place of others. The course's lab 2 server cannot survive a crash,
 * and its clerk never gives up. A layer in Go cannot run on a scripted layer below it.
 */
const SUBSTITUTES: Readonly<Record<string, readonly string[]>> = {
  'kv/chaos': ['kv/in-memory'],
  'lock/chaos': ['lock/in-memory'],
  'kv/any-request': ['kv/any-version'],
  'lock/any-outcome': ['lock/lost-puts'],
  'rsm/any-raft': ['rsm/deposed-under-way'],
  'rsm/any-snapshot': ['rsm/overtaken-by-snapshot'],
  'kvraft/any-request': ['kvraft/any-version'],
  'shardkv/any-request': ['shardkv/any-version'],
  'shardkv/any-stall': [
    'shardkv/late-ctrler',
    'shardkv/late-requests',
    'shardkv/repeated-requests',
    'shardkv/late-while-frozen',
  ],
};

/** The first edition (course year) to which a test or scenario applies. Default: 2020. */
const FIRST_EDITION: Readonly<Record<string, Edition>> = {
  TestJobCount: 2021,
  TestEarlyExit: 2021,
  // Editions before 2025 have no versioned put. Faultlab emulates it with appends, which makes
  // snapshots grow, so the size limit does not apply to those editions.
  'kvraft/snapshot-size': 2025,
  'kvraft/growth': 2025,
  // Before 2025, the course treated this test and the next two as optional challenges.
  'shardkv/delete-basic': 2025,
  'shardkv/progress-join': 2025,
  'shardkv/growth': 2025,
  // In this test, the controller fails while it moves a shard. Before 2025, the controller did not
  // move shards, because the groups fetched them from each other.
  'shardkv/recover-ctrler': 2025,
  'shardkv/missed-changes': 2025,
  // Before 2025, deleting a shard that has moved was an optional challenge.
  'shardkv/deletion-bound': 2025,
  'kv/memory-many-clerks-2025': 2025,
  'kv/memory-many-clerks': 2026,
  TestReliableNested: 2026,
};

/** The last edition (course year) to which a scenario applies. Default: no limit. */
const LAST_EDITION: Readonly<Record<string, Edition>> = {
  // This scenario reuses a group ID (gid) with different servers. That is impossible since 2025:
  // the tester derives server names from the gid, and the skeleton caches one clerk per gid.
  'shardkv/gid-again': 2024,
  'kv/memory-many-clerks-2025': 2025,
};

/** Selects the tests that apply to a Go solution of an edition, with the settings that Go needs. */
export function scenariosForGo(tests: readonly GradedTest[], edition: Edition): GradedTest[] {
  // Before 2025, groups poll the controller throughout the outages of `shardkv/each-rpc`. One run
  // can then use up the time of a quick grade, so the other scenarios go first.
  const rank = ({ scenario }: GradedTest): number =>
    Number(edition < 2025 && scenario === 'shardkv/each-rpc');
  return tests
    .toSorted((a, b) => rank(a) - rank(b))
    .filter(({ scenario }) => !NOT_FOR_GO.includes(scenario))
    .filter((test) => isInEdition(test, edition))
    .flatMap((test) => {
      const schedule = test.schedule && 'switches';
      const weight = Math.max(1, test.weight);
      const substitutes = SUBSTITUTES[test.scenario];
      if (substitutes !== undefined) {
        return substitutes.map((name) => ({ ...test, name, scenario: name, schedule, weight }));
      }
      if (!isShardChaos(test)) return { ...test, schedule };
      // Every client is a Go program of its own, so fewer clients keep a run affordable.
      return { ...test, schedule, set: [...test.set, 'clients=4'] };
    })
    .map((test): GradedTest => {
      if (test.isOfficial) return test;
      return { ...test, unscored: SCORED.includes(test.name) ? 'observers' : 'all' };
    });
}

/** Returns the official tests of an edition whose ports do not apply to Go. */
export function unportedTests(tests: readonly GradedTest[], edition: Edition): GradedTest[] {
  return tests.filter(
    (test) => test.isOfficial && NOT_FOR_GO.includes(test.scenario) && isInEdition(test, edition),
  );
}

function isInEdition(test: GradedTest, edition: Edition): boolean {
  return firstEditionOf(test) <= edition && edition <= (LAST_EDITION[test.scenario] ?? edition);
}

function firstEditionOf(test: GradedTest): Edition {
  // In 2020, snapshots belonged to the key/value lab and had no fixed interface.
  if (test.part === '3D') return 2021;
  // Part 5C tests concurrent controllers, which the labs have had only since 2025.
  if (test.part === '5C' && !isShardChaos(test)) return 2025;
  // The lock and the replicated state machine were added to the labs in 2025.
  const isNewLayer = test.isOfficial && /^(lock|rsm)\//.test(test.scenario);
  if (isNewLayer) return FIRST_EDITION[test.name] ?? 2025;
  return FIRST_EDITION[test.name] ?? FIRST_EDITION[test.scenario] ?? 2020;
}

function isShardChaos({ scenario }: GradedTest): boolean {
  return scenario.startsWith('shardkv/chaos');
}

/**
 * Converts the current name of a lab or part to the name that an edition uses. Before 2025, the
 * key/value lab had no part for the replicated state machine, and the sharded lab had no part C.
 */
export function editionPartName(part: string, edition: Edition): string {
  if (edition >= 2025) return part;
  const renamed = { '4B': '4A', '4C': '4B', '5C': '5B' }[part] ?? part;
  return `${labNumberIn(edition, Number.parseInt(part))}${renamed.slice(1)}`;
}

/** Converts the name that an edition uses for a part to the current name. */
export function currentPartName(part: string, edition: Edition): string {
  const current = ['2', '3A', '3B', '3C', '3D', '4B', '4C', '5A', '5B', '3', '4', '5'];
  const candidates = edition < 2024 ? current.slice(1) : current;
  return candidates.find((name) => editionPartName(name, edition) === part) ?? part;
}
