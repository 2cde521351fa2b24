/** Tests the dump of tasks, for code that only the test runner has loaded. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import type { Env } from '../../../sim/index.ts';
import { defineScenario, type Scenario } from '../../../framework/definitions/define/scenario.ts';
import type { Task } from '../../../framework/definitions/recording/task.ts';
import { withCluster } from '../labs.ts';
import '../matchers.ts';
import { timelineOf, tracedRunOf } from './node-timeline.ts';
import { overSeeds } from './over-seeds.ts';
import { runScenario } from './run-scenario.ts';

const SOURCE = readFileSync(import.meta.filename, 'utf8').split('\n');

/** Returns the line of this file that ends with a comment. */
const lineOf = (mark: string): number => 1 + SOURCE.findIndex((one) => one.endsWith(`// ${mark}`));

const never = (): Promise<void> => new Promise(() => {}); // never

/** Returns a scenario that lasts for a second, because its client polls forever. */
function stalled(server: (env: Env) => unknown): Scenario {
  return defineScenario({
    name: 'stalled',
    description: 'the client gets a reply',
    maxSimMs: 1000,
    world: { profile: 'lab-reliable' },
    setup(t) {
      t.addNode('s0', async (env) => void (await server(env)));
      t.addClient('c0', async (env) => {
        for (;;) await env.sleep(100); // pause
      });
    },
  });
}

async function tasksOf(server: (env: Env) => unknown): Promise<readonly Task[]> {
  const scenario = stalled(server);
  const run = await runScenario(scenario, 1, { repeat: false });
  expect(run.result.class).toBe('liveness');
  const { dump } = (await tracedRunOf(scenario, run, {}))!;
  expect(dump).toMatchObject({ atUs: 1_000_000 });
  return typeof dump === 'object' ? dump.tasks.filter(({ node }) => node === 's0') : [];
}

/** Returns the lines of a task, without the function of {@link stalled} that has started it. */
const linesOf = ({ frames }: Task): number[] => frames.slice(1).flatMap(({ lines }) => lines);

describe('a task has its chain of awaits', () => {
  test('through plain values, returned promises and `then`', async () => {
    const inner = async (env: Env): Promise<void> => {
      await (5 as unknown as Promise<number>);
      await env.sleep(30);
      await never(); // inner
    };
    const passing = async (env: Env): Promise<void> => inner(env).then(() => {});
    const [task, ...others] = await tasksOf(async (env) => {
      await passing(env); // outer
    });

    expect(others).toEqual([]);
    expect(linesOf(task!)).toEqual(['outer', 'inner', 'never'].map(lineOf));
    expect(task).toMatchObject({ state: 'stuck', sinceUs: 30_000 });
  });

  test('through an async generator', async () => {
    async function* items(env: Env): AsyncGenerator<number> {
      yield 1;
      await env.channel().receive(); // generator
    }
    const [task] = await tasksOf(async (env) => {
      for await (const _ of items(env)) await env.sleep(1); // consumer
    });

    expect(linesOf(task!)).toEqual(['consumer', 'generator'].map(lineOf));
    expect(task!.waitsFor).toBe('a value from a channel');
  });

  test('with one frame for the calls of a recursive function', async () => {
    const descend = async (env: Env, depth: number): Promise<void> => {
      if (depth > 0) await descend(env, depth - 1); // descend
      await env.sleep(5000); // bottom
    };
    const [task] = await tasksOf((env) => descend(env, 2));

    expect(linesOf(task!)).toEqual(['descend', 'bottom'].map(lineOf));
    expect(task!.frames.slice(1).map(({ count }) => count)).toEqual([2, 1]);
    expect(task).toMatchObject({ state: 'waiting', waitsFor: 'a timer of 5000 ms' });
  });
});

