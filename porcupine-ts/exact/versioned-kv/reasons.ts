import type { VersionedGetOutput, VersionedPut } from './operation.ts';
import { calledAt, returnedAt } from '../../history/format-time.ts';
import type { Evidence } from '../../model/decision.ts';
import { type Claim, FOUND_NO_KEY, REFUSED, SAW, UNSURE, WROTE } from './claims.ts';
import {
  describeClaim,
  describeEarlierClaim,
  keyOf,
  putOf,
  quote,
  describeInterval,
  valueOf,
  clientOf,
} from './phrases.ts';
import type { ClaimedOperation } from './phrases.ts';

/** The kind and explanation of a violation. See `Evidence`. */
export type Reason = Pick<Evidence, 'kind' | 'reason'>;

const NEVER_WRITTEN = 'read of something that nobody wrote';
const OTHER_VALUE = 'read of another value than was written';

/**
 * Explains a result that is wrong whatever the other operations did, such as a get that returned
 * ErrNoKey together with a value.
 */
export function impossibleReason(wrong: ClaimedOperation): Reason {
  const { operation, claim, flavour } = wrong;
  if (claim === SAW) {
    const clientReadVersion = describeClaim(wrong);
    return { kind: NEVER_WRITTEN, reason: `${clientReadVersion}, which no client wrote` };
  }
  const { input, output } = operation;
  if (claim === WROTE && input.op === 'put') {
    return missingReason(wrong, input.version, []);
  }
  if (input.op === 'put') {
    const whyErrNoKeyIsWrong =
      flavour === 'strict'
        ? 'a put at version 0 creates the key'
        : 'the official tests expect ErrVersion if the key does not exist';
    return {
      // Saved regressions have this kind for any such error.
      kind: 'ErrNoKey from a put that never answers it',
      reason:
        output?.err === 'ErrNoKey'
          ? `${putOf(wrong)} was rejected with ErrNoKey, but ${whyErrNoKeyIsWrong}`
          : `${putOf(wrong)} returned ${String(output?.err)}, which is not a valid result`,
    };
  }
  const { err, value, version } = output as Partial<VersionedGetOutput>;
  const result =
    value === undefined
      ? `${String(err)} without a value`
      : `${String(err)} with value ${quote(value)} and version ${String(version)}`;
  return {
    kind: 'get with an answer that contradicts itself',
    reason:
      `${clientOf(wrong)}'s get of ${keyOf(wrong)} returned ${result}, ` +
      'which is not a valid result',
  };
}

/**
 * Explains a result that only `put` can account for, although the history says that `put` had no
 * such effect.
 *
 * @param isRead - true if `dependent` has read the put's value, and false if it needs its version
 */
export function unexpectedWriteReason(
  dependent: ClaimedOperation,
  put: ClaimedOperation,
  isRead: boolean,
): string {
  const { input, output } = put.operation;
  const { version } = input as VersionedPut;
  const result = isRead
    ? `${clientOf(dependent)} read ${valueOf(put)} of ${keyOf(put)}`
    : describeClaim(dependent);
  const writer = `${clientOf(put)}'s put ${isRead ? 'of that value ' : ''}at version ${version}`;
  if (!isRejected(put)) {
    return `${result}, but ${writer} needs a version that the key cannot have reached`;
  }
  return isRead
    ? `${result}, but ${writer} returned ${output!.err}`
    : `${result}, but no put at version ${version} returned OK or ErrMaybe: ` +
        `${clientOf(put)}'s returned ${output!.err}`;
}

/** Returns true if a put's result says that it had no effect. */
export function isRejected({ operation: { output } }: ClaimedOperation): boolean {
  return output?.err === 'ErrVersion' || output?.err === 'ErrNoKey';
}

/** Explains two operations that contradict each other regardless of their timing. */
export function contradictionReason(earlier: ClaimedOperation, later: ClaimedOperation): Reason {
  const key = keyOf(earlier);
  if (earlier.claim === WROTE && later.claim === WROTE) {
    return {
      kind: 'two OK puts at one version',
      reason:
        `two puts succeeded at version ${earlier.version} of ${key}: by ${clientOf(earlier)} ` +
        `(${describeInterval(earlier)}) and ${clientOf(later)} (${describeInterval(later)})`,
    };
  }
  if (earlier.claim === SAW && later.claim === SAW) {
    return {
      kind: 'two values of one version',
      reason:
        `${clientOf(earlier)} read value ${valueOf(earlier)} at ` +
        `version ${earlier.version} of ${key}, ` +
        `but ${clientOf(later)} read ${valueOf(later)} at the same version`,
    };
  }
  const [get, put] = earlier.claim === SAW ? [earlier, later] : [later, earlier];
  return {
    kind: OTHER_VALUE,
    reason:
      `${clientOf(get)} read value ${valueOf(get)} at version ${get.version} of ${key}, ` +
      `but ${clientOf(put)} wrote ${valueOf(put)}`,
  };
}

/**
 * Explains a stale read: `late` observed a version after `early` had already observed or created a
 * higher version.
 *
 * @param dependent - an operation that proves that the later version existed. It is needed if
 * `early` is a put with an unknown effect.
 */
export function staleReason(
  late: ClaimedOperation,
  early: ClaimedOperation,
  dependent?: ClaimedOperation,
): Reason {
  let kind = 'stale read';
  if (late.claim === FOUND_NO_KEY) kind = 'ErrNoKey after the key existed';
  else if (late.version === 0) kind = 'key not found after it existed';
  const clientSawOldVersion = describeClaim(late);
  const newerVersionHadExisted = describeEarlierClaim(early);
  return {
    kind,
    reason:
      `${clientSawOldVersion} (called at ${calledAt(late.operation)}) ` +
      `after ${newerVersionHadExisted} (returned at ${returnedAt(early.operation)})` +
      describeProof(dependent),
  };
}

