import { hashString } from '../kernel/digest.ts';
import { hashContent, joined, type Content } from './content.ts';

/** A file's content, and the version of the operation that last changed it. */
export interface FileState {
  readonly content: Content;
  readonly version: number;
}

export type Files = Map<string, FileState>;

export type OperationKind = 'write' | 'append' | 'rename' | 'remove';

/**
 * One change to a disk: a write, append, rename or removal. All four use this one class, because V8
 * is faster when objects have the same fields.
 */
export class Operation {
  readonly kind: OperationKind;
  readonly file: string;
  /**
   * The data to write or append. For a rename, the content that the new file gets if a crash has
   * lost the source file's data.
   */
  readonly content: Content;
  /** The new name for a rename. Equal to `file` for all other kinds. */
  readonly to: string;
  /** Sequence number of the operation on its disk, starting at 1. */
  readonly version: number;
  /** The node that requested the operation. */
  readonly writer: string;
  /** File offset at which `content` starts. For an append, this is the previous file length. */
  readonly offset: number;

  constructor(
    kind: OperationKind,
    file: string,
    content: Content,
    to: string,
    version: number,
    writer: string,
    offset: number = 0,
  ) {
    this.kind = kind;
    this.file = file;
    this.content = content;
    this.to = to;
    this.version = version;
    this.writer = writer;
    this.offset = offset;
  }

  /** Returns a copy of this operation with different content or a different target file. */
  with({ content = this.content, file = this.file }: Partial<Operation>): Operation {
    const { kind, version, writer, offset } = this;
    return new Operation(kind, file, content, file, version, writer, offset);
  }

  /** True for writes and appends, false for directory operations. */
  get isDataWrite(): boolean {
    return this.kind === 'write' || this.kind === 'append';
  }

  /** Returns true if the operation touches one of `names`. Operations on disjoint names commute. */
  concerns(names: ReadonlySet<string>): boolean {
    return names.has(this.file) || names.has(this.to);
  }

  /**
   * Hashes the operation for the run's digest. Swapping the name and the content changes the hash.
   */
  hash(): number {
    const { kind, file, content, to } = this;
    const name = hashString(file);
    if (kind === 'remove') return name;
    return (
      Math.imul(name, 0x9e3779b1) ^ (kind === 'rename' ? hashString(to) : hashContent(content))
    );
  }
}

/** Applies an operation to a set of files. */
export function apply(files: Files, op: Operation): void {
  const { kind, file, content, to, version } = op;
  if (kind === 'write') {
    files.set(file, { content, version });
    return;
  }
  const there = files.get(file)?.content;
  if (kind === 'append') {
    files.set(file, { content: there === undefined ? content : joined(there, content), version });
    return;
  }
  files.delete(file);
  if (kind === 'rename') files.set(to, { content: there ?? content, version });
}
