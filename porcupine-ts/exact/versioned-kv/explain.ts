import { NEVER } from '../../history/timeline.ts';
import type { Evidence } from '../../model/decision.ts';
import { type Bounds, boundVersions } from './bounds.ts';
import { FOUND_NO_KEY, REFUSED, SAW, UNREACHABLE, UNSURE, WROTE } from './claims.ts';
import type { Claims, VersionedKvPart } from './claims.ts';
import { blockedTransition } from './blocked-transition.ts';
import { claimOf, type ClaimedOperation } from './phrases.ts';
import {
  contradictionReason,
  impossibleReason,
  isRejected,
  missingReason,
  prematureReason,
  type Reason,
  refusedReason,
  staleReason,
  unexpectedWriteReason,
} from './reasons.ts';
import type { Sweep } from './sweep.ts';
import { type Contradiction, NONE, type VersionTable } from './version-table.ts';

/**
 * Explains a violation that does not depend on timing, such as two successful puts at one version.
 */
export function explainContradiction(
  part: VersionedKvPart,
  claims: Claims,
  { earlier, later }: Contradiction,
): Evidence {
  const second = claimOf(part, claims, later);
  if (earlier === later) {
    const impossible = evidence(impossibleReason(second), later);
    return withUnexpectedWrite(part, claims, impossible, undefined);
  }
  const first = claimOf(part, claims, earlier);
  // If a get and a put disagree about a version's value, report the get as the culprit.
  const isRead = first.claim === SAW && second.claim === WROTE;
  const [culprit, other] = isRead ? [earlier, later] : [later, earlier];
  const found = evidence(contradictionReason(first, second), culprit, other);
  const isUnwritten = claims.claim[culprit] === SAW && !isWritten(part, claims, culprit);
  return isUnwritten ? withUnexpectedWrite(part, claims, found, undefined) : found;
}

/**
 * Explains why no consistent creation times exist for a key's versions. It tries three explanations
 * in turn: two operations ran in the wrong order, a put was rejected although its version matched,
 * or a list of all constraints on the first version that could not be created.
 *
 * @param sweep - a result of `sweepVersions` whose `complete` is false
 */
export function explainSweep(table: VersionTable, sweep: Sweep): Evidence {
  const bounds = boundVersions(table);
  return (
    wrongOrder(table, bounds) ??
    wrongRefusal(table, bounds) ??
    blockedTransition(table, bounds, sweep)
  );
}

function wrongOrder(table: VersionTable, bounds: Bounds): Evidence | undefined {
  const { earliest, earliestBy, latest, latestBy } = bounds;
  for (let version = 1; version < earliest.length && latest[version] !== NEVER; version++) {
    if (earliest[version] === NEVER) return missing(table, version);
    if (earliest[version]! <= latest[version]!) continue;
    const [late, early] = [earliestBy[version]!, latestBy[version]!];
    const [lateSaid, earlySaid] = [claimAt(table, late), claimAt(table, early)];
    const need =
      earlySaid.claim === UNSURE ? [operationRequiring(table, earlySaid.version + 1)] : [];
    const [dependent] = need.map((index) => claimAt(table, index));
    if (lateSaid.claim === SAW || lateSaid.claim === FOUND_NO_KEY) {
      return evidence(staleReason(lateSaid, earlySaid, dependent), late, early, ...need);
    }
    return evidence(prematureReason(earlySaid, lateSaid, dependent), early, late, ...need);
  }
  return undefined;
}

/** Explains that an operation requires a version that no put can have written. */
function missing(table: VersionTable, version: number): Evidence {
  const { part, claims, reader, firstPut, puts } = table;
  const dependent = operationRequiring(table, version);
  const others: number[] = [];
  if (dependent === reader[version]) {
    for (let at = firstPut[version - 1]!; at < firstPut[version]!; at++) {
      if (claims.claim[puts[at]!] !== REFUSED) others.push(puts[at]!);
    }
  }
  const otherClaims = others.map((put) => claimOf(part, claims, put));
  const reason = missingReason(claimAt(table, dependent), version, otherClaims);
  const found = evidence(reason, dependent, ...others.slice(0, 3));
  return withUnexpectedWrite(part, claims, found, others.length === 0 ? version : undefined);
}

/**
 * Improves the evidence for a value or version that has no writer, if a client did try to write it.
 * @param version - the version that no put can have created, if that is the problem
 */
function withUnexpectedWrite(
  part: VersionedKvPart,
  claims: Claims,
  found: Evidence,
  version: number | undefined,
): Evidence {
  const dependent = claimOf(part, claims, found.culprit);
  const puts = [...claims.claim.keys()].filter((index) => {
    const put = claimOf(part, claims, index);
    const isVoid = isRejected(put) || (claims.flavour === 'lab' && put.version === UNREACHABLE);
    return index !== found.culprit && put.operation.input.op === 'put' && isVoid;
  });
  const creators =
    version === undefined ? puts : puts.filter((put) => claims.version[put] === version - 1);
  const isValueRead = (put: number): boolean =>
    dependent.claim === SAW && claims.value[put] === claims.value[found.culprit];
  // A server that ignores a put's version may also have stored the value under another one.
  const put =
    creators.find(isValueRead) ??
    (isWritten(part, claims, found.culprit) ? undefined : puts.find(isValueRead)) ??
    (version === undefined ? undefined : creators[0]);
  if (put === undefined) return found;
  const reason = unexpectedWriteReason(dependent, claimOf(part, claims, put), isValueRead(put));
  return evidence({ kind: found.kind, reason }, found.culprit, put);
}

/** Returns true if a put that was not rejected has the value that a get has read. */
function isWritten(part: VersionedKvPart, claims: Claims, get: number): boolean {
  return [...claims.claim.keys()].some((index) => {
    const put = claimOf(part, claims, index);
    const isPut = put.operation.input.op === 'put';
    return isPut && !isRejected(put) && claims.value[index] === claims.value[get];
  });
}

function operationRequiring({ claims, reader, writer }: VersionTable, version: number): number {
  for (let above = version; above < reader.length; above++) {
    if (reader[above] !== NONE) return reader[above]!;
    if (writer[above] !== NONE) return writer[above]!;
  }
  return claims.claim.indexOf(REFUSED);
}

function wrongRefusal(table: VersionTable, bounds: Bounds): Evidence | undefined {
  const { part, claims, puts } = table;
  const { callAt, returnAt } = part.timeline;
  const { earliest, earliestBy, latest, latestBy } = bounds;
  for (const put of puts) {
    const claim = claims.claim[put]!;
    const version = claims.version[put]!;
    if (claim !== REFUSED && claim !== UNSURE) continue;
    const first = claim === REFUSED && claims.flavour === 'strict' ? 1 : 0;
    const isSince = version <= first || latest[version]! < callAt[put]!;
    if (!isSince || earliest[version + 1]! < returnAt[put]!) continue;
    const since = version <= first ? NONE : latestBy[version]!;
    const until = earliest[version + 1] === NEVER ? NONE : earliestBy[version + 1]!;
    const [sinceSaid, untilSaid] = [since, until].map((index) =>
      index === NONE ? undefined : claimAt(table, index),
    );
    const others = [since, until].filter((index) => index !== NONE);
    return evidence(refusedReason(claimAt(table, put), sinceSaid, untilSaid), put, ...others);
  }
  return undefined;
}

function claimAt({ part, claims }: VersionTable, index: number): ClaimedOperation {
  return claimOf(part, claims, index);
}

function evidence(reason: Reason, culprit: number, ...others: readonly number[]): Evidence {
  return { ...reason, culprit, operations: [culprit, ...others] };
}
