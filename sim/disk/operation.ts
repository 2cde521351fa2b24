import { hashString } from '../kernel/digest.ts';
import { hashContent, joined, resized, withBytesAt, type Content } from './content.ts';

/** A file's content, and the version of the operation that last changed it. */
export interface FileState {
  readonly content: Content;
  readonly version: number;
  /** The only set of files that refers to the content's memory, and may change it in place. */
  readonly owner?: Files;
}

export type Files = Map<string, FileState>;

/**
 * A `write` empties its file and then fills it, so a crash can tear it. A `replace` has the same
 * effect, but is atomic. A `patch` overwrites bytes in place.
 */
export type OperationKind =
  | 'write'
  | 'replace'
  | 'append'
  | 'patch'
  | 'truncate'
  | 'rename'
  | 'remove';

/**
 * One change to a disk. All kinds use this one class, because V8 is faster when objects have the
 * same fields.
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
  /**
   * File offset at which `content` starts. This is the previous length of the file for an append,
   * and the new length for a truncation.
   */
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

  /** Returns a copy of this data write in which the given fields differ. */
  with(fields: Partial<Pick<Operation, 'kind' | 'file' | 'content' | 'offset'>>): Operation {
    const {
      kind = this.kind,
      file = this.file,
      content = this.content,
      offset = this.offset,
    } = fields;
    return new Operation(kind, file, content, file, this.version, this.writer, offset);
  }

  /** True if the result depends on the file's earlier content. */
  get isPartial(): boolean {
    return this.kind === 'append' || this.kind === 'patch' || this.kind === 'truncate';
  }

  /** True for changes of a file's content, false for directory operations. */
  get isDataWrite(): boolean {
    return this.kind !== 'rename' && this.kind !== 'remove';
  }

  /** Returns true if the operation touches one of `names`. Operations on disjoint names commute. */
  concerns(names: ReadonlySet<string>): boolean {
    return names.has(this.file) || names.has(this.to);
  }

  /**
   * Hashes the operation for the run's digest. Swapping the name and the content changes the hash.
   * @param contentHash replaces the hash of the content
   */
  hash(contentHash?: number): number {
    const { kind, file, content, to } = this;
    const name = hashString(file);
    if (kind === 'remove') return name;
    if (kind === 'truncate') return name ^ this.offset;
    return (
      Math.imul(name, 0x9e3779b1) ^
      (kind === 'rename' ? hashString(to) : (contentHash ?? hashContent(content)))
    );
  }
}

/**
 * Applies an operation to a set of files.
 * @param mayReuse false if other code may still refer to the files' present content
 */
export function apply(files: Files, op: Operation, mayReuse: boolean = true): void {
  const { kind, file, content, to, version } = op;
  if (kind === 'write' || kind === 'replace') {
    files.set(file, { content, version });
    return;
  }
  const state = files.get(file);
  const there = state?.content;
  if (kind === 'truncate') {
    files.set(file, { content: resized(there ?? content, op.offset), version });
    return;
  }
  if (op.isDataWrite && typeof there === 'object' && typeof content === 'object') {
    const at = kind === 'patch' ? op.offset : there.length;
    const changed = withBytesAt(there, content, at, mayReuse && state!.owner === files);
    files.set(file, { content: changed, version, owner: files });
    return;
  }
  if (kind === 'append' || kind === 'patch') {
    files.set(file, { content: there === undefined ? content : joined(there, content), version });
    return;
  }
  files.delete(file);
  if (kind === 'rename') files.set(to, { content: there ?? content, version });
}
