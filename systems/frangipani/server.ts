import type { Env } from '../../sim/index.ts';
import { Cache } from './cache.ts';
import {
  type Block,
  type FileCall,
  type FileReply,
  type FrangipaniServer,
  type Inode,
  type LockMode,
  type Mount,
  ROOT,
} from './contract.ts';

/**
 * The size of the range from which each lease allocates inode numbers. These ranges replace the
 * paper's allocation bitmaps.
 */
const INODES_PER_LEASE = 1_000_000;
/**
 * Matches a valid absolute path. Each name has up to 255 characters without spaces, and is neither
 * `.` nor `..`.
 */
const PATH = /^(\/(?!\.\.?(\/|$))[^/\s]{1,255})+$/;

/** The result of looking up a name in a directory. */
export interface Lookup {
  readonly directory: number;
  readonly name: string;
  /** The inode number that `name` refers to, or undefined if the directory has no such entry. */
  readonly inode: number | undefined;
}

/** A file server: path lookup, the file system calls, and the recovery of other servers' logs. */
export class FileServer implements FrangipaniServer {
  private readonly env: Env;
  private readonly mount: Mount;
  private readonly cache: Cache;
  private allocated = 0;

  constructor(env: Env, mount: Mount, cache: Cache = new Cache(env, mount)) {
    this.env = env;
    this.mount = mount;
    this.cache = cache;
  }

  /**
   * Executes a file system call. It looks up the paths, takes the locks that the call needs, and
   * starts again if a directory entry has changed in between (§5).
   */
  async execute(call: FileCall): Promise<FileReply> {
    const { op, path, to = '' } = call;
    if (op === 'list' && path === '/')
      return await this.cache.withLocks(new Map([[ROOT, 'shared']]), () => this.list(ROOT));
    const paths = op === 'rename' ? [path, to] : [path];
    if (!paths.every((one) => PATH.test(one))) return { error: 'EINVAL' };
    const isRead = op === 'list' || op === 'read';
    const mode = isRead || op === 'write' ? 'shared' : 'exclusive';
    for (;;) {
      const lookups: Lookup[] = [];
      for (const one of paths) {
        const lookup = await this.lookUp(one, mode);
        if (typeof lookup === 'string') return { error: lookup };
        lookups.push(lookup);
      }
      const isCreation = op === 'create' || op === 'mkdir';
      const inode =
        lookups[0]!.inode ??
        (isCreation ? this.mount.lease * INODES_PER_LEASE + ++this.allocated : undefined);
      const modes = new Map<number, LockMode>(lookups.map(({ directory }) => [directory, mode]));
      if (inode !== undefined) modes.set(inode, isRead ? 'shared' : 'exclusive');
      const reply = await this.cache.withLocks(modes, async () =>
        (await this.areUnchanged(lookups)) ? await this.perform(call, lookups, inode) : undefined,
      );
      if (reply !== undefined) return reply;
    }
  }

  revoke(inode: number, grant: number, wanted: LockMode): Promise<void> {
    return this.cache.revoke(inode, grant, wanted);
  }

  sync(): Promise<void> {
    return this.cache.sync();
  }

  /** Replays another server's log (§4). */
  async recover(lease: number): Promise<void> {
    this.env.show({ recovering: lease });
    for (const { changes } of await this.mount.readLog(lease)) {
      for (const [name, block] of Object.entries(changes)) {
        if (this.needsReplay(await this.mount.readBlock(name), block))
          await this.replay(name, block);
      }
      this.env.point('recovery:between-records');
    }
    this.env.show({ recovering: null });
  }

  /**
   * Writes a block from a recovered log to Petal. The caller must wait for the write, because the
   * log is emptied as soon as `recover` returns.
   */
  protected replay(name: string, block: Block): Promise<void> {
    return this.mount.writeBlock(name, block);
  }

