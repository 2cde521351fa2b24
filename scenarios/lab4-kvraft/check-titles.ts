import type { CheckTitles } from '../../harness/judge/check-titles.ts';
import { checkTitles as kvTitles } from '../lab2-kv/check-titles.ts';
import { checkTitles as raftTitles } from '../lab3-raft/check-titles.ts';

/** The wording that reports use for the checks of lab 4. */
export const checkTitles: CheckTitles = {
  ...kvTitles,
  ...raftTitles,
  "a get holds the client's own last append":
    "a get returns a value that contains the client's own last append",
  'a put that was refused has written nothing': 'a rejected put has no effect',
  'every append is there once and in order': 'every append appears exactly once, and in order',
  'what a minority was asked is not carried out':
    'a request that only a minority received is not applied',
  'size of a snapshot': 'a snapshot stays within its size limit',
  'no progress in a minority': 'a minority partition completes no request',
  'completion after healing': 'pending requests complete after the partition has healed',
  'every request has an answer of its own': 'each inc request returns a different value',
  'an inc answers the value it has led to': "an inc request returns the counter's new value",
  'a minority answers nothing': 'a leader without a majority completes no request',
  'a deposed leader answers': 'a deposed leader returns from its pending requests',
  'a deposed leader answers all requests within 1 s':
    'a deposed leader returns from all pending requests within 1 s',
  'a deposed leader answers with an error':
    'a deposed leader returns an error for its pending requests',
  'no snapshots unless they are asked for': 'no snapshot is taken while snapshots are disabled',
  'a request is carried out within 10 s': 'a request is applied within 10 s',
  'replicas come to the same value': 'all replicas converge to the same value',
  'a get answers what was put': 'a get returns the value that was put',
  'what is said not to happen does not happen':
    'a request that was reported as rejected is never applied',
  'a put at the present version is not refused': 'a put with the current version is accepted',
  'a request leaves no memory behind': 'memory use does not grow with the number of requests',
  'a request leaves no work behind': 'the work per request does not grow over time',
  'a request is answered when it is carried out':
    'a request returns as soon as it has been applied',
  'requests are carried out in order': 'requests are applied in log order',
  'a request that is carried out is answered': 'a request that has been applied returns its result',
  'replicas answer alike': 'all replicas compute the same result for each request',
};
