import { expectBoundedGrowth, randomText } from '../../../framework/authoring/workload/growth.ts';
import { moved, ownerOf, shardOf, type Gid } from '../../../shardkv/index.ts';
import { FIRST_GID } from '../cluster.ts';
import { addGroup, keys, ScriptedClient, ScriptedCtrler } from '../scripted.ts';
import type { ScriptedTest, ScriptRun } from '../scripted.ts';

const PUTS = 10;
const THINK_MS = 100;

/** Checks the purpose of sharding: a shard costs nothing to other groups or to other shards. */
export const growth: ScriptedTest = {
  name: 'shardkv/growth',
  description: 'a move takes longer, or a shard gets more data; other shards must not pay for it',
  atLeast: { changes: 3 },
  async script(run) {
    const ctrler = new ScriptedCtrler(run, 'ctrler');
    const client = new ScriptedClient(run, 'client');
    await ctrler.initConfig(run.cluster.firstConfig());
    const gid = addGroup(run);
    const config = await ctrler.join(gid);
    const own = keys.filter((key) => ownerOf(config, key) === FIRST_GID);
    await expectLocalWrites(run, client, own[0]!);
    await expectAvailability(run, ctrler, client, gid);
  },
};

function expectLocalWrites(run: ScriptRun, client: ScriptedClient, key: string): Promise<void> {
  const { t, cluster } = run;
  const owner = [client.id, ...cluster.group(FIRST_GID).ids];
  const random = t.world.streams.stream('values');
  return expectBoundedGrowth(t, "a shard's data goes only to the group that owns it", {
    size: 'the number of bytes written to one key',
    sizes: [100 * PUTS, 20_000 * PUTS],
    costs: { sent: { name: 'the number of bytes sent to other nodes', maxSlope: 0.25 } },
    async measure(size) {
      let sent = 0;
      const stop = t.world.network.tap(({ to, bytes }) => {
        if (!owner.includes(to)) sent += bytes;
      }, false);
      for (let i = 0; i < PUTS; i++) {
        await client.put(key, randomText(random, size / PUTS), (await client.get(key)).version);
      }
      stop();
      await client.put(key, '', (await client.get(key)).version);
      return { sent };
    },
  });
}

function expectAvailability(
  run: ScriptRun,
  ctrler: ScriptedCtrler,
  client: ScriptedClient,
  destination: Gid,
): Promise<void> {
  const { t, cluster } = run;
  const observer = new ScriptedCtrler(run, 'observer');
  return expectBoundedGrowth(t, 'a move does not delay the shards that stay', {
    size: 'the time for which the destination of a move was down in ms',
    sizes: [1000, 11_000],
    costs: { wait: { name: 'the longest wait for a shard that stays in ms', maxSlope: 0.25 } },
    async measure(downMs) {
      const before = await ctrler.query();
      const [key, ...others] = keys.filter((one) => ownerOf(before, one) === FIRST_GID);
      const staying = shardOf(key!, cluster.shards);
      const moving = others.map((one) => shardOf(one, cluster.shards)).find((s) => s !== staying)!;
      cluster.group(destination).shutDown();
      const backMs = t.now() + downMs;
      const change = ctrler.change((now) => moved(now, moving, destination));
      const outage = t.sleep(downMs).then(() => cluster.group(destination).startAgain());
      let wait = 0;
      while (t.now() < backMs) {
        await t.sleep(THINK_MS);
        const startMs = t.now();
        await client.put(key!, `at ${startMs}`, (await client.get(key!)).version);
        wait = Math.max(wait, t.now() - startMs);
        const { num } = await observer.query();
        const holds = num === before.num || t.now() >= backMs;
        t.expect('a change waits for a group that is down', holds, () => ({
          kind: 'query returns the new configuration early',
          subject: { shard: moving },
          message:
            `query returned configuration ${num}, although that configuration gives shard ` +
            `${moving} to group ${destination}, which is down`,
        }));
      }
      await Promise.all([change, outage]);
      return { wait };
    },
  });
}
