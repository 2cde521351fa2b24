import { DamagedState, seal, unseal } from './record.ts';

const FOLDER = 'raft/';

/** Name of the base file, which holds the most recently written whole state. */
export const BASE: string = `${FOLDER}state`;

/** Temporary name of a file while it is being written. */
export const UNFINISHED: string = `${FOLDER}unfinished`;

/**
 * The content of the base file, which holds a full copy of Raft's persistent state. Later changes
 * are stored in numbered incremental files.
 */
export interface Base {
  readonly state: string;
  readonly snapshot?: string;
  /** Number of the first incremental file written after the base. Lower numbers are obsolete. */
  readonly first: number;
}

/** A server's state files: the base file, and one incremental file per later change. */
interface StateFiles {
  readonly base: Base;
  /** The contents of the incremental files written after the base, in order. */
  readonly additions: readonly string[];
  /** Number of the oldest incremental file on disk, which may be obsolete. */
  readonly oldest: number;
}

/** The disk operations needed to read the state files. */
interface ReadableDisk {
  list(): readonly string[];
  read(file: string): unknown;
}

/**
 * Reads a server's state files. An unfinished file is ignored, because it was never acknowledged.
 * @throws DamagedState if a file is corrupt or missing
 */
export function readStateFiles(disk: ReadableDisk): StateFiles {
  const numbers = disk
    .list()
    .filter((file) => file.startsWith(FOLDER) && file !== BASE)
    .map((file) => Number(file.slice(FOLDER.length)))
    .filter(Number.isInteger)
    .toSorted((a, b) => a - b);
  const base = readBase(disk.read(BASE));
  const current = numbers.filter((number) => number >= base.first);
  const additions = current.map((number, place) => {
    const file = fileOf(number);
    if (number !== base.first + place) throw new DamagedState(file, 'the one before it is missing');
    return readSealed(file, disk.read(file));
  });
  // Obsolete files can remain if the server crashed before removing them.
  return { base, additions, oldest: numbers[0] ?? base.first };
}

/**
 * Returns the size of the state on a disk in ASCII bytes, excluding the snapshot.
 * @throws DamagedState if a file is corrupt or missing
 */
export function stateSizeOn(disk: ReadableDisk): number {
  const { base, additions } = readStateFiles(disk);
  return additions.reduce((sum, text) => sum + text.length, base.state.length);
}

/**
 * Returns the snapshot on a disk without verifying it, which is left to the server. Returns
 * undefined if there is no snapshot or the base file cannot be parsed.
 */
export function snapshotOn(disk: Pick<ReadableDisk, 'read'>): string | undefined {
  const content = disk.read(BASE);
  if (content === undefined) return undefined;
  try {
    const { snapshot } = JSON.parse(String(content).replace(/^\S* /, '')) as Partial<Base>;
    return snapshot;
  } catch {
    return undefined;
  }
}

/**
 * Reads a file back to verify a write, before the files that it replaces are removed. This is the
 * last chance to detect a stale read or a misdirected write.
 * @throws DamagedState if the file does not hold `content`
 */
export function readBack(disk: Pick<ReadableDisk, 'read'>, file: string, content: string): void {
  if (disk.read(file) === content) return;
  throw new DamagedState(file, 'it does not hold what has just been written');
}

/** Returns the name of the incremental file with the given number. */
export function fileOf(addition: number): string {
  return FOLDER + addition;
}

/** Encodes the base file, with its checksum. */
export function baseContent(base: Base): string {
  return seal(JSON.stringify(base), BASE);
}

/** Encodes an incremental file, with its checksum. */
export function additionContent(file: string, text: string): string {
  return seal(text, file);
}

function readBase(content: unknown): Base {
  if (content === undefined) return { state: '', first: 0 };
  return JSON.parse(readSealed(BASE, content)) as Base;
}

function readSealed(file: string, content: unknown): string {
  const text = unseal(String(content), file);
  if (text === undefined) throw new DamagedState(file, 'it does not match its checksum');
  return text;
}
