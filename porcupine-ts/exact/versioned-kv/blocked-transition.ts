import { calledAt, returnedAt } from '../../history/format-time.ts';
import type { Evidence } from '../../model/decision.ts';
import type { Bounds } from './bounds.ts';
import { MAY_WRITE, SAW, WROTE } from './claims.ts';
import { describeClaim, keyOf, describeInterval, claimOf, clientOf } from './phrases.ts';
import { noPlaceReason } from './reasons.ts';
import type { Sweep } from './sweep.ts';
import { forEachWriter, NONE, type VersionTable } from './version-table.ts';

/** Maximum number of operations that an explanation names. */
const MAX_EVIDENCE = 6;

/**
 * Explains a violation that is caused by a combination of rejected puts, and not by one pair of
 * operations. The explanation gives the highest version that the key can have reached, when that
 * version can have been created, and the operations that rule out every time for creating the next
 * version.
 */
export function blockedTransition(table: VersionTable, bounds: Bounds, sweep: Sweep): Evidence {
  const { version } = sweep;
  const claimAt = (index: number) => claimOf(table.part, table.claims, index);
  const created = creationPhrase(table, sweep);
  const named: number[] = [];
  const phrases = created === undefined ? [] : [created];
  const name = (index: number, phrase: (index: number) => string): void => {
    if (index === NONE || named.includes(index) || named.length === MAX_EVIDENCE) return;
    named.push(index);
    phrases.push(phrase(index));
  };
  const whole = (index: number): string =>
    `${describeClaim(claimAt(index))} (${describeInterval(claimAt(index))})`;
  for (const put of bindingRefusals(table, sweep, version)) name(put, whole);
  const writers = writersAt(table, version);
  if (writers.length === 0) phrases.push(`no other put can have written version ${version + 1}`);
  for (const put of writers.slice(0, 2)) {
    name(put, (index) => {
      const may = claimAt(index).claim === WROTE ? 'wrote' : 'may have written';
      return (
        `${clientOf(claimAt(index))} ${may} version ${version + 1} ` +
        `(${describeInterval(claimAt(index))})`
      );
    });
  }
  // Version `version + 1` cannot be created before `version` exists. The explanation therefore also
  // lists the rejected puts that limit when `version` itself was created.
  for (const put of version > 0 ? bindingRefusals(table, sweep, version - 1) : []) name(put, whole);
  name(bounds.earliestBy[version + 1]!, whole);
  name(bounds.latestBy[version + 1]!, whole);
  name(lastSeen(table, version), whole);
  name(bounds.earliestBy[version]!, whole);
  name(bounds.latestBy[version]!, whole);
  const [culprit] = named;
  const key = keyOf(claimAt(culprit!));
  return { ...noPlaceReason(key, version + 1, phrases), culprit: culprit!, operations: named };
}

/**
 * Returns a phrase like `version 7 was created between time 100 and time 105`, or undefined for
 * version 0.
 */
function creationPhrase({ part }: VersionTable, sweep: Sweep): string | undefined {
  const { version, frontiers } = sweep;
  if (version === 0) return undefined;
  const { entries } = part.timeline;
  const stampAt = (position: number): string => {
    const entry = entries[position]!;
    const count = part.operations.length;
    return entry < count
      ? calledAt(part.operations.at(entry)!)
      : returnedAt(part.operations.at(entry - count)!);
  };
  const low = stampAt(frontiers.lows[frontiers.first[version]!]!);
  const high = frontiers.highs[frontiers.first[version + 1]! - 1]!;
  const timeRange =
    high + 1 < entries.length
      ? `between time ${low} and time ${stampAt(high + 1)}`
      : `after time ${low}`;
  return `version ${version} was created ${timeRange}`;
}

/**
 * Returns the rejected puts that set a deadline for the creation of `version + 1`.
 *
 * Suppose that a put specified `version`, and was called after that version was created. It can
 * have been rejected only if the next version existed by the time it returned. For each possible
 * creation time of `version`, the result contains the first such put to return.
 */
function bindingRefusals(
  { part, claims, firstPut, puts }: VersionTable,
  { frontiers }: Sweep,
  version: number,
): number[] {
  const { callAt, returnAt } = part.timeline;
  const binding: number[] = [];
  for (let index = frontiers.first[version]!; index < frontiers.first[version + 1]!; index++) {
    let first = NONE;
    for (let at = firstPut[version]!; at < firstPut[version + 1]!; at++) {
      const put = puts[at]!;
      if (claims.claim[put] === MAY_WRITE || callAt[put]! <= frontiers.lows[index]!) continue;
      if (first === NONE || returnAt[put]! < returnAt[first]!) first = put;
    }
    if (first !== NONE && !binding.includes(first) && binding.length < 3) binding.push(first);
  }
  return binding;
}

function writersAt(table: VersionTable, version: number): number[] {
  const writers: number[] = [];
  forEachWriter(table, version, (put) => writers.push(put));
  return writers;
}

/** Among the gets that observed the given version of the key, returns the one called last. */
function lastSeen({ part, claims }: VersionTable, version: number): number {
  const { callAt } = part.timeline;
  let last = NONE;
  for (let index = 0; index < claims.claim.length; index++) {
    if (claims.claim[index] !== SAW || claims.version[index] !== version) continue;
    if (last === NONE || callAt[index]! > callAt[last]!) last = index;
  }
  return last;
}
