import type { Version } from '../../kvsrv/index.ts';
import { hasCourseRules } from '../../framework/definitions/define/params.ts';
import { shardOf } from '../../shardkv/index.ts';
import { keys, type ScriptRun } from './scripted.ts';

/**
 * The keys that the background clients (workers) write. They differ from the test script's keys,
 * because the script checks that its own keys keep their values.
 */
const workKeys: readonly string[] = keys.map((key) => `w${key}`);

/**
 * Maximum time that a worker waits before it accesses its next key, in ms. It is multiplied by the
 * number of workers, so that the total load stays at hundreds of operations per second.
 */
const THINK_MS = 8;

export interface Workers {
  /** Stops the workers, and resolves when they have finished their current operations. */
  stop(): Promise<void>;
}

/**
 * Starts `count` clients that put and get random keys from all shards. With `rules=course` they use
 * only the first key, as the course's clients do.
 * @param thinkMs maximum pause between two keys, which is multiplied by `count`
 */
export function startWorkers(
  { t, cluster }: ScriptRun,
  count: number,
  thinkMs: number = THINK_MS,
): Workers {
  const stage = { isOver: false };
  const shards = new Set<number>();
  const used = hasCourseRules(t.params) ? workKeys.slice(0, 1) : workKeys;
  for (let i = 0; i < count; i++) {
    t.addClient(`worker${i}`, async (env) => {
      const clerk = cluster.clerk(env);
      const versions = new Map<string, Version>();
      for (let n = 0; !stage.isOver; n++) {
        const key = env.random.pick(used);
        await clerk.put(key, `${env.id}.${n}`, versions.get(key) ?? 0);
        versions.set(key, (await clerk.get(key)).version);
        shards.add(t.world.kernel.inspect(() => shardOf(key, cluster.shards)));
        await env.sleep(env.random.below(thinkMs * count + 1));
      }
    });
  }
  return {
    async stop() {
      stage.isOver = true;
      await t.clientsDone();
      t.count('shards used', shards.size);
    },
  };
}
