import type { Env } from '../../sim/index.ts';
import { defineScenario, type Scenario } from '../../framework/definitions/define/scenario.ts';
import {
  expectBoundedGrowth,
  randomText,
  storedBytes,
} from '../../framework/authoring/workload/growth.ts';
import { addClerk, addServer, kvLayers, SERVER } from './cluster.ts';

const VALUE_BYTES = 1000;
/** The number of puts at the end of a round during which the server's files are measured. */
const MEASURED_PUTS = 5000;
/** The number of puts within which a server must compact its log, as the handout states. */
const COMPACTION_PUTS = 40_000;
const BYTES_PER_CLERK = 10;
const PUTS_PER_SAMPLE = 20;
/** Measuring memory is slow, so it is done only this often, and when the files have shrunk. */
const PUTS_PER_MEMORY_SAMPLE = 2500;

const MEMORY_CHECK = 'the memory holds nothing per client or request';

/** Returns an env that counts the unfinished tasks, whose variables no measurement can see. */
function countingTasks(env: Env, tasks: { open: number }): Env {
  const spawn: Env['spawn'] = (name, task) => {
    tasks.open++;
    env.spawn(name, async () => {
      await task();
      tasks.open--;
    });
  };
  return new Proxy(env, {
    get(target, key) {
      const member: unknown = key === 'spawn' ? spawn : Reflect.get(target, key);
      return typeof member === 'function' ? (member.bind(target) as unknown) : member;
    },
  });
}

/** Says why a measurement of `bytes` may have missed the server's data, if it may have. */
function reasonOfBlindness(bytes: number, openTasks: number): string | undefined {
  if (bytes === Infinity) {
    return 'only Node.js can inspect a server, and only a small one of your own';
  }
  if (openTasks > 0) return "the variables of the server's waiting tasks cannot be inspected";
  return bytes < VALUE_BYTES ? "the key's value was not found in the server's memory" : undefined;
}

export const kvGrowth: Scenario = defineScenario({
  name: 'kv/growth',
  description: "many clerks put to one key; the server's data must not grow with their number",
  layers: kvLayers,
  // Speed is not tested here, so each put may wait for a batch.
  maxSimMs: 100 * (4 * MEASURED_PUTS + COMPACTION_PUTS),
  setup(t) {
    const tasks = { open: 0 };
    return { tasks, memoryBytes: addServer(t, {}, (env) => countingTasks(env, tasks)) };
  },
  run(t, { tasks, memoryBytes }) {
    const value = randomText(t.world.streams.stream('value'), VALUE_BYTES);
    let version = 0;
    /** The most that the server may store in the second round, in bytes. */
    let limit = Infinity;
    /** The memory that was seen in the first round, in bytes. */
    let firstMemory: number | undefined;
    return expectBoundedGrowth(t, 'the disk stores nothing per client or request', {
      size: 'the number of clerks that put to one key',
      // The first puts are not measured, so that a buffer of limited size has already filled.
      sizes: [2 * MEASURED_PUTS, 4 * MEASURED_PUTS],
      costs: {
        stored: { name: "the size of the server's files in bytes", maxSlope: BYTES_PER_CLERK },
        memory: {
          name: "the size of the server's data in memory",
          check: MEMORY_CHECK,
          maxSlope: BYTES_PER_CLERK,
        },
      },
      async measure(clerks) {
        // A log grows until it is compacted, so only its lowest point shows what the server keeps.
        let [stored, memory] = [Infinity, Infinity];
        let [latest, isLogging] = [0, false];
        // A log that is still growing gets more time, because its compaction may be due later.
        const awaitsCompaction = (): boolean =>
          isLogging && stored > limit && version < clerks - MEASURED_PUTS + COMPACTION_PUTS;
        t.addClient(`clerks up to ${clerks}`, async (env) => {
          while (version < clerks || awaitsCompaction()) {
            await addClerk(t, env).put('k', value, version++);
            if (version <= clerks - MEASURED_PUTS || version % PUTS_PER_SAMPLE > 0) continue;
            const bytes = storedBytes(t, SERVER);
            if (bytes < stored || version % PUTS_PER_MEMORY_SAMPLE === 0)
              memory = Math.min(memory, memoryBytes() ?? Infinity);
            stored = Math.min(stored, bytes);
            isLogging ||= latest > 0 && bytes - latest > (PUTS_PER_SAMPLE * VALUE_BYTES) / 2;
            latest = bytes;
          }
        });
        await t.clientsDone();
        limit = stored + BYTES_PER_CLERK * 2 * MEASURED_PUTS;
        const blindness = reasonOfBlindness(memory, tasks.open);
        // Data that was seen to grow is reported, even if more of it may be hidden.
        const isFirst = firstMemory === undefined;
        firstMemory ??= memory;
        const hasGrown = memory > firstMemory + BYTES_PER_CLERK * 2 * MEASURED_PUTS;
        if (memory < Infinity && (isFirst || hasGrown || blindness === undefined)) {
          return { stored, memory };
        }
        t.skipCheck(MEMORY_CHECK, blindness!);
        return { stored, memory: undefined };
      },
    });
  },
});
