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
  'nobody leaves before the job is done',
  'workers do not panic',
  // Lab 2.
  'mutual exclusion',
  'no request storm',
  'a clerk says what the server said',
  // Lab 3.
  'a leader stays without failures',
  'commands started at once take the next indices',
  'a leader takes every command',
  // Lab 4.
  'every request has an answer of its own',
  'a request is answered when it is carried out',
  // Lab 5.
  'every number belongs to one change',
  'every change has an author',
  'no change is lost',
  'the last change is in force',
  'a change that nobody else disturbs succeeds',
  'the configuration is what was asked for',
  'the change was left half-done',
  'groups come and go meanwhile',
  'gets of a group that is down hang',
  'gets of other groups are answered',
  'a group that is back answers',
  'both groups have taken snapshots',
  'what is acknowledged is kept',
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
