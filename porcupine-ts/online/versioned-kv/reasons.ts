import {
  claimOfGet,
  claimOfPut,
  IMPOSSIBLE,
  isVersion,
  MAY_WRITE,
  SAW,
  UNREACHABLE,
  UNSURE,
  WROTE,
} from '../../exact/versioned-kv/claims.ts';
import {
  describeClaim,
  describeEarlierClaim,
  keyOf,
  describeInterval,
  type ClaimedOperation,
  clientOf,
} from '../../exact/versioned-kv/phrases.ts';
import {
  contradictionReason,
  impossibleReason,
  missingReason,
  noPlaceReason,
  prematureReason,
  type Reason,
  refusedReason,
  staleReason,
} from '../../exact/versioned-kv/reasons.ts';
import type {
  VersionedGetOutput,
  VersionedKvInput,
  VersionedKvOutput,
} from '../../exact/versioned-kv/operation.ts';
import { calledAt, returnedAt } from '../../history/format-time.ts';
import type { OnlineEvidence } from '../../model/online-part.ts';
import { type KvOperation, lastGap, type VersionRecord } from './version-record.ts';

type KvEvidence = OnlineEvidence<VersionedKvInput, VersionedKvOutput>;

/** The maximum number of operations to name when an explanation lists conflicting constraints. */
const MAX_NAMED = 6;

/**
 * The information that the checker has when it advances from one version of a key to the next. It
 * is used to explain a violation that is found at that point.
 */
export interface Step {
  /**
   * The version of the key that the checker advances from. `record` holds the operations that
   * observed or specified that version.
   */
  readonly version: number;
  readonly record: VersionRecord;
  /** The earliest time, as an event number, at which `version` can have been created. */
  readonly earliest: number;
  /** The puts that may have created `version + 1`. */
  readonly writers: readonly KvOperation[];
  /** The operation whose result proves that the key reached `version + 1`. */
  readonly proof: KvOperation;
  /** The operation whose result proved that the key reached `version`. Undefined for version 0. */
  readonly passedBy: KvOperation | undefined;
  /**
   * Of the operations that observed this version or an earlier one, the one that was called last.
   */
  readonly keptBy: KvOperation | undefined;
}

/** Explains a result that is wrong in every state. */
export function explainImpossible(operation: KvOperation): KvEvidence {
  return evidence(impossibleReason(withClaim(operation)), operation);
}

/**
 * Explains an operation that read or overwrote a version of the key, although that version had been
 * replaced before the operation was called.
 *
 * @param passedBy - an earlier operation whose result proved that a newer version existed
 */
export function explainStale(operation: KvOperation, passedBy: KvOperation): KvEvidence {
  const [subject, passed] = [withClaim(operation), withClaim(passedBy)];
  if (subject.claim !== WROTE && passed.claim !== UNSURE) {
    return evidence(staleReason(subject, passed), operation, passedBy);
  }
  const kind = subject.claim === WROTE ? 'OK put at a version of the past' : 'stale read';
  const clientSawOldVersion = describeClaim(subject);
  const newerVersionHadExisted =
    passed.claim === UNSURE ? describeClaim(passed) : describeEarlierClaim(passed);
  const reason =
    `${clientSawOldVersion} (called at ${calledAt(operation)}) ` +
    `after ${newerVersionHadExisted} (returned at ${returnedAt(passedBy)})`;
  return evidence({ kind, reason }, operation, passedBy);
}

/** Explains two OK puts at one version, or two values for one version. */
export function explainContradiction(first: KvOperation, second: KvOperation): KvEvidence {
  const [earlier, later] = [withClaim(first), withClaim(second)];
  if (earlier.claim === UNSURE || earlier.claim === MAY_WRITE) {
    // The put `earlier` is the only one that can have created the version that `later` read, but
    // the put has a different value than the read returned.
    return evidence(missingReason(later, later.version, [earlier]), second, first);
  }
  // If a get and a put disagree about a version's value, report the get as the culprit.
  const isRead = earlier.claim === SAW && later.claim === WROTE;
  const [culprit, other] = isRead ? [first, second] : [second, first];
  return evidence(contradictionReason(earlier, later), culprit, other);
}

/** Explains a get that observed a version of the key before any put can have created it. */
export function explainPremature(get: KvOperation, step: Step): KvEvidence {
  return wrongOrder(get, step) ?? explainConstraints(step, get);
}

