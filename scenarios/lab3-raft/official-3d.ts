import type { RaftLayers } from '../../raft/index.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import type { Official } from './assertions.ts';
import type { Cluster } from './cluster.ts';
import { SNAPSHOT_EVERY, type OfficialTest } from './official.ts';

/** Maximum size of the persisted state with a snapshot every ten entries, in bytes. */
const MAX_STATE_BYTES = 2000;

type Trouble = 'none' | 'disconnect' | 'crash';

function installs(
  name: string,
  test: string,
  trouble: Trouble,
  isUnreliable: boolean,
  description: string,
): OfficialTest {
  return {
    name,
    test,
    description,
    servers: 3,
    isUnreliable,
    snapshots: true,
    script: (official, cluster, t) => throughSnapshots(official, cluster, t, trouble),
  };
}

/** Part 3D: log compaction. */
export const tests3D: readonly OfficialTest[] = [
  installs(
    'raft/snapshot-basic',
    'TestSnapshotBasic3D',
    'none',
    false,
    'snapshots keep the logs short',
  ),
  installs(
    'raft/snapshot-install',
    'TestSnapshotInstall3D',
    'disconnect',
    false,
    'a disconnected server catches up from a snapshot',
  ),
  installs(
    'raft/snapshot-install-unreliable',
    'TestSnapshotInstallUnreliable3D',
    'disconnect',
    true,
    'a disconnected server catches up from a snapshot over an unreliable network',
  ),
  installs(
    'raft/snapshot-install-crash',
    'TestSnapshotInstallCrash3D',
    'crash',
    false,
    'a crashed server catches up from a snapshot',
  ),
  installs(
    'raft/snapshot-install-unreliable-crash',
    'TestSnapshotInstallUnCrash3D',
    'crash',
    true,
    'a crashed server catches up from a snapshot over an unreliable network',
  ),
  {
    name: 'raft/snapshot-all-crash',
    test: 'TestSnapshotAllCrash3D',
    description: 'all servers crash and recover from their snapshots',
    servers: 3,
    isUnreliable: true,
    snapshots: true,
    async script(official, cluster, t) {
      const { size } = cluster;
      await official.agree();
      for (let round = 0; round < 5; round++) {
        if (t.skips(`round ${round + 1}`)) continue;
        await many(official, size, someCommands(official));
        const before = await official.agree();
        crashAll(cluster);
        const after = await official.agree();
        t.expect('log indices continue to increase after a restart', after > before, () => ({
          kind: `index ${after} after the restart, ${before} before it`,
          subject: { index: [before, after] },
          message:
            `a command was committed at index ${after} after all servers restarted, although ` +
            `index ${before} was already committed before the restart`,
        }));
      }
    },
  },
  {
    name: 'raft/snapshot-init',
    test: 'TestSnapshotInit3D',
    description: 'persisting state after a restart does not discard the snapshot',
    servers: 3,
    isUnreliable: true,
    snapshots: true,
    async script(official, cluster) {
      const { size } = cluster;
      await official.agree();
      await many(official, size, SNAPSHOT_EVERY + 1);
      crashAll(cluster);
      await official.agree();
      crashAll(cluster);
      await official.agree();
    },
  },
];

async function throughSnapshots(
  official: Official,
  cluster: Cluster,
  t: Tester<unknown, RaftLayers>,
  trouble: Trouble,
): Promise<void> {
  const { size } = cluster;
  await official.agree();
  let leader = await official.checkOneLeader();
  for (let round = 0; round < 30; round++) {
    if (cluster.t.skips(`round ${round + 1}`)) continue;
    const follower = (leader + 1) % size;
    const [victim, sender] = round % 3 === 1 ? [leader, follower] : [follower, leader];
    const healthy = trouble === 'none' ? size : size - 1;
    if (trouble === 'disconnect') cluster.disconnect(victim);
    if (trouble === 'crash') cluster.crash(victim);
    if (trouble !== 'none') await official.agree(healthy);
    const commands = someCommands(official);
    for (let i = 0; i < commands; i++) await cluster.start(sender, official.command());
    await official.agree(healthy);
    const bytes = cluster.stateSize();
    t.expectWithin(
      'the persisted state stays within its size limit',
      bytes < MAX_STATE_BYTES,
      () => ({
        subject: { node: cluster.largestState(), field: 'commitIndex' },
        kind: `a server has persisted ${bytes} bytes, at most ${MAX_STATE_BYTES} are allowed`,
        message:
          `${cluster.largestState()} saved ${bytes} bytes of Raft state, but the limit is ` +
          `${MAX_STATE_BYTES}`,
      }),
    );
    if (trouble === 'none') continue;
    if (trouble === 'disconnect') cluster.connect(victim);
    else cluster.restart(victim);
    await official.agree();
    leader = await official.checkOneLeader();
  }
}

/** Returns a number of commands from 5 to 14, which may be enough to trigger a snapshot. */
function someCommands({ random }: Official): number {
  return SNAPSHOT_EVERY / 2 + random.below(SNAPSHOT_EVERY);
}

async function many(official: Official, size: number, count: number): Promise<void> {
  for (let i = 0; i < count; i++) await official.agree();
}

function crashAll(cluster: Cluster): void {
  for (const i of cluster.ids.keys()) cluster.crash(i);
  for (const i of cluster.ids.keys()) cluster.restart(i);
}
