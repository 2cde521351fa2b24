/** The clusters of the five labs, for their chaos scenarios and for `withCluster`. */
import type { ClusterDeclaration, NodeSets, Tolerance } from '../harness/define/cluster.ts';
import { fleet } from '../harness/define/fleet.ts';
import type { Tester } from '../harness/define/tester.ts';
import { profileByName } from '../sim/index.ts';
import { workerIds } from './lab1-mapreduce/cluster.ts';
import { SERVER } from './lab2-kv/cluster.ts';
import { serverIds } from './lab3-raft/cluster.ts';
import { slowdownOf, type TimingParams } from './lab3-raft/timing.ts';

/** The handouts' limits for committing a command, and for a get or put, in ms. */
const LIMITS_MS = { command: 10_000, operation: 30_000 };

/** The course's limit for a job, in ms. */
export const JOB_LIMIT_MS = 120_000;

/** A task of lab 1 may time out this many times in a row before its job counts as stalled. */
const EXPIRIES = 10;

interface ReplicaParams extends TimingParams {
  readonly servers: number;
}

interface RaftParams extends ReplicaParams {
  readonly clients?: number;
  readonly applyMs?: number;
}

interface GroupParams extends ReplicaParams {
  readonly groups: number;
}

const isClient = (node: string): boolean => /^c\d+$/.test(node);
const minorityOf = (size: number): number => (size - 1) >> 1;

/**
 * Tolerates the loss of any clients and of some servers of each group, on a network that is no
 * worse than the course's unreliable one.
 */
function toleranceOf(
  limitMs: number,
  groups: readonly (readonly string[])[],
  maxLost: (size: number) => number = minorityOf,
): Tolerance {
  const { requestLossPpm, requestDelayMs } = profileByName('lab-unreliable');
  const servers = new Set(groups.flat());
  return {
    limitMs,
    maxLossPpm: requestLossPpm,
    maxRoundTripMs: requestDelayMs[1],
    excused({ down, cutOff }) {
      const lost = [...down, ...cutOff];
      const isTolerated =
        lost.every((id) => servers.has(id) || isClient(id)) &&
        groups.every((ids) => ids.filter((id) => lost.includes(id)).length <= maxLost(ids.length));
      return isTolerated ? lost : undefined;
    },
  };
}

/** Returns a function that says whether a clerk of the code under test may wait for its leader. */
function mayWait(clerk: string): (t: Tester<unknown, object>) => boolean {
  return (t) => {
    const layers = t.declaredLayers() as Record<string, { readonly mayWaitForLeader?: boolean }>;
    return layers[clerk]?.mayWaitForLeader === true;
  };
}

/**
 * Lab 1. The servers are the workers, and a job needs only one of them.
 * @param size the parameter for the number of workers
 * @param taskMs returns the time after which a task has ended or timed out, if that can be long
 */
export function jobCluster<Size extends string, P extends Readonly<Record<Size, number>>>(
  size: Size,
  taskMs: (params: P) => number = () => 0,
): ClusterDeclaration<P> {
  const servers = (params: P): string[] => workerIds(params[size]);
  const limitMs = (params: P): number => Math.max(JOB_LIMIT_MS, EXPIRIES * taskMs(params));
  return {
    size,
    servers,
    isClient: () => false,
    tolerance: (params) => toleranceOf(limitMs(params), [servers(params)], (all) => all - 1),
  };
}

/** Lab 2. The only server is also the leader, so that one test can run on labs 2 and 4. */
export const kvCluster: ClusterDeclaration = {
  servers: () => [SERVER],
  isClient,
  fixedRoles: () => ({ leader: [SERVER] }),
  tolerance: () => toleranceOf(LIMITS_MS.operation, [[SERVER]]),
};

/** Extends a limit of lab 3 by slow elections, and by the queue of the tester's state machine. */
export function raftLimitMs(usualMs: number, params: RaftParams): number {
  const { clients = 1, applyMs = 0 } = params;
  return slowdownOf(params) * usualMs + 1000 * Math.floor((2 * clients * applyMs) / 1000);
}

/** Lab 3. Its clients are part of the tester, and do not use the network. */
export const raftCluster: ClusterDeclaration<RaftParams> = {
  size: 'servers',
  servers: ({ servers }) => serverIds(servers),
  tolerance: (params) =>
    toleranceOf(raftLimitMs(LIMITS_MS.command, params), [serverIds(params.servers)]),
};

/** Lab 4. */
export const kvRaftCluster: ClusterDeclaration<ReplicaParams> = {
  ...raftCluster,
  isClient,
  tolerance: (params) =>
    toleranceOf(slowdownOf(params) * LIMITS_MS.operation, [serverIds(params.servers)]),
  mayWaitForServer: mayWait('makeReplicatedKvClerk'),
};

/** Returns the servers of the groups `g1`, `g2`, ... of lab 5. */
export function shardGroups({ groups, servers }: GroupParams): NodeSets {
  const names = fleet('g', groups + 1).slice(1);
  return Object.fromEntries(names.map((name) => [name, serverIds(servers, name)]));
}

/** Lab 5. It needs the store and the controllers, because a change leaves shards frozen. */
export const shardCluster: ClusterDeclaration<GroupParams> = {
  size: 'servers',
  servers: (params) => Object.values(shardGroups(params)).flat(),
  groups: shardGroups,
  isClient,
  tolerance: (params) =>
    toleranceOf(slowdownOf(params) * LIMITS_MS.operation, Object.values(shardGroups(params))),
  mayWaitForServer: mayWait('makeShardClerk'),
};

/** Adapts a cluster to clients that take locks. They wait for each other, so none may be lost. */
export function withLocks<P>(cluster: ClusterDeclaration<P>): ClusterDeclaration<P> {
  return {
    ...cluster,
    tolerance(params) {
      const usual = cluster.tolerance!(params);
      return {
        ...usual,
        limitMs: 2 * usual.limitMs,
        mayStarve: true,
        excused: (loss) =>
          [...loss.down, ...loss.cutOff].some(isClient) ? undefined : usual.excused(loss),
      };
    },
  };
}
