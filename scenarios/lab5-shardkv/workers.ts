import { hasCourseRules } from '../../framework/definitions/define/params.ts';
import { shardOf } from '../../shardkv/index.ts';
import { putAndGet } from '../lab2-kv/put-and-get.ts';
import { begin, keys, ScriptedCtrler, type ScriptRun } from './scripted.ts';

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
 * Starts `count` clients that put and get random keys from all shards.
 * @param thinkMs maximum pause between two keys, which is multiplied by `count`
 */
export function startWorkers(
  { t, cluster }: ScriptRun,
  count: number,
  thinkMs: number = THINK_MS,
  used: readonly string[] = workKeys,
): Workers {
  const stage = { isOver: false };
  const shards = new Set<number>();
  for (let i = 0; i < count; i++) {
    t.addClient(`worker${i}`, async (env) => {
      const step = putAndGet(t, env.id, cluster.clerk(env));
      while (!stage.isOver) {
        const key = env.random.pick(used);
        await step(key);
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

/** The concurrent clients of one of the course's tests. */
interface Load {
  readonly clerks: number;
  /** How long the clients work, in ms. */
  readonly forMs: number;
  readonly thinkMs?: number;
}

/**
 * Stores the first configuration, and runs `changes` while clients put and get. With
 * `rules=course`, the service starts empty, and the clients use one key and stop on time. Otherwise
 * they work for at least as long as the changes take.
 * @param changes gets a function that checks the other keys, if there are any
 */
export async function underLoad(
  run: ScriptRun,
  { clerks, forMs, thinkMs }: Load,
  changes: (ctrler: ScriptedCtrler, checkKeys: () => Promise<void>) => Promise<void>,
): Promise<void> {
  const { t, cluster } = run;
  if (hasCourseRules(t.params)) {
    const ctrler = new ScriptedCtrler(run, 'ctrler');
    await ctrler.initConfig(cluster.firstConfig());
    const workers = startWorkers(run, clerks, thinkMs, keys.slice(0, 1));
    await Promise.all([changes(ctrler, async () => {}), t.sleep(forMs).then(() => workers.stop())]);
    return;
  }
  const { ctrler, client } = await begin(run);
  const workers = startWorkers(run, clerks, thinkMs);
  await Promise.all([changes(ctrler, () => client.checkAll()), t.sleep(forMs)]);
  await workers.stop();
  await client.checkAll();
}
