/** Heartbeats that many groups share: one message per pair of nodes, instead of one per group. */
import { membersOf } from './configuration.ts';
import type { NodeContext } from './context.ts';
import type { Leadership, Round } from './leadership.ts';
import type { Replica } from './replica.ts';

/**
 * One Raft group's part of a combined heartbeat message. The reply to the message contains the
 * follower's current term for each group.
 */
export type Beat = readonly [group: number, term: number, commitIndex: number];

/** A heartbeat message to one node, with the leader state that is needed to handle its reply. */
interface Batch {
  readonly to: string;
  readonly beats: Beat[];
  readonly senders: {
    readonly replica: Replica;
    readonly leadership: Leadership;
    readonly round: Round;
  }[];
}

/** Sends one round of heartbeats for each of these replicas that is a leader. */
export function sendHeartbeats(node: NodeContext, replicas: Iterable<Replica>): void {
  const { env, config, rules } = node;
  const nowMs = env.monotonic();
  const batches = new Map<string, Batch>();
  for (const replica of replicas) {
    const { leadership, group, state } = replica;
    if (leadership === undefined) continue;
    const sender = { replica, leadership, round: leadership.startRound(nowMs) };
    for (const to of membersOf(replica.configuration)) {
      if (to === env.id) continue;
      const key = config.sharesHeartbeats ? to : `${to} ${group}`;
      const batch = batches.get(key) ?? { to, beats: [], senders: [] };
      batches.set(key, batch);
      const commitIndex = rules.heartbeatCommitIndex(state.commitIndex, replica.matchIndexOf(to));
      batch.beats.push([group, state.currentTerm, commitIndex]);
      batch.senders.push(sender);
    }
  }
  for (const batch of batches.values()) {
    const args = { leader: env.id, beats: batch.beats };
    node.call(batch.to, 'Heartbeat', args, (terms: number[]) => onReply(node, batch, terms));
  }
}

function onReply({ env }: NodeContext, { to, senders }: Batch, terms: readonly number[]): void {
  const nowMs = env.monotonic();
  for (const [i, { replica, leadership, round }] of senders.entries()) {
    replica.observeTerm(terms[i]!);
    if (replica.leadership === leadership) leadership.onHeartbeatReply(to, round, nowMs);
  }
}

/**
 * Handles one group's part of a heartbeat, and returns the follower's term.
 * @param leaderId the sender's index among the nodes
 */
export function onBeat(replica: Replica, leaderId: number, [, term, commitIndex]: Beat): number {
  const { state, elections } = replica;
  if (term < state.currentTerm) return state.currentTerm;
  const isNews =
    term > state.currentTerm || leaderId !== state.leaderId || commitIndex > state.commitIndex;
  if (isNews) {
    // The leader sends a `commitIndex` only up to where this follower's log is known to match its
    // own. The heartbeat can therefore be handled as an empty AppendEntries that passes the
    // consistency check at that index.
    const prevLogIndex = Math.min(commitIndex, state.log.lastIndex);
    const prevLogTerm = state.log.term(prevLogIndex) ?? 0;
    const args = { term, leaderId, prevLogIndex, prevLogTerm, leaderCommit: commitIndex };
    replica.step({ type: 'AppendEntries', args: { ...args, entries: [] } });
  }
  elections.onLeaderMessage();
  return term;
}
