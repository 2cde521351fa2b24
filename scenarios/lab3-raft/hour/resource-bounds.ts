import type { Cluster } from '../cluster.ts';

/** A cluster's resource usage at one moment. Per-server values are the maximum over all servers. */
export interface Usage {
  /** Number of entries after the snapshot. 0 for a server that exposes no view. */
  'log entries': number;
  /** Length of the state that Raft has persisted. */
  'persisted bytes': number;
  'files on a disk': number;
  /** Total size of all files on one disk. */
  'bytes on a disk': number;
  /** Number of pending messages, timers and other simulator events. */
  'events in the queue': number;
}

/** The scenario parameters on which the bounds depend. */
interface Settings {
  readonly servers: number;
  readonly operationsPerSecond: number;
  readonly snapshotEvery: number;
}

/**
 * Number of seconds for which a disconnected leader can keep receiving commands that it cannot
 * commit, before the clients switch to another server.
 */
const BACKLOG_S = 4;
/** Size of the record for one entry, including a short command and the checksum. */
const BYTES_PER_ENTRY = 60;
/** Size of one entry on disk, either as its own checksummed file or as a line of the state file. */
const DISK_BYTES_PER_ENTRY = 100;
/** Bytes allowed for the persisted state other than log entries: the snapshot, votes and terms. */
const BYTES_BESIDES = 2000;
const FILES_BESIDES = 50;
/**
 * Number of extra files allowed because deleted files can reappear. Raft does not sync the deletion
 * of the files that a snapshot replaced, so a crash can restore them until the next snapshot. The
 * value is the maximum number of unsynced changes that the simulated disk retains. A perfect disk
 * gets no such allowance.
 */
const FILES_BROUGHT_BACK = 4096;
const EVENTS_BESIDES = 2000;

/**
 * Returns the resource limits. They depend on the settings, never on how long the cluster has run.
 */
export function mostAllowed(
  { servers, operationsPerSecond, snapshotEvery }: Settings,
  isDiskPerfect: boolean,
): Usage {
  const entries = snapshotEvery + BACKLOG_S * operationsPerSecond;
  const files = entries + FILES_BESIDES + (isDiskPerfect ? 0 : FILES_BROUGHT_BACK);
  return {
    'log entries': entries,
    'persisted bytes': BYTES_PER_ENTRY * entries + BYTES_BESIDES,
    'files on a disk': files,
    'bytes on a disk': DISK_BYTES_PER_ENTRY * files + BYTES_BESIDES,
    'events in the queue': servers * entries + EVENTS_BESIDES,
  };
}

/** Returns the cluster's current resource usage. */
export function usageOf(cluster: Cluster): Usage {
  const { world } = cluster.t;
  const servers = cluster.ids.flatMap((_, i) => cluster.server(i) ?? []);
  const logs = servers.map(({ raft }) => raft.view?.().log);
  const disks = cluster.ids.map((id) => [...world.disk(id).files.values()]);
  const bytesOf = (files: (typeof disks)[number]): number =>
    files.reduce((sum, { content }) => sum + content.length, 0);
  return {
    'log entries': largest(logs.map((log) => (log ? log.lastIndex - log.snapshotIndex : 0))),
    'persisted bytes': largest(servers.map(({ persister }) => persister.stateSize())),
    'files on a disk': largest(disks.map((files) => files.length)),
    'bytes on a disk': largest(disks.map(bytesOf)),
    'events in the queue': world.kernel.queue.size,
  };
}

function largest(values: readonly number[]): number {
  return Math.max(0, ...values);
}
