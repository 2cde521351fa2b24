/** Tests each default of a user's scenario with a wrong program and the closest correct one. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { AutoFaults } from '../../../framework/definitions/define/auto-faults.ts';
import { defineScenario, linearizable, type Scenario } from '../../../framework/authoring/index.ts';
import { nodeProgram, type NodeProgramOptions } from '../../../framework/nodejs/index.ts';
import { writeSources } from '../../../framework/nodejs/testing/run-sources.ts';
import { registerModel } from '../../../porcupine-ts/index.ts';
import type { Env, FaultAction } from '../../../sim/index.ts';
import { asWholeTest } from '../test-runner/whole-test.ts';
import {
  clientIntents,
  faultActions,
  faultlabMatchers,
  plans,
  runScenario,
  testProperty,
} from '../index.ts';
import { planInTest, runInTest } from '../run/node-run-plan.ts';

/** Runs seed 1. After a failure, `runScenario` would bundle this file to find its scenario. */
async function runOf(scenario: Scenario, faults?: FaultAction[]): ReturnType<typeof runInTest> {
  return await runInTest(scenario, await planInTest(scenario, '1', { faults }), { repeat: false });
}

const verdictOf = async (scenario: Scenario, faults?: FaultAction[]): Promise<string> =>
  (await runOf(scenario, faults)).result.verdict;

