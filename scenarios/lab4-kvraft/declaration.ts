/** Declares the cluster of lab 4, for its chaos scenarios and for `withCluster`. */
import type { ClusterDeclaration } from '../../framework/definitions/define/cluster.ts';
import { isClient, LIMITS_MS, mayWait, toleranceOf } from '../clusters.ts';
import { serverIds } from '../lab3-raft/server-ids.ts';
import { slowdownOf } from '../lab3-raft/timing.ts';
import { raftCluster, type ReplicaParams } from '../lab3-raft/declaration.ts';

/** The servers are those of lab 3, but the clients use the network. */
export const kvRaftCluster: ClusterDeclaration<ReplicaParams> = {
  ...raftCluster,
  isClient,
  tolerance: (params) =>
    toleranceOf(slowdownOf(params) * LIMITS_MS.operation, [serverIds(params.servers)]),
  mayWaitForServer: mayWait('makeReplicatedKvClerk'),
};
