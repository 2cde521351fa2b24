import { joined } from '../../../shardkv/index.ts';
import { addGroup, begin, ScriptedCtrler, type ScriptedTest } from '../scripted.ts';

/**
 * How long the duplicates of the controller's requests are delayed, in ms. This leaves enough time
 * for two configuration changes to finish.
 */
const LATE_MS = 6000;
const MOVE_MS = 20_000;

/**
 * A shard moves away, moves back, and is frozen for a third move. Then a duplicate of the first
 * move's delete request arrives. Only its configuration number shows that it is stale, and obeying
 * it would delete the only copy of the shard.
 */
export const lateWhileFrozen: ScriptedTest = {
  name: 'shardkv/late-while-frozen',
  description:
    'requests from earlier moves are redelivered while their shards are frozen for the next ' +
    'move',
  // Use the `lan` network profile, because the lab's profiles never duplicate messages.
  profile: 'lan',
  atLeast: { changes: 2, 'keys checked': 120 },
  async script(run) {
    const { t, cluster, ctrler, client } = await begin(run);
    const gid = addGroup(run);
    const to = [...cluster.groups.values()].flatMap(({ ids }) => ids);
    const again = { ppm: 1_000_000, laterMs: [LATE_MS, LATE_MS] } as const;
    t.inject({ id: 'twice', kind: 'duplicate', from: ctrler.id, to, ...again });
    await ctrler.join(gid);
    await ctrler.leave(gid);
    t.heal('twice');
    // Cut off the destination, so that the controller freezes the shards but cannot install them.
    ctrler.cutOff(cluster.group(gid).ids);
    void ctrler.tryTo((config) => joined(config, cluster.serversOf(gid)));
    await t.sleep(LATE_MS + 500);
    ctrler.cutOff();
    await new ScriptedCtrler(run, 'new').takeOver(MOVE_MS);
    await t.expectDone(
      'delayed requests from an old change do not block clients',
      MOVE_MS,
      client.checkAll(),
      () => ({
        kind: `not all keys can be read, ${MOVE_MS} ms after the change was finished`,
        message:
          `the clerk could not read all keys within ${MOVE_MS} ms after the configuration ` +
          'change completed',
      }),
    );
  },
};
