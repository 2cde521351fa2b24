import type { ExpectedFailure } from '../files/regression-file.ts';
import type { RunResult } from '../judge/result.ts';
import { signatureOf } from '../judge/verdict.ts';

/**
 * Compares a result with the signature in a regression of any version. A file stores no place in
 * the code, because every edit would move it. `same check` means that the wording differs, which
 * another version of the code or of Faultlab can cause too.
 */
export function compareWithSaved(
  saved: ExpectedFailure,
  { verdict, signature, check = '', reason = '' }: RunResult,
): 'same failure' | 'same check' | 'different' {
  if (saved.verdict !== verdict) return 'different';
  // A file has the message if it was saved before the check reported a kind.
  const byMessage = signatureOf({ check, message: reason });
  if ([signature, byMessage].includes(saved.signature)) return 'same failure';
  return saved.signature.startsWith(`${check}: `) ? 'same check' : 'different';
}
