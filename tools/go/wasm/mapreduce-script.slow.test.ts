/** Checks the verdicts and timelines of the tests that stand for the course's script of lab 1. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterEach, describe, expect, test, vi } from 'vitest';
import type { JobReport } from '../../../framework/harness/job/job.ts';
import { failureTimelineLines } from '../../../framework/report/text/failure-timeline.ts';
import { ownLogLines } from '../../../framework/report/text/own-log.ts';
import { Trace } from '../../../sim/index.ts';
import { hasGo, open } from '../testing/node-solutions.ts';

const taskQueue = path.join(import.meta.dirname, '../testing/task-queue');

async function run(habit: string, name: string, rules = 'course', seed = '1'): Promise<JobReport> {
  vi.stubEnv('HABIT', habit);
  const target = await open(taskQueue, `mapreduce/${name}`, { params: { rules, words: 20 } });
  return await target.run({ from: { seed }, isTraced: true });
}

const timelineOf = (report: JobReport): string => failureTimelineLines(report, 200).join('\n');

afterEach(() => void vi.unstubAllEnvs());

describe.skipIf(!hasGo)("the course's script of lab 1 (skipped without Go)", () => {
  test('replaces the workers that leave the job count test', async () => {
    const [course, strict] = [
      await run('leaves after 10 s', 'job-count'),
      await run('leaves after 10 s', 'job-count', 'all'),
    ];
    expect(course.result.verdict).toBe('pass');
    expect(course.result.simMs).toBeGreaterThan(10_000);
    expect(strict.result.reason).toContain('exited before the output was final');
  });

  test('reads the output of the indexer when the second worker exits', async () => {
    const checks = new Set<string | undefined>();
    for (const seed of '123') {
      expect((await run('waits', 'indexer', 'course', seed)).result.verdict).toBe('pass');
      checks.add((await run('leaves when idle', 'indexer', 'course', seed)).result.check);
    }
    expect(checks).toContain("the output exists when the course's script reads it");
  });

  test.each(['returns early', 'exits early'])('shows where a worker %s', async (habit) => {
    const source = readFileSync(path.join(taskQueue, 'mr/mr.go'), 'utf8').split('\n');
    const line = source.findIndex((text) => text.endsWith(`// ${habit}`)) + 1;
    expect(timelineOf(await run(habit, 'wc'))).toMatch(new RegExp(`w1.*exits.* mr/mr.go:${line}`));
  });

  test('shows a line of log.Printf without its date or escape codes', async () => {
    const report = await run('returns early', 'wc');
    const log = ownLogLines(Trace.from(report.trace), report.result, { width: 200 }).join('\n');
    expect(timelineOf(report)).toContain('prints "assigns  ../pg-');
    expect(log).toContain('assigns  ../pg-');
  });

  test('shows the assignment of a lost task, however much the idle workers print', async () => {
    const report = await run('prints when idle', 'crash');
    const { records } = Trace.from(report.trace);
    const crash = records.find(({ kind }) => kind === 'crash')!;
    const { payload } = records.findLast(
      ({ kind, to, event }) => kind === 'answer' && to === crash.node && event < crash.event,
    )!;
    const [file] = /text-\d/.exec(JSON.stringify(payload))!;

    expect(records.filter(({ text }) => text === 'asking again').length).toBeGreaterThan(100);
    expect(timelineOf(report)).toMatch(new RegExp(`Ask .*from ${crash.node}: .*${file}`));
  });
});
