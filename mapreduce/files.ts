import type { CallHandler, Env, Peer } from '../sim/index.ts';

/** A file system shared by all workers. */
export interface Files {
  /** Reads a file. Resolves with undefined if it does not exist. */
  read(name: string): Promise<string | undefined>;
  /** Durably writes a file, replacing any existing file with that name. */
  write(name: string, content: string): Promise<void>;
  /**
   * Atomically and durably renames `from` to `to`. If `to` already exists, removes `from` instead.
   * @returns true if `from` became `to`
   */
  commit(from: string, to: string): Promise<boolean>;
}

/** Implements {@link Files} on a disk that all workers share, as in the lab. */
export function sharedFiles({ disk }: Pick<Env, 'disk'>): Files {
  return {
    read: (name) => Promise.resolve(contentToString(disk.read(name))),
    async write(name, content) {
      disk.write(name, content);
      await disk.fsync(name);
    },
    // Commit synchronously, so that no other node can interleave. The commit must also be durable,
    // because a file that other nodes have seen must survive a crash of this node.
    commit: (from, to) => Promise.resolve(commitOn(disk, from, to)),
  };
}

/** Identifies a request among those of its sender. A retransmission has the same ID. */
type RequestId = readonly [incarnation: number, sequence: number];

/** Returns the RPC handlers of a file server that serves its own disk. It stands in for GFS. */
export function fileServer({ disk }: Pick<Env, 'disk'>): Readonly<Record<string, CallHandler>> {
  const sessions = new Map<string, { incarnation: number; applied: Set<number> }>();
  // A worker may reuse a temporary name. A late copy of a request, or a late request from before
  // the worker's restart, would then overwrite or remove the new file.
  const applyOnce = (
    sender: string,
    [incarnation, sequence]: RequestId,
    change: () => void,
  ): void => {
    let session = sessions.get(sender);
    if (session === undefined || session.incarnation < incarnation)
      sessions.set(sender, (session = { incarnation, applied: new Set() }));
    if (session.incarnation > incarnation || session.applied.has(sequence)) return;
    change();
    session.applied.add(sequence);
  };
  return {
    read: ({ name }: { name: string }) => ({ content: contentToString(disk.read(name)) }),
    write({ name, content, id }: { name: string; content: string; id: RequestId }, sender) {
      applyOnce(sender, id, () => disk.save(name, content));
      return {};
    },
    commit({ from, to, id }: { from: string; to: string; id: RequestId }, sender) {
      // The request that creates `to` is stored, so that a retransmission gets the same reply,
      // even after a crash of the server.
      const [request, creator] = [`${sender} ${id.join(' ')}`, `${to}.request`];
      applyOnce(sender, id, () => commitOn(disk, from, to, () => disk.save(creator, request)));
      return { isFirst: disk.exists(to) && disk.read(creator) === request };
    },
  };
}

/** Pause before retrying a request to the file server, in ms. */
const RETRY_MS = 50;

/**
 * Implements {@link Files} with RPCs to a {@link fileServer}, retrying each request until it gets a
 * reply. Call it only once per incarnation of a node, because it numbers the node's requests.
 */
export function remoteFiles(env: Env, server: Peer): Files {
  let sequence = 0;
  const nextId = (): RequestId => [env.incarnation, sequence++];
  const ask = async (method: string, args: object): Promise<unknown> => {
    for (;;) {
      const reply = await server.call(method, args);
      if (reply !== undefined) return reply;
      await env.sleep(RETRY_MS);
    }
  };
  return {
    async read(name) {
      return ((await ask('read', { name })) as { content?: string }).content;
    },
    async write(name, content) {
      await ask('write', { name, content, id: nextId() });
    },
    async commit(from, to) {
      return ((await ask('commit', { from, to, id: nextId() })) as { isFirst: boolean }).isFirst;
    },
  };
}

/** Implements {@link Files.commit}. Calls `beforeRename` only if `from` is about to become `to`. */
function commitOn(disk: Env['disk'], from: string, to: string, beforeRename?: () => void): boolean {
  const content = disk.read(from);
  const isFirst = content !== undefined && !disk.exists(to);
  if (isFirst) {
    beforeRename?.();
    disk.save(to, content);
  }
  disk.remove(from);
  return isFirst;
}

function contentToString(content: string | Uint8Array | undefined): string | undefined {
  return content === undefined ? undefined : String(content);
}
