import { joined } from '../../../shardkv/index.ts';
import { addGroup, begin, ScriptedCtrler, type ScriptedTest } from '../scripted.ts';

/** Requests arrive again so much later, in ms: two changes are over by then. */
const LATE_MS = 6000;
const MOVE_MS = 20_000;

/**
 * A shard goes, comes back, and is frozen to go again. Then the deletion of its first move arrives
 * once more, and finds what it expects but for the number: a frozen shard, which is the only copy.
 */
export const lateWhileFrozen: ScriptedTest = {
  name: 'shardkv/late-while-frozen',
  description: 'requests of earlier moves arrive again while their shards are frozen for the next',
  // On the networks of the lab nothing arrives twice.
  profile: 'lan',
  atLeast: { changes: 2, 'keys checked': 120 },
  async script(run) {
    const { t, cluster, ctrler, client } = await begin(run);
    const gid = addGroup(run);
    const to = [...cluster.groups.values()].flatMap(({ ids }) => ids);
    const again = { ppm: 1_000_000, laterMs: [LATE_MS, LATE_MS] } as const;
    t.world.begin({ id: 'twice', kind: 'duplicate', from: ctrler.id, to, ...again });
    await ctrler.join(gid);
    await ctrler.leave(gid);
    t.world.lift('twice');
    // It freezes, and never gets as far as to install what it has read.
    ctrler.cutOff(cluster.group(gid).ids);
    void ctrler.tryTo((config) => joined(config, cluster.serversOf(gid)));
    await t.sleep(LATE_MS + 500);
    ctrler.cutOff();
    await new ScriptedCtrler(run, 'new').takeOver(MOVE_MS);
    await t.expectDone('late requests stop nobody', MOVE_MS, client.checkAll(), () => {
      return `not all keys can be read, ${MOVE_MS} ms after the change was finished`;
    });
  },
};
