/** Tests the laws of `runPlan`, through which every command and every test runs its plans. */
import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { RunMetrics, Trace, type Env } from '../../../sim/index.ts';
import type { Json, Plan } from '../../definitions/define/plan.ts';
import {
  defineScenario,
  type Scenario,
  type ScenarioDefinition,
} from '../../definitions/define/scenario.ts';
import { planText } from '../../definitions/define/stored-values.ts';
import type { Tester } from '../../definitions/define/tester.ts';
import { parsePlan } from '../../definitions/files/plan-file.ts';
import { identityOf } from '../../definitions/judge/result.ts';
import { makePlan } from './make-plan.ts';
import { nodeHost } from './node-host.ts';
import { runPlan, type Run, type RunOptions } from './run-plan.ts';

type Parts = Partial<ScenarioDefinition<z.ZodObject, object>>;
type Action = (env: Env, t: Tester<unknown, object>) => unknown;

/** Returns a scenario with one node, which any uncaught error merely ends. */
function scenarioOf(action: Action, parts: Parts = {}): Scenario {
  return defineScenario({
    name: 'law',
    description: 'made for a test',
    setup: (t) =>
      t.addNode('n', (env) => env.sleep(1).then(() => action(env, t) as undefined), {
        exitsOn: () => true,
      }),
    run: (t) => t.sleep(100),
    ...parts,
  });
}

const run = (
  scenario: Scenario,
  plan: Plan = makePlan(scenario, '1'),
  options: Partial<RunOptions> = {},
): Promise<Run> => runPlan(scenario, plan, { host: nodeHost(), ...options });

function fail(): never {
  throw new Error('broken');
}

const failLater = (): Promise<never> => Promise.resolve().then(fail);

function catching(action: Action, handler: Action = () => {}): Action {
  return async (env, t) => {
    try {
      await action(env, t);
    } catch {
      await handler(env, t);
    }
  };
}

describe('an error in a check fails its own run', () => {
  const show: Action = (env) => env.show({ x: 1 });
  const invariant = (check: () => unknown): Parts => ({
    invariants: [{ name: 'i', check: check as never }],
  });
  const check = (judge: () => unknown): Parts => ({
    checks: [{ name: 'c', description: '', judge: judge as never }],
  });
  const overdue = (then: (work: Promise<unknown>) => unknown): Parts => ({
    async run(t) {
      const work = t.sleep(20).then(fail);
      await t.inTime(10, work);
      await t.sleep(20);
      await then(work);
    },
  });

  test.each<[string, Action, Parts, string]>([
    ['an invariant throws', show, invariant(fail), 'broken'],
    ['an invariant is async', show, invariant(failLater), 'async'],
    ['an invariant has an async callback', show, invariant(() => void failLater()), 'broken'],
    ['an invariant returns no message', show, invariant(() => [1]), 'returned [1]'],
    ['a check throws', show, check(fail), 'broken'],
    ['a check is async', show, check(failLater), 'synchronously'],
    ['a check has an async callback', show, check(() => void failLater()), 'broken'],
    ['an assertion fails', (_, t) => t.expect('e', false, 'broken'), {}, 'broken'],
    ["an assertion's description throws", (_, t) => t.expect('e', false, fail), {}, 'broken'],
    ['a condition is a function', (_, t) => t.expect('e', fail as never), {}, 'call it'],
    ['the setup is async', show, { setup: failLater }, 'promise'],
    ['overdue work is awaited', show, overdue((work) => work), 'broken'],
  ])('%s', async (_, action, parts, reason) => {
    for (const program of [action, catching(action)]) {
      expect((await run(scenarioOf(program, parts))).result.reason).toContain(reason);
      expect((await run(scenarioOf(show))).result.verdict).toBe('pass');
    }
  });

  test('even if a rejection does not repeat', async () => {
    let runs = 0;
    const { result } = await run(scenarioOf(() => void (++runs === 1 && failLater())));
    expect(result).toMatchObject({ verdict: 'crash', reason: 'broken' });
  });

  test('a late error fails a built-in scenario, and is a warning in any other', async () => {
    const own = scenarioOf(
      show,
      overdue(() => {}),
    );
    expect((await run(own)).result).toMatchObject({
      verdict: 'pass',
      warnings: [expect.stringContaining('broken')],
    });
    expect((await run({ ...own, isBuiltIn: true })).result.reason).toContain('broken');
  });

  test('but a scenario may handle the error of overdue work', async () => {
    const { result } = await run(
      scenarioOf(
        show,
        overdue((work) => work.catch(() => {})),
      ),
    );
    expect(result.verdict).toBe('pass');
  });
});

