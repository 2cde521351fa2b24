import type { GenericTest } from './kv-generic.ts';

/**
 * The size of Raft's state at which servers take a snapshot in the tests of lab part 4C, in bytes.
 */
export const SMALL_STATE = 1000;

const one = { clients: 1, servers: 5, maxRaftState: -1 };
const five = { clients: 5, servers: 5, maxRaftState: -1 };
const many = { clients: 15, servers: 7, keys: 100, maxRaftState: -1 };
const snapshots = { maxRaftState: SMALL_STATE };
const anything = { isUnreliable: true, crashes: true, partitions: true };

/** The first test of lab part 4B, which tests the key/value service without snapshots. */
export const basic4B: GenericTest = {
  ...one,
  name: 'kvraft/basic',
  test: 'TestBasic4B',
  description: 'one client puts and gets',
};

export const matrix4B: readonly GenericTest[] = [
  {
    ...five,
    name: 'kvraft/concurrent',
    test: 'TestConcurrent4B',
    description: 'five clients put and get the same key',
  },
  {
    ...five,
    name: 'kvraft/unreliable',
    test: 'TestUnreliable4B',
    description: 'five clients put and get the same key over an unreliable network',
    isUnreliable: true,
  },
];

export const troubled4B: readonly GenericTest[] = [
  {
    ...one,
    name: 'kvraft/many-partitions-one-client',
    test: 'TestManyPartitionsOneClient4B',
    description: 'one client puts and gets while the servers are repeatedly partitioned',
    partitions: true,
  },
  {
    ...five,
    name: 'kvraft/many-partitions-many-clients',
    test: 'TestManyPartitionsManyClients4B',
    description: 'five clients put and get while the servers are repeatedly partitioned',
    partitions: true,
  },
  {
    ...one,
    name: 'kvraft/persist-one-client',
    test: 'TestPersistOneClient4B',
    description: 'one client puts and gets; all servers crash and restart',
    crashes: true,
  },
  {
    ...five,
    name: 'kvraft/persist-concurrent',
    test: 'TestPersistConcurrent4B',
    description: 'five clients put and get; all servers crash and restart',
    crashes: true,
  },
  {
    ...five,
    name: 'kvraft/persist-concurrent-unreliable',
    test: 'TestPersistConcurrentUnreliable4B',
    description:
      'five clients put and get over an unreliable network; all servers crash and restart',
    crashes: true,
    isUnreliable: true,
  },
  {
    ...five,
    name: 'kvraft/persist-partition',
    test: 'TestPersistPartition4B',
    description: 'five clients put and get during partitions; all servers crash and restart',
    crashes: true,
    partitions: true,
  },
  {
    ...five,
    ...anything,
    name: 'kvraft/persist-partition-unreliable',
    test: 'TestPersistPartitionUnreliable4B',
    description:
      'five clients put and get during partitions and crashes, over an unreliable network',
  },
  {
    ...many,
    ...anything,
    name: 'kvraft/persist-partition-unreliable-linearizable',
    test: 'TestPersistPartitionUnreliableLinearizable4B',
    description:
      '15 clients, 7 servers and 100 keys, with partitions, crashes and an unreliable network',
  },
];

/** The tests of lab part 4C (snapshots) that call the course's `GenericTest` helper. */
export const matrix4C: readonly GenericTest[] = [
  {
    ...one,
    ...snapshots,
    name: 'kvraft/snapshot-recover',
    test: 'TestSnapshotRecover4C',
    description: 'one client puts and gets; all servers crash and recover from their snapshots',
    crashes: true,
  },
  {
    ...five,
    ...snapshots,
    clients: 20,
    name: 'kvraft/snapshot-recover-many-clients',
    test: 'TestSnapshotRecoverManyClients4C',
    description: 'twenty clients put and get; all servers crash and recover from their snapshots',
    crashes: true,
  },
  {
    ...five,
    ...snapshots,
    name: 'kvraft/snapshot-unreliable',
    test: 'TestSnapshotUnreliable4C',
    description: 'servers take snapshots while clients put and get over an unreliable network',
    isUnreliable: true,
  },
  {
    ...five,
    ...snapshots,
    name: 'kvraft/snapshot-unreliable-recover',
    test: 'TestSnapshotUnreliableRecover4C',
    description: 'servers take snapshots on an unreliable network; all servers crash and restart',
    isUnreliable: true,
    crashes: true,
  },
  {
    ...five,
    ...snapshots,
    ...anything,
    name: 'kvraft/snapshot-unreliable-recover-partition',
    test: 'TestSnapshotUnreliableRecoverConcurrentPartition4C',
    description: 'servers take snapshots during partitions and crashes, on an unreliable network',
  },
  {
    ...many,
    ...snapshots,
    ...anything,
    name: 'kvraft/snapshot-unreliable-recover-partition-linearizable',
    test: 'TestSnapshotUnreliableRecoverConcurrentPartitionLinearizable4C',
    description:
      '15 clients, 7 servers and 100 keys, with snapshots, partitions, crashes and an ' +
      'unreliable network',
  },
];
