import { randomBytes } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { defineScenario } from '../../../framework/authoring/index.ts';
import { writeSources } from '../../../framework/nodejs/testing/run-sources.ts';
import type { Env, Program } from '../../../sim/index.ts';
import { loadImplementation, loadScenario, overSeeds, runScenario } from '../index.ts';
import { nodeGlobals } from '../../../framework/nodejs/index.ts';

const file = writeSources({
  'earlier.mjs': 'export class Vote {}',
  'meaning.mjs': `#!/usr/bin/env node
    import { Vote as Earlier } from './earlier.mjs';
    class Vote { static of() { return new Vote(); } }
    export const names = [Vote.name, Earlier.name];
    export const isStrict = (function () { return this === undefined; })();`,
  'server.js': 'console.log("next to the scenario")',
  'program.scenario.mjs': `
    import { defineScenario } from 'faultlab';
    import { nodeProgram } from 'faultlab/nodejs';
    export default defineScenario({ name: 'program', description: 'prints', setup: (t) =>
      t.addClient('c', nodeProgram('./server.js', { onOutput: (line) => t.row({ line }) })) });`,
  'library.mjs': `
    import { PassThrough } from 'node:stream';
    import { text } from 'node:stream/consumers';
    const loadedAt = Date.now();
    export async function node(env) {
      const order = [];
      await new Promise((resolve) => env.setTimer(5, () => {
        Promise.resolve().then(() => (order.push('promise'), process.nextTick(resolve)));
        process.nextTick(() => order.push('tick'));
      }));
      order.push(await text(new PassThrough().end('stream')));
      await new Promise((resolve) => setTimeout(resolve, 20));
      if (env.id === 'thrower') throw new Error('thrown');
      return [...order, Date.now() - loadedAt];
    }`,
});

function scenarioOf(program: Program) {
  return defineScenario({
    name: 'one-client',
    description: 'runs a function on a client',
    setup(t) {
      t.addNode('server', (env) => env.serve({ store: () => true }));
      t.addClient('client', program);
    },
  });
}

describe('loadScenario', () => {
  test("finds a program relative to the scenario's file", async () => {
    const { result } = await runScenario(await loadScenario(file('program.scenario.mjs')), 1);
    expect(result.table).toEqual([{ line: 'next to the scenario' }]);
  });

  test('does not substitute another scenario', async () => {
    await expect(loadScenario(file('program.scenario.mjs'), 'shop')).rejects.toThrow(
      'no scenario "shop"',
    );
  });
});

describe('loadImplementation', () => {
  test('keeps the names of classes, and strict mode', async () => {
    const code = await loadImplementation(file('meaning.mjs'));
    expect(code.evaluate()).toEqual({ names: ['Vote', 'Vote'], isStrict: true });
  });

  async function runOn(id: string) {
    let seen: unknown;
    const scenario = defineScenario({
      name: 'library',
      description: 'calls a library that uses Node.js',
      layers: { node: (_env: Env): Promise<unknown> => Promise.resolve() },
      setup: (t) => t.addClient(id, async (env) => void (seen = await t.layers(env).node(env))),
    });
    const implementation = await loadImplementation(file('library.mjs'));
    const { result } = await runScenario(scenario, 1, { implementation });
    return { seen, result };
  }

  test("simulates Node.js, also in events that the node's env starts", async () => {
    expect((await runOn('client')).seen).toEqual(['tick', 'promise', 'stream', 25]);
  });

  test('maps stack traces to the source', async () => {
    expect((await runOn('thrower')).result.stack).toContain('library.mjs:13');
  });
});

test('nodeGlobals gives a plain function the timers of its node', async () => {
  const scenario = scenarioOf(
    (env) => new Promise((resolve) => void nodeGlobals(env).setTimeout(resolve, 5000)),
  );
  expect((await runScenario(scenario, 1)).result).toMatchObject({ verdict: 'pass', simMs: 5000 });
});

describe('a seed that does not repeat', () => {
  afterEach(() => void vi.unstubAllEnvs());
  const { now } = Date;
  const sending =
    (make: () => unknown): Program =>
    async (env) =>
      void (await env.call('server', 'store', make()));

  test.each<[string, Program, string]>([
    ['real randomness', sending(() => randomBytes(8).toString('hex')), 'two runs of seed 1 differ'],
    ['a saved Date.now', sending(now), 'two runs of seed 1 differ'],
    ['a real timer', () => sleep(1), 'node client#1 started a real timer'],
    ['a real file', () => void stat('.'), 'node client#1 started a real file operation'],
  ])('is a leak if the code uses %s', async (_name, program, reason) => {
    vi.stubEnv('FAULTLAB_REPEAT', undefined);
    const scenario = scenarioOf(program);
    for (let i = 0; i < 2; i++) {
      const { result } = await runScenario(scenario, 1);
      expect(result).toMatchObject({ check: 'leak', reason: expect.stringContaining(reason) });
      expect(result.reason).toContain('loadImplementation');
    }
  });

  test('is a warning for layers that hold state, until they are used again', async () => {
    vi.stubEnv('FAULTLAB_REPEAT', undefined);
    const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
    onTestFinished(() => warn.mockRestore());
    const scenario = defineScenario({
      name: 'layered',
      description: 'sends a value from a layer',
      layers: { make: (): unknown => 0 },
      setup: (t) =>
        t.addClient('client', (env) => env.send('client', 'value', t.layers(env).make())),
    });
    const verdictOf = async (make: () => unknown) =>
      (await runScenario(scenario, 1, { layers: { make } })).result.verdict;
    let count = 0;
    const counter = (): number => count++;

    expect([await verdictOf(counter), await verdictOf(counter)]).toEqual(['pass', 'crash']);
    expect(warn.mock.calls.join(' ').match(/meant for one run/g)).toHaveLength(1);
  });

  test('is off under a debugger, which would stop at each breakpoint twice', async () => {
    vi.stubEnv('FAULTLAB_REPEAT', undefined);
    vi.stubEnv('NODE_OPTIONS', '--inspect');
    let runs = 0;
    await runScenario(
      scenarioOf(() => void runs++),
      1,
    );
    expect(runs).toBe(1);
  });

  test('costs a correct scenario one extra run in 25', async () => {
    vi.stubEnv('FAULTLAB_REPEAT', undefined);
    let runs = 0;
    await overSeeds(
      scenarioOf((env) => env.sleep(Math.min(1, ++runs))),
      { seeds: 50 },
    );
    expect(runs).toBe(52);
    await overSeeds(
      scenarioOf((env) => env.sleep(Math.min(1, ++runs))),
      { seeds: 3, repeat: false },
    );
    expect(runs).toBe(55);
  });
});
