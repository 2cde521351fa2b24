import type { AppendEntriesArgs } from '../../../raft/index.ts';
import type { Cluster } from '../cluster.ts';
import { isPositive, termOf, type Spoken } from '../invariants/spoken.ts';
import type { ScriptedTest } from '../scripted.ts';

const CRASHES = 20;

/** Terms that a crash may take. Right ones take one or two, of which the second is a split vote. */
const TERMS_MAX = 5;

/** Shorter than any election time-out of the labs, where a heartbeat comes every 100 ms. */
const AT_ONCE_MS = 40;

/** How often something may look like a mistake and be none. */
const CHANCE = 2;

/**
 * A follower asks for votes "if election timeout elapses without receiving AppendEntries RPC from
 * current leader or granting vote to candidate" (Figure 2). One whose timer goes on after it has
 * voted deposes the leader that it has just elected, whenever the first heartbeat takes its time.
 */
export const failovers: ScriptedTest = {
  name: 'raft/failovers',
  description: 'leaders crash and come back on a bad network: each time one election is enough',
  servers: 5,
  atLeast: { crashes: CRASHES, leaders: CRASHES },
  plan: () => ({ profile: 'lab-unreliable' }),
  async script(official, cluster, t) {
    const voters = new Voters(cluster);
    cluster.whenSpoken = (id, message) => {
      voters.spoke(id, message);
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
    t.expectWithin('elections are few', terms <= TERMS_MAX * CRASHES, () => {
      return `${terms} terms began after ${CRASHES} crashes of leaders`;
    });
  },
};

/** "If AppendEntries RPC received from new leader: convert to follower" (Figure 2, candidates). */
function expectFollower(cluster: Cluster, id: string, { args, reply, isOwn }: Spoken): void {
  if (!isOwn || !isPositive(reply, 'success')) return;
  const view = cluster.viewOf(id);
  const { term, entries } = (args ?? {}) as Partial<AppendEntriesArgs>;
  if (view === undefined || view.currentTerm !== term || entries === undefined) return;
  cluster.t.expect('a candidate follows the winner', view.role === 'follower', () => {
    return `${id} takes entries from the leader of term ${term}, and stays ${view.role}`;
  });
}

/** Looks for servers that ask for votes right after they have given theirs to another one. */
class Voters {
  /** What they did, each time. */
  readonly hasty: string[] = [];
  private readonly cluster: Cluster;
  /** The last vote of each server. */
  private readonly votes = new Map<string, { readonly term: number; readonly atMs: number }>();

  constructor(cluster: Cluster) {
    this.cluster = cluster;
  }

  spoke(id: string, message: Spoken): void {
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

  /** By its view, since not everybody's answers can be read. */
  private hasVoted(id: string, { reply }: Spoken): boolean {
    const vote = this.cluster.viewOf(id)?.votedFor;
    return isPositive(reply, 'voteGranted') || (vote !== undefined && `s${vote}` !== id);
  }
}
