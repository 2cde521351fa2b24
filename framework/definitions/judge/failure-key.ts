/** Identifies a failure by its structure. One bug has many messages, and two may share one. */
import type { RunResult } from './result.ts';
import { stackFrames, type StackFrame } from './stack-frames.ts';
import { storedCheckName } from '../define/stored-check-names.ts';
import { signatureOf, withoutValues, type Finding } from '../define/verdict.ts';

/** The fields of a result that identify its failure. */
export type FailureIdentity = Pick<
  RunResult,
  'verdict' | 'check' | 'failureKind' | 'stack' | 'signature'
>;

/**
 * Returns the identity of a finding. A user's `kind` stays as it is. The kinds of a built-in
 * scenario, and of its copies, may be whole messages, so their values are masked.
 */
export function identityOfFinding(
  finding: Finding,
  { isBuiltIn }: { readonly isBuiltIn?: boolean | undefined },
): FailureIdentity {
  const { verdict, check, kind, stack } = finding;
  return {
    verdict,
    check: storedCheckName(check),
    signature: signatureOf(finding),
    ...(kind !== undefined && {
      failureKind: isBuiltIn === undefined ? kind : withoutValues(kind),
    }),
    stack,
  };
}

/** The check that fails if an assertion of a library fails in a scenario's `run` or in a client. */
export const ASSERTIONS_HOLD = 'every assertion holds';

/** Returns true for a failure that is a thrown error. All failed assertions share one check. */
function isThrown({ verdict, check }: FailureIdentity): boolean {
  return verdict === 'crash' || check === ASSERTIONS_HOLD;
}

/** Matches a list of values that {@link withoutValues} has masked. Shrinking may shorten it. */
const MASKED = /[^\p{L}\d]*[#…][^\p{L}\d]*/gu;

/**
 * Returns a string that is equal for two runs of the same code that fail in the same way. A
 * violation is identified by its check and kind, and an error by the place where it was thrown.
 */
export function failureKey(failure: FailureIdentity): string {
  const { verdict, check, failureKind = '', signature } = failure;
  if (!isThrown(failure))
    return JSON.stringify([verdict, check, failureKind.replaceAll(MASKED, '#')]);
  // A loop is interrupted at an arbitrary line, and a thrown string has no place at all.
  const frames = check === 'hang' ? [] : stackFrames(failure.stack ?? '');
  const thrower = frames.find(({ path }) => isUsersFile(path));
  return JSON.stringify([verdict, check, thrower ? placeOf(thrower) : signature]);
}

/**
 * Returns true if one run can stand for the other. A helper such as `assert` throws all its errors
 * at one place, so two errors also need the same callers or the same words.
 */
export function isSameFailure(one: FailureIdentity, other: FailureIdentity): boolean {
  if (failureKey(one) !== failureKey(other)) return false;
  if (!isThrown(one) || one.signature === other.signature) return true;
  return placesOf(one).join() === placesOf(other).join();
}

/** Groups failures by {@link isSameFailure}, and numbers the groups in order of appearance. */
export class FailureNumbers {
  private count = 0;
  /** The first failure of each group, by its key. */
  private readonly groups = new Map<string, { first: FailureIdentity; number: number }[]>();

  /** Returns the number of a failure's group. The first group has the number 0. */
  of(failure: FailureIdentity): number {
    const key = failureKey(failure);
    const groups = this.groups.get(key) ?? [];
    const known = groups.find(({ first }) => isSameFailure(first, failure));
    if (known !== undefined) return known.number;
    this.groups.set(key, [...groups, { first: failure, number: this.count }]);
    return this.count++;
  }
}

/** Matches the places in Node.js and in packages. */
const LIBRARY = /^node:|(?:^|\/)node_modules\//;

/** Matches the places in Faultlab. A stored stack may lack the parent of a folder. */
const FAULTLAB =
  /(?:\/dist|^<faultlab>)\/(framework\/\w+|(tools\/)?go|cli|harness|nodejs|raft|sim)\//;

/** Matches the parent of one of Faultlab's folders. The stacks of earlier releases lack it. */
const PARENT_FOLDER = /(?<=[\\/]dist|<faultlab>)[\\/](?:framework|tools)(?=[\\/])/g;

/** Returns false for a library and for Faultlab, which throw for their callers. */
const isUsersFile = (path: string): boolean =>
  ![LIBRARY, FAULTLAB].some((places) => places.test(path.replaceAll('\\', '/')));

/** Returns a frame's file, line and column. A library may move a file, so its folder is omitted. */
function placeOf({ path, line, column }: StackFrame): string {
  const file = isUsersFile(path)
    ? path.replaceAll(PARENT_FOLDER, '')
    : path.replace(/^.*[\\/]/, '');
  return [file, line, column ?? []].flat().join(':');
}

/**
 * Returns the place of each frame, innermost first. The list ends where a library has called the
 * code, because the frames beyond that depend on how the run was started.
 */
function placesOf({ stack = '' }: FailureIdentity): string[] {
  const frames = stackFrames(stack);
  const end = frames.findIndex(
    ({ path }, i) => i > 0 && !isUsersFile(path) && isUsersFile(frames[i - 1]!.path),
  );
  return frames.slice(0, end < 0 ? undefined : end).map(placeOf);
}
