/** Decodes the text of a file or a message into data that a report can compare and format. */

/** Stands for content that is shown only by its size. */
export class Sized {
  readonly bytes: number;
  /** Tells contents of the same size apart. Undefined if the trace has only the size. */
  readonly content: string | undefined;

  constructor(bytes: number, content?: string) {
    this.bytes = bytes;
    this.content = content;
  }
}

/** Matches the checksums that may start a record on a disk, after a -1 for "no snapshot". */
const CHECKSUM = /^(-1 )?([\da-f]{8} )*(?=[[{]|$)/;

/** Matches binary data, also if its bytes have been moved to the range from U+0100 for the disk. */
const BINARY = /\0|[\u0100-\u01ff]{8}/;

export function isComposite(value: unknown): value is Readonly<Record<string, unknown>> {
  const isOpaque = value instanceof Sized || ArrayBuffer.isView(value);
  return typeof value === 'object' && value !== null && !isOpaque;
}

/** Decodes the text of a file. Lines become a list, and JSON becomes data, also inside strings. */
export function decoded(text: string): unknown {
  if (text.endsWith('\n') && !text.includes('\0'))
    return text.slice(0, -1).split('\n').map(decoded);
  const content = text.replace(CHECKSUM, '');
  if (content === '') return '';
  try {
    return JSON.parse(content, revived);
  } catch {
    // The persister's file may start with the length of a snapshot, and that snapshot.
    const [prefix = '', length] = /^(\d+) /.exec(text) ?? [];
    const end = prefix.length + Number(length);
    const [first = '', ...appended] = end > 0 ? text.slice(end).split('\n') : [];
    const state = CHECKSUM.test(first) ? decoded(first) : undefined;
    if (isComposite(state)) {
      const snapshot = decoded(text.slice(prefix.length, end));
      const isApart = Array.isArray(state) || 'snapshot' in state;
      const saved = isApart ? { state, snapshot } : { ...state, snapshot };
      // The first line keeps its form, so that an append changes nothing in it.
      return appended.length === 0 ? saved : [saved, ...appended.map(decoded)];
    }
    if (BINARY.test(text)) return new Sized(text.length, text);
    return text.includes('\n') ? text.split('\n').map(decoded) : text;
  }
}

function revived(_: string, part: unknown): unknown {
  if (typeof part === 'string')
    return /^([\da-f]{8} )?[[{]/.test(part) || BINARY.test(part) ? decoded(part) : part;
  // A Map is saved as a list of pairs.
  const isPair = (one: unknown): boolean =>
    Array.isArray(one) && one.length === 2 && typeof one[0] === 'string';
  if (!Array.isArray(part) || part.length === 0 || !part.every(isPair)) return part;
  const map = Object.fromEntries(part as [string, unknown][]);
  return Object.keys(map).length === part.length ? map : part;
}

/**
 * Returns true for a change with which the labs' persister only manages its numbered files, or
 * with which lab 1's storage remembers the origin of a committed file.
 * @param path the name of the file, and then the fields that lead to the change
 */
export function isHousekeeping(diskCall: string, [file, field]: readonly unknown[]): boolean {
  if (/^mr-.+\.from$/.test(String(file))) return true;
  if (diskCall === 'remove') return /^raft\/\d+$/.test(String(file));
  return field === 'first' && (file === 'raft/state' || file === 'raft/unfinished');
}

/**
 * Puts a record of the reference Raft's storage into words, such as `entry 2 (term 1)`. Returns
 * undefined for any other value.
 */
export function storageRecordText(file: unknown, value: unknown): string | undefined {
  if (!String(file).startsWith('raft/') || !isComposite(value)) return undefined;
  if (!Array.isArray(value) && Object.keys(value).length === 0)
    return 'a record without a vote or entries';
  const { v: vote, s: base, l: log, snapshot: _, ...rest } = value;
  const isPair = (one: unknown): one is [number, unknown] =>
    Array.isArray(one) && one.length === 2 && typeof one[0] === 'number';
  const fields = [vote, base, log].filter((one) => one !== undefined);
  if (Object.keys(rest).length > 0 || fields.length === 0 || !fields.every(isPair))
    return undefined;
  return [
    isPair(vote) && `term ${vote[0]}`,
    isPair(vote) && typeof vote[1] === 'number' && `a vote for server ${vote[1]}`,
    isPair(base) && base[0] > 0 && `a snapshot up to entry ${base[0]}`,
    isPair(log) && entriesText(log[0], [log[1]].flat()),
  ]
    .filter(Boolean)
    .join(' and ');
}

function entriesText(first: number, entries: readonly unknown[]): string {
  if (entries.length === 0) return `no entries after ${first - 1}`;
  const terms = [...new Set(entries.map((entry) => [entry].flat()[0]))];
  const range =
    entries.length === 1 ? `entry ${first}` : `entries ${first}..${first + entries.length - 1}`;
  return `${range} (term${terms.length > 1 ? 's' : ''} ${terms.join(' ')})`;
}
