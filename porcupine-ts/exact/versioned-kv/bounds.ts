import { NEVER } from '../../history/timeline.ts';
import { FOUND_NO_KEY, REFUSED, SAW, UNREACHABLE, WROTE } from './claims.ts';
import { START } from './frontier.ts';
import { forEachWriter, NONE, type VersionTable } from './version-table.ts';

/**
 * For each version of a key, the earliest and the latest time at which it can have been created.
 *
 * Versions are created in order, so a bound on one version also bounds its neighbours. These bounds
 * ignore most rejected puts. A rejection does not show whether the put's version was too old or too
 * new, so it gives neither a lower nor an upper bound.
 */
export interface Bounds {
  /**
   * For each version, the earliest time of its creation, or {@link NEVER} if no put can have
   * created it.
   */
  readonly earliest: Int32Array;
  /**
   * For each version, the operation whose call time is the lower bound `earliest`. It is either a
   * get that still observed a lower version, or a put that may have created the version.
   */
  readonly earliestBy: Int32Array;
  /**
   * For each version, the latest time of its creation, or {@link NEVER} if nothing shows that it
   * existed.
   */
  readonly latest: Int32Array;
  /**
   * For each version v, the operation whose return time is the upper bound `latest[v]`. That
   * operation observed or wrote version v or higher, so v existed when it returned. If several puts
   * may have written a version, the bound comes from the one that returned last.
   */
  readonly latestBy: Int32Array;
}

/** Computes the earliest and the latest possible creation time of each version of a key. */
export function boundVersions(table: VersionTable): Bounds {
  const rows = table.writer.length;
  const bounds: Bounds = {
    earliest: new Int32Array(rows).fill(START),
    earliestBy: new Int32Array(rows).fill(NONE),
    latest: new Int32Array(rows).fill(NEVER),
    latestBy: new Int32Array(rows).fill(NONE),
  };
  boundByClaims(table, bounds);
  boundByWriters(table, bounds);
  inherit(bounds);
  return bounds;
}

function boundByClaims({ part, claims }: VersionTable, bounds: Bounds): void {
  const { callAt, returnAt, operationCount } = part.timeline;
  const atLeast = (version: number, operation: number): void => {
    if (callAt[operation]! <= bounds.earliest[version]!) return;
    bounds.earliest[version] = callAt[operation]!;
    bounds.earliestBy[version] = operation;
  };
  const atMost = (version: number, operation: number): void => {
    if (returnAt[operation]! - 1 >= bounds.latest[version]!) return;
    bounds.latest[version] = returnAt[operation]! - 1;
    bounds.latestBy[version] = operation;
  };
  for (let operation = 0; operation < operationCount; operation++) {
    const claim = claims.claim[operation]!;
    const version = claims.version[operation]!;
    if (claim === SAW && version !== UNREACHABLE) {
      atLeast(version + 1, operation);
      atMost(version, operation);
    } else if (claim === WROTE && version !== UNREACHABLE) {
      atMost(version + 1, operation);
    } else if (claim === FOUND_NO_KEY) {
      atLeast(1, operation);
    } else if (claim === REFUSED && claims.flavour === 'strict') {
      atMost(1, operation);
    }
  }
}

/**
 * Narrows each version's creation time to the range from the first call to the last return of the
 * puts that may have created it.
 */
function boundByWriters(table: VersionTable, bounds: Bounds): void {
  const { callAt, returnAt } = table.part.timeline;
  const { earliest, earliestBy, latest, latestBy } = bounds;
  for (let version = 1; version < earliest.length; version++) {
    let first = NONE;
    let last = NONE;
    forEachWriter(table, version - 1, (put) => {
      if (first === NONE) first = put;
      if (last === NONE || returnAt[put]! > returnAt[last]!) last = put;
    });
    const call = first === NONE ? NEVER : callAt[first]!;
    if (call > earliest[version]!) {
      earliest[version] = call;
      earliestBy[version] = first;
    }
    if (last === NONE || version > table.required) continue;
    if (returnAt[last]! - 1 < latest[version]! && returnAt[last] !== NEVER) {
      latest[version] = returnAt[last]! - 1;
      latestBy[version] = last;
    }
  }
}

function inherit({ earliest, earliestBy, latest, latestBy }: Bounds): void {
  for (let version = 1; version < earliest.length; version++) {
    if (earliest[version - 1]! <= earliest[version]!) continue;
    earliest[version] = earliest[version - 1]!;
    earliestBy[version] = earliestBy[version - 1]!;
  }
  for (let version = latest.length - 2; version > 0; version--) {
    if (latest[version + 1]! >= latest[version]!) continue;
    latest[version] = latest[version + 1]!;
    latestBy[version] = latestBy[version + 1]!;
  }
}
