/** Declares the cluster of lab 2, for its chaos scenarios and for `withCluster`. */
import type { ClusterDeclaration } from '../../framework/definitions/define/cluster.ts';
import { isClient, LIMITS_MS, toleranceOf } from '../clusters.ts';
import { SERVER } from './cluster.ts';

/** The only server is also the leader, so that one test can run on labs 2 and 4. */
export const kvCluster: ClusterDeclaration = {
  servers: () => [SERVER],
  isClient,
  fixedRoles: () => ({ leader: [SERVER] }),
  tolerance: () => toleranceOf(LIMITS_MS.operation, [[SERVER]]),
};
