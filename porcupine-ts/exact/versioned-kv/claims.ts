import type { OperationList } from '../../history/operation.ts';
import type { Timeline } from '../../history/timeline.ts';
import type {
  VersionedGetOutput,
  VersionedKvInput,
  VersionedKvOutput,
  VersionedPutOutput,
} from './operation.ts';

/** The operations on one key of a versioned key/value history. */
export interface VersionedKvPart {
  readonly operations: OperationList<VersionedKvInput, VersionedKvOutput>;
  /** The order of the operations' calls and returns. */
  readonly timeline: Timeline;
}

/**
 * Selects the model that a history is checked against. `strict` is `versioned-kv`, which follows
 * the lab's specification. `lab` is `versioned-kv-lab`, which follows the official 6.5840 tests.
 */
export type Flavour = 'strict' | 'lab';

/**
 * What an operation's result implies about its key's version. It is one of the constants below, or
 * 0 if it implies nothing, as for a get with an unknown result.
 */
export type Claim = number;
/** The operation is a get that observed a version of the key. */
export const SAW: Claim = 1;
/** A put that returned OK, so it created the version after the one that it specified. */
export const WROTE: Claim = 2;
/** A put that returned ErrVersion, so the key was not at the version that it specified. */
export const REFUSED: Claim = 3;
/** A put that returned ErrNoKey, so the key was at version 0. */
export const FOUND_NO_KEY: Claim = 4;
/** A put that returned ErrMaybe or an unknown result, so it may or may not have written. */
export const UNSURE: Claim = 5;
/** A put that never returned. */
export const MAY_WRITE: Claim = 6;
/** An operation whose result is wrong in every state. */
export const IMPOSSIBLE: Claim = 7;

/**
 * Used in place of a version number that the key cannot have reached, either because the number is
 * invalid or because the history has too few puts.
 */
export const UNREACHABLE: number = -1;
/**
 * Used in place of a version number when a value was written at more than one version of the key.
 */
const AMBIGUOUS = -2;

/**
 * What each operation implies about its key's version and value. The arrays are indexed by
 * operation.
 */
export interface Claims {
  readonly flavour: Flavour;
  readonly claim: Uint8Array;
  /** The version that a get observed or a put specified, or {@link UNREACHABLE}. */
  readonly version: Int32Array;
  /**
   * The value that each get read or each put would write. The values are copied out of the
   * operations, because one flat array is faster to scan.
   */
  readonly value: readonly string[];
}

/**
 * Works out what each operation implies about the key's version. Returns undefined if a put has an
 * unknown error code, or if the versions are ambiguous. That can happen with the `versioned-kv-lab`
 * model, where gets only report values.
 */
export function readClaims(part: VersionedKvPart, flavour: Flavour): Claims | undefined {
  const { operations } = part;
  const value: string[] = [];
  const claims: Claims = {
    flavour,
    claim: new Uint8Array(operations.length),
    version: new Int32Array(operations.length),
    value,
  };
  for (let index = 0; index < operations.length; index++) {
    const { input, output, return: end } = operations.at(index)!;
    if (input.op === 'get') {
      const answer = output as VersionedGetOutput | undefined;
      value.push(answer === undefined ? '' : answer.value);
      if (answer !== undefined && flavour === 'strict') readStrictGet(claims, index, answer);
      continue;
    }
    value.push(input.value);
    const err = output === undefined ? undefined : output.err;
    const claim = end === undefined ? MAY_WRITE : claimOfPut(err, input.version, flavour);
    if (claim === undefined) return undefined;
    claims.claim[index] = claim;
    claims.version[index] = reachable(input.version, operations.length);
  }
  return flavour === 'strict' || readLabGets(part, claims) ? claims : undefined;
}

function reachable(version: number, operationCount: number): number {
  return isVersion(version) && version <= operationCount ? version : UNREACHABLE;
}

/**
 * Returns what a completed put's error code implies about the key's version, such as `WROTE` for
 * OK. Returns undefined for an error code that puts never return.
 */
export function claimOfPut(
  err: VersionedPutOutput['err'] | undefined,
  version: number,
  flavour: Flavour,
): Claim | undefined {
  if (err === 'OK') return WROTE;
  if (err === 'ErrVersion') return REFUSED;
  if (err === 'ErrMaybe' || err === undefined) return UNSURE;
  if (err !== 'ErrNoKey') return undefined;
  // This put returned ErrNoKey. That is impossible if it specified version 0, because it would have
  // created the key. The `lab` model follows the official 6.5840 tests, which never accept ErrNoKey
  // from a put.
  return flavour === 'lab' || version === 0 ? IMPOSSIBLE : FOUND_NO_KEY;
}

/**
 * Returns `IMPOSSIBLE` if a get's result contradicts itself, such as ErrNoKey with version 3.
 * Otherwise returns `SAW`, which means that the get observed its version.
 */
export function claimOfGet({ value, version, err }: VersionedGetOutput): Claim {
  const possible = version === 0 ? err === 'ErrNoKey' && value === '' : err === 'OK';
  return possible ? SAW : IMPOSSIBLE;
}

/** Returns true if `version` is a non-negative integer. */
export function isVersion(version: number): boolean {
  return Number.isSafeInteger(version) && version >= 0;
}

function readStrictGet(claims: Claims, index: number, output: VersionedGetOutput): void {
  claims.claim[index] = claimOfGet(output);
  claims.version[index] = reachable(output.version, claims.claim.length);
}

/**
 * Infers the version that each get read from its value, because the `versioned-kv-lab` model
 * ignores reported versions. Returns false if a value belongs to more than one version.
 */
function readLabGets({ operations }: VersionedKvPart, { claim, version }: Claims): boolean {
  const versionOf = new Map<string, number>([['', 0]]);
  for (let index = 0; index < operations.length; index++) {
    const { input } = operations.at(index)!;
    const claimed = claim[index]!;
    if (input.op === 'get' || version[index] === UNREACHABLE) continue;
    if (claimed !== WROTE && claimed !== UNSURE && claimed !== MAY_WRITE) continue;
    const created = version[index]! + 1;
    const other = versionOf.get(input.value);
    versionOf.set(input.value, other === undefined || other === created ? created : AMBIGUOUS);
  }
  for (let index = 0; index < operations.length; index++) {
    const { input, output } = operations.at(index)!;
    if (input.op !== 'get' || output === undefined) continue;
    if (!('value' in output)) {
      claim[index] = IMPOSSIBLE;
      continue;
    }
    const seen = versionOf.get(output.value) ?? UNREACHABLE;
    if (seen === AMBIGUOUS) return false;
    claim[index] = SAW;
    version[index] = seen;
  }
  return true;
}
