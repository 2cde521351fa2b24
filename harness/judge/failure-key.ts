/** Identifies a failure by its structure. One bug has many messages, and two may share one. */
import type { RunResult } from './result.ts';

/** The fields of a result that identify its failure. */
export type FailureIdentity = Pick<
  RunResult,
  'verdict' | 'check' | 'failureKind' | 'stack' | 'signature'
>;

/**
 * Returns a string that is equal for two runs of the same code that fail in the same way. A
 * violation is identified by its check and kind, and an error by the place where it was thrown.
 */
export function failureKey(failure: FailureIdentity): string {
  const { verdict, check, failureKind = '', stack = '', signature } = failure;
  // Some kinds list values. Only their words count, so that the list may shrink.
  if (verdict !== 'crash') return JSON.stringify([verdict, check, failureKind.match(/\w+/g)]);
  // A loop is interrupted at an arbitrary line, and a thrown string has no place at all.
  const place = check === 'hang' ? undefined : throwingPlace(stack);
  return JSON.stringify([verdict, check, place ?? signature]);
}

/** Matches the places in Node.js, in packages and in Faultlab, which throw for their callers. */
const LIBRARY = /^node:|[\\/](?:node_modules|dist[\\/](?:cli|go|harness|nodejs|raft|sim))[\\/]/;

/** Returns the file, line and column of the innermost frame that is not in a library. */
function throwingPlace(stack: string): string | undefined {
  const frames = stack.matchAll(/^\s+at (?:.*? \()?(.*:\d+)\)?$/gm);
  return [...frames].map(([, place]) => place!).find((place) => !LIBRARY.test(place));
}
