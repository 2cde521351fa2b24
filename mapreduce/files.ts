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

/** Returns the RPC handlers of a file server that serves its own disk. It stands in for GFS. */
export function fileServer({ disk }: Pick<Env, 'disk'>): Readonly<Record<string, CallHandler>> {
  return {
    read: ({ name }: { name: string }) => ({ content: contentToString(disk.read(name)) }),
    write({ name, content }: { name: string; content: string }) {
      disk.save(name, content);
      return {};
    },
    commit({ from, to }: { from: string; to: string }) {
      return { isFirst: commitOn(disk, from, to) };
    },
  };
}

/** Pause before retrying a request to the file server, in ms. */
const RETRY_MS = 50;

/**
 * Implements {@link Files} with RPCs to a {@link fileServer}, retrying each request until it gets a
 * reply. All requests are idempotent. A repeated commit finds its own file in place and reports
 * success again.
 */
export function remoteFiles(env: Env, server: Peer): Files {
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
      await ask('write', { name, content });
    },
    async commit(from, to) {
      return ((await ask('commit', { from, to })) as { isFirst: boolean }).isFirst;
    },
  };
}

function commitOn(disk: Env['disk'], from: string, to: string): boolean {
  const content = disk.read(from);
  if (content !== undefined && !disk.exists(to)) {
    disk.save(ownerOf(to), from);
    disk.save(to, content);
  }
  disk.remove(from);
  // Report success if `from` is the file that became `to`, whether this call committed it or an
  // earlier copy of a retransmitted request did.
  return disk.exists(to) && disk.read(ownerOf(to)) === from;
}

/** Returns the name of the file that records which temporary file was committed as `name`. */
function ownerOf(name: string): string {
  return `${name}.from`;
}

function contentToString(content: string | Uint8Array | undefined): string | undefined {
  return content === undefined ? undefined : String(content);
}
