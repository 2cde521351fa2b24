import type { CheckTitles } from '../../harness/judge/check-titles.ts';

/** The wording that reports use for the checks of lab 2. */
export const checkTitles: CheckTitles = {
  'mutual exclusion': 'at most one client holds a lock at a time',
  'no request storm': 'a clerk pauses between retries',
  'a clerk says what the server said': 'a clerk returns the result that the server sent',
  'no state per client': 'the server stores no state per client',
  'put answers as the contract says': 'put returns the result that the contract specifies',
  'get answers as the contract says': 'get returns the result that the contract specifies',
  'a put happens once': 'each put is applied exactly once',
  'every client comes to its end': 'every client finishes',
  'nobody else is inside': 'only the lock holder is in the critical section',
};