/**
 * Explains an operation that observed or wrote a version before the put that created that version
 * was called.
 *
 * @param dependent - an operation that proves that the version existed, if `early` does not
 */
export function prematureReason(
  early: ClaimedOperation,
  creator: ClaimedOperation,
  dependent?: ClaimedOperation,
): Reason {
  const { operation, claim, version } = creator;
  const putThatCreatedVersion =
    claim === WROTE
      ? `the put that wrote version ${version + 1}`
      : `the first put that may have written version ${version + 1}`;
  const clientSawVersion =
    early.claim === UNSURE
      ? `of ${keyOf(early)}, ${describeEarlierClaim(early)}`
      : describeClaim(early);
  return {
    kind: prematureKind(early.claim),
    reason:
      `${clientSawVersion} (returned at ${returnedAt(early.operation)}) before ` +
      `${putThatCreatedVersion}, by ${clientOf(creator)}, was called (at ${calledAt(operation)})` +
      describeProof(dependent),
  };
}

function describeProof(dependent: ClaimedOperation | undefined): string {
  if (dependent === undefined) return '';
  const resultThatNeedsVersion = describeClaim(dependent);
  return `, and that version existed, because ${resultThatNeedsVersion}`;
}

function prematureKind(claim: Claim): string {
  if (claim === SAW) return 'read before it was written';
  if (claim === WROTE) return 'OK put before its version was written';
  return claim === REFUSED
    ? 'ErrVersion before the key existed'
    : 'put without effect that must have had one';
}

/**
 * Explains why the result of `dependent` is impossible: it requires version `missing`, which no put
 * can have written.
 *
 * @param others - the puts that could have created that version, but whose values differ from the
 * value that `dependent` read
 */
export function missingReason(
  dependent: ClaimedOperation,
  missing: number,
  others: readonly ClaimedOperation[],
): Reason {
  const { claim, version } = dependent;
  const [put] = others;
  if (put !== undefined) {
    const putsHadOtherValues =
      others.length === 1
        ? `the only put that may have written it, by ${clientOf(put)}, had ${valueOf(put)}`
        : `the ${others.length} puts that may have written it had other values`;
    return {
      kind: OTHER_VALUE,
      reason:
        `${clientOf(dependent)} read value ${valueOf(dependent)} at version ${missing} ` +
        `of ${keyOf(dependent)}, but ${putsHadOtherValues}`,
    };
  }
  if (claim === SAW && version === missing) return impossibleReason(dependent);
  let kind = NEVER_WRITTEN;
  if (claim === WROTE) kind = 'OK put at a version that nobody wrote';
  if (claim === REFUSED) kind = 'ErrVersion of a key that nobody wrote';
  const resultThatNeedsVersion = describeClaim(dependent);
  return { kind, reason: `${resultThatNeedsVersion}, but no client wrote version ${missing}` };
}

/**
 * Explains a put that was, or may have been, rejected although the key had the specified version
 * for the put's whole duration.
 *
 * @param since - an operation that observed or created that version before the put was called, or
 * undefined if the key cannot have had a lower version
 * @param until - an operation that was called after the put returned, and that either still
 * observed that version or is the first possible writer of the next. Undefined if there is no next
 * version.
 */
export function refusedReason(
  refused: ClaimedOperation,
  since: ClaimedOperation | undefined,
  until: ClaimedOperation | undefined,
): Reason {
  const { version } = refused;
  const proofThatVersionExisted =
    since === undefined
      ? ''
      : `${describeEarlierClaim(since)} (returned at ${returnedAt(since.operation)}), and `;
  const proofThatVersionLasted = untilPhrase(version, until);
  let keyStateDuringPut = `the key was at version ${version} throughout that call`;
  if (version === 0) keyStateDuringPut = 'the key did not exist during that call';
  else if (since === undefined) keyStateDuringPut = 'the key had not reached a later version yet';
  const wasRejected = refused.claim === REFUSED;
  const putAndItsResult = `${describeClaim(refused)} (${describeInterval(refused)})`;
  const putFailed = wasRejected ? putAndItsResult : `${putAndItsResult} and had no effect`;
  return {
    kind: wasRejected
      ? 'ErrVersion although the version matched'
      : 'put without effect that must have had one',
    reason:
      `${putFailed}, but ${keyStateDuringPut}: ` + proofThatVersionExisted + proofThatVersionLasted,
  };
}

function untilPhrase(version: number, until: ClaimedOperation | undefined): string {
  if (until === undefined) return `no other client wrote version ${version + 1}`;
  const callTime = `(called at ${calledAt(until.operation)})`;
  const client = clientOf(until);
  if (until.claim === SAW) {
    return version === 0
      ? `${client} still found no key ${callTime}`
      : `${client} still read version ${version} ${callTime}`;
  }
  if (until.claim === FOUND_NO_KEY) return `${client} still got ErrNoKey ${callTime}`;
  return until.claim === WROTE
    ? `${client} wrote version ${version + 1} ${callTime}`
    : `${client} made the first put that may have written version ${version + 1} ${callTime}`;
}

/**
 * Lists the constraints that leave no time at which the next version can have been created. This
 * explanation is used if no simpler one applies.
 */
export function noPlaceReason(
  key: string,
  version: number,
  constraints: readonly string[],
): Reason {
  return {
    kind: 'no place for a transition',
    reason:
      `${key} cannot have reached version ${version} at any time that fits all of these: ` +
      constraints.join('; '),
  };
}
