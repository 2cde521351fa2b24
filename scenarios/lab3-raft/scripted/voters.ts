import type { Cluster } from '../cluster.ts';
import { isPositive, termOf, type ObservedMessage } from '../invariants/observed-message.ts';

/**
 * A vote request this soon after voting is premature, in ms. Any valid election timeout is longer,
 * since the labs send a heartbeat every 100 ms.
 */
const AT_ONCE_MS = 40;

/** Number of premature vote requests that are tolerated, because a few can occur by chance. */
const CHANCE = 2;

/** Number of premature vote requests that a failure lists. */
const SHOWN = 5;

/** Detects servers that request votes right after voting for another server. */
export class Voters {
  /** A description of each premature vote request. */
  private readonly hasty: string[] = [];
  private readonly cluster: Cluster;
  /** The last vote of each server. */
  private readonly votes = new Map<string, { readonly term: number; readonly atMs: number }>();

  constructor(cluster: Cluster) {
    this.cluster = cluster;
  }

  /** Fails the run if more vote requests were premature than chance can explain. */
  expectPatience(): void {
    const { hasty, cluster } = this;
    cluster.t.expectWithin('who has voted waits', hasty.length <= CHANCE, () =>
      hasty.slice(0, SHOWN).join('; '),
    );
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
