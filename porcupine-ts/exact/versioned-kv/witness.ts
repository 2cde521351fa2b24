import { NEVER } from '../../history/timeline.ts';
import { FOUND_NO_KEY, MAY_WRITE, REFUSED, SAW, UNREACHABLE, UNSURE } from './claims.ts';
import { START } from './frontier.ts';
import type { Frontiers, Sweep } from './sweep.ts';
import { forEachWriter, NONE, type VersionTable } from './version-table.ts';

/** When each version was created, and by which put. */
interface Creations {
  /** For each version of the key, starting with version 0, the time at which it was created. */
  readonly gap: Int32Array;
  /** The put that created each version, or {@link NONE} for version 0. */
  readonly put: Int32Array;
}

/** The position of each operation in the linearization. */
interface Places {
  /** For each operation, a time at which it can take effect with its recorded result. */
  readonly gap: Int32Array;
  /**
   * The primary sort key of each operation: 2v for the put that created version v, 2v + 1 for other
   * operations that took effect at version v, and {@link NONE} for omitted operations.
   */
  readonly rank: Int32Array;
}

/**
 * Builds a linearization, once `sweepVersions` has found that every version can be created.
 *
 * Each operation is assigned a version and a time within that version's lifetime. The operations
 * are sorted by version and then by time, with the put that created a version first. That order
 * respects real time.
 */
export function linearize(table: VersionTable, sweep: Sweep): Int32Array {
  const { entries } = table.part.timeline;
  const creations = chooseCreations(table, sweep);
  const { gap, rank } = placeOperations(table, creations, entries.length);
  const all = new Int32Array(rank.length);
  let count = 0;
  for (let operation = 0; operation < rank.length; operation++) {
    if (rank[operation] !== NONE) all[count++] = operation;
  }
  const placed = all.subarray(0, count);
  const byGap = countingSort(placed, gap, entries.length);
  return countingSort(byGap, rank, 2 * creations.put.length);
}

/**
 * Chooses a creation time for each version. It works backwards from the last version, and takes the
 * earliest time that is consistent with the choice for the following version.
 */
function chooseCreations(table: VersionTable, sweep: Sweep): Creations {
  const { callAt, returnAt } = table.part.timeline;
  const gap = new Int32Array(sweep.version + 1).fill(START);
  const put = new Int32Array(sweep.version + 1).fill(NONE);
  let at = sweep.restingGap;
  for (let version = sweep.version; version > 0; version--) {
    gap[version] = at;
    forEachWriter(table, version - 1, (writer) => {
      if (callAt[writer]! <= at && at < returnAt[writer]!) put[version] = writer;
    });
    at = firstGapFrom(sweep.frontiers, version - 1, lastCallBefore(table, version - 1, at));
  }
  return { gap, put };
}

/**
 * Considers the puts that specified `version`, may have been rejected, and returned by the time
 * `at`. Returns the latest call time among them.
 */
function lastCallBefore(table: VersionTable, version: number, at: number): number {
  const { part, claims, firstPut, puts } = table;
  const { callAt, returnAt } = part.timeline;
  for (let index = firstPut[version + 1]! - 1; index >= firstPut[version]!; index--) {
    const put = puts[index]!;
    if (claims.claim[put] !== MAY_WRITE && returnAt[put]! <= at) return callAt[put]!;
  }
  return START;
}

function firstGapFrom({ first, lows, highs }: Frontiers, version: number, bound: number): number {
  let index = first[version]!;
  while (highs[index]! < bound) index++;
  return Math.max(lows[index]!, bound);
}

/** Returns, for each point in time, the latest version created by then. */
function versionsByGap(creationGap: Int32Array, gaps: number): Int32Array {
  const versionAt = new Int32Array(gaps);
  let version = 0;
  for (let gap = 0; gap < gaps; gap++) {
    while (version + 1 < creationGap.length && creationGap[version + 1]! <= gap) version++;
    versionAt[gap] = version;
  }
  return versionAt;
}

function placeOperations(table: VersionTable, creations: Creations, gaps: number): Places {
  const { returnAt, operationCount } = table.part.timeline;
  const gap = new Int32Array(operationCount);
  const rank = new Int32Array(operationCount).fill(NONE);
  const versionAt = versionsByGap(creations.gap, gaps);
  for (let operation = 0; operation < operationCount; operation++) {
    if (returnAt[operation] === NEVER) continue;
    gap[operation] = gapOf(table, creations.gap, operation);
    rank[operation] = 2 * versionDuring(table, versionAt[gap[operation]!]!, operation) + 1;
  }
  for (let version = 1; version < creations.put.length; version++) {
    const put = creations.put[version]!;
    gap[put] = creations.gap[version]!;
    rank[put] = 2 * version;
  }
  return { gap, rank };
}

/** Returns the earliest time at which an operation can have produced its result. */
function gapOf({ part, claims }: VersionTable, creationGap: Int32Array, operation: number): number {
  const call = part.timeline.callAt[operation]!;
  const claim = claims.claim[operation]!;
  const version = claims.version[operation]!;
  if (claim === SAW) return Math.max(call, creationGap[version]!);
  if (claim !== REFUSED && claim !== UNSURE) return call;
  // Find the lowest version that the key can have had when this put was rejected. In the
  // `versioned-kv` model, ErrVersion implies that the key existed, so the lowest version is 1. In
  // all other cases it is 0.
  const first = claim === REFUSED && claims.flavour === 'strict' ? 1 : 0;
  const before = Math.max(call, creationGap[first]!);
  if (version === UNREACHABLE || version >= creationGap.length) return before;
  if (version > first && before <= creationGap[version]!) return before;
  return Math.max(call, creationGap[version + 1]!);
}

/**
 * Returns the version that the key has when `operation` takes effect. `current` is the latest
 * version that has been created by the time chosen for the operation.
 */
function versionDuring({ claims }: VersionTable, current: number, operation: number): number {
  const claim = claims.claim[operation]!;
  const version = claims.version[operation]!;
  if (claim === SAW) return version;
  if (claim === FOUND_NO_KEY) return 0;
  const isRefusal = claim === REFUSED || claim === UNSURE;
  // A put cannot be rejected while the key has the version that the put specified. If that version
  // is created at the very instant chosen for the put, order the put just before the creation,
  // while the key still has the previous version.
  return isRefusal && current === version ? version - 1 : current;
}

/** Stably sorts items by their keys, which must be below `bound`. */
function countingSort(items: Int32Array, keys: Int32Array, bound: number): Int32Array {
  const starts = new Int32Array(bound + 1);
  for (const item of items) starts[keys[item]! + 1]!++;
  for (let key = 1; key <= bound; key++) starts[key]! += starts[key - 1]!;
  const sorted = new Int32Array(items.length);
  for (const item of items) sorted[starts[keys[item]!]!++] = item;
  return sorted;
}
