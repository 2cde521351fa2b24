/** Tests the library's rules that keep a test from passing what it has not tested. */
import assert from 'node:assert';
import { setImmediate } from 'node:timers/promises';
import * as fc from 'fast-check';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { defineScenario, type Scenario } from '../../framework/definitions/define/scenario.ts';
import { isSameFailure } from '../../framework/definitions/judge/failure-key.ts';
import { writeSources } from '../../framework/nodejs/testing/run-sources.ts';
import { familyOf } from './run/failure-family.ts';
import { loadScenario, overSeeds, plans, runScenario, testProperty } from './index.ts';
import { asWholeTest } from './test-runner/whole-test.ts';

const QUIET = { seed: 1, runs: 30, regressions: false, quiet: true } as const;

/** Returns a scenario that passes the reply of a server to `check`. */
function asking(reply: () => unknown, check: (reply: unknown) => void): Scenario {
  return defineScenario({
    name: 'ask',
    description: 'asks a server once',
    setup: (t) => t.addNode('s', (env) => env.serve({ ask: reply })),
    run: async (t) => check(await t.call('s', 'ask', null)),
  });
}

test('a scenario may check with node:assert, whose failure keeps its message', async () => {
  const sweep = (check: (reply: unknown) => void): Promise<unknown> =>
    asWholeTest(() =>
      overSeeds(
        asking(() => 1, check),
        { seeds: 2, faults: [] },
      ),
    );

  expect(await sweep((reply) => assert(reply))).toMatchObject({
    checkedOnly: 'that nothing threw',
  });
  await expect(sweep((reply) => assert.strictEqual(reply, 2))).rejects.toThrow('1 !== 2');
});

test.each([
  ['run', 'violation'],
  ['client', 'violation'],
  ['state invariant', 'violation'],
  ['server', 'crash'],
])('a failed assertion in a %s is a %s', async (place, verdict) => {
  const check = (here: string): void => assert.notEqual(here, place);
  const scenario = defineScenario({
    name: 'asserting',
    description: 'asserts everywhere',
    invariants: [{ name: 'asserts', check: () => void check('state invariant') }],
    setup(t) {
      t.addNode('s', (env) =>
        env.serve({ ask: () => (env.show({ asked: true }), check('server')) }),
      );
      t.addClient('c', (env) => env.call('s', 'ask', null).then(() => check('client')));
    },
    run: (t) => t.clientsDone().then(() => check('run')),
  });

  expect((await runScenario(scenario, 1)).result.verdict).toBe(verdict);
});

test('failed assertions at different places are different failures', async () => {
  const failure = (check: (reply: unknown) => void): ReturnType<typeof runScenario> =>
    runScenario(
      asking(() => 0, check),
      1,
    );
  const one = await failure((reply) => assert.equal(reply, 1, 'the first'));
  const other = await failure((reply) => assert.equal(reply, 1, 'the second'));

  expect(isSameFailure(one.result, other.result)).toBe(false);
  expect(one.thrown).toMatchObject({ actual: 0, expected: 1 });
});

test('a test may collect values in a sweep, and make its assertion afterwards', async () => {
  const replies: unknown[] = [];
  const scenario = asking(
    () => 1,
    (reply) => void replies.push(reply),
  );

  await asWholeTest(async () => {
    await overSeeds(scenario, { seeds: 2, faults: [], repeat: false });
    expect(replies).toEqual([1, 1]);
  });
});

test('a test must read the result of a failed run, but not of one that has passed', async () => {
  const wrong = asking(
    () => 1,
    (reply) => assert.strictEqual(reply, 2),
  );
  const right = asking(
    () => 2,
    (reply) => assert.strictEqual(reply, 2),
  );

  await expect(asWholeTest(async () => (await runScenario(wrong, 1)).history)).rejects.toThrow(
    /ask seed 1 ended as violation, but the test never read its result/,
  );
  expect(await asWholeTest(async () => (await runScenario(wrong, 1)).result.verdict)).toBe(
    'violation',
  );
  expect(await asWholeTest(async () => (await runScenario(right, 1)).history)).toEqual([]);
});

test('the copy of a failed run stays in the family of its generated plan', async () => {
  const scenario = asking(() => 0, assert.ok);
  const hasFamily = fc.property(plans(scenario), async (plan) => {
    expect(familyOf(await runScenario(scenario, plan))).toBeDefined();
  });

  await fc.assert(hasFamily, { seed: 1, numRuns: 1 });
});

test('the faults of an option need no id', async () => {
  const scenario = asking(() => 1, assert.ok);
  const faults = [{ kind: 'pause', node: 's', atMs: 9000 }] as const;

  await expect(testProperty(scenario, { ...QUIET, faults, autoFaults: false })).rejects.toThrow(
    '"fault 1" had no',
  );
});

test('wrong clocks have tested code that is immune to them', async () => {
  const scenario = defineScenario({
    name: 'immune',
    description: 'a client never reads the wall clock',
    autoFaults: { all: false, clock: true },
    setup(t) {
      t.addNode('s', (env) => env.serve({ time: () => env.monotonic() }));
      t.addClient('c', async (env) => assert.ok(await env.call('s', 'time', null)));
    },
  });

  expect((await testProperty(scenario, QUIET)).runs).toBe(30);
});

