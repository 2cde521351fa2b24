import { NEVER } from '../../history/timeline.ts';
import {
  type Claims,
  FOUND_NO_KEY,
  IMPOSSIBLE,
  MAY_WRITE,
  REFUSED,
  SAW,
  UNREACHABLE,
  UNSURE,
  type VersionedKvPart,
  WROTE,
} from './claims.ts';
import { START } from './frontier.ts';
import type { Spans } from './spans.ts';

/** Marks the absence of an operation. */
export const NONE: number = -1;

/**
 * The operations on one key, indexed by version. The table has no row for a version that is too
 * high to be reached, so its size depends on the number of operations and not on the version
 * numbers in them.
 */
export interface VersionTable {
  readonly part: VersionedKvPart;
  readonly claims: Claims;
  /** The highest version that the key must have reached, according to the operations' results. */
  readonly required: number;
  /** For each version, the put that specified it and returned OK, or {@link NONE}. */
  readonly writer: Int32Array;
  /** For each version, the earliest-called get that observed it, or {@link NONE}. */
  readonly reader: Int32Array;
  /**
   * For each version of the key, the time by which it must have been created, because a get that
   * observed it had returned. `VersionSummary` describes this field and the next two.
   */
  readonly seenBy: Int32Array;
  readonly keptUntil: Int32Array;
  readonly leftBy: Int32Array;
  /**
   * `puts` holds the puts that did not return OK, sorted by version and then by call time. Those
   * that specified version v start at `puts[firstPut[v]]`.
   */
  readonly firstPut: Int32Array;
  readonly puts: Int32Array;
}

/**
 * Two operations that contradict each other in any order. If one operation is impossible on its
 * own, such as a read of a version that cannot exist, both fields hold that operation.
 */
export interface Contradiction {
  readonly earlier: number;
  readonly later: number;
}

type Draft = { -readonly [K in keyof VersionTable]: VersionTable[K] };

/**
 * Indexes a key's operations by version. If two operations contradict each other regardless of
 * timing, returns the first such pair instead.
 */
export function buildVersionTable(
  part: VersionedKvPart,
  claims: Claims,
): VersionTable | Contradiction {
  const { operationCount, entries } = part.timeline;
  // With n operations, a key can reach versions 0 to n. Add one more row as a sentinel.
  const rows = operationCount + 2;
  const table: Draft = {
    part,
    claims,
    required: 0,
    writer: new Int32Array(rows).fill(NONE),
    reader: new Int32Array(rows).fill(NONE),
    seenBy: new Int32Array(rows).fill(NEVER),
    keptUntil: new Int32Array(rows).fill(START),
    leftBy: new Int32Array(rows).fill(NEVER),
    ...groupPuts(part, claims),
  };
  for (const entry of entries) {
    if (entry >= operationCount) continue;
    const other = take(table, entry);
    if (other !== NONE) return { earlier: other, later: entry };
  }
  return table;
}

/**
 * Records one operation in the table of versions. Returns the index of an already recorded
 * operation that contradicts it, or {@link NONE}.
 */
function take(table: Draft, operation: number): number {
  const { part, claims, writer, reader, seenBy, keptUntil, leftBy } = table;
  const { value } = claims;
  const claim = claims.claim[operation]!;
  const version = claims.version[operation]!;
  const call = part.timeline.callAt[operation]!;
  const last = part.timeline.returnAt[operation]! - 1;
  if (claim === SAW) {
    if (version === UNREACHABLE) return operation;
    if (last < seenBy[version]!) seenBy[version] = last;
    if (call > keptUntil[version]!) keptUntil[version] = call;
    if (version > table.required) table.required = version;
    const put = version === 0 ? NONE : writer[version - 1]!;
    if (put !== NONE && value[put] !== value[operation]) return put;
    if (reader[version] === NONE) reader[version] = operation;
    else if (value[reader[version]!] !== value[operation]) return reader[version]!;
  } else if (claim === WROTE) {
    if (version === UNREACHABLE) return operation;
    if (writer[version] !== NONE) return writer[version]!;
    const get = reader[version + 1]!;
    if (get !== NONE && value[get] !== value[operation]) return get;
    writer[version] = operation;
    if (version >= table.required) table.required = version + 1;
  } else if (claim === REFUSED && claims.flavour === 'strict') {
    // ErrVersion shows that the key existed, so the key had left version 0 when this put returned.
    // If the put specified version 1, the key had left version 1 too, or the put would have
    // succeeded.
    if (last < leftBy[0]!) leftBy[0] = last;
    if (version === 1 && last < leftBy[1]!) leftBy[1] = last;
    table.required = Math.max(table.required, version === 1 ? 2 : 1);
  } else if (claim === FOUND_NO_KEY) {
    if (call > keptUntil[0]!) keptUntil[0] = call;
  } else if (claim === IMPOSSIBLE) {
    return operation;
  }
  return NONE;
}

/** Groups the puts that are not known to have written, by version and then in call order. */
function groupPuts(
  { timeline: { entries, operationCount } }: VersionedKvPart,
  { claim, version }: Claims,
): Pick<VersionTable, 'firstPut' | 'puts'> {
  const isGrouped = (operation: number): boolean => {
    const claimed = claim[operation]!;
    const ineffective = claimed === REFUSED || claimed === UNSURE || claimed === MAY_WRITE;
    return ineffective && version[operation] !== UNREACHABLE;
  };
  const firstPut = new Int32Array(operationCount + 3);
  let count = 0;
  for (let operation = 0; operation < operationCount; operation++) {
    if (!isGrouped(operation)) continue;
    firstPut[version[operation]! + 2]!++;
    count++;
  }
  for (let row = 2; row < firstPut.length; row++) firstPut[row]! += firstPut[row - 1]!;
  const puts = new Int32Array(count);
  // Fill `puts` with a counting sort by version. During the loop, `firstPut[v + 1]` is the next
  // free index for a put at version v. After the loop, it is the index of the first put at version
  // v + 1.
  for (const entry of entries) {
    if (entry < operationCount && isGrouped(entry)) puts[firstPut[version[entry]! + 1]!++] = entry;
  }
  return { firstPut, puts };
}

/** Appends to `writers` the time ranges of the puts that may have created `version + 1`. */
export function addWriters(table: VersionTable, version: number, writers: Spans): void {
  const { callAt, returnAt } = table.part.timeline;
  forEachWriter(table, version, (put) => writers.push(callAt[put]!, returnAt[put]! - 1));
}

/** Visits, in call order, the puts that may have created `version + 1`. */
export function forEachWriter(
  { claims, writer, reader, firstPut, puts }: VersionTable,
  version: number,
  visit: (put: number) => void,
): void {
  if (writer[version] !== NONE) {
    visit(writer[version]!);
    return;
  }
  const get = reader[version + 1]!;
  for (let at = firstPut[version]!; at < firstPut[version + 1]!; at++) {
    const put = puts[at]!;
    if (claims.claim[put] === REFUSED) continue;
    if (get === NONE || claims.value[get] === claims.value[put]) visit(put);
  }
}

/**
 * Collects the time ranges of the completed puts that specified `version` and were, or may have
 * been, rejected. See `VersionSummary.refusals`.
 */
export function addRefusals(
  { part, claims, firstPut, puts }: VersionTable,
  version: number,
  refusals: Spans,
): void {
  const { callAt, returnAt } = part.timeline;
  for (let at = firstPut[version]!; at < firstPut[version + 1]!; at++) {
    const put = puts[at]!;
    if (claims.claim[put] !== MAY_WRITE) refusals.push(callAt[put]!, returnAt[put]! - 1);
  }
}
