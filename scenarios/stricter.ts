import type { Tester } from '../harness/define/tester.ts';
import { hasCourseRules } from '../harness/define/rules-field.ts';

/**
 * Checks of the official tests that the course's tests of the same names do not make. They do not
 * count with `rules=course`.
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

type Judge = Pick<Tester<unknown, unknown>, 'expect' | 'count' | 'probe'>;

/** For a judge whose checks the course does not make: by its rules alone none of them counts. */
export function beyondCourse(t: Judge & Pick<Tester<unknown, unknown>, 'params'>): Judge {
  if (!hasCourseRules(t.params)) return t;
  return {
    expect() {},
    count: (name, by) => t.count(name, by),
    probe: (name) => t.probe(name),
  };
}
