/** Tests the grading loop with the schedule of the watch screen and the browser. */
import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import type { FixtureInfo } from '../../framework/harness/job/job.ts';
import { CourseProgress, type CourseStep } from './course-progress.ts';
import { runSteps } from './course-steps.ts';
import type { TestHost } from './run-test.ts';

const NAMES = ['elect', 'agree', 'backup'];

const STEPS = NAMES.map((name): CourseStep => {
  const place = { lab: 3, part: '3A', component: 'raft' };
  const own = { name, scenario: name, ...place, isOfficial: true, set: [], weight: 1 };
  return { test: own, version: '', buildsOn: [] };
});

interface Round {
  readonly progress: CourseProgress;
  /** The runs as `test@seed`, and the results as `test!`, in their order. */
  readonly events: string;
  readonly maxRunning: number;
}

/** @param verdictOf returns the verdict of a run such as `elect@1`, or throws */
async function round(hosts: number, verdictOf: (run: string) => string): Promise<Round> {
  const events: string[] = [];
  let [running, maxRunning] = [0, 0];
  const host: TestHost = {
    open: async (scenario, options) => ({
      options,
      info: { name: scenario, once: false, probes: [] } as unknown as FixtureInfo,
      run: async () => undefined,
      async *results(seeds) {
        for (const seed of seeds) {
          events.push(`${scenario}@${seed}`);
          maxRunning = Math.max(maxRunning, ++running);
          await setImmediate();
          running--;
          const verdict = verdictOf(`${scenario}@${seed}`);
          const counters = { events: 1, activity: {}, probes: {}, latency: {} };
          yield {
            scenario,
            seed,
            verdict,
            expected: 'pass',
            digest: '00',
            ...counters,
          } as RunResult;
        }
      },
    }),
  };
  const progress = new CourseProgress();
  progress.update(STEPS);
  await runSteps([], progress, {
    hosts: Array.from({ length: hosts }, () => host),
    range: { prefix: '', first: 1, last: 3 },
    workers: 1,
    outdated: { aborted: false },
    optionsOf: () => ({}),
    isAboutCode: (error) => error instanceof SyntaxError,
    onStatus: () => undefined,
    async onResult({ step }) {
      await setImmediate();
      events.push(`${step.test.name}!`);
    },
  });
  return { progress, events: events.join(' '), maxRunning };
}

test.each([1, 2, 3])('with %i hosts, every test gets all of its seeds', async (hosts) => {
  const { progress, maxRunning } = await round(hosts, () => 'pass');

  expect(progress.progressIn('3A')).toMatchObject({ state: 'done', passed: 3 });
  expect(maxRunning).toBe(hosts);
});

test('a single host waits for each result to be shown, and a failure ends the round', async () => {
  const { events, progress } = await round(1, (run) => (run === 'elect@2' ? 'violation' : 'pass'));

  expect(events).toBe('elect@1 elect! agree@1 agree! backup@1 backup! elect@1 elect@2 elect!');
  expect(progress.current()?.obstacle).toMatchObject({ kind: 'failed', result: { seed: '2' } });
});

test('an error in the code is a result, and any other error ends the round', async () => {
  const throwing = (error: Error) => (run: string) => {
    if (run === 'agree@1') throw error;
    return 'pass';
  };
  const { progress } = await round(1, throwing(new SyntaxError('missing brace')));

  expect(progress.current()).toMatchObject({
    test: { name: 'agree' },
    obstacle: { kind: 'error', message: 'missing brace' },
  });
  await expect(round(1, throwing(new Error('no worker')))).rejects.toThrow('no worker');
});
