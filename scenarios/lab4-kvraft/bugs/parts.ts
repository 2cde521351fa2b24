import {
  replicatedClerkPorts,
  replicatedClerkRules,
  replicatedKvClerk,
  replicatedKvServer,
  replicatedServerPorts,
  type GetReply,
  type ReplicatedClerkPorts,
  type ReplicatedClerkRules,
  type ReplicatedKvLayers,
  type ReplicatedServerPorts,
} from '../../../kvsrv/index.ts';
import {
  rsmOf,
  rsmPorts,
  rsmRules,
  type Rsm,
  type RsmPorts,
  type RsmRules,
} from '../../../raft/index.ts';
import type { Bug } from '../../../framework/pack/define-pack.ts';

/**
 * A buggy implementation. `layers` holds the components that replace the reference ones. `seam`
 * says what kind of function contains the bug: a decision function (`rule`, the default) or an I/O
 * function (`port`).
 */
interface BuggyCode extends Pick<Bug, 'seam'> {
  readonly layers: Partial<ReplicatedKvLayers>;
}

/** Returns the reference replicated state machine with one decision function replaced. */
export const withRsmRule = (rule: Partial<RsmRules>): BuggyCode => ({
  layers: { makeRsm: rsmOf({ rules: { ...rsmRules, ...rule }, ports: rsmPorts }) },
});

/** Returns the reference replicated state machine with one of its I/O functions replaced. */
export const withRsmPort = (port: Partial<RsmPorts>): BuggyCode => ({
  seam: 'port',
  layers: { makeRsm: rsmOf({ rules: rsmRules, ports: { ...rsmPorts, ...port } }) },
});

/** Returns the reference server with one of its I/O functions replaced. */
export const withServerPort = (port: Partial<ReplicatedServerPorts>): BuggyCode => ({
  seam: 'port',
  layers: { makeReplicatedKvServer: replicatedKvServer({ ...replicatedServerPorts, ...port }) },
});

/** Returns the reference clerk with one decision function replaced. */
export const withClerkRule = (rule: Partial<ReplicatedClerkRules>): BuggyCode => ({
  layers: {
    makeReplicatedKvClerk: replicatedKvClerk(
      { ...replicatedClerkRules, ...rule },
      replicatedClerkPorts,
    ),
  },
});

/** Returns the reference clerk with one of its I/O functions replaced. */
export const withClerkPort = (port: Partial<ReplicatedClerkPorts>): BuggyCode => ({
  seam: 'port',
  layers: {
    makeReplicatedKvClerk: replicatedKvClerk(replicatedClerkRules, {
      ...replicatedClerkPorts,
      ...port,
    }),
  },
});

/** Reads a key from this server's own state, which may be stale. */
export function readLocally(rsm: Rsm, key: string): GetReply {
  let answer: unknown;
  rsm.readAt!(0, key, (found) => (answer = found));
  return answer as GetReply;
}
