import { expect, test, vi, onTestFinished } from 'vitest';
import type { GradedTest } from '../grading.ts';
import type { GradeJob } from './job.ts';
import { policyFor } from './scenario-policy.ts';

const job = { isQuick: true, jobs: 1, range: { prefix: '', first: 1, last: 1 } } as GradeJob;
const extra = (name: string, part: string, isChaos = false): GradedTest => ({
  name,
  scenario: name,
  lab: 4,
  part,
  component: 'kvraft',
  isOfficial: false,
  set: [],
  weight: 1,
  isChaos,
});

test('a failed official test leaves out only the scenarios of its own part', () => {
  const failed = [{ lab: 4, part: '4B', isOfficial: true }];

  expect(policyFor(job).whyPointless(extra('a', '4B'), failed)).toContain('same part');
  expect(policyFor(job).whyPointless(extra('a', '4C'), failed)).toBeUndefined();
});

test('the first chaos scenario of a part runs even after the time is over', () => {
  const tests = [
    extra('a', '4B'),
    extra('b', '4C'),
    extra('c', '4C', true),
    extra('d', '4C', true),
  ];
  const cpu = vi.spyOn(process, 'cpuUsage').mockReturnValue({ user: 0, system: 0 });
  onTestFinished(() => cpu.mockRestore());
  const policy = policyFor(job);
  policy.plan(tests);
  policy.allowanceFor(tests[0]!);
  cpu.mockReturnValue({ user: 1e9, system: 0 });

  expect(tests.slice(1).filter((one) => 'range' in policy.allowanceFor(one))).toEqual([tests[2]]);
});
