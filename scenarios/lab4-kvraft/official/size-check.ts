import type { ReplicatedKvLayers } from '../../../kvsrv/index.ts';
import type { Tester } from '../../../framework/definitions/define/tester.ts';
import type { KvReplicas } from '../cluster.ts';

/** The maximum size of Raft's state, as a multiple of the snapshot threshold. */
const STATE_FACTOR = 8;

/** Checks that snapshots bound Raft's state, and that none are taken if they are disabled. */
export function checkSizes(
  t: Pick<Tester<unknown, ReplicatedKvLayers>, 'expect' | 'expectWithin'>,
  replicas: Pick<KvReplicas, 'stateSize' | 'largestState' | 'snapshotSize'>,
  maxRaftState: number,
): void {
  if (maxRaftState < 0) {
    const snapshot = replicas.snapshotSize();
    t.expect('no snapshot is taken while snapshots are disabled', snapshot === 0, () => ({
      kind: `a server has taken one of ${snapshot} bytes`,
      message:
        `a server took a snapshot of ${snapshot} bytes, although maxraftstate is ` +
        `${maxRaftState}, which disables snapshots`,
    }));
    return;
  }
  const bytes = replicas.stateSize();
  const most = STATE_FACTOR * maxRaftState;
  t.expectWithin('the persisted state stays within its size limit', bytes <= most, () => ({
    subject: { node: replicas.largestState(), field: 'lastApplied' },
    kind: `a server has persisted ${bytes} bytes, at most ${most} are allowed`,
    message:
      `${replicas.largestState()} persisted ${bytes} bytes of Raft state, ` +
      `but the limit is ${most}`,
  }));
}
