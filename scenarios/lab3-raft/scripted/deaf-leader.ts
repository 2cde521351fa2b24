import { Traffic } from '../../../framework/authoring/system/traffic.ts';
import type { Cluster } from '../cluster.ts';
import type { ScriptedTest } from '../scripted.ts';

export const STEPS_DOWN = 'a deposed leader steps down';

/**
 * Connects a deposed leader so that it receives only the replies to its own requests, and checks
 * that it learns the new term from them. "If RPC request or response contains term T > currentTerm:
 * ... convert to follower" (Figure 2). The fault `id` remains active.
 * @param term the term in which `old` was the leader
 */
export async function expectStepDown(
  cluster: Cluster,
  old: number,
  term: number,
  { id, seconds }: { readonly id: string; readonly seconds: number },
): Promise<void> {
  const { t, ids } = cluster;
  const traffic = new Traffic(t, { from: ids.toSpliced(old, 1) });
  // On the labs' network, a cut blocks only requests. Replies to the old leader still arrive.
  t.inject({ id, kind: 'cut', to: ids[old]! });
  cluster.connect(old);
  await t.sleep(1000 * seconds);
  const state = await cluster.state(old);
  // The server may have won a later term since.
  if (state?.isLeader !== true || state.term > term) return t.expectInTime(STEPS_DOWN, true);
  // If servers answer in their replies, only the new leader sends requests.
  const requests = traffic.messages().filter(({ type }) => !type.endsWith('.reply'));
  if (new Set(requests.map(({ from }) => from)).size > 1) {
    return t.skipCheck(STEPS_DOWN, 'followers send calls of their own, which this scenario blocks');
  }
  t.expectInTime(STEPS_DOWN, false, () => ({
    kind: `s${old} still leads term ${state.term}, though it was told of a newer one`,
    subject: { node: `s${old}` },
    message:
      `s${old} still claims to be the leader of term ${state.term}, although its requests ` +
      `have been reaching servers in a newer term for ${seconds} s. Their replies must make it ` +
      'step down',
  }));
}

/** Checks that a deposed leader learns the new term from the replies to its heartbeats. */
export const deafLeader: ScriptedTest = {
  name: 'raft/deaf-leader',
  description: 'a deposed leader steps down even though it sees the new term only in replies',
  servers: 3,
  atLeast: { leaders: 2 },
  async script(official, cluster, t) {
    const old = await official.checkOneLeader();
    const { term } = (await cluster.state(old))!;
    cluster.disconnect(old);
    await official.checkOneLeader();
    await expectStepDown(cluster, old, term, { id: 'deaf', seconds: 1 });
    t.heal('deaf');
    await official.checkOneLeader();
  },
};
