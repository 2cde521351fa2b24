import { joined } from '../../../shardkv/index.ts';
import { STORE_SERVER } from '../cluster.ts';
import { comesBackTooLate } from '../ctrler-comes-back.ts';
import { addGroup, begin, ScriptedCtrler, type ScriptedTest } from '../scripted.ts';

/** Polling interval for shard ownership, in ms. It is shorter than any step of a move. */
const LOOK_MS = 0.2;
const AWAY_MS = 2000;

export const lateCtrler: ScriptedTest = {
  name: 'shardkv/late-ctrler',
  description:
    'a controller moves all shards but records the change only after later changes have ' +
    'completed',
  async script(run) {
    const { t, cluster, client } = await begin(run);
    const gid = addGroup(run);
    const old = new ScriptedCtrler(run, 'old');
    const stage = { isOver: false };
    const work = old
      .tryTo((config) => joined(config, cluster.serversOf(gid)))
      .finally(() => void (stage.isOver = true));
    const hasMoved = (): boolean =>
      Array.from({ length: cluster.shards }).some((_, i) => cluster.ownership.servedBy(i) === gid);
    // If the groups expose no view, no move is ever observed, and the change simply completes.
    while (!hasMoved() && !stage.isOver) await t.sleep(LOOK_MS);
    t.count('held up', Number(!stage.isOver));
    // Cut off only the store, so that the controller can still finish moving the shards.
    old.cutOff([STORE_SERVER]);
    await t.sleep(AWAY_MS);
    await comesBackTooLate(run, client, { old, work, gid });
  },
};
