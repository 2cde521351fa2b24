import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { unloadable } from '../../../report/grade/grade-rows.ts';
import type { GradeJob } from './job.ts';
import { QuickReporter } from './quick-reporter.ts';
import { ClassReporter, JsonReporter, TerminalReporter } from './reporters.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

test.each([QuickReporter, TerminalReporter, JsonReporter, ClassReporter])(
  'without a terminal, %o prints progress during a long step, until the grade ends',
  (Reporter) => {
    vi.spyOn(process.stdout, 'write').mockReturnValue(true);
    const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    const linesWithin = (ms: number): unknown[] => {
      write.mockClear();
      vi.advanceTimersByTime(ms);
      return write.mock.calls.flat();
    };
    const reporter = new Reporter(['labs']);

    const listener = reporter.listen({ name: 'labs', labs: [] as readonly string[] } as GradeJob);
    expect(linesWithin(10_000)).toEqual(['running: loading labs\n']);
    listener.progress?.('TestBackup3B');
    const step = expect.stringMatching(/^running: .*TestBackup3B\n$/);
    expect(linesWithin(20_000)).toEqual([step, step]);
    reporter.end(unloadable('labs', 'does not compile'));
    expect(linesWithin(60_000)).toEqual([]);
  },
);
