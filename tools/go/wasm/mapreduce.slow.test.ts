import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterEach, describe, expect, test, vi } from 'vitest';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import { Trace } from '../../../sim/index.ts';
import { hasGo, open, run, withFiles } from '../testing/node-solutions.ts';

/** A 2020 module that writes one output file in place, and whose master calls its workers. */
const oneWorker = path.join(import.meta.dirname, '../testing/one-worker');

function wordCount(habit: string, rules: 'all' | 'course'): Promise<RunResult> {
  vi.stubEnv('HABIT', habit);
  return run(oneWorker, 'mapreduce/wc', { params: { rules, words: 60 } });
}

afterEach(() => void vi.unstubAllEnvs());

describe.skipIf(!hasGo)('lab 1 in Go (skipped without Go)', () => {
  test.each(['has no habit', 'adds .txt', 'panics after the job'])(
    'passes if it %s',
    async (habit) => {
      const { verdict, reason } = await wordCount(habit, 'all');
      expect({ verdict, reason }).toEqual({ verdict: 'pass' });
    },
  );

  test.each([
    ['never exits', /not exited: w0, w1, w2\. w0, w1, w2 wait at mr\/mr\.go:\d+ \(Worker\)$/],
    ['panics when idle', /w\d failed: panic: no task at .*mr\.go:\d+/],
  ])('fails only the stricter rules if it %s', async (habit, reason) => {
    expect((await wordCount(habit, 'all')).reason).toMatch(reason);
    expect(await wordCount(habit, 'course')).toMatchObject({ verdict: 'pass' });
  });

  test('a trace has the methods, arguments and replies of its RPCs', async () => {
    const target = await open(oneWorker, 'mapreduce/wc', { params: { words: 60 } });
    const { trace } = await target.run({ from: { seed: '1' }, isTraced: true });
    const payloads = Trace.from(trace).records.map(({ payload }) => payload);

    expect(payloads).toContainEqual({ method: 'Master.Finish', args: true });
    expect(payloads).toContainEqual(expect.arrayContaining([expect.stringMatching(/\.txt$/)]));
  });

  test('names the exit of a coordinator that leaves a wrong output', async () => {
    const { reason } = await wordCount('has a fatal error', 'course');
    expect(reason).toMatch(/Earlier, the coordinator failed: .*exit code 3/);
  });

  test('names an output file that the course would not read', async () => {
    const { reason } = await wordCount('misnames the output', 'course');
    expect(reason).toMatch(/There is no output file\. Not read, .*: output\. Missing lines are in/);
  });

  test.each([
    ['rpc.NewClient', 'is not supported: it is valid Go'],
    ['rpc.Misspelled', 'does not compile'],
  ])('blames the solution for %s only if Go does', async (name, message) => {
    const source = `package mr\nimport "net/rpc"\nvar _ = ${name}`;
    const module = withFiles(oneWorker, { 'mr/more.go': source });
    await expect(open(module, 'mapreduce/wc')).rejects.toThrow(message);
  });

  test('may use a socket name without a directory, as a skeleton of 2020 does', async () => {
    const source = readFileSync(path.join(oneWorker, 'mr/mr.go'), 'utf8');
    const module = withFiles(oneWorker, {
      'mr/mr.go': source
        .replaceAll('/var/tmp/master', 'mr-socket')
        .replace(
          /net\.Listen\("unix", "mr-socket"\)/,
          'if _, err := $&; err != nil { panic(err) }',
        ),
    });
    const { verdict, reason } = await run(module, 'mapreduce/wc', { params: { words: 60 } });
    expect({ verdict, reason }).toEqual({ verdict: 'pass' });
  });

  test.each([
    ['/dev/null', /^$/],
    ['worker.log', /^$/],
    ['missing/worker.log', /^panic: open missing\/worker\.log: no such file/],
  ])('may open %s for its log in an init function', async (file, expected) => {
    vi.stubEnv('LOG_FILE', file);
    const source = `package mr
import ("log"; "os")
func init() {
	file, err := os.Create(os.Getenv("LOG_FILE"))
	if err != nil { panic(err) }
	log.SetOutput(file)
	log.Print("started")
}`;
    const module = withFiles(oneWorker, { 'mr/log.go': source });
    const { reason = '' } = await run(module, 'mapreduce/wc', { params: { words: 60 } });
    expect(reason).toMatch(expected);
  });

  test('gets no verdict if Worker needs an argument that the course does not pass', async () => {
    const source = readFileSync(path.join(oneWorker, 'mr/mr.go'), 'utf8');
    const module = withFiles(oneWorker, {
      'mr/mr.go': source.replace(/^(func Worker\(.*)\) \{$/m, '$1, reduces int) {'),
    });
    await expect(run(module, 'mapreduce/wc')).rejects.toThrow(/no verdict: Worker has a parameter/);
  });

  test('gets more time in chaos while the job makes progress', async () => {
    vi.stubEnv('HABIT', 'is slow');
    const { verdict, reason } = await run(oneWorker, 'mapreduce/chaos-shared', { faults: [] });
    expect({ verdict, reason }).toEqual({ verdict: 'pass' });
  });
});
