/** Defines how the playground draws one Raft server, in lab 3 and in the labs that build on it. */
import type { NodeLook, NodeState, NodeTimer } from '../../framework/authoring/index.ts';
import type { Role } from '../../raft/index.ts';

/** The fields of a Raft server's state that are published for the cluster diagram. */
export interface RaftFields {
  /** A server without a view reveals only whether it is the leader. */
  readonly role: Role | 'not leader';
  readonly term: number;
  /** It is unknown if the log of a server in Go cannot be read. */
  readonly lastIndex: number | 'unknown';
  readonly commitIndex: number;
  readonly snapshotIndex: number;
}

type Server = NodeState<RaftFields>;

export function raftLook(server: Server): NodeLook {
  const { role, term } = server.fields;
  if (role === undefined || term === undefined) return {};
  const timer = server.revealed<Omit<NodeTimer, 'label'>>('timer').at(-1);
  return {
    role,
    detail: `term ${term}`,
    color: term,
    tone: role === 'leader' ? 'strong' : 'quiet',
    timer: role === 'leader' ? undefined : timer && { label: 'election timeout', ...timer },
  };
}

/** Returns a sentence that describes how a server's role changed, or undefined if there is none. */
export function narrateLeadership(
  { id, fields }: Server,
  before: Partial<RaftFields>,
): string | undefined {
  const { role, term } = fields;
  if (before.role === undefined) return undefined;
  if (role === 'candidate' && term !== before.term) {
    return `${id} timed out, and asks for votes in term ${term}.`;
  }
  if (role === before.role) return undefined;
  if (role === 'leader') return `${id} has a majority of the votes, and leads term ${term}.`;
  return before.role === 'leader' ? `${id} learned of term ${term}, and stepped down.` : undefined;
}
