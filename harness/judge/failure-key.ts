/** Identifies a failure by its structure. One bug has many messages, and two may share one. */
import type { RunResult } from './result.ts';
import { storedCheckName } from './stored-check-names.ts';
import { signatureOf, withoutValues, type Finding } from './verdict.ts';

/** The fields of a result that identify its failure. */
export type FailureIdentity = Pick<
  RunResult,
  'verdict' | 'check' | 'failureKind' | 'stack' | 'signature'
>;

export function identityOfFinding(finding: Finding): FailureIdentity {
  const { verdict, check, kind, stack } = finding;
  return {
    verdict,
    check: storedCheckName(check),
    signature: signatureOf(finding),
    ...(kind !== undefined && { failureKind: withoutValues(kind) }),
    stack,
  };
}

/**
 * Returns a string that is equal for two runs of the same code that fail in the same way. A
 * violation is identified by its check and kind, and an error by the place where it was thrown.
 */
export function failureKey(failure: FailureIdentity): string {
  const { verdict, check, failureKind = '', signature } = failure;
  // Some kinds list values. Only their words count, so that the list may shrink.
  if (verdict !== 'crash') return JSON.stringify([verdict, check, failureKind.match(/\w+/g)]);
  // A loop is interrupted at an arbitrary line, and a thrown string has no place at all.
  const place = check === 'hang' ? undefined : ownFrames(failure)[0];
  return JSON.stringify([verdict, check, place ?? signature]);
}

/**
 * Returns true if one run can stand for the other. A helper such as `assert` throws all its errors
 * at one place, so two errors also need the same caller or the same words.
 */
export function isSameFailure(one: FailureIdentity, other: FailureIdentity): boolean {
  if (failureKey(one) !== failureKey(other)) return false;
  if (one.verdict !== 'crash' || one.signature === other.signature) return true;
  return ownFrames(one)[1] === ownFrames(other)[1];
}

/** Matches the places in Node.js, in packages and in Faultlab, which throw for their callers. */
const LIBRARY = /^node:|[\\/](?:node_modules|dist[\\/](?:cli|go|harness|nodejs|raft|sim))[\\/]/;

/** Returns the file, line and column of each frame outside the libraries, innermost first. */
function ownFrames({ stack = '' }: FailureIdentity): string[] {
  const frames = stack.matchAll(/^\s+at (?:.*? \()?(.*:\d+)\)?$/gm);
  return [...frames].map(([, place]) => place!).filter((place) => !LIBRARY.test(place));
}
