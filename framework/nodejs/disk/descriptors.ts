import { withBytesAt } from '../../../sim/index.ts';
import { perProcess } from '../runtime/current.ts';
import { OPEN_FLAGS } from './arguments.ts';
import { noteFaultedCall } from './faulted-calls.ts';
import {
  fileSystem,
  FileSystemError,
  NULL_DEVICE,
  type FileSystem,
  type Kind,
} from './file-system.ts';
import type { Inode } from './inodes.ts';

const { O_WRONLY, O_RDWR, O_CREAT, O_TRUNC, O_APPEND, O_EXCL, O_DSYNC, O_DIRECTORY } = OPEN_FLAGS;

/** Files are held in memory, without holes. */
const MAX_FILE_BYTES = 2 ** 30;

/** An open file or directory. It follows a rename, and keeps its content after a removal. */
export class OpenFile {
  path: string;
  readonly kind: Kind;
  readonly inode: Inode;
  private readonly files: FileSystem = fileSystem();
  private readonly flags: number;
  private position = 0;

  constructor(path: string, flags: number, mode?: number) {
    const { files } = this;
    this.path = path;
    this.flags = flags;
    const kind = flags & O_CREAT ? files.kindOf(path) : files.require(path);
    if (kind === undefined) files.requireParent(path);
    else if (flags & O_CREAT && flags & O_EXCL) throw new FileSystemError('EEXIST');
    else if (kind === 'directory' && this.isWritable) throw new FileSystemError('EISDIR');
    else if (kind === 'file' && flags & O_DIRECTORY) throw new FileSystemError('ENOTDIR');
    if (kind === undefined || flags & O_TRUNC) files.create(path);
    this.kind = kind ?? 'file';
    this.inode = files.inodes.at(path);
    if (kind === undefined) this.inode.mode = mode;
  }

  /** The content of a file that has been removed or replaced since it was opened. */
  get orphaned(): Buffer | undefined {
    return this.inode.orphaned;
  }

  get size(): number {
    return this.orphaned?.length ?? this.files.sizeOf(this.path);
  }

  private get isWritable(): boolean {
    return (this.flags & (O_WRONLY | O_RDWR)) !== 0;
  }

  /** Reads at `position`, or at the file's own position if that is undefined. */
  read(length: number, position?: number): Buffer {
    if (this.flags & O_WRONLY) throw new FileSystemError('EBADF');
    if (this.kind === 'directory') throw new FileSystemError('EISDIR');
    const from = position ?? this.position;
    const bytes =
      this.orphaned?.subarray(from, from + length) ?? this.files.read(this.path, from, length);
    if (position === undefined) this.position += bytes.length;
    return bytes;
  }

  /** Writes as the system call does, and returns the number of bytes that had room. */
  writeSome(data: Buffer, position?: number): number {
    const part = data.subarray(0, data.length >> 1);
    const isAtEnd = this.flags & O_APPEND || (position ?? this.position) >= this.size;
    const mayBeCut = part.length > 0 && isAtEnd && this.path !== NULL_DEVICE;
    if (mayBeCut && this.files.fillsWith(() => this.write(part, position))) {
      noteFaultedCall(`write of ${this.path} wrote ${part.length} of ${data.length} bytes`);
      return part.length;
    }
    this.write(data, position);
    return data.length;
  }

  write(data: Buffer, position?: number): void {
    if (!this.isWritable) throw new FileSystemError('EBADF');
    if (data.length === 0) return;
    const at = this.flags & O_APPEND ? this.size : (position ?? this.position);
    if (at + data.length > MAX_FILE_BYTES) throw new FileSystemError('EFBIG');
    if (this.orphaned === undefined) this.files.write(this.path, data, at);
    else this.inode.orphaned = Buffer.from(withBytesAt(this.orphaned, data, at, false).buffer);
    if (position === undefined) this.position = at + data.length;
    if (this.flags & O_DSYNC && !this.orphaned) this.files.syncNow(this.path);
  }

  truncate(length: number): void {
    if (!this.isWritable) throw new FileSystemError('EINVAL');
    if (length > MAX_FILE_BYTES) throw new FileSystemError('EFBIG');
    const content = Buffer.concat([this.content()], length);
    if (this.orphaned !== undefined) this.inode.orphaned = content;
    else if (length === 0) this.files.create(this.path);
    else this.files.resize(this.path, content);
  }

  private content(): Buffer {
    return this.orphaned ?? this.files.read(this.path);
  }
}

/** The lowest descriptor after the three standard streams. */
const FIRST_DESCRIPTOR = 3;

/** The open files of a process. */
class Descriptors {
  private readonly open = new Map<number, OpenFile>();

  add(file: OpenFile): number {
    let fd = FIRST_DESCRIPTOR;
    while (this.open.has(fd)) fd++;
    this.open.set(fd, file);
    return fd;
  }

  get(fd: number): OpenFile {
    const file = this.open.get(fd);
    if (file === undefined) throw new FileSystemError('EBADF');
    return file;
  }

  close(fd: number): void {
    if (!this.open.delete(fd)) throw new FileSystemError('EBADF');
  }

  /** Runs `work`, which removes or replaces `path`. Its open files keep the old content. */
  unlinking(path: string, work: () => void): void {
    const files = fileSystem();
    const users = [...this.open.values()].filter((file) => file.path === path && !file.orphaned);
    const content =
      users.length > 0 && files.kindOf(path) === 'file' ? files.read(path) : undefined;
    work();
    for (const file of users) file.inode.orphaned = content;
  }

  renamed(from: string, to: string): void {
    for (const file of this.open.values()) {
      const isMoved = !file.orphaned && `${file.path}/`.startsWith(`${from}/`);
      if (isMoved) file.path = to + file.path.slice(from.length);
    }
  }
}

export const descriptors: () => Descriptors = perProcess(() => new Descriptors());