describe('a task is stuck only if nothing can wake it', () => {
  const timer = (env: Env): Promise<void> => env.sleep(5000);
  const later = (env: Env): Promise<void> =>
    new Promise((resolve) => void env.setTimer(5000, resolve));

  test.for<[string, Task['state'], (env: Env) => Promise<unknown>]>([
    ['a lost `resolve`', 'stuck', never],
    ['a `resolve` that a timer holds', 'waiting', later],
    ['a race of lost promises', 'stuck', () => Promise.race([never(), never()])],
    ['a race with a timer', 'waiting', (env) => Promise.race([never(), timer(env)])],
    ['all of two, of which one may reject', 'waiting', (env) => Promise.all([never(), later(env)])],
  ])('%s: %s', async ([, state, wait]) => {
    expect((await tasksOf(wait)).map((task) => task.state)).toEqual([state]);
  });
});

test.for<[string, string, () => PromiseLike<unknown>]>([
  ['a constructed promise', 'a promise from your code', never],
  ['withResolvers', 'a promise from your code', () => Promise.withResolvers().promise],
  // oxlint-disable-next-line unicorn/no-thenable -- A query builder returns such an object.
  ['a thenable', 'wait()', () => ({ then: () => {} }) as unknown as PromiseLike<unknown>],
])('a task that awaits %s waits for %s', async ([, waitsFor, wait]) => {
  const tasks = await tasksOf(async () => {
    await wait();
  });

  expect(tasks).toMatchObject([{ waitsFor }]);
});

describe('polling', () => {
  test('a loop has the lines of its last round', async () => {
    const [task] = await tasksOf(async (env) => {
      await env.sleep(1);
      for (;;) {
        await env.sleep(10); // first
        await env.sleep(20); // second
      }
    });

    expect(task!.state).toBe('polling');
    expect(linesOf(task!)).toEqual(['first', 'second'].map(lineOf));
  });

  test('a loop that has stopped does not poll', async () => {
    const [task] = await tasksOf(async (env) => {
      for (let round = 0; ; round++) await env.sleep(round < 5 ? 10 : 5000);
    });

    expect(task).toMatchObject({ state: 'waiting', sinceUs: 50_000 });
  });
});

test('a report has the stuck tasks first, and the polling ones on one line', async () => {
  const scenario = stalled(async (env) => {
    env.spawn('early', async () => void (await env.sleep(5000)));
    await env.sleep(10);
    await never();
  });

  await expect(overSeeds(scenario, { seeds: 1 })).rejects.toThrow(
    new RegExp(
      String.raw`c0 is still waiting[^]*since 0.010 s, and nothing can wake it\n.*\n` +
        String.raw` +waits for a timer of 5000 ms since 0.000 s\n` +
        String.raw` +Polling: c0 in .*node-timeline.slow.test.ts:${lineOf('pause')}\n`,
    ),
  );
});

test('the matcher shows the tasks of a run from runScenario', async () => {
  const run = await runScenario(stalled(never), 1, { repeat: true });

  expect(() => expect(run).toPass()).toThrow(new RegExp(`:${lineOf('never')}\\n +waits for`));
});

test("withCluster shows the tasks of a test's own clerk", async () => {
  const get = async (): Promise<never> => {
    for (;;) await never(); // clerk
  };
  const layers = { makeKvClerk: () => ({ get, put: get }) };

  await expect(
    withCluster('kv', { layers, clients: 1 }, (kv) => kv.clients[0]!.get('k')),
  ).rejects.toThrow(new RegExp(`get \\S+:${lineOf('clerk')}\\b`));
});

test('a report says in one line that the tasks are unknown, and keeps its timeline', async () => {
  let runs = 0;
  const scenario = stalled((env) => (++runs > 2 ? env.sleep(1) : never()));
  const run = await runScenario(scenario, 1, { repeat: false });
  const traced = await tracedRunOf(scenario, run, { repeat: false });
  const [first, , ...timeline] = timelineOf(traced);

  expect(first).toContain('The waiting tasks are not shown, because the run does not repeat.');
  expect(timeline).toEqual(timelineOf({ ...traced!, dump: undefined }));
});
