import {
  replicatedClerkPorts,
  replicatedClerkRules,
  replicatedKvClerk,
  replicatedKvServer,
  replicatedServerPorts,
  type ReplicatedClerkPorts,
  type ReplicatedClerkRules,
  type ReplicatedKvLayers,
  type ReplicatedServerPorts,
} from '../../../kvsrv/index.ts';
import { rsmOf, rsmPorts, rsmRules, type RsmPorts, type RsmRules } from '../../../raft/index.ts';
import type { Bug } from '../../../harness/define/define-pack.ts';

/** The layers that contain a bug, and whether it replaces a rule (the default) or another part. */
interface Wrong extends Pick<Bug, 'seam'> {
  readonly layers: Partial<ReplicatedKvLayers>;
}

/** Returns the reference replicated state machine with one rule replaced. */
export const withRsmRule = (rule: Partial<RsmRules>): Wrong => ({
  layers: { makeRsm: rsmOf({ rules: { ...rsmRules, ...rule }, ports: rsmPorts }) },
});

/** Returns the reference replicated state machine with one of its I/O functions replaced. */
export const withRsmPort = (port: Partial<RsmPorts>): Wrong => ({
  seam: 'port',
  layers: { makeRsm: rsmOf({ rules: rsmRules, ports: { ...rsmPorts, ...port } }) },
});

/** Returns the reference server with one of its I/O functions replaced. */
export const withServerPort = (port: Partial<ReplicatedServerPorts>): Wrong => ({
  seam: 'port',
  layers: { makeReplicatedKvServer: replicatedKvServer({ ...replicatedServerPorts, ...port }) },
});

/** Returns the reference clerk with one rule replaced. */
export const withClerkRule = (rule: Partial<ReplicatedClerkRules>): Wrong => ({
  layers: {
    makeReplicatedKvClerk: replicatedKvClerk(
      { ...replicatedClerkRules, ...rule },
      replicatedClerkPorts,
    ),
  },
});

/** Returns the reference clerk with one of its I/O functions replaced. */
export const withClerkPort = (port: Partial<ReplicatedClerkPorts>): Wrong => ({
  seam: 'port',
  layers: {
    makeReplicatedKvClerk: replicatedKvClerk(replicatedClerkRules, {
      ...replicatedClerkPorts,
      ...port,
    }),
  },
});
