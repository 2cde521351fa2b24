import { joined } from '../../../shardkv/index.ts';
import { STORE_SERVER } from '../cluster.ts';
import { comesBackTooLate } from '../ctrler-comes-back.ts';
import { addGroup, begin, ScriptedCtrler, type ScriptedTest } from '../scripted.ts';

/** Polling interval for shard ownership, in ms. It is shorter than any step of a move. */
const POLL_MS = 0.2;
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
    // Wait until the first shard has moved. If the groups do not expose their shards, no move is
    // ever observed, and this loop ends when the whole change has completed.
    while (!hasMoved() && !stage.isOver) await t.sleep(POLL_MS);
    t.count('held up', Number(!stage.isOver));
    // Cut the controller off from the configuration store only. It can still finish moving the
    // shards, but cannot record that the change is complete.
    old.cutOff([STORE_SERVER]);
    await t.sleep(AWAY_MS);
    await comesBackTooLate(run, client, { old, work, gid });
  },
};