/** Explains why the key's next version, which must exist, cannot have been created at any time. */
export function explainBlockedStep(step: Step): KvEvidence {
  const { version, record, writers, proof, keptBy } = step;
  if (writers.length === 0) {
    const subject = withClaim(proof);
    const others = subject.claim === SAW && subject.version === version + 1 ? record.unsure : [];
    return (
      wrongRefusal(step) ??
      evidence(
        missingReason(subject, version + 1, others.map(withClaim)),
        proof,
        ...others.slice(0, 3),
      )
    );
  }
  const last = writers.reduce((a, b) => (lastGap(a) < lastGap(b) ? b : a));
  if (keptBy !== undefined && keptBy.call > lastGap(last)) {
    const dependent = withClaim(last).claim === WROTE ? [] : [proof];
    const [need] = dependent.map(withClaim);
    return evidence(
      staleReason(withClaim(keptBy), withClaim(last), need),
      keptBy,
      last,
      ...dependent,
    );
  }
  return wrongOrder(proof, step) ?? wrongRefusal(step) ?? explainConstraints(step);
}

/**
 * Explains two operations in the wrong order. The result of `early` proves that the key had reached
 * its next version, but an operation that was called later shows that it had not.
 */
function wrongOrder(early: KvOperation, { keptBy, writers }: Step): KvEvidence | undefined {
  if (keptBy !== undefined && keptBy.call > early.return!) return explainStale(keptBy, early);
  const first = writers[0]!;
  if (first.call < early.return!) return undefined;
  return evidence(prematureReason(withClaim(early), withClaim(first)), early, first);
}

/**
 * Explains a put that was rejected although its version matched the key's during the whole call.
 */
function wrongRefusal(step: Step): KvEvidence | undefined {
  const { version, record, writers, passedBy } = step;
  const { lastSeen } = record;
  const [firstWriter] = writers;
  for (const put of record.refused) {
    const isSince = version === 0 || passedBy!.return! < put.call;
    const isSeen = lastSeen !== undefined && lastSeen.call > put.return!;
    if (!isSince || (!isSeen && firstWriter !== undefined && firstWriter.call < put.return!)) {
      continue;
    }
    const others = [passedBy, isSeen ? lastSeen : firstWriter];
    const [since, until] = others.map((each) => (each === undefined ? undefined : withClaim(each)));
    const reason = refusedReason(withClaim(put), since, until);
    return evidence(reason, put, ...others.filter((each) => each !== undefined));
  }
  return undefined;
}

/**
 * Explains why the key's next version cannot have been created, by listing the operations that
 * limit its creation time. This is the fallback if no simpler explanation applies.
 */
function explainConstraints(step: Step, get?: KvOperation): KvEvidence {
  const { version, record, earliest: earliestTime, writers, proof, passedBy } = step;
  const { firstSeen, lastSeen, left, refused } = record;
  const bounds = [get, lastSeen, left, passedBy, firstSeen, ...refused, proof];
  const named = new Set<KvOperation>(writers.slice(0, 2));
  for (const each of bounds) {
    if (each !== undefined && named.size < MAX_NAMED) named.add(each);
  }
  const phrases = Array.from(named, (operation) => {
    const subject = withClaim(operation);
    const may = subject.claim === WROTE ? 'wrote' : 'may have written';
    return writers.includes(operation)
      ? `${clientOf(subject)} ${may} version ${version + 1} (${describeInterval(subject)})`
      : `${describeClaim(subject)} (${describeInterval(subject)})`;
  });
  if (version > 0) phrases.unshift(`version ${version} was not created before ${earliestTime}`);
  const [culprit = proof, ...others] = named;
  const reason = noPlaceReason(keyOf(withClaim(culprit)), version + 1, phrases);
  return evidence(reason, culprit, ...others);
}

function withClaim(operation: KvOperation): ClaimedOperation {
  const { input, output, return: end } = operation;
  const flavour = 'strict';
  if (input.op === 'get') {
    const answer = output as VersionedGetOutput;
    return { operation, claim: claimOfGet(answer), version: named(answer.version), flavour };
  }
  const claim =
    end === undefined ? MAY_WRITE : (claimOfPut(output?.err, input.version, flavour) ?? IMPOSSIBLE);
  return { operation, claim, version: named(input.version), flavour };
}

function named(version: number): number {
  return isVersion(version) ? version : UNREACHABLE;
}

function evidence(
  reason: Reason,
  culprit: KvOperation,
  ...others: readonly KvOperation[]
): KvEvidence {
  return { ...reason, culprit, operations: [culprit, ...others] };
}
