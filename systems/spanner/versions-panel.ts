/** Draws the versions that each leader stores, and the time up to which it can serve reads. */
import type {
  ClusterState,
  DataCell,
  DataRow,
  NodeState,
  Panel,
} from '../../framework/authoring/index.ts';
import type { CommitRequest } from './contract.ts';
import type { Vote } from './coordinator.ts';
import type { RevealedCommit } from './observer.ts';

/** The number of versions that are drawn per key. */
const MAX_VERSIONS = 2;

const msText = (us: number): string => (us / 1000).toFixed(1);

/**
 * Returns one row per key of a replica. The values come from the commit requests that the replica
 * has received, and the timestamps from the events that it has reported.
 */
function rowsOf(replica: NodeState, { servers, messages }: ClusterState): DataRow[] {
  const commits = servers.flatMap((server) => server.revealed<RevealedCommit>('commit'));
  const written = replica.revealed<number>('written');
  const cellsByKey = new Map<string, DataCell[]>();
  for (const { type, to, content } of messages) {
    if (type !== 'commit' || to !== replica.id) continue;
    const { tid, writes } = content as CommitRequest;
    const ts = Math.round(1000 * (commits.find((commit) => commit.tid === tid)?.tsMs ?? -1));
    const isPrepared = messages.some(
      (vote) => vote.type === 'vote' && vote.from === to && (vote.content as Vote).tid === tid,
    );
    if (!written.includes(ts) && !isPrepared) continue;
    for (const [key, value] of writes) {
      const cell: DataCell = written.includes(ts)
        ? `$${value} at ${msText(ts)}`
        : { text: `$${value} prepared`, tone: 'warn' };
      cellsByKey.set(key, [...(cellsByKey.get(key) ?? []), cell]);
    }
  }
  // A leader also serves a read by promising to assign only later timestamps (§4.2.4).
  const promised = replica.revealed<number>('promise');
  const safeTime = msText(Math.max(Number(replica.fields['safeTime'] ?? 0), ...promised));
  return Array.from(cellsByKey, ([id, cells]) => ({
    id,
    cells: [...['', ...cells].slice(-MAX_VERSIONS), safeTime],
  }));
}

export const versionsPanel: Panel = {
  kind: 'table',
  title: 'Versions',
  caption: 'Times are in ms. No version can still appear at or below the safe time.',
  isForLessons: true,
  read: (state) => ({
    columns: ['', 'older', 'newest', 'safe time'],
    rows: state.servers
      .filter(({ fields }) => fields['role'] === 'leader')
      .flatMap((leader) => rowsOf(leader, state)),
  }),
};
