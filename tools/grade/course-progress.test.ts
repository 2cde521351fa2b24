import { expect, test } from 'vitest';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import { CourseProgress, type CourseStep, type Obstacle } from './course-progress.ts';

const failure: Obstacle = { kind: 'failed', result: { seed: '7' } as RunResult };
const unwritten = (part: string): Obstacle => ({ ...failure, kind: 'unwritten', part });

/** Returns a small course in which labs 3 and 4 depend on this version of Raft. */
function course(raft: string): CourseStep[] {
  return ['1 count', '3A elect', '3B agree', '3B backup', '4A submit'].map((text) => {
    const [part = '', name = ''] = text.split(' ');
    const lab = Number.parseInt(part);
    return {
      test: {
        name,
        scenario: name,
        lab,
        part,
        component: name,
        isOfficial: true,
        set: [],
        weight: 1,
      },
      version: lab === 1 ? 'fixed' : raft,
      buildsOn: lab === 4 ? [3] : [],
    };
  });
}

/** Runs a round, and returns its tasks: `name`, `name@seed`, or `name*` for all seeds. */
function round(
  progress: CourseProgress,
  raft: string,
  obstacles: Record<string, Obstacle>,
): string {
  const tasks: string[] = [];
  progress.update(course(raft));
  for (let task = progress.next(); task !== undefined; task = progress.next()) {
    const { step, isComplete, seed } = task;
    tasks.push(step.test.name + (isComplete ? '*' : '') + (seed === undefined ? '' : `@${seed}`));
    progress.record(step, obstacles[step.test.name] ?? { kind: isComplete ? 'passed' : 'sampled' });
  }
  return tasks.join(' ');
}

test('an edit repeats the shown failure first, and only the tests that it affects', () => {
  const progress = new CourseProgress();

  expect(round(progress, 'v1', { backup: failure })).toBe('count elect agree backup');
  expect(round(progress, 'v2', { backup: failure })).toBe('backup@7 agree elect');
  expect(round(progress, 'v3', {})).toBe(
    'backup@7 agree elect submit backup* agree* elect* count* submit*',
  );
  expect(progress.current()).toBeUndefined();
});

test('an earlier test that an edit breaks replaces the shown failure', () => {
  const progress = new CourseProgress();
  round(progress, 'v1', { backup: failure });
  round(progress, 'v2', { backup: failure, elect: failure });

  expect(progress.current()?.test.name).toBe('elect');
});

test('neither a skipped lab nor a syntax error in a later lab hides the current one', () => {
  const progress = new CourseProgress();
  const submit: Obstacle = { kind: 'error', message: 'syntax' };
  round(progress, 'v1', { count: unwritten('1'), agree: unwritten('3B'), submit });

  expect(progress.current()?.test.name).toBe('agree');
});

test('any edit repeats a test that could not be loaded', () => {
  const progress = new CourseProgress();
  round(progress, 'v1', { submit: { kind: 'error', message: 'misspelled export' } });

  expect(round(progress, 'v1', {})).toBe('submit submit*');
});

test('a saved pass holds only for the same version of the code', () => {
  const first = new CourseProgress();
  round(first, 'v1', {});

  expect(round(new CourseProgress(first.passedVersions()), 'v1', {})).toBe('');
  expect(round(new CourseProgress(first.passedVersions()), 'v2', { elect: failure })).toBe('elect');
});

test('a failure in the part after a fixed one is shown as a failure', () => {
  const progress = new CourseProgress();
  round(progress, 'v1', { elect: failure });
  round(progress, 'v2', { agree: failure });

  expect(progress.fixed()).toMatchObject({ test: { name: 'elect' }, seed: '7' });
  expect(progress.progressIn('3B').state).toBe('failing');
});

test('a part that has a stub is work to do, even if no run reaches the stub', () => {
  const progress = new CourseProgress();
  progress.update(
    course('v1').map((step) => ({ ...step, stub: { part: '1', file: '', line: 1 } })),
  );
  progress.record(progress.steps[0]!, failure);

  expect(progress.current()?.obstacle).toMatchObject({ kind: 'unwritten', part: '1' });
});

test('a part has not failed if its test has no verdict', () => {
  const stateAfter = (elect: Obstacle): string => {
    const progress = new CourseProgress();
    round(progress, 'v1', { elect });
    return progress.progressIn('3A').state;
  };

  expect(stateAfter(failure)).toBe('failing');
  expect(stateAfter({ kind: 'error', message: 'elect is inconclusive' })).toBe('undecided');
});

test('a count says whether it covers only one seed', () => {
  const progress = new CourseProgress();
  round(progress, 'v1', { backup: failure });

  expect(progress.progressIn('3A')).toEqual({
    state: 'passing',
    passed: 1,
    tests: 1,
    isSampled: true,
  });
});
