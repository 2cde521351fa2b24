/** Compares a node's steps and CPU work with a model that schedules them on k cores. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { IDEAL, type HardwareProfile } from './hardware-profile.ts';
import { World } from '../index.ts';

interface Task {
  /** When a timer triggers a step, in µs. */
  readonly at: number;
  /** The CPU work that the step requests, in µs, if any. */
  readonly us: number | undefined;
}

interface Setting {
  readonly cores: number;
  readonly stepUs: number;
  readonly factor: number;
  readonly tasks: readonly Task[];
}

const anySetting: fc.Arbitrary<Setting> = fc.record({
  cores: fc.integer({ min: 1, max: 4 }),
  stepUs: fc.constantFrom(0, 7, 1013),
  factor: fc.constantFrom(1, 2, 30),
  tasks: fc.array(
    fc.record({
      at: fc.integer({ min: 1, max: 100_000 }),
      us: fc.option(fc.nat(30_000), { nil: undefined }),
    }),
    { minLength: 1, maxLength: 25 },
  ),
});

/** Event times in µs. Key `3` is the step of task 3, and `3 done` is the step after its work. */
type Times = Record<string, number>;

async function run(setting: Setting, isSynchronous: boolean): Promise<Times> {
  const { cores, stepUs, factor, tasks } = setting;
  const hardware: HardwareProfile = {
    ...IDEAL,
    ...{ name: 'tested', cores, stepUs, diskBytesPerMs: 1 },
    ...{ nicInBytesPerMs: 1, nicOutBytesPerMs: 1 },
  };
  const world = new World('cpu', {
    host: nodeHost(),
    plan: {
      faults: factor === 1 ? [] : [{ id: 'l', kind: 'limp', atMs: 0, node: 'n', factor }],
    },
    isStrict: true,
  });
  const times: Times = {};
  const tell = (what: string): void => void (times[what] = Math.round(world.now() * 1000));
  // Leave time for the program's first step to finish before the first timer is due.
  const settledUs = 40_000;
  world.addNode(
    'n',
    (env) => {
      tasks.forEach(({ at, us }, i) => {
        const timerUs = settledUs + at - stepUs * factor;
        env.setTimer(timerUs / 1000, () => {
          tell(`${i}`);
          if (us === undefined) return undefined;
          if (isSynchronous) return env.work(us / 1000, () => tell(`${i} done`));
          return env.compute(us / 1000).then(() => tell(`${i} done`));
        });
      });
    },
    { hardware, isSynchronous },
  );
  await world.run();
  expect(world.failure).toBeUndefined();
  return Object.fromEntries(Object.entries(times).map(([name, at]) => [name, at - settledUs]));
}

interface Job {
  readonly name: string;
  /** When the job was requested, which determines its position in the queue. */
  readonly askedAt: number;
  readonly from: number;
  readonly us: number;
  /** The CPU work that this step requests. */
  readonly work: number | undefined;
}

/** Schedules jobs in request order, each in the first gap where it fits. */
function model({ cores, stepUs, factor, tasks }: Setting): Times {
  const times: Times = {};
  const taken: { readonly from: number; readonly to: number }[] = [];
  const fits = (from: number): boolean =>
    taken.filter((span) => span.from <= from && from < span.to).length < cores;
  const step = (name: string, at: number, work: number | undefined): Job => ({
    ...{ name, askedAt: at, from: at, us: stepUs * factor, work },
  });
  let line = tasks.map(({ at, us }, i) => step(`${i}`, at, us));
  while (line.length > 0) {
    const first = Math.min(...line.map(({ askedAt }) => askedAt));
    const job = line.find(({ askedAt }) => askedAt === first)!;
    line = line.filter((other) => other !== job);
    let from = job.from;
    while (!fits(from)) {
      from = Math.min(...taken.filter(({ to }) => to > from).map(({ to }) => to));
    }
    const to = from + job.us;
    if (to > from) taken.push({ from, to });
    if (job.name.endsWith(' work')) {
      times[job.name.replace('work', 'done')] = to - stepUs * factor;
      continue;
    }
    times[job.name] = from;
    if (job.work === undefined) continue;
    // The core stays reserved for the work's completion callback, so add the time of that step.
    const us = (job.work + stepUs) * factor;
    line.push({ name: `${job.name} work`, askedAt: from, from: to, us, work: undefined });
  }
  return times;
}

test.each([true, false])(
  'k cores run steps and work in request order (synchronous: %s)',
  async (isSynchronous) => {
    let late = 0;
    await fc.assert(
      fc.property(anySetting, async (setting) => {
        // Simultaneous requests may run in either order. Other tests cover that case.
        fc.pre(new Set(setting.tasks.map(({ at }) => at)).size === setting.tasks.length);
        const expected = model(setting);
        const seen = await run(setting, isSynchronous);
        expect(seen).toEqual(expected);
        for (const [i, { at }] of setting.tasks.entries()) if (seen[`${i}`]! > at) late++;
      }),
      { numRuns: 300 },
    );
    expect(late).toBeGreaterThan(300);
  },
);
