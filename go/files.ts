import type { Env } from '../sim/index.ts';

/** What is special about some files of a program. */
export interface Special {
  /** The text of a file that is not on the disk; undefined = there is none. */
  input(name: string): Promise<string> | undefined;
  /** Give a file that is written its final name; `content` is what it holds. */
  publish(content: string | Uint8Array, to: string): Promise<void>;
}

/** Flags of `open`; the same as in node-instance.ts. */
const FLAGS = { write: 1, readWrite: 2, create: 64, exclusive: 128, truncate: 512, append: 1024 };

const DIRECTORY = 0o40_755;
const REGULAR = 0o100_644;

/** Those that are always there. */
const DIRECTORIES = ['', 'tmp', 'var/tmp'];

interface Handle {
  name: string;
  /** Where the next read or write begins. */
  at: number;
  readonly isAppending: boolean;
  /** What is not on the disk. */
  readonly input: Buffer | undefined;
}

/** A file as its program sees it within an event. */
interface Present {
  bytes: Buffer;
  size: number;
  isChanged: boolean;
}

/**
 * The files of a program: those of its node's disk, in one folder. What it writes in an event is on
 * the disk at the end of that, and survives: a process that dies leaves its machine alone.
 */
export class Files {
  private readonly disk: Env['disk'];
  private readonly special: Special;
  private readonly handles = new Map<number, Handle>();
  private readonly present = new Map<string, Present>();
  private last = 10;

  constructor(disk: Env['disk'], special: Special) {
    this.disk = disk;
    this.special = special;
  }

  /** Carry out a call; a promise if it takes longer than this event. */
  call(name: string, args: readonly unknown[]): unknown {
    const [first, second, third, length, position] = args as [never, never, never, number, number];
    switch (name) {
      case 'open':
        return this.open(nameOf(first), second);
      case 'close':
        this.handles.delete(first);
        return undefined;
      case 'read':
        return this.read(this.handle(first), second, length, position);
      case 'write':
        return this.write(this.handle(first), (second as Buffer).subarray(0, length), position);
      case 'fstat':
        return this.status(this.handle(first));
      case 'stat':
      case 'lstat':
        return this.find(nameOf(first));
      case 'readdir':
        return this.namesIn(nameOf(first));
      case 'mkdir':
        this.disk.save(`${nameOf(first)}/`, '');
        return undefined;
      case 'unlink':
      case 'rmdir':
        return this.remove(nameOf(first));
      case 'rename':
        return this.rename(nameOf(first), nameOf(second));
      case 'truncate':
        return this.truncate(nameOf(first), second);
      case 'ftruncate':
        return this.truncate(this.handle(first).name, second);
      case 'fsync':
      case 'chmod':
      case 'fchmod':
      case 'utimes':
        return undefined;
      default:
        throw failure('ENOSYS', third);
    }
  }

  /** Put what has changed on the disk: others may look at it from now on, and change it. */
  flush(): void {
    for (const [name, { bytes, size, isChanged }] of this.present) {
      if (isChanged) this.disk.save(name, contentOf(bytes.subarray(0, size)));
    }
    this.present.clear();
  }

  private open(name: string, flags: number): number | Promise<number> {
    const has = (flag: number): boolean => (flags & flag) !== 0;
    const open = (input?: Buffer): number => {
      this.handles.set(++this.last, { name, at: 0, isAppending: has(FLAGS.append), input });
      return this.last;
    };
    const isThere = this.look(name) !== undefined;
    if (isThere && has(FLAGS.create) && has(FLAGS.exclusive)) throw failure('EEXIST', name);
    if (isThere ? has(FLAGS.truncate) : has(FLAGS.create)) this.truncate(name, 0);
    else if (!isThere && !this.isDirectory(name)) {
      const input = this.special.input(name);
      if (input === undefined) throw failure('ENOENT', name);
      return input.then((text) => open(Buffer.from(text)));
    }
    return open();
  }

  private handle(fd: number): Handle {
    const handle = this.handles.get(fd);
    if (handle === undefined) throw failure('EBADF', String(fd));
    return handle;
  }

  private read(handle: Handle, into: Uint8Array, length: number, position: number | null): number {
    const { bytes, size } = this.contentIn(handle);
    const from = position ?? handle.at;
    const part = bytes.subarray(from, Math.min(size, from + length));
    into.set(part);
    if (position === null) handle.at += part.length;
    return part.length;
  }

