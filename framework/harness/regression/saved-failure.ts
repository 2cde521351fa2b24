import type { ExpectedFailure } from '../../definitions/files/regression-file.ts';
import type { FailureDetails } from '../../definitions/judge/result.ts';
import { signatureOf } from '../../definitions/define/verdict.ts';

/** Parts of Faultlab's error messages, as files up to 0.9.0 store them and as they read today. */
const REWORDED_ERRORS: readonly (readonly [stored: string, current: string])[] = [
  ['expected a get or a put', 'expected get or put'],
  ['which is no reduce task', 'expected an integer from'],
  ['combine must give a text', 'combine must return a string'],
  ['intermediate pairs is not whole', 'intermediate file is truncated'],
  ['map must give a list', 'map must return a list'],
  ['of two texts', 'of a pair must be strings'],
  ['reduce must give a text', 'reduce must return a string'],
  ['may have a line end', 'must not contain line breaks'],
  ['it answers with a promise', 'doOp returned a promise'],
  ['its number must be a whole one', 'the number must be an integer'],
  ['is no number of a group', 'is not a positive integer'],
  ['first configuration has number', 'first configuration must have number'],
  [': the source has ', 'replied ErrWrongGroup to'],
  ['there is no first one', 'no configuration exists yet'],
  ['shards, and there are', 'shards, but the current one has'],
  ['expected get, put, freezeShard', 'expected get, put, freezeShard'],
  ['of a shard, got', 'of a shard arrived out of order'],
  ['expected at least one group', 'the list of groups is empty'],
  ['characters; at most', 'characters, but the limit is'],
  ['a file holds a string', 'file content must be a string'],
  ['disk.fence: expected', 'disk.fence: the epoch'],
  ['disk.rename: no file', 'disk.rename: the file'],
  ['expected bytes, a whole number', 'the size must be an integer'],
  ['schedule: expected a time', 'cannot schedule an event'],
  ['expected a whole number from', 'the increment must be'],
  ['expected a number from', 'the value must be a non-negative'],
  ['this request was answered before', 'cannot reply to a request twice'],
  ['expected a token of passOn', 'a token that passOn'],
  ['cannot carry a Promise', 'cannot carry a Promise'],
  ['a dead node was entered', 'the env of a crashed node'],
  ['unlock of an unlocked mutex', 'was called without the lock'],
  ['done more often than added', 'was called more often than'],
];

/**
 * Compares a result with the signature in a regression of any version. A file stores no place in
 * the code, because every edit would move it. `same check` means that the wording differs, which
 * another version of the code or of Faultlab can cause too.
 */
export function compareWithSaved(
  saved: ExpectedFailure,
  { verdict, signature, check = '', reason = '' }: FailureDetails,
): 'same failure' | 'same check' | 'different' {
  if (saved.verdict === 'crash' && verdict === 'violation')
    return isSavedAssertion(saved.signature, reason) ? 'same failure' : 'different';
  if (saved.verdict !== verdict) return 'different';
  // A file has the message if it was saved before the check reported a kind.
  const byMessage = signatureOf({ check, message: reason });
  const stored = saved.signature.replace(', line # of it: ', ', line # of the split: ');
  if ([signature, byMessage].includes(stored)) return 'same failure';
  if (!stored.startsWith(`${check}: `)) return 'different';
  const isReworded = REWORDED_ERRORS.some(
    ([old, now]) => stored.includes(old) && reason.includes(now),
  );
  return isReworded ? 'same failure' : 'same check';
}

/** Returns true for the signature of a failed assertion, which was a crash up to 0.23.0. */
function isSavedAssertion(stored: string, reason: string): boolean {
  const message = `AssertionError: ${reason.replace(/^AssertionError: /, '')}`;
  return stored === signatureOf({ check: 'uncaught error', message });
}
