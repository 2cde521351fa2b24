import type { Env } from '../../../sim/index.ts';
import { FileError, OPEN_FLAGS } from './file-call.ts';
import type { FileSystem, Inode } from './file-system.ts';
import { LOG_FD } from './no-file-system.ts';
import { basename, dirname, resolvePath } from './posix-path.ts';

/** The input files that a process of lab 1 can read, and a callback that observes its renames. */
export interface FileHooks {
  /** Functions that load the job's read-only input files, by path from the working directory. */
  readonly inputs: ReadonlyMap<string, () => Promise<string>>;
  /** Called after a file has been renamed, with its new absolute path. */
  readonly onRename?: (file: string) => void;
}

interface OpenFile {
  readonly inode: Inode;
  readonly flags: number;
  /** The offset of the next read or write. */
  offset: number;
}

const DIRECTORY_MODE = 0o40_755;
const FILE_MODE = 0o100_644;

/** The descriptors below this one are standard input, output and error. */
const FIRST_FD = 3;

/** Calls that succeed and do nothing: all writes are durable, and there are no permissions. */
const IGNORED_CALLS = ['fsync', 'chmod', 'fchmod', 'chown', 'fchown', 'lchown', 'utimes'];

/** Devices that solutions open for their logs. What they write there goes to the trace. */
const LOG_DEVICES = ['/dev/null', '/dev/stdout', '/dev/stderr'];

/** The open files and the working directory of one process of lab 1. */
export class ProcessFiles {
  cwd: string;
  private readonly env: Pick<Env, 'disk'>;
  private readonly fileSystem: FileSystem;
  private readonly inputs: FileHooks['inputs'];
  private readonly onRename: FileHooks['onRename'];
  private readonly openFiles = new Map<number, OpenFile>();
  private nextFd = FIRST_FD;
  /** The process's wall clock during the current call, in ms since 1970. */
  private nowMs = 0;

  constructor(env: Pick<Env, 'disk'>, fileSystem: FileSystem, { inputs, onRename }: FileHooks) {
    this.env = env;
    this.fileSystem = fileSystem;
    this.cwd = fileSystem.home;
    this.inputs = new Map([...inputs].map(([file, load]) => [this.resolve(file), load]));
    this.onRename = onRename;
  }

  /** Returns the absolute form of a path. */
  resolve(file: string): string {
    return resolvePath(this.cwd, file);
  }

  /** @throws FileError if the path is not a directory */
  changeDirectory(directory: string): void {
    if (!this.fileSystem.get(this.resolve(directory)).isDirectory) throw new FileError('ENOTDIR');
    this.cwd = this.resolve(directory);
  }

  /**
   * Executes a function of Node's `fs` module, with the arguments that Go passes to it.
   * @returns the result, or a promise of it if an input file must be loaded first
   * @throws FileError
   */
  call(name: string, args: readonly unknown[], nowMs: number = 0): unknown {
    this.nowMs = nowMs;
    if (IGNORED_CALLS.includes(name)) return undefined;
    const [target, ...rest] = args;
    return typeof target === 'number'
      ? this.callOnDescriptor(name, target, rest)
      : this.callOnPath(name, this.resolve(String(target)), rest[0]);
  }

  /** Copies the changes to the simulated disk. Call it at the end of each event. */
  flush(): void {
    this.fileSystem.flush(this.env.disk);
  }

  private callOnPath(name: string, file: string, argument: unknown): unknown {
    const { fileSystem } = this;
    switch (name) {
      case 'open':
        if (LOG_DEVICES.includes(file)) return LOG_FD;
        return this.withInput(file, (input) => this.open(file, Number(argument), input));
      case 'stat':
      case 'lstat':
        return this.withInput(file, (input) => statsOf(input ?? fileSystem.get(file)));
      case 'readdir':
        return this.list(file);
      case 'mkdir':
        return void fileSystem.link(file, fileSystem.newInode(true, this.nowMs));
      case 'link':
        if (fileSystem.get(file).isDirectory) throw new FileError('EPERM');
        return void fileSystem.link(this.resolve(String(argument)), fileSystem.get(file));
      case 'unlink':
        return fileSystem.removeFile(file);
      case 'rmdir':
        return fileSystem.removeDirectory(file);
      case 'rename':
        fileSystem.rename(file, this.resolve(String(argument)));
        return this.onRename?.(this.resolve(String(argument)));
      case 'truncate':
        return this.truncate(fileSystem.get(file), Number(argument));
      default:
        throw new FileError('ENOSYS');
    }
  }