describe('a dead node does nothing', () => {
  const crash: Action = (env) => env.point('p');
  const record =
    (action: Action): Action =>
    (env, t) =>
      t.record(env, { op: 'x' }, () => Promise.resolve(action(env, t)));
  const retry: Action = async (env, t) => {
    for (let attempt = 0; attempt < 5000; attempt++) await catching(() => env.sleep(1))(env, t);
    t.count('escaped');
  };
  const faults = [
    { id: 'f', kind: 'crash-point', node: 'n', point: 'p', atMs: 0, downMs: 500 },
  ] as const;

  test.each<[string, Action, string[]]>([
    ['completes an operation', record(catching(crash)), ['pending']],
    [
      'starts an operation',
      catching(
        crash,
        record(() => 1),
      ),
      [],
    ],
    ['throws', catching(crash, fail), []],
    ['asserts', catching(crash, (_, t) => t.expect('e', false)), []],
    ['retries', catching(crash, retry), []],
  ])('if its catch %s', async (_, action, statuses) => {
    const inBackground: Action = (env, t) => void action(env, t);
    for (const program of [action, inBackground]) {
      const { result, history } = await run(scenarioOf(program, { world: { faults } }));
      expect(result).toMatchObject({ verdict: 'pass', activity: { crashes: 1 } });
      expect(result.activity).not.toHaveProperty('escaped');
      expect(history.map(({ status }) => status)).toEqual(statuses);
    }
  });
});

describe('watching a run does not change it', () => {
  test.each<[string, Action, string]>([
    ['reads the clock', (env) => [env.now(), env.monotonic(), env.interval().latest], '1,1,1'],
    ['reads the disk', ({ disk }) => [disk.load('f', 7), disk.exists('f'), disk.list()], '7,false'],
    ['draws a number', (env) => env.random.uint32(), 'random number'],
    ['draws from a stream', (env) => env.stream('s').token(), 'random number'],
    ['sends', (env) => env.send('n', 'm', 0), 'env.send'],
    ['writes', (env) => env.disk.save('f', ''), 'would change the run'],
    ["reads the host's clock", () => Date.now(), 'Date'],
    ['throws', fail, 'broken'],
  ])('if a log line %s', async (_, action, line) => {
    const scenario = scenarioOf((env, t) => {
      env.log(() => String(action(env, t)));
      env.disk.save('drawn', env.random.token() + env.stream('s').token());
    });
    const observe = async (options: Partial<RunOptions>): Promise<unknown> => {
      const calls: string[] = [];
      const { result } = await run(scenario, undefined, {
        ...options,
        recordCalls: (_node, _life, name) => void calls.push(name),
      });
      return [identityOf(result), calls];
    };
    const trace = new Trace();
    const plain = await observe({});
    for (const options of [
      { trace },
      { metrics: new RunMetrics() },
      { recordsViews: true },
      { recordFates: true },
    ])
      expect(await observe(options)).toEqual(plain);
    expect(trace.records.find(({ kind }) => kind === 'log')?.text).toContain(line);
  });
});

describe('a stored plan repeats its run', () => {
  const reread = (plan: Plan): Plan => parsePlan(planText(plan), 'plan.json');
  const holding = (value: unknown): Plan =>
    makePlan(
      scenarioOf(() => {}, {
        clients: () => [{ id: 'c', settings: {}, intents: [{ op: 'x', value: value as Json }] }],
      }),
      '1',
    );

  test.each([Infinity, -Infinity, NaN, -0, undefined, -5n, 'Infinity'])('with %s', (value) => {
    const plan = holding([value, { value }]);
    expect(reread(plan).clients).toStrictEqual(plan.clients);
  });

  test.each([new Map(), new Date(0), new Uint8Array(1), new Trace()])(
    'or names its value %#',
    (value) => {
      expect(reread(holding(value)).unstored).toContain(
        `clients[0].intents[0].value (${value.constructor.name})`,
      );
    },
  );

  test.each<[string, z.ZodType, Json | undefined, unknown]>([
    ['a given value', z.number().transform((n) => 2 * n), 3, 6],
    [
      'a default',
      z
        .number()
        .default(3)
        .transform((n) => 2 * n),
      undefined,
      6,
    ],
    [
      'no default that follows it',
      z
        .number()
        .transform((n) => 2 * n)
        .default(3),
      undefined,
      3,
    ],
    ['the type', z.string().transform((text) => new Set(text)), 'ab', new Set('ab')],
  ])('with a transform that changes %s', async (_, x, given, expected) => {
    const seen: unknown[] = [];
    const scenario = scenarioOf((_env, t) => seen.push(t.params), { params: z.object({ x }) });
    const params = given === undefined ? {} : { x: given };
    const { plan } = await run(scenario, makePlan(scenario, '1', { params }));
    await run(scenario, reread(plan));
    expect(seen).toEqual([{ x: expected }, { x: expected }]);
  });
});