describe('a crash', () => {
  /** Returns a store that is crashed once after its write, and whose file must then be `valid`. */
  function store(
    fields: { autoFaults?: AutoFaults; world?: { disk: string } },
    { syncs = false, valid = [RECORD] } = {},
  ): Scenario {
    const serve = (env: Env): void =>
      env.serve({
        get: () => env.disk.read('log') ?? '',
        async set() {
          env.disk.append('log', RECORD);
          if (syncs) await env.disk.fsync('log');
        },
      });
    return defineScenario({
      name: 'store',
      description: 'a write survives a crash',
      ...fields,
      setup: (t) => t.addNode('store', serve),
      async run(t) {
        await t.call('store', 'set', null);
        t.restart('store');
        t.expect('the file is valid', valid.includes(String(await t.call('store', 'get', null))));
      },
    });
  }

  const RECORD = 'x'.repeat(2000);
  const search = (scenario: Scenario, options: object = {}): Promise<string> =>
    testProperty(scenario, {
      ...{ runs: 60, seed: 1, quiet: true, regressions: false, code: { scenarioFile: 'none.js' } },
      ...options,
    }).then(({ text }) => text, String);

  test('loses a write without an fsync', async () => {
    expect(await verdictOf(store({}))).toBe('violation');
    expect(await verdictOf(store({}, { syncs: true }))).toBe('pass');
  });

  test.each([
    { autoFaults: { unsynced: false } },
    { autoFaults: { all: false } },
    { world: { disk: 'perfect' } },
  ])('keeps that write with %j', async (fields) => {
    expect(await verdictOf(store(fields))).toBe('pass');
  });

  test('loses that write in a search that adds no crashes of its own', async () => {
    const autoFaults = { all: true, crash: false, loss: false, pause: false, partition: false };
    expect(await search(store({ autoFaults }), { runs: 1 })).toContain('the file is valid');
  });

  test('is blamed on the disk only if it has found an unsynced write', async () => {
    const noteOf = async (syncs: boolean): Promise<string | undefined> => {
      const scenario = store({}, { syncs, valid: [] });
      const plan = { ...(await planInTest(scenario, '1', {})), isDiskSearched: true };
      return (await runInTest(scenario, plan, { repeat: false })).result.note;
    };

    expect(await noteOf(false)).toContain('{ unsynced: false }');
    expect(await noteOf(true)).not.toContain('autoFaults');
  });

  test('tears a write only if the search is asked to, also in generated plans', async () => {
    const wholeOrNone = { valid: [RECORD, ''] };
    // The scenario does not retry its calls.
    const autoFaults = { crash: false, pause: false };
    const torn = store({ autoFaults: { ...autoFaults, unsynced: true } }, wholeOrNone);

    expect(await search(store({ autoFaults }, wholeOrNone))).toMatch(
      /^pass[^]*not tried:.* unsynced \(torn/,
    );
    expect(await search(torn)).toContain('The search chose the disk profile');
    expect(await search(torn, { plans: plans(torn) })).toContain('The search chose the disk');
  });
});

describe('a Node.js program', () => {
  const file = writeSources({
    'throws.mjs': "setTimeout(() => { throw new Error('wrong'); }, 10);",
    'exits.mjs': 'setTimeout(() => process.exit(3), 10);',
    'sets-code.mjs': 'process.exitCode = 1;',
    'succeeds.mjs': 'setTimeout(() => process.exit(0), 10);',
    'stops.mjs': "process.on('SIGTERM', () => process.exit(1)); setInterval(() => {}, 10);",
    'verifies.mjs': `import fs from 'node:fs';
      fs.writeFileSync('f', 'x', { flush: true });
      setTimeout(() => fs.readFileSync('f', 'utf8') === 'x' || process.exit(1), 50);`,
    'writes.mjs': "import fs from 'node:fs'; setTimeout(() => fs.writeFileSync('f', 'x'), 10);",
  });
  const running = (name: string, options?: NodeProgramOptions): Scenario =>
    defineScenario({
      name: 'program',
      description: 'a program ends',
      setup: (t) => t.addNode('node', nodeProgram(file(name), options)),
      run: (t) => t.sleep(100),
    });

  test.each([
    ['throws.mjs', /wrong/],
    ['exits.mjs', /exited with code 3; .* failOnUncaught: false/],
    ['sets-code.mjs', /exited with code 1/],
  ])('%s fails the run, unless the scenario expects that', async (name, reason) => {
    const { result } = await runOf(running(name));

    expect(result).toMatchObject({ verdict: 'crash', reason: expect.stringMatching(reason) });
    expect(await verdictOf(running(name, { failOnUncaught: false }))).toBe('pass');
    expect(await verdictOf(running(name, { restartMs: 30 }))).toBe('pass');
  });

  test.each<[string, object | undefined]>([
    ['succeeds.mjs', undefined],
    ['stops.mjs', { kind: 'terminate', atMs: 20, graceMs: 50 }],
    ['writes.mjs', { kind: 'disk-full', atMs: 5 }],
    ['verifies.mjs', undefined],
    ['verifies.mjs', { kind: 'bit-rot', atMs: 0, ppm: 1_000_000 }],
  ])('%s may end under %j', async (name, fault) => {
    const faults = fault && [{ id: 'fault', node: 'node', ...fault } as FaultAction];
    expect(await verdictOf(running(name), faults)).toBe('pass');
  });

  test('may end under a fault of a disk that it shares with another node', async () => {
    const sharing = defineScenario({
      name: 'sharing',
      description: 'two nodes share a disk',
      setup(t) {
        t.addNode('node', nodeProgram(file('writes.mjs')), { disk: 'shared' });
        t.addNode('other', () => {}, { disk: 'shared' });
      },
      run: (t) => t.sleep(100),
    });
    const full = { id: 'full', kind: 'disk-full', node: 'other', atMs: 5 } as FaultAction;

    expect(await verdictOf(sharing, [full])).toBe('pass');
  });
});

describe('t.record', () => {
  /** Returns a register that loses a write, whose client gets undefined from `write`. */
  const register = (write: (env: Env) => Promise<unknown>): Scenario =>
    defineScenario({
      name: 'register',
      description: 'a read follows a write',
      checks: [linearizable(registerModel)],
      setup(t) {
        for (const id of ['up', 'down']) t.addNode(id, (env) => env.serve({ write() {} }));
        t.addClient('client', async (env) => {
          await t.record(env, { op: 'write', value: 1 }, () => write(env));
          await t.record(env, { op: 'read' }, async () => (await env.sleep(1), { value: null }));
        });
      },
    });
  const down: FaultAction[] = [{ id: 'down', kind: 'crash', node: 'down', atMs: 0 }];

  test('counts a call without any answer as pending', async () => {
    const unanswered = register((env) => env.call('down', 'write', 1));
    const { result, history } = await runOf(unanswered, down);

    expect([result.verdict, history[0]!.status]).toEqual(['pass', 'pending']);
  });

  test.each<[string, (env: Env) => Promise<unknown>]>([
    ['an empty reply', (env) => env.call('up', 'write', 1)],
    ['a retry', async (env) => (await env.call('down', 'write', 1)) ?? env.call('up', 'write', 1)],
    ['no call', (env) => env.sleep(1)],
    ['a call that it does not await', async (env) => void env.call('up', 'write', 1)],
    ['a result', async (env) => (await env.call('down', 'write', 1)) ?? {}],
  ])('counts an operation with %s as completed', async (_, write) => {
    expect(await verdictOf(register(write), down)).toBe('violation');
  });
});

test('toBeLinearizable needs an operation in one history of the test', async () => {
  const read = { clientId: 0, input: { op: 'read' }, output: { value: null }, call: 0, return: 1 };
  const judging = (...histories: object[][]): Promise<unknown> =>
    asWholeTest(async () =>
      histories.map((one) => faultlabMatchers.toBeLinearizable(one as never, registerModel).pass),
    );

  await expect(judging([], [])).rejects.toThrow(
    'vacuous: [no-result] in toBeLinearizable, no completed',
  );
  expect(await judging([], [read])).toEqual([true, true]);
});

describe('an unknown option', () => {
  const unknown = { colour: 1 } as object;
  const withSetup = (setup: Scenario['setup']): Scenario =>
    defineScenario({ name: 'options', description: 'has a node', setup });
  const idle = withSetup((t) => t.addNode('a', () => {}));

  test.each<[string, () => unknown]>([
    ['runScenario', () => runScenario(idle, 1, unknown)],
    ['faultActions', () => faultActions({ nodes: ['a'], untilMs: 9, ...unknown })],
    ['clientIntents', () => clientIntents(fc.constant({ op: 'get' }), unknown)],
    ['linearizable', () => linearizable(registerModel, unknown)],
    ['nodeProgram', () => nodeProgram('main.js', unknown)],
  ])('of %s throws', async (name, call) => {
    await expect(async () => await call()).rejects.toThrow(`${name}: unknown option "colour"; use`);
  });

  test.each<[string, Scenario['setup']]>([
    ['t.addNode', (t) => t.addNode('a', () => {}, unknown)],
    ['t.addClient', (t) => t.addClient('a', () => {}, unknown)],
    ['t.crash', (t) => t.crash([], unknown)],
  ])('of %s ends the run', async (name, setup) => {
    const outcome = runOf(withSetup(setup)).then(({ result }) => result.reason, String);
    expect(await outcome).toMatch(new RegExp(`${name}.*: unknown option "colour"; use`));
  });
});
