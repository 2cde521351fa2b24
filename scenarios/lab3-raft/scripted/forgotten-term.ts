import type { ScriptedTest } from '../scripted.ts';

/**
 * Checks that currentTerm is persisted (Figure 2). A server accepts an entry in a new term without
 * having voted in it, and crashes. After the restart it must reject entries from the old leader. If
 * it had forgotten the new term, it would overwrite a committed entry.
 */
export const forgottenTerm: ScriptedTest = {
  name: 'raft/forgotten-term',
  description: 'a server that crashes in a new term still rejects the leader of an older term',
  servers: 5,
  atLeast: { crashes: 2, leaders: 2, truncations: 1 },
  async script(official, cluster, t) {
    const { size } = cluster;
    await official.agree();
    const old = await official.checkOneLeader();
    const place = (offset: number): number => (old + offset) % size;
    const witness = place(1);
    // Isolate the old leader and give it a command. Keep `witness`, the server under test, down so
    // that it does not vote in the next election.
    cluster.disconnect(old);
    cluster.crash(witness);
    await cluster.start(old, official.command());
    const young = await official.checkOneLeader();
    const [helper, absent] = [2, 3, 4].map(place).filter((i) => i !== young);
    cluster.disconnect(absent!);
    cluster.restart(witness);
    await official.agree(3);
    // Restart the server under test, and connect it only to the old leader.
    cluster.crash(witness);
    for (const i of [young, helper!]) cluster.disconnect(i);
    cluster.connect(old);
    cluster.restart(witness);
    await t.sleep(300);
    cluster.connect(absent!);
    await official.agree(3);
    for (const i of [young, helper!]) cluster.connect(i);
    await official.agree();
  },
};
