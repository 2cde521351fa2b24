import type { GetReply } from '../../../kvsrv/index.ts';
import { shardOf } from '../../../shardkv/index.ts';
import { addGroup, begin, keys, movesTo, type ScriptedTest, type ScriptRun } from '../scripted.ts';

/**
 * How long the duplicates of the controller's requests are delayed, in ms. This leaves enough time
 * for the shards to move back to their first group.
 */
const LATE_MS = 2000;
const READ_MS = 2000;

export const lateRequests: ScriptedTest = {
  name: 'shardkv/late-requests',
  description: 'all controller requests to groups are redelivered after the shards have moved back',
  // Use the `lan` network profile, because the lab's profiles never duplicate messages.
  profile: 'lan',
  script: (run) => moveTwice(run, true),
};

/**
 * Lets a group join, and overwrites the keys of the shards that moved. Then delayed duplicates of
 * all the controller's requests arrive, which must have no effect.
 * @param isMovingBack if true, the group leaves again before the keys are overwritten
 */
export async function moveTwice(run: ScriptRun, isMovingBack: boolean): Promise<void> {
  const { t, cluster, ctrler, client } = await begin(run);
  const limitMs = cluster.limitMs(READ_MS);
  const gid = addGroup(run);
  const moving = (await movesTo(run, ctrler, gid)).map(({ shard }) => shard);
  const to = [...cluster.groups.values()].flatMap(({ ids }) => ids);
  const again = { ppm: 1_000_000, laterMs: [LATE_MS, LATE_MS] } as const;
  t.inject({ id: 'twice', kind: 'duplicate', from: ctrler.id, to, ...again });
  await ctrler.join(gid);
  t.heal('twice');
  const lastMs = t.now() + LATE_MS;
  if (isMovingBack) await ctrler.leave(gid);
  const newer = keys.filter((key) => moving.includes(shardOf(key, cluster.shards)));
  for (const key of newer) await client.put(key, `newer ${key}`, 1);
  // With a slow solution, the duplicates have already arrived.
  await t.sleep(Math.max(0, lastMs - t.now()));
  const got = new Map<string, GetReply>();
  const work = (async () => {
    for (const key of newer) got.set(key, await client.get(key));
  })();
  await t.expectDone(
    'delayed requests from an old change do not block clients',
    limitMs,
    work,
    () => ({
      kind: `${got.size} of ${newer.length} gets are answered ${limitMs} ms after the last one`,
      message:
        `only ${got.size} of ${newer.length} gets returned within ${limitMs} ms after old ` +
        'controller requests were redelivered',
    }),
  );
  for (const [key, { value, version }] of got) {
    t.expect(
      'delayed requests from an old change have no effect',
      value === `newer ${key}` && version === 2,
      () => ({
        kind: `${key} was put twice, and get answered version ${version}: ${value}`,
        subject: { key, shard: shardOf(key, cluster.shards) },
        message:
          `after old controller requests were redelivered, a get of ${key} returned "${value}" ` +
          `with version ${version}; expected "newer ${key}" with version 2`,
      }),
    );
    t.count('keys put again');
  }
}
