import type { GradedTest } from '../../../harness/grade/grading.ts';

/**
 * Tests that say nothing about a program in Go: they measure the heap of TypeScript, crash servers
 * that keep their data in memory, as the course lets them, give each worker files of its own, start
 * commands of types that a program in Go has to register, or want shards to move side by side,
 * where the course lets a controller move one after the other.
 */
const NOT_FOR_GO = [
  'mapreduce/chaos-local',
  'raft/any-command',
  'mapreduce/dead-worker',
  'mapreduce/power-cuts',
  'mapreduce/moved-outputs',
  'kv/memory-many-clerks',
  'kv/memory-many-clerks-2025',
  'kv/crash-points',
  'kvraft/memory',
  'shardkv/half-moved',
  'shardkv/ctrler-crash',
  'shardkv/dead-destination',
];

/** Chaos of lab 2, and the same without crashes: its server keeps its data in memory. */
const IN_MEMORY: Readonly<Record<string, string>> = {
  'kv/chaos': 'kv/in-memory',
  'lock/chaos': 'lock/in-memory',
};

/** What labs until 2024 did not ask for, or could not do. */
const NOT_UNTIL_2024 = [
  // Clerks of ours make of appends what those lack, and that grows.
  'kvraft/snapshot-size',
  // These were challenges: nobody had to.
  'shardkv/delete-basic',
  'shardkv/progress-join',
  // Groups fetched their shards, so that no controller was in the middle of a move.
  'shardkv/recover-ctrler',
  'shardkv/missed-changes',
];

/**
 * The tests that say something about a program in Go. Fewer clients than usual are enough for chaos
 * among many servers. Goroutines have a schedule of their own.
 * @param exported the layers that the program has
 */
export function forGo(
  tests: readonly GradedTest[],
  exported: readonly string[],
): readonly GradedTest[] {
  const isOld = exported.includes('makeReplicatedKvServer') && !exported.includes('makeRsm');
  const left = [...NOT_FOR_GO, ...(isOld ? NOT_UNTIL_2024 : [])];
  // 5C is about controllers that overtake each other.
  const isLeft = ({ scenario, part }: GradedTest): boolean =>
    left.includes(scenario) || (isOld && part === '5C' && !scenario.startsWith('shardkv/chaos'));
  return tests
    .filter((test) => !isLeft(test))
    .map((test) => {
      const schedule = test.schedule && 'switches';
      const scenario = IN_MEMORY[test.scenario];
      if (scenario !== undefined) return { ...test, name: scenario, scenario, schedule };
      if (!test.scenario.startsWith('shardkv/chaos')) return { ...test, schedule };
      return { ...test, schedule, set: [...test.set, 'clients=4'] };
    });
}