  private write(handle: Handle, part: Uint8Array, position: number | null): number {
    const file = this.look(handle.name);
    // It has no name any more: no one will read it.
    if (file === undefined) return part.length;
    const at = handle.isAppending ? file.size : (position ?? handle.at);
    const end = at + part.length;
    if (end > file.bytes.length) {
      const grown = Buffer.alloc(2 * end);
      file.bytes.copy(grown, 0, 0, file.size);
      file.bytes = grown;
    }
    file.bytes.set(part, at);
    file.size = Math.max(file.size, end);
    file.isChanged = true;
    if (position === null) handle.at = end;
    return part.length;
  }

  private contentIn({ name, input }: Handle): { readonly bytes: Buffer; readonly size: number } {
    if (input !== undefined) return { bytes: input, size: input.length };
    return this.look(name) ?? { bytes: Buffer.alloc(0), size: 0 };
  }

  /** A file as it is now; undefined = there is none. */
  private look(name: string): Present | undefined {
    const seen = this.present.get(name);
    if (seen !== undefined) return seen;
    const content = this.disk.read(name);
    if (content === undefined) return undefined;
    const bytes = typeof content === 'string' ? Buffer.from(content) : Buffer.from(content);
    const file = { bytes, size: bytes.length, isChanged: false };
    this.present.set(name, file);
    return file;
  }

  private truncate(name: string, size: number): Present {
    const bytes = Buffer.alloc(size);
    this.look(name)?.bytes.copy(bytes, 0, 0, size);
    const file = { bytes, size, isChanged: true };
    this.present.set(name, file);
    return file;
  }

  private remove(name: string): void {
    if (this.isDirectory(name)) return this.disk.remove(`${name}/`);
    if (this.look(name) === undefined) throw failure('ENOENT', name);
    this.present.delete(name);
    this.disk.remove(name);
  }

  private rename(from: string, to: string): Promise<void> | undefined {
    const file = this.look(from);
    if (file === undefined) throw failure('ENOENT', from);
    if (from === to) return undefined;
    for (const handle of this.handles.values()) if (handle.name === from) handle.name = to;
    this.present.delete(from);
    this.present.delete(to);
    const published = this.special.publish(contentOf(file.bytes.subarray(0, file.size)), to);
    return published.then(() => this.disk.remove(from));
  }

  private status(handle: Handle): object {
    if (handle.input === undefined && this.look(handle.name) === undefined) {
      return statusOf(DIRECTORY, 0);
    }
    return statusOf(REGULAR, this.contentIn(handle).size);
  }

  private find(name: string): object | Promise<object> {
    const size = this.look(name)?.size;
    if (size !== undefined) return statusOf(REGULAR, size);
    if (this.isDirectory(name)) return statusOf(DIRECTORY, 0);
    const input = this.special.input(name);
    if (input === undefined) throw failure('ENOENT', name);
    return input.then((text) => statusOf(REGULAR, Buffer.byteLength(text)));
  }

  private isDirectory(name: string): boolean {
    return DIRECTORIES.includes(name) || this.disk.exists(`${name}/`);
  }

  private namesIn(directory: string): string[] {
    const start = directory === '' ? '' : `${directory}/`;
    const all = [...this.disk.list(), ...this.present.keys()];
    const below = all.filter((name) => name.startsWith(start) && name !== start);
    return [...new Set(below.map((name) => name.slice(start.length).split('/')[0]!))];
  }
}

/** The name on the disk: paths begin in the one folder that there is. */
function nameOf(path: string): string {
  const parts: string[] = [];
  for (const part of path.split('/')) {
    if (part === '..') parts.pop();
    else if (part !== '' && part !== '.') parts.push(part);
  }
  return parts.join('/');
}

/** As text if it is any: others read outputs so. */
function contentOf(bytes: Buffer): string | Uint8Array {
  const text = bytes.toString();
  return Buffer.from(text).equals(bytes) ? text : new Uint8Array(bytes);
}

function statusOf(mode: number, size: number): object {
  const times = { atimeMs: 0, mtimeMs: 0, ctimeMs: 0 };
  const owner = { uid: 0, gid: 0, rdev: 0, dev: 0, ino: 0, nlink: 1 };
  const isDirectory = (): boolean => mode === DIRECTORY;
  return {
    mode,
    size,
    blksize: 4096,
    blocks: Math.ceil(size / 512),
    ...owner,
    ...times,
    isDirectory,
  };
}

function failure(code: string, what: string): Error {
  return Object.assign(new Error(`${code}: ${what}`), { code });
}
