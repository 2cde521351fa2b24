import { asciiBytes } from '../../sim/index.ts';
import type { StoredEntry } from './stored-entry.ts';

/**
 * One change to the persistent state. The state is stored as one record per line, in the form
 * `<checksum> <record as JSON>`, so that corruption is detected. Replaying the records in order
 * rebuilds the state.
 */
export interface StateRecord {
  /** The current term, and the vote in it. */
  readonly v?: readonly [currentTerm: number, votedFor: number | null] | undefined;
  /** Log entries that replace everything from index `from` onwards. */
  readonly l?: readonly [from: number, entries: readonly StoredEntry[]] | undefined;
  /** The last entry that the snapshot covers. */
  readonly s?: readonly [snapshotIndex: number, snapshotTerm: number];
}

/** Thrown when a state file is corrupt or incomplete. The server must not start from it. */
export class DamagedState extends Error {
  override readonly name = 'DamagedState';
  readonly file: string;

  /** Also recognizes the errors of another checkout's lab, which has its own copy of this class. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    return value instanceof Error && value.name === 'DamagedState';
  }

  constructor(file: string, problem: string) {
    super(`${file}: ${problem}; the server does not start from a damaged state`);
    this.file = file;
  }
}

/**
 * Encodes a record as one line with a newline. It is pure ASCII, so its length is its size in
 * bytes.
 */
export function writeRecord(record: StateRecord): string {
  const text = toJson(record);
  return `${seal(ALL_ASCII.test(text) ? text : text.replace(NOT_ASCII, escape))}\n`;
}

/** Equals `JSON.stringify`, but is faster for the usual record, which adds a single entry. */
function toJson(record: StateRecord): string {
  const { v, l, s } = record;
  if (v !== undefined || s !== undefined || l?.[1].length !== 1) return JSON.stringify(record);
  const entry = l[1][0]!;
  if (entry[2] === true) return JSON.stringify(record);
  // A corrupted message can put any value in place of a number.
  if (!Number.isFinite(l[0]) || !Number.isFinite(entry[0])) return JSON.stringify(record);
  return `{"l":[${l[0]},[[${entry[0]},${JSON.stringify(entry[1]) ?? 'null'}]]]}`;
}

/**
 * Parses and verifies the records in a string.
 * @param file name of the file, for error messages
 * @throws DamagedState if a record is incomplete or fails its checksum
 */
export function readRecords(file: string, text: string): StateRecord[] {
  const lines = text.split('\n');
  if (lines.pop() !== '') throw new DamagedState(file, 'its last record is incomplete');
  return lines.map((line, number) => {
    const body = unseal(line);
    if (body === undefined) {
      throw new DamagedState(file, `record ${number + 1} does not match its checksum`);
    }
    return JSON.parse(body) as StateRecord;
  });
}

/**
 * Prefixes a string with its checksum.
 * @param place the file name to include in the checksum, so that a misdirected write is detected
 */
export function seal(text: string, place: string = ''): string {
  return `${checksum(place, text)} ${text}`;
}

/** Verifies and removes the checksum. Returns undefined if it does not match. */
export function unseal(sealed: string, place: string = ''): string | undefined {
  const text = sealed.slice(CHECKSUM_LENGTH + 1);
  return sealed.startsWith(`${checksum(place, text)} `) ? text : undefined;
}

/**
 * Matches strings that need no escaping. Testing for this common case first is faster than a
 * `replace` that finds nothing.
 */
const ALL_ASCII = /^[\0-\x7f]*$/;
const NOT_ASCII = /[^\0-\x7f]/g;

function escape(unit: string): string {
  return `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

const CHECKSUM_LENGTH = 8;

/**
 * Returns the CRC-32 (IEEE 802.3) of the code units of two concatenated strings, as 8 hex digits.
 */
export function checksum(text: string, andText: string = ''): string {
  return hex(~crcAfter(crcAfter(-1, text), andText));
}

/**
 * Updates a CRC four bytes at a time ("slicing by 4", Kounavis and Berry 2005). Speed matters,
 * because every state change is checksummed twice.
 */
function crcAfter(before: number, text: string): number {
  const { length } = text;
  let crc = before;
  let at = 0;
  const bytes = asciiBytes(text);
  if (bytes !== undefined) {
    for (; at + 4 <= length; at += 4) crc = afterFour(crc ^ bytes.getInt32(at, true));
  }
  for (; at + 4 <= length; at += 4) {
    const a = text.charCodeAt(at);
    const b = text.charCodeAt(at + 1);
    const c = text.charCodeAt(at + 2);
    const d = text.charCodeAt(at + 3);
    if ((a | b | c | d) > 0xff) break;
    crc = afterFour(crc ^ (a | (b << 8) | (c << 16) | (d << 24)));
  }
  // Code units above 0xff count as two bytes.
  for (; at + 2 <= length; at += 2) {
    const a = text.charCodeAt(at);
    const b = text.charCodeAt(at + 1);
    if (a <= 0xff || b <= 0xff) break;
    crc = afterFour(crc ^ (a | (b << 16)));
  }
  for (; at < length; at++) {
    const unit = text.charCodeAt(at);
    crc = (crc >>> 8) ^ CRC_TABLES[(crc ^ unit) & 0xff]!;
    if (unit > 0xff) crc = (crc >>> 8) ^ CRC_TABLES[(crc ^ (unit >>> 8)) & 0xff]!;
  }
  return crc;
}

function afterFour(crc: number): number {
  return (
    CRC_TABLES[0x300 + (crc & 0xff)]! ^
    CRC_TABLES[0x200 + ((crc >>> 8) & 0xff)]! ^
    CRC_TABLES[0x100 + ((crc >>> 16) & 0xff)]! ^
    CRC_TABLES[crc >>> 24]!
  );
}

/** Formats 32 bits as hex by table lookup. `toString(16)` would double the cost of a record. */
function hex(word: number): string {
  const high = HEX[word >>> 24]! + HEX[(word >>> 16) & 0xff]!;
  return high + HEX[(word >>> 8) & 0xff]! + HEX[word & 0xff]!;
}

const HEX = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));

/** Four 256-entry CRC tables, for a byte that is followed by 0, 1, 2 or 3 more bytes. */
const CRC_TABLES = crcTables();

function crcTables(): Int32Array {
  const tables = new Int32Array(4 * 256);
  for (let byte = 0; byte < 256; byte++) {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc & 1) === 1 ? (crc >>> 1) ^ 0xedb88320 : crc >>> 1;
    tables[byte] = crc;
  }
  for (let at = 256; at < tables.length; at++) {
    const shorter = tables[at - 256]!;
    tables[at] = (shorter >>> 8) ^ tables[shorter & 0xff]!;
  }
  return tables;
}
