import type { LabComponent } from '../framework/definitions/define/lab-component.ts';

const ON_RAFT: Pick<LabComponent, 'buildsOn' | 'snapshots'> = {
  buildsOn: ['3A', '3B', '3C'],
  snapshots: { parts: ['3D', '4C'], off: { param: 'maxRaftState', value: -1 } },
};

/** The components of each lab. They are not in the packs' files, which take long to load. */
export const labComponents: Readonly<Record<1 | 2 | 3 | 4 | 5, readonly LabComponent[]>> = {
  1: [
    {
      name: 'mapreduce',
      layers: ['makeCoordinator', 'makeWorker'],
      builders: ['coordinatorOf', 'workerOf', 'JobTable'],
    },
  ],
  2: [
    { name: 'kv', layers: ['makeKvServer', 'makeKvClerk'], builders: ['kvServer', 'kvClerk'] },
    { name: 'lock', layers: ['makeLock'], builders: ['lock'] },
  ],
  3: [
    {
      name: 'raft',
      layers: ['makeRaft'],
      builders: ['raftOf'],
      snapshots: { parts: ['3D'], off: { param: 'snapshotEvery', value: 0 } },
    },
  ],
  4: [
    { name: 'rsm', layers: ['makeRsm'], builders: ['rsmOf'], ...ON_RAFT },
    {
      name: 'kvraft',
      layers: ['makeReplicatedKvServer', 'makeReplicatedKvClerk'],
      builders: ['replicatedKvServer', 'replicatedKvClerk', 'kvMachine'],
      ...ON_RAFT,
    },
  ],
  5: [
    {
      name: 'shardkv',
      layers: ['makeShardGroup', 'makeGroupClerk', 'makeShardCtrler', 'makeShardClerk'],
      // The skeleton of 0.5.0 left this layer to the reference implementation.
      optional: ['makeGroupClerk'],
      builders: ['shardGroup', 'groupClerk', 'shardCtrler', 'shardClerk', 'GroupMachine'],
      ...ON_RAFT,
    },
  ],
};

/** The components of all labs, in course order. */
export const courseComponents: readonly LabComponent[] = Object.values(labComponents).flat();

/** The layers that a solution of the whole course exports. */
export const courseLayers: readonly string[] = courseComponents.flatMap(({ layers }) => layers);