describe('state from an earlier run', () => {
  test('is named if it fails a scenario that the test imports', async () => {
    vi.stubEnv('FAULTLAB_REPEAT', '1');
    onTestFinished(() => void vi.unstubAllEnvs());
    // The first run and its repetition agree.
    let tickets = 2;
    const isLeft = (): boolean => tickets-- > 0;

    await expect(testProperty(asking(isLeft, assert.ok), QUIET)).rejects.toThrow(
      /no longer runs as it did at first\. The\s+code\s+uses\s+state/,
    );
  });

  test('does not reach the next run of a loaded scenario', async () => {
    const file = writeSources({
      'fresh.mjs': `
        import { defineScenario } from 'faultlab';
        let count = 0;
        const seen = { list: [], set: new Set(), map: new Map([['a', 1]]) };
        function use() {
          const before = [count++, seen.list.length, seen.set.size, [...seen.map], seen.more];
          seen.list.push(1), seen.set.add(1), seen.map.delete('a'), (seen.more = 1);
          return JSON.stringify(before);
        }
        export default defineScenario({
          name: 'fresh',
          description: 'each run finds the initial values',
          setup: (t) => t.addNode('s', (env) => env.serve({ use })),
          async run(t) {
            t.expect('is fresh', (await t.call('s', 'use', null)) === '[0,0,0,[["a",1]],null]');
          },
        });`,
    });
    const summary = await overSeeds(await loadScenario(file('fresh.mjs')), {
      seeds: 3,
      faults: [],
    });

    expect(summary.seeds).toBe(3);
  });

  test.each([
    ['in a run', '', "import('./squares.mjs')"],
    ['at the top level', "const loading = import('./squares.mjs');", 'loading'],
  ])('leaves a file that is imported %s as it was loaded', async (_, top, loading) => {
    const file = writeSources({
      'registry.mjs': 'export const plugins = [];',
      'squares.mjs': `
        import { plugins } from './registry.mjs';
        const squares = [0, 1];
        plugins.push('squares');
        export const next = () => squares.push(squares.length ** 2);`,
      'late.mjs': `
        import { defineScenario } from 'faultlab';
        import { plugins } from './registry.mjs';
        let runs = 0;
        ${top}
        export default defineScenario({
          name: 'late',
          description: 'imports a file with import()',
          setup: () => void runs++,
          async run(t) {
            const { next } = await ${loading};
            t.expect('is fresh', [runs, next(), plugins].join() === '1,3,squares');
          },
        });`,
    });
    const summary = await overSeeds(await loadScenario(file('late.mjs')), { seeds: 3, faults: [] });

    expect(summary.seeds).toBe(3);
  });

  test.each([
    ['a closure', 'const filler = ((n = 0) => ({ fill: () => n++ || table.push(1) }))();'],
    [
      'a private field',
      'const filler = new (class { #n = 0; fill() { this.#n++ || table.push(1); } })();',
    ],
    ['nothing', 'const filler = ((n = 1) => ({ fill: () => table.push(n) }))();'],
  ])('has one entry in a table if %s records that it is filled', async (_, filler) => {
    const file = writeSources({
      'once.mjs': `
        import { defineScenario } from 'faultlab';
        const table = [];
        ${filler}
        export default defineScenario({
          name: 'once',
          description: 'fills a table when it is first needed',
          setup: () => void filler.fill(),
          run: async (t) => t.expect('has one entry', table.length === 1),
        });`,
    });
    const summary = await overSeeds(await loadScenario(file('once.mjs')), { seeds: 3, faults: [] });

    expect(summary.seeds).toBe(3);
  });

  test.each([
    ['has functions', '() => 1', '', 'pass'],
    ['is used next to a counter', '1', "await t.call('s', 'echo', ++id);", 'pass'],
    [
      'is used next to a set',
      '1',
      "t.expect('is fresh', seen.add(t.plan.seed).size === 1);",
      'pass',
    ],
    ['is first used by a failing run', '1', "t.expect('holds', t.plan.seed !== '1');", 'violation'],
  ])('keeps a table that is filled once and %s', async (_, entry, more, verdict) => {
    const file = writeSources({
      'once.mjs': `
        import { defineScenario } from 'faultlab';
        const [table, seen] = [[], new Set()];
        let id = 0;
        const fill = ((n = 0) => () => n++ || table.push(${entry}))();
        export default defineScenario({
          name: 'once',
          description: 'fills a table when it is first needed',
          setup: (t) => t.addNode('s', (env) => env.serve({ echo: (one) => one })),
          async run(t) {
            fill();
            t.expect('has one entry', table.length === 1);
            ${more}
          },
        });`,
    });
    const scenario = await loadScenario(file('once.mjs'));

    expect((await runScenario(scenario, 1)).result.verdict).toBe(verdict);
    expect((await runScenario(scenario, 2)).result.verdict).toBe('pass');
  });

  test('is not reset during a run by a concurrent test that draws a plan', async () => {
    const file = writeSources({
      'steps.mjs': `
        import { defineScenario } from 'faultlab';
        let count = 0;
        export default defineScenario({
          name: 'steps',
          description: 'counts for long enough to yield to the event loop',
          setup() {},
          async run(t) {
            for (let i = 0; i < 20_000; i++) count++, await t.sleep(1);
            t.expect('has counted every step', count === 20_000);
          },
        });`,
    });
    const scenario = await loadScenario(file('steps.mjs'));
    const running = runScenario(scenario, 1);
    const pending = Symbol('pending');
    while ((await Promise.race([running, setImmediate(pending)])) === pending)
      await fc.sample(plans(scenario), { numRuns: 1 });

    expect((await running).result.verdict).toBe('pass');
  });
});
