import type { ScriptedTest } from '../scripted.ts';

/**
 * Checks that a deposed leader that receives no requests learns the new term from the replies to
 * its heartbeats. "If RPC request or response contains term T > currentTerm: ... convert to
 * follower" (Figure 2).
 */
export const deafLeader: ScriptedTest = {
  name: 'raft/deaf-leader',
  description: 'a deposed leader steps down even though it sees the new term only in replies',
  servers: 3,
  atLeast: { leaders: 2, agreements: 3 },
  async script(official, cluster, t) {
    const { size, ids } = cluster;
    await official.agree();
    const old = await official.checkOneLeader();
    cluster.disconnect(old);
    await official.agree(size - 1);
    // Cut the links to the old leader. On the labs' network, this blocks only incoming requests.
    // Replies to the old leader's own requests still arrive.
    t.inject({ id: 'deaf', kind: 'cut', to: ids[old]! });
    cluster.connect(old);
    await t.sleep(1000);
    const state = await cluster.state(old);
    t.expectInTime('a deposed leader steps down', state?.isLeader !== true, () => ({
      kind: `s${old} still leads term ${state?.term}, though it was told of a newer one`,
      message:
        `s${old} still claims to be the leader of term ${state?.term}, although its requests ` +
        'have been reaching servers in a newer term for 1 s. Their replies must make it step down',
    }));
    t.heal('deaf');
    await official.agree();
  },
};
