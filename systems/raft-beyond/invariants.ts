import type { EventInvariant } from '../../framework/authoring/index.ts';
import type { Env, World } from '../../sim/index.ts';
import type { RaftEvent, RaftNode, ReplicaStatus } from './contract.ts';
import { RAFT_CHECKS } from '../../raft/checking/check-names.ts';

/**
 * The simulator's global view of a run: it finds leaders and counts events. It uses only the public
 * `RaftNode` interface, so it works with any implementation.
 */
export class RaftObserver {
  /** The number of elections that have been won. */
  elections = 0;
  leaseReads = 0;
  private readonly world: World;
  private readonly nodes = new Map<string, { readonly env: Env; readonly node: RaftNode }>();

  constructor(world: World) {
    this.world = world;
  }

  add(env: Env, node: RaftNode): void {
    this.nodes.set(env.id, { env, node });
  }

  onEvent({ type }: RaftEvent): void {
    if (type === 'elected') this.elections++;
    if (type === 'leaseRead') this.leaseReads++;
  }

  /** Returns the status of a node's replica, or undefined if the node is not running. */
  statusOf(id: string, group: number): ReplicaStatus | undefined {
    const { env, node } = this.nodes.get(id) ?? {};
    const isRunning = this.world.machine(id).currentIncarnation?.incarnation === env?.incarnation;
    return isRunning ? node?.status(group) : undefined;
  }

  /**
   * Returns the running leader of a group that has the highest term, if there is one.
   * @param ignored nodes that are not considered
   */
  leaderOf(
    group: number,
    ignored: readonly string[] = [],
  ): (ReplicaStatus & { readonly id: string }) | undefined {
    return [...this.nodes.keys()]
      .filter((id) => !ignored.includes(id))
      .flatMap((id) => {
        const status = this.statusOf(id, group);
        return status?.isLeader === true ? [{ ...status, id }] : [];
      })
      .toSorted((a, b) => b.term - a.term)[0];
  }

  /** Returns the name and the term of a group's leader, for a message. */
  describeLeader(group: number): string {
    const leader = this.leaderOf(group);
    return leader === undefined ? 'no server' : `${leader.id} in term ${leader.term}`;
  }
}

type RaftInvariant = EventInvariant<RaftEvent, RaftObserver>;

const electionSafety: RaftInvariant = {
  name: RAFT_CHECKS.electionSafety,
  needs: ['elected'],
  start() {
    const leaders = new Map<string, string>();
    return ({ type, group, term }, { node }) => {
      if (type !== 'elected') return undefined;
      const first = leaders.get(`${group} ${term}`) ?? node;
      leaders.set(`${group} ${term}`, first);
      return first === node
        ? undefined
        : `${first} and ${node} both became the leader of group ${group} in term ${term}`;
    };
  },
};

/**
 * Checks that all nodes apply the same entries. An index and a term identify an entry, so it is
 * enough to compare the terms.
 */
const stateMachineSafety: RaftInvariant = {
  name: RAFT_CHECKS.stateMachineSafety,
  needs: ['applied'],
  start() {
    const applied = new Map<string, { readonly node: string; readonly entryTerm: number }>();
    return (event, { node }) => {
      if (event.type !== 'applied') return undefined;
      const { group, index, entryTerm } = event;
      const first = applied.get(`${group} ${index}`) ?? { node, entryTerm };
      applied.set(`${group} ${index}`, first);
      if (first.entryTerm === entryTerm) return undefined;
      return {
        message:
          `${node} applied an entry of term ${entryTerm} at index ${index} of group ${group}, ` +
          `but ${first.node} applied an entry of term ${first.entryTerm} at that index`,
        kind: 'applied entries differ',
      };
    };
  },
};

const leaderCompleteness: RaftInvariant = {
  name: RAFT_CHECKS.leaderCompleteness,
  needs: ['elected', 'applied'],
  start() {
    /** For each group and term, the last entry that a node applied while it was in that term. */
    const applied = new Map<number, Map<number, { index: number; entryTerm: number }>>();
    return (event, { node }) => {
      const byTerm = applied.get(event.group) ?? new Map<number, never>();
      applied.set(event.group, byTerm);
      if (event.type === 'applied' && event.index > (byTerm.get(event.term)?.index ?? 0)) {
        applied.get(event.group)!.set(event.term, event);
      }
      if (event.type !== 'elected') return undefined;
      for (const [term, { index, entryTerm }] of byTerm) {
        if (term >= event.term || (event.lastIndex >= index && event.lastTerm >= entryTerm))
          continue;
        return {
          message:
            `${node} became the leader of group ${event.group} in term ${event.term} ` +
            `without the committed entry ${index} of term ${entryTerm}`,
          kind: 'a leader lacks a committed entry',
        };
      }
      return undefined;
    };
  },
};

export const leaseSafety: RaftInvariant = {
  name: 'no leader is elected during a lease',
  needs: ['elected', 'leaseRead'],
  start() {
    const newest = new Map<number, { readonly node: string; readonly term: number }>();
    return ({ type, group, term }, { node }) => {
      const leader = newest.get(group);
      if (type === 'elected' && term > (leader?.term ?? 0)) newest.set(group, { node, term });
      if (type !== 'leaseRead' || leader === undefined || leader.term <= term) return undefined;
      return (
        `${node} served a read using its lease from term ${term}, after ${leader.node} had ` +
        `become the leader in term ${leader.term}`
      );
    };
  },
};

export const invariants: readonly RaftInvariant[] = [
  electionSafety,
  stateMachineSafety,
  leaderCompleteness,
  leaseSafety,
];
