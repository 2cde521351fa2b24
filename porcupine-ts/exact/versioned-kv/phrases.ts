import { describeClient } from '../../explain/describe.ts';
import { calledAt, returnedAt } from '../../history/format-time.ts';
import type { VersionedGetOutput, VersionedKvOperation, VersionedPut } from './operation.ts';
import {
  type Claim,
  type Claims,
  type Flavour,
  FOUND_NO_KEY,
  MAY_WRITE,
  REFUSED,
  SAW,
  UNREACHABLE,
  type VersionedKvPart,
  WROTE,
} from './claims.ts';

/** An operation and what its result implies about the key's version (its claim). */
export interface ClaimedOperation {
  readonly operation: VersionedKvOperation;
  readonly claim: Claim;
  /** The version that the operation observed or specified. */
  readonly version: number;
  readonly flavour: Flavour;
}

/** Returns the operation at `index`, with what its result implies about the key's version. */
export function claimOf(part: VersionedKvPart, claims: Claims, index: number): ClaimedOperation {
  return {
    operation: part.operations.at(index)!,
    claim: claims.claim[index]!,
    version: claims.version[index]!,
    flavour: claims.flavour,
  };
}

/** The maximum number of characters that an explanation quotes from a string. */
const MAX_QUOTE_LENGTH = 40;

/** Quotes a string, truncating it if it is long. */
export function quote(text: string): string {
  if (text.length <= MAX_QUOTE_LENGTH) return JSON.stringify(text);
  return `${JSON.stringify(text.slice(0, MAX_QUOTE_LENGTH))}...`;
}

/** Names an operation's client, for example `client 3`. */
export function clientOf({ operation }: ClaimedOperation): string {
  return describeClient(operation);
}

/** Names an operation's key, for example `key "x"`. */
export function keyOf({ operation }: ClaimedOperation): string {
  return `key ${quote(operation.input.key)}`;
}

/** The value that a get read or a put would write, quoted. */
export function valueOf({ operation: { input, output } }: ClaimedOperation): string {
  return quote(input.op === 'put' ? input.value : (output as VersionedGetOutput).value);
}

/** Describes an operation's timing, for example `called at 1, returned at 5`. */
export function describeInterval({ operation }: ClaimedOperation): string {
  const end =
    operation.return === undefined ? 'never returned' : `returned at ${returnedAt(operation)}`;
  return `called at ${calledAt(operation)}, ${end}`;
}

/** Names a put, for example `client 4's put at version 7 of key "x"`. */
export function putOf(put: ClaimedOperation): string {
  const { version } = put.operation.input as VersionedPut;
  return `${clientOf(put)}'s put at version ${version} of ${keyOf(put)}`;
}

/**
 * Describes an operation's result with its key, for example `client 3 read version 7 of key "x"`.
 */
export function describeClaim(subject: ClaimedOperation): string {
  if (subject.claim !== SAW) return `${putOf(subject)} ${describeOutcome(subject)}`;
  const { version, flavour } = subject;
  if (version === 0 && flavour === 'strict')
    return `${clientOf(subject)} found no ${keyOf(subject)}`;
  return `${clientOf(subject)} read ${describeRead(subject)} of ${keyOf(subject)}`;
}

/**
 * Describes an operation in the past perfect and without its key, for example `client 3 had read
 * version 7`. For a put whose effect is unknown, the phrase is like `the last put that may have
 * written version 7, by client 3, had finished`.
 */
export function describeEarlierClaim(subject: ClaimedOperation): string {
  const { operation, claim } = subject;
  if (claim === SAW) return `${clientOf(subject)} had read ${describeRead(subject)}`;
  const { version } = operation.input as VersionedPut;
  if (claim === WROTE) return `${clientOf(subject)} had written version ${version + 1}`;
  return claim === REFUSED
    ? `${clientOf(subject)}'s put at version ${version} had been rejected with ErrVersion`
    : `the last put that may have written version ${version + 1}, ` +
        `by ${clientOf(subject)}, had finished`;
}

/**
 * Describes what a get observed, such as `version 7`. For the `versioned-kv-lab` model, it gives
 * the value and the version that was inferred from it.
 */
function describeRead(get: ClaimedOperation): string {
  const { version } = get.operation.output as VersionedGetOutput;
  if (get.flavour === 'strict') return `version ${version}`;
  return get.version === UNREACHABLE ? valueOf(get) : `${valueOf(get)} (version ${get.version})`;
}

function describeOutcome({ operation, claim }: ClaimedOperation): string {
  if (claim === WROTE) return 'succeeded';
  if (claim === REFUSED) return 'was rejected with ErrVersion';
  if (claim === FOUND_NO_KEY) return 'was rejected with ErrNoKey';
  if (claim === MAY_WRITE) return 'never returned';
  return operation.output === undefined ? 'returned an unknown result' : 'returned ErrMaybe';
}
