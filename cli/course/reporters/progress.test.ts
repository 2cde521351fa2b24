import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { unloadable } from '../../../tools/grade/grade-rows.ts';
import type { GradeJob } from '../../../tools/grade/solution/job.ts';
import { gradeJsonReporter } from './json.ts';
import { together } from '../../reporters/reporter.ts';
import { classReporter } from './class.ts';
import { QuickReporter } from './quick.ts';
import { terminalReporter } from './table.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

test.each([
  ['quick', () => new QuickReporter()],
  ['terminal', terminalReporter],
  ['JSON', gradeJsonReporter],
  ['class', () => classReporter(['labs'])],
])(
  'without a terminal, the %s reporter prints progress during a long step, until the grade ends',
  (_name, create) => {
    vi.spyOn(process.stdout, 'write').mockReturnValue(true);
    const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    const linesWithin = (ms: number): unknown[] => {
      write.mockClear();
      vi.advanceTimersByTime(ms);
      return write.mock.calls.flat();
    };
    const reporter = together(create());

    reporter.onGradeStart({ name: 'labs', labs: [] as readonly string[] } as GradeJob);
    expect(linesWithin(5000)).toEqual(['running: loading labs (for 5 s)\n']);
    reporter.onStep('TestBackup3B');
    const step = expect.stringMatching(/^running: .*TestBackup3B \(for (5|10) s\)\n$/);
    expect(linesWithin(10_000)).toEqual([step, step]);
    reporter.onGradeEnd(unloadable('labs', 'does not compile'));
    expect(linesWithin(60_000)).toEqual([]);
  },
);

test('the estimate for a class counts down in whole seconds, until it is exceeded', () => {
  vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const reporter = together(classReporter(['anna', 'ben']));
  reporter.onGradeStart({ name: 'anna' } as GradeJob);
  vi.advanceTimersByTime(12_608);
  write.mockClear();
  reporter.onGradeEnd({ ...unloadable('anna', ''), error: undefined, runs: 1 });
  reporter.onGradeStart({ name: 'ben' } as GradeJob);
  vi.advanceTimersByTime(15_000);

  expect(write.mock.calls.flat()).toEqual([
    'about 13 s for 1 more submission\n',
    'running: loading ben  about 8 s left in total (for 5 s)\n',
    'running: loading ben  about 3 s left in total (for 10 s)\n',
    'running: loading ben (for 15 s)\n',
  ]);
});
