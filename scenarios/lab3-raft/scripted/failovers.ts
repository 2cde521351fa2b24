import type { AppendEntriesArgs } from '../../../raft/index.ts';
import type { Cluster } from '../cluster.ts';
import { isPositive, termOf, type ObservedMessage } from '../invariants/observed-message.ts';
import type { ScriptedTest } from '../scripted.ts';

const CRASHES = 20;

/**
 * Maximum average number of terms per leader crash. A correct Raft needs one, or two after a split
 * vote.
 */
const MAX_TERMS = 5;

/**
 * A vote request this soon after voting is premature, in ms. Any valid election timeout is longer,
 * since the labs send a heartbeat every 100 ms.
 */
const AT_ONCE_MS = 40;

/** Number of premature vote requests that are tolerated, because a few can occur by chance. */
const CHANCE = 2;

/**
 * Checks that granting a vote resets the election timer. A follower starts an election "if election
 * timeout elapses without receiving AppendEntries RPC from current leader or granting vote to
 * candidate" (Figure 2). Without the reset, a voter deposes the leader that it just elected
 * whenever the first heartbeat is slow.
 */
export const failovers: ScriptedTest = {
  name: 'raft/failovers',
  description:
    'leaders crash and restart on an unreliable network; each failover takes one election',
  servers: 5,
  atLeast: { crashes: CRASHES, leaders: CRASHES },
  plan: () => ({ profile: 'lab-unreliable' }),
  async script(official, cluster, t) {
    const voters = new Voters(cluster);
    cluster.whenSpoken = (id, message) => {
      voters.onMessage(id, message);
      expectFollower(cluster, id, message);
    };
    let leader = await official.checkOneLeader();
    const { term: first } = (await cluster.state(leader))!;
    for (let i = 0; i < CRASHES; i++) {
      cluster.crash(leader);
      await official.checkOneLeader();
      cluster.restart(leader);
      leader = await official.checkOneLeader();
    }
    const { hasty } = voters;
    t.expectWithin('who has voted waits', hasty.length <= CHANCE, () => hasty.join('; '));
    const terms = (await cluster.state(leader))!.term - first;
    t.expectWithin('elections are few', terms <= MAX_TERMS * CRASHES, () => ({
      kind: `${terms} terms began after ${CRASHES} crashes of leaders`,
      message:
        `${CRASHES} leader crashes caused ${terms} new terms, but the limit ` +
        `is ${MAX_TERMS * CRASHES}`,
    }));
  },
};

/** "If AppendEntries RPC received from new leader: convert to follower" (Figure 2, candidates). */
function expectFollower(
  cluster: Cluster,
  id: string,
  { args, reply, isOwn }: ObservedMessage,
): void {
  if (!isOwn || !isPositive(reply, 'success')) return;
  const view = cluster.viewOf(id);
  const { term, entries } = (args ?? {}) as Partial<AppendEntriesArgs>;
  if (view === undefined || view.currentTerm !== term || entries === undefined) return;
  cluster.t.expect('a candidate follows the winner', view.role === 'follower', () => ({
    kind: `${id} takes entries from the leader of term ${term}, and stays ${view.role}`,
    message:
      `${id} received AppendEntries from the leader of term ${term}, but remained a ` +
      `${view.role} instead of becoming a follower`,
  }));
}

/** Detects servers that request votes right after voting for another server. */
class Voters {
  /** A description of each premature vote request. */
  readonly hasty: string[] = [];
  private readonly cluster: Cluster;
  /** The last vote of each server. */
  private readonly votes = new Map<string, { readonly term: number; readonly atMs: number }>();

  constructor(cluster: Cluster) {
    this.cluster = cluster;
  }

  onMessage(id: string, message: ObservedMessage): void {
    if (message.method !== 'RequestVote' || !message.isOwn) return;
    const { cluster, votes } = this;
    const now = cluster.t.world.now();
    const view = cluster.viewOf(id);
    const term = view?.currentTerm ?? termOf(message) ?? 0;
    const vote = votes.get(id);
    if (message.reply === undefined) {
      const isNew =
        vote !== undefined && term > vote.term && (view?.role ?? 'candidate') === 'candidate';
      if (isNew && now - vote.atMs < AT_ONCE_MS) {
        const after = Math.round(now - vote.atMs);
        this.hasty.push(`${id} asks for votes in term ${term}, ${after} ms after it has voted`);
      }
    } else if (term > (vote?.term ?? 0) && this.hasVoted(id, message)) {
      votes.set(id, { term, atMs: now });
    }
  }

  /**
   * Returns true if the server has voted for a peer. Also uses the view, since reply formats vary.
   */
  private hasVoted(id: string, { reply }: ObservedMessage): boolean {
    const vote = this.cluster.viewOf(id)?.votedFor;
    return isPositive(reply, 'voteGranted') || (vote !== undefined && `s${vote}` !== id);
  }
}
