import type { ScriptedTest } from '../scripted.ts';

/** Number of commands lost with the leader's first term. It exceeds the number submitted later. */
const LOST = 20;

/** Skews the clocks so that the first leader times out before the others and is re-elected. */
const DRIFT_PPM = 500_000;

/**
 * A leader is deposed and re-elected, and then receives replies from its earlier term. The entries
 * that they acknowledge have been overwritten, so the replies must not count toward a majority
 * (Figure 2, "matchIndex: reinitialized after election").
 */
export const lateReplies: ScriptedTest = {
  name: 'raft/late-replies',
  description: 'a leader ignores acknowledgements from before it was deposed',
  servers: 5,
  atLeast: { 'elected again': 1 },
  async script(official, cluster, t) {
    const { size, ids } = cluster;
    await official.agree();
    const first = await official.checkOneLeader();
    const place = (offset: number): number => (first + offset) % size;
    const follower = place(1);
    const others = [place(2), place(3), place(4)];
    // The follower accepts the commands, but its replies are held back.
    t.world.begin({ id: 'answers', kind: 'clog', from: ids[follower]!, to: ids[first]! });
    for (const i of others) cluster.disconnect(i);
    for (let i = 0; i < LOST; i++) await cluster.start(first, official.command());
    await t.sleep(500);
    for (const i of [follower, first]) cluster.disconnect(i);
    for (const i of others) cluster.connect(i);
    await official.agree(3);
    for (const i of [follower, first]) cluster.connect(i);
    // If the follower becomes the leader, it cannot reach `first`, and the case cannot be built.
    await official.agree(size - 1);
    const second = await official.checkOneLeader();
    if (second === follower) return;
    await official.agree(size - 1);
    const rest = ids.filter((_, i) => i !== first);
    t.world.begin({ id: 'ahead', kind: 'clock', node: ids[first]!, driftPpm: DRIFT_PPM });
    t.world.begin({ id: 'behind', kind: 'clock', node: rest, driftPpm: -DRIFT_PPM });
    if (second !== first) cluster.disconnect(second);
    const third = await official.checkOneLeader();
    if (third !== first) return;
    t.count('elected again');
    t.world.lift('answers');
    await t.sleep(5);
    // Leave the leader with one follower. It can only commit now if it counts the stale replies.
    const partner = others.find((i) => i !== second)!;
    for (const i of ids.keys()) if (i !== first && i !== partner) cluster.disconnect(i);
    const started = await cluster.start(first, official.command());
    await t.sleep(1000);
    if (started?.isLeader === true) official.checkNoAgreement(started.index);
  },
};
