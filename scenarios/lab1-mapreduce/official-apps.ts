import type { Tester } from '../../framework/definitions/define/tester.ts';
import {
  AWKWARD_KEYS,
  AWKWARD_VALUES,
  labInput,
} from '../../framework/authoring/workload/awkward-inputs.ts';
import {
  wordCount,
  type Application,
  type KeyValue,
  type MakeApplication,
  type TaskKind,
} from '../../mapreduce/index.ts';
import type { Env } from '../../sim/index.ts';

/**
 * A callback for each task. It receives the ID of the task's worker, and the number of tasks that
 * were running when the task started, including the task itself.
 */
type OnTask = (worker: string, parallel: number) => void;

/** How long the tasks of the parallelism tests take, in ms. */
const SECOND = 1000;

/**
 * Simulates a one-second task, and returns the number of workers that were running a task of the
 * same kind when it started, including the caller. As in the course's tests, each worker keeps a
 * marker file on the shared disk while its task runs, and the marker files are counted.
 */
async function countPeers(env: Env, kind: TaskKind): Promise<number> {
  const { id, disk } = env;
  const prefix = `peer-${kind}-`;
  disk.write(prefix + id, '');
  const peers = disk.list().filter((name) => name.startsWith(prefix)).length;
  await env.sleep(SECOND);
  disk.remove(prefix + id);
  return peers;
}

/**
 * Returns an application whose map calls each take one second. Each call passes the number of
 * concurrent map calls to `onTask`.
 */
export function parallelMaps(onTask: OnTask): MakeApplication {
  return (env) => ({
    async map(file) {
      onTask(env.id, await countPeers(env, 'map'));
      return [{ key: file, value: '1' }];
    },
    reduce: (_key, values) => String(values.length),
  });
}

const TEN_KEYS: readonly KeyValue[] = 'abcdefghij'.split('').map((key) => ({ key, value: '1' }));

/**
 * Returns an application with ten keys, whose reduce calls each take one second. Each call passes
 * the number of concurrent reduce calls to `onTask`.
 */
export function parallelReduces(onTask: OnTask): MakeApplication {
  return (env) => ({
    map: () => TEN_KEYS,
    async reduce(_key, values) {
      onTask(env.id, await countPeers(env, 'reduce'));
      return String(values.length);
    },
  });
}

/** An application whose map calls take 2 to 5 s, and call `onMap` when they start. */
export function countedMaps(onMap: (file: string, worker: string) => void): MakeApplication {
  return (env) => ({
    async map(file) {
      onMap(file, env.id);
      await env.sleep(env.random.between(2000, 5000));
      return [{ key: 'a', value: 'x' }];
    },
    reduce: (_key, values) => String(values.length),
  });
}

/** The words that {@link slowWords} reduces slowly. */
export const SLOW_WORDS = ['sherlock', 'tom'] as const;

/** Word count, in which some keys take 3 s to reduce. */
export const slowWords: MakeApplication = (env) => ({
  map: (file, content) => wordCount.map(file, content),
  async reduce(key, values) {
    if (SLOW_WORDS.some((word) => key.includes(word))) await env.sleep(3000);
    return await wordCount.reduce(key, values);
  },
});

/**
 * An application that emits four pairs per input file: its name, its length, its line count and a
 * constant. As in the course, each of the four keys goes to a different reduce task. This matters
 * in the crash test, where every reduce call can crash: a task with two keys would fail so often
 * that the job would frequently exceed its limit of 120 s.
 */
export const facts: Application = {
  map: (file, content) => [
    { key: 'file', value: file },
    { key: 'length', value: String(content.length) },
    { key: 'lines', value: String(content.split('\n').length) },
    { key: 'seen', value: 'yes' },
  ],
  reduce: (_key, values) => values.toSorted().join(' '),
};

/**
 * Like {@link facts}, but a third of all calls crash the worker, and another third take up to 10 s.
 */
export function crashing(die: (worker: string) => void): MakeApplication {
  return (env) => {
    const mayCrash = async (): Promise<void> => {
      const draw = env.random.below(1000);
      if (draw < 330) {
        die(env.id);
        // The crash takes effect during this sleep, so the call never returns.
        await env.sleep(1);
      } else if (draw < 660) await env.sleep(env.random.between(0, 10_000));
    };
    return {
      async map(file, content) {
        await mayCrash();
        return await facts.map(file, content);
      },
      async reduce(key, values) {
        await mayCrash();
        return await facts.reduce(key, values);
      },
    };
  };
}

/** Any string is a valid key, except one with a line break. */
const KEYS = [...new Set([...AWKWARD_KEYS, ...AWKWARD_VALUES])].filter(
  (key) => !key.includes('\n'),
);

/** Returns an application whose keys and values contain unusual characters. */
export function anyPairs(t: Tester<unknown, unknown>): Application {
  const keys = KEYS.map((key) => labInput(t, key));
  return {
    map: (file, content) => keys.map((key) => ({ key, value: `${file}: ${key}\n${content}` })),
    reduce: (_key, values) => `${values.length} with ${values.join('').length} characters`,
  };
}