  /**
   * Returns true if the logged block is newer than the block in Petal. Replaying an older version
   * would overwrite changes that other servers have made since.
   */
  protected needsReplay(stored: Block, logged: Block): boolean {
    return stored.version < logged.version;
  }

  protected async areUnchanged(lookups: readonly Lookup[]): Promise<boolean> {
    for (const { directory, name, inode } of lookups) {
      if ((await this.entriesOf(directory))!.get(name) !== inode) return false;
    }
    return true;
  }

  /**
   * Resolves a path, holding the lock of only one directory at a time. The directory that contains
   * the path's last name is locked in `mode`, and its ancestors in shared mode.
   */
  private async lookUp(path: string, mode: LockMode): Promise<Lookup | 'ENOENT' | 'ENOTDIR'> {
    const names = path.split('/').slice(1);
    for (let directory = ROOT; ;) {
      const name = names.shift()!;
      const modes = new Map([[directory, names.length === 0 ? mode : 'shared']]);
      const entries = await this.cache.withLocks(modes, () => this.entriesOf(directory));
      if (entries === undefined) return 'ENOTDIR';
      const inode = entries.get(name);
      if (names.length === 0) return { directory, name, inode };
      if (inode === undefined) return 'ENOENT';
      directory = inode;
    }
  }

  /** Executes a file system call. The caller must already hold all locks that the call needs. */
  private async perform(
    call: FileCall,
    [source, target]: readonly Lookup[],
    inode: number | undefined,
  ): Promise<FileReply> {
    const { op } = call;
    if (inode === undefined) return { error: 'ENOENT' };
    if (op === 'create' || op === 'mkdir') {
      if (source!.inode !== undefined) return { error: 'EEXIST' };
      const content: Inode =
        op === 'mkdir' ? { type: 'directory', entries: {} } : { type: 'file', writes: 0 };
      this.cache.allocate(inode);
      return await this.changeNames([{ ...source!, inode }], [[inode, content]]);
    }
    if (op === 'list') return await this.list(inode);
    if ((await this.entriesOf(inode)) !== undefined) return { error: 'EISDIR' };
    if (op === 'read')
      return { value: ((await this.cache.read('d', inode)).content as string | undefined) ?? '' };
    if (op === 'write') {
      await this.cache.writeData(inode, call.content ?? '', call.isSynced === true);
      return {};
    }
    const removal = { ...source!, inode: undefined };
    if (op === 'unlink') return await this.changeNames([removal], [[inode, { type: 'free' }]]);
    if (target!.inode !== undefined) return { error: 'EEXIST' };
    return await this.changeNames([removal, { ...target!, inode }], []);
  }

  /**
   * Sets the directory entries in `names`, or removes those whose `inode` is undefined. The inode
   * changes in `others` go into the same log record, so that all changes are atomic.
   */
  private async changeNames(
    names: readonly Lookup[],
    others: readonly (readonly [number, Inode])[],
  ): Promise<FileReply> {
    const changes = new Map(others);
    for (const directory of new Set(names.map((one) => one.directory))) {
      const entries = (await this.entriesOf(directory))!;
      for (const { name, inode } of names.filter((one) => one.directory === directory)) {
        if (inode === undefined) entries.delete(name);
        else entries.set(name, inode);
      }
      changes.set(directory, { type: 'directory', entries: Object.fromEntries(entries) });
    }
    await this.cache.update(changes);
    return {};
  }

  private async list(inode: number): Promise<FileReply> {
    const entries = await this.entriesOf(inode);
    return entries === undefined
      ? { error: 'ENOTDIR' }
      : { value: [...entries.keys()].toSorted().join(' ') };
  }

  /** Returns a copy of a directory's entries, or undefined if the inode is not a directory. */
  private async entriesOf(inode: number): Promise<Map<string, number> | undefined> {
    const content = (await this.cache.read('i', inode)).content as Inode | undefined;
    return content?.type === 'directory' ? new Map(Object.entries(content.entries)) : undefined;
  }
}