  private callOnDescriptor(name: string, fd: number, args: readonly unknown[]): unknown {
    if (fd === LOG_FD && name === 'close') return undefined;
    const file = this.openFiles.get(fd);
    if (file === undefined) throw new FileError('EBADF');
    // The position is null unless the program has called Seek, ReadAt or WriteAt.
    const [buffer, , length, position] = args as [Uint8Array, 0, number, number | null];
    switch (name) {
      case 'close':
        return void this.openFiles.delete(fd);
      case 'fstat':
        return statsOf(file.inode);
      case 'read':
        return this.read(file, buffer.subarray(0, length), position);
      case 'write':
        return this.write(file, buffer.subarray(0, length), position);
      case 'ftruncate':
        if (!isWritable(file.flags)) throw new FileError('EINVAL');
        return this.truncate(file.inode, Number(args[0]));
      default:
        throw new FileError('ENOSYS');
    }
  }

  /**
   * Calls `use` with the inode of an input file once it is loaded. For any other path, calls `use`
   * immediately with undefined.
   */
  private withInput<T>(file: string, use: (input: Inode | undefined) => T): T | Promise<T> {
    const load = this.inputs.get(file);
    if (load === undefined) return use(undefined);
    return load().then((text) => {
      const inode = this.fileSystem.newInode(false, this.nowMs);
      inode.write(Buffer.from(text), 0);
      return use(inode);
    });
  }

  private open(file: string, flags: number, input: Inode | undefined): number {
    this.openFiles.set(this.nextFd, {
      inode: input ?? this.openInode(file, flags),
      flags,
      offset: 0,
    });
    return this.nextFd++;
  }

  private openInode(file: string, flags: number): Inode {
    const { fileSystem } = this;
    const has = (flag: keyof typeof OPEN_FLAGS): boolean => (flags & OPEN_FLAGS[flag]) !== 0;
    if (has('O_CREAT') && (has('O_EXCL') || fileSystem.find(file) === undefined)) {
      return fileSystem.link(file, fileSystem.newInode(false, this.nowMs));
    }
    const inode = fileSystem.get(file);
    if (inode.isDirectory && isWritable(flags)) throw new FileError('EISDIR');
    if (!inode.isDirectory && has('O_DIRECTORY')) throw new FileError('ENOTDIR');
    if (has('O_TRUNC')) this.truncate(inode, 0);
    return inode;
  }

  private list(directory: string): string[] {
    const inputs = [...this.inputs.keys()].filter((file) => dirname(file) === directory);
    return [...this.fileSystem.list(directory), ...inputs.map((file) => basename(file))];
  }

  private read(file: OpenFile, into: Uint8Array, position: number | null): number {
    if ((file.flags & OPEN_FLAGS.O_WRONLY) !== 0) throw new FileError('EBADF');
    if (file.inode.isDirectory) throw new FileError('EISDIR');
    const start = position ?? file.offset;
    const bytes = file.inode.content.subarray(start, start + into.length);
    into.set(bytes);
    if (position === null) file.offset += bytes.length;
    return bytes.length;
  }

  private write(file: OpenFile, bytes: Uint8Array, position: number | null): number {
    const { inode, flags } = file;
    if (!isWritable(flags)) throw new FileError('EBADF');
    const start = (flags & OPEN_FLAGS.O_APPEND) === 0 ? (position ?? file.offset) : inode.size;
    inode.write(bytes, start);
    this.fileSystem.markModified(inode, this.nowMs);
    if (position === null) file.offset = start + bytes.length;
    return bytes.length;
  }

  private truncate(inode: Inode, size: number): void {
    if (inode.isDirectory) throw new FileError('EISDIR');
    if (size < 0) throw new FileError('EINVAL');
    inode.resize(size);
    this.fileSystem.markModified(inode, this.nowMs);
  }
}

function isWritable(flags: number): boolean {
  return (flags & (OPEN_FLAGS.O_WRONLY | OPEN_FLAGS.O_RDWR)) !== 0;
}

/** Returns the fields of Node's `fs.Stats` that Go reads. */
function statsOf({ id, isDirectory, size, modifiedMs }: Inode): object {
  return {
    mode: isDirectory ? DIRECTORY_MODE : FILE_MODE,
    ino: id,
    size,
    blksize: 4096,
    blocks: Math.ceil(size / 512),
    atimeMs: modifiedMs,
    mtimeMs: modifiedMs,
    ctimeMs: modifiedMs,
    dev: 0,
    rdev: 0,
    uid: 0,
    gid: 0,
    nlink: 1,
    isDirectory: () => isDirectory,
  };
}
