import type { Tester } from '../harness/define/tester.ts';
import { hasCourseRules } from '../harness/define/params.ts';
import type { NetworkSettings } from '../sim/index.ts';

/**
 * Names of the checks that Faultlab adds to the course's tests. They are ignored with
 * `rules=course`.
 */
export const stricter: readonly string[] = [
  // Lab 1.
  'outputs are written once',
  'no process exits before the job has finished',
  'workers do not panic',
  // Lab 2.
  'at most one client holds a lock at a time',
  'a clerk pauses between retries',
  'a clerk returns the result that the server sent',
  // Lab 3.
  'the leader and the term do not change while nothing fails',
  'concurrent commands get consecutive indices',
  'a leader accepts every command',
  // Lab 4.
  'each inc request returns a different value',
  'a request returns the result of its own log entry',
  // Lab 5.
  'each successful change gets its own configuration number',
  'every configuration was requested by a controller',
  'no change is lost',
  'the current configuration is the result of the last change',
  'a change succeeds if no other controller competes with it',
  'the current configuration is the one that was requested',
  'a new controller finds the interrupted change',
  'a get blocks while its group is down',
  'gets for the other groups return',
  'a group serves requests again after it has restarted',
  'both groups have taken snapshots',
  'acknowledged writes are not lost',
];

/**
 * Returns the network settings for a test that measures speed. The course's simulated network has
 * almost no latency, so with `rules=course` a round trip takes 0.2 ms instead of the usual 1.1 ms.
 */
export function speedTestNetwork(params: unknown): { readonly network?: NetworkSettings } {
  return hasCourseRules(params) ? { network: { latencyUs: [50, 150] } } : {};
}

type Judge = Pick<Tester<unknown, unknown>, 'expect' | 'count' | 'probe'>;

/**
 * Wraps a tester for use by checks that the course's tests do not have. With `rules=course`, the
 * wrapper ignores all assertions, but still records activity counts and coverage probes.
 */
export function beyondCourse(t: Judge & Pick<Tester<unknown, unknown>, 'params'>): Judge {
  if (!hasCourseRules(t.params)) return t;
  return {
    expect() {},
    count: (name, by) => t.count(name, by),
    probe: (name) => t.probe(name),
  };
}
