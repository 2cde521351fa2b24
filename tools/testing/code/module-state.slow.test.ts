/** Tests which uses of a module-level variable a crash makes a run refuse. */
import { expect, test } from 'vitest';
import { makePlan } from '../../../framework/harness/run/make-plan.ts';
import { nodeHost } from '../../../framework/harness/run/node-host.ts';
import { runPlan } from '../../../framework/harness/run/run-plan.ts';
import { writeSources } from '../../../framework/nodejs/testing/run-sources.ts';
import { loadScenario, runScenario, type ScenarioRun } from '../index.ts';

/** The parts of a store that must keep a value over a crash. */
interface Store {
  readonly top: string;
  readonly start?: string;
  readonly set?: string;
  /** Default: the value on the disk. */
  readonly get?: string;
  /** Further fields of the scenario. */
  readonly fields?: string;
  readonly setup?: string;
  /** The first statements of `run`. */
  readonly begin?: string;
  /** The statements of `run` between its two calls. Default: a crash and a restart. */
  readonly between?: string;
  /** The last statements of `run`. */
  readonly end?: string;
}

const SAVED = "env.disk.read('v')";

/** Writes a scenario in which the store crashes, and returns its path. */
function writeStore(store: Store): string {
  const { top, start, set, get = SAVED, fields, setup, begin, between, end } = store;
  const file = writeSources({
    'node_modules/paths/index.js': 'exports.set = (owner, key, v) => void (owner[key] = v);',
    'shared.cjs': 'module.exports = new Map();',
    'lazy.mjs': "export const names = new Map([[1, 'v']]);",
    'store.scenario.mjs': `
      import { defineScenario } from 'faultlab';
      ${top}
      function store(env) {
        ${start ?? ''};
        env.show({ life: env.incarnation });
        env.serve({
          set(v) { env.disk.save('v', v); ${set ?? ''}; return 'ok'; },
          get: () => ${get},
        });
      }
      export default defineScenario({
        name: 'store',
        description: 'a value survives a crash',
        ${fields ?? ''}
        setup(t) { ${setup ?? ''}; t.addNode('store', store); },
        async run(t) {
          ${begin ?? ''};
          await t.call('store', 'set', 'v');
          ${between ?? "t.crash('store'); t.restart('store');"}
          t.expect('the value survives', (await t.call('store', 'get', null)) === 'v');
          ${end ?? ''}
        },
      });`,
  });
  return file('store.scenario.mjs');
}

async function resultOf(store: Store): Promise<ScenarioRun['result']> {
  const scenario = await loadScenario(writeStore(store));
  return (await runScenario(scenario, 1, { repeat: false })).result;
}

/** Returns the verdict and the checks that were not made, or the error that refuses the run. */
function outcomeOf(store: Store): Promise<string> {
  return resultOf(store).then(
    ({ verdict, unchecked = [] }) => [verdict, ...unchecked].join(', but not '),
    String,
  );
}

/** A cache that makes a new process send one more message than an old one. */
const CACHE = 'let isWarm = false;';
const WARM_UP = "if (!isWarm) env.send('store', 'hello', 0); isWarm = true";

const STORE =
  'class Store { #v; put(v) { this.#keep(v); } #keep(v) { this.#v = v; } ' +
  'get() { return this.#v; } }';

test.each<[string, Store]>([
  [
    'a parameter',
    { top: 'const data = {}, put = (o, v) => (o.v = v);', set: 'put(data, v)', get: 'data.v' },
  ],
  [
    'the initializer of a field',
    { top: 'let data; class Reply { v = data; }', set: 'data = v', get: 'new Reply().v' },
  ],
  [
    'a private static field',
    {
      top: 'class data { static #v; static put(v) { this.#v = v; } static get = () => this.#v; }',
      set: 'data.put(v)',
      get: 'data.get()',
    },
  ],
  ['a field of a list', { top: 'const data = [];', set: 'data.v = v', get: 'data.v' }],
  ['a field of a function', { top: 'function data() {}', set: 'data.v = v', get: 'data.v' }],
  ['the variable of a loop', { top: "let data = '';", set: 'for (data of [v]);', get: 'data' }],
  [
    'a closure in a table',
    {
      top: 'const data = {}; { let x; data.put = (v) => (x = v); data.get = () => x; }',
      set: 'data.put(v)',
      get: 'data.get()',
    },
  ],
  [
    'a map that setup clears',
    {
      top: 'const data = new Map();',
      setup: 'data.clear()',
      set: 'data.set(1, v)',
      get: 'data.get(1)',
    },
  ],
  [
    'a map that run clears first',
    {
      top: 'const data = new Map();',
      begin: 'data.clear()',
      set: 'data.set(1, v)',
      get: 'data.get(1)',
    },
  ],
  [
    'a map that setup creates',
    { top: 'let data;', setup: 'data = new Map()', set: 'data.set(1, v)', get: 'data.get(1)' },
  ],
  [
    'an instance that setup resets',
    {
      top: `${STORE} const data = new Store();`,
      setup: 'data.put(undefined)',
      set: 'data.put(v)',
      get: 'data.get()',
    },
  ],
  [
    'such an instance next to a function from setup',
    {
      top: `${STORE} let copy; const data = new Store();`,
      setup: 'copy = (v) => v; data.put(undefined)',
      set: 'data.put(v)',
      get: 'copy(data.get())',
    },
  ],
  [
    'a variable next to a cache',
    { top: `${CACHE} let data;`, start: WARM_UP, set: 'data = v', get: 'data' },
  ],
  [
    'a variable that is only published',
    {
      top: 'let data;',
      start: 'env.show({ data })',
      set: 'data = v',
      end: "t.expect('the value survives', t.world.shown.get('store').get('data') === 'v')",
    },
  ],
  ['a variable', { top: 'let data;', set: 'data = v', get: 'data' }],
  ['a field', { top: 'const data = { v: 0 };', set: 'data.v = v', get: 'data.v' }],
  ['a copied list', { top: 'let data = [];', set: 'data = [...data, v]', get: 'data[0]' }],
  [
    'a default of a reload',
    { top: 'let data;', start: 'data = { data }.data', set: 'data = v', get: 'data' },
  ],
  ['a drained list', { top: 'const data = [];', set: 'data.push(v)', get: 'data.splice(0)[0]' }],
  [
    'a shortened list',
    { top: 'const data = [];', start: 'data.splice(1)', set: 'data.push(v)', get: 'data[0]' },
  ],
  ['a shorthand', { top: 'let data;', set: 'data = v', get: '({ data }).data' }],
  [
    'a nested map',
    {
      top: "const data = new Map([['store', []]]);",
      set: 'data.get(env.id).push(v)',
      get: 'data.get(env.id)?.[0]',
    },
  ],
  [
    'an instance',
    { top: `${STORE} const data = new Store();`, set: 'data.put(v)', get: 'data.get()' },
  ],
  [
    'a closure',
    {
      top:
        'const make = () => { let x; return { put(v) { x = v; }, get: () => x }; }, ' +
        'data = make();',
      set: 'data.put(v)',
      get: 'data.get()',
    },
  ],
  [
    'a static field',
    {
      top: 'class data { static put(v) { data.v = v; } }',
      set: 'data.put(v)',
      get: 'data.v',
    },
  ],
  [
    'a file that imports a module of Node.js',
    { top: "import assert from 'node:assert'; let data;", set: 'assert(data = v)', get: 'data' },
  ],
])('data in %s does not pass', async (_, store) => {
  expect(await outcomeOf(store)).toMatch(
    /the crash of store: data \(\S*store.scenario.mjs:3:\d+\)\.\n.* fails: "the value survives"/,
  );
});

test('data that a file in CommonJS exports does not pass', async () => {
  const store = { top: "import data from './shared.cjs';", set: 'data.set(1, v)' };
  expect(await outcomeOf({ ...store, get: 'data.get(1)' })).toMatch('survives the crash');
});

test.each<[string, Store]>([
  ["Faultlab's exports", { top: "import { z } from 'faultlab';", start: 'z.set(z.int()).parse' }],
  [
    'a package with a function that is called set',
    { top: "import paths from 'paths';", start: 'paths.set({}, 1, paths.VERSION); paths.set' },
  ],
  [
    'such a package next to a module of Node.js',
    {
      top: "import paths from 'paths'; import assert from 'node:assert';",
      start: 'paths.set({}, 1, 1); assert(paths.set)',
    },
  ],
  [
    'an instance of a class that run uses',
    {
      top: 'class Codec {} const codec = new Codec(), spare = new Codec();',
      start: "codec.uses = 1; if (!(codec instanceof Codec)) throw new Error('no codec')",
      end: 'spare instanceof Codec',
    },
  ],
  [
    'an instance that run uses, next to a cache',
    {
      top: `${CACHE} class Config {} const config = new Config();`,
      start: `${WARM_UP}; if (!(config instanceof Config)) throw new Error('no config')`,
      end: 'config.size',
    },
  ],
  ['a list that splice has emptied', { top: 'const all = [];', start: 'all.splice(0); all.at(0)' }],
  [
    'a map that each start fills from the disk',
    {
      top: 'const data = new Map();',
      start: `if (env.incarnation === 1 && data.size) throw 0; if (${SAVED}) data.set(1, ${SAVED})`,
      set: 'data.set(1, v)',
      get: 'data.get(1)',
    },
  ],
  ['a setting from setup', { top: 'let name;', setup: "name = ['v']", get: 'name[0]' }],
  [
    'a logger that setup resets',
    { top: `${STORE} const log = new Store();`, setup: 'log.put(0)', start: 'log.put(1)' },
  ],
  [
    'an error of a class',
    {
      top:
        `${CACHE} class Missing extends Error {} ` +
        'const finder = new (class { find() { throw new Missing(); } })();',
      start:
        `${WARM_UP}; try { finder.find(); } ` +
        'catch (e) { if (!(e instanceof Missing)) throw e; }',
    },
  ],
  [
    'a module that is imported late',
    { top: CACHE, start: WARM_UP, get: "import('./lazy.mjs').then(({ names }) => names.get(1))" },
  ],
  [
    'a cache next to a time that is read while the file loads',
    { top: `${CACHE} const loadedAt = Date.now(); console.log('loaded');`, start: WARM_UP },
  ],
  [
    'a cache whose loss leads to more restarts',
    {
      top: CACHE,
      start: 'env.show({ isWarm }); isWarm = true',
      end:
        "for (let i = 0; i < 3 && !t.world.shown.get('store').get('isWarm'); i++) " +
        "{ t.crash('store'); t.restart('store'); await t.sleep(1); }",
    },
  ],
  ['a cache', { top: 'const all = new Map();', start: 'if (!all.has(1)) all.set(1, 2)' }],
  ['a sorted list', { top: 'const all = [2, 1];', start: 'env.log(all.sort().join())' }],
  ['a counter', { top: 'let n = 0, m = 0;', start: 'n++; m = m + 1; env.id && n++' }],
  ['counts in a map', { top: 'const n = new Map();', start: 'n.set(1, (n.get(1) ?? 0) + 1)' }],
  ['a log', { top: 'const log = [];', start: '[1].forEach((x) => log.push(x))' }],
  ['a logger', { top: `${STORE} const log = new Store();`, start: 'log.put(1)' }],
  ['a table', { top: "const names = new Map(); names.set(1, 'v');", start: 'names.get(1).length' }],
  [
    'a helper',
    { top: 'const math = { add: (a, b) => a + b };', start: 'if (!math.add(1, 2)) return' },
  ],
  ['reloaded state', { top: 'let data;', start: `data = ${SAVED}`, set: 'data = v', get: 'data' }],
  [
    'state that is reloaded from a field of the same name',
    { top: 'let data;', start: `data = { data: ${SAVED} }.data`, set: 'data = v', get: 'data' },
  ],
  [
    'a reloaded field',
    {
      top: 'const data = {};',
      start: `data.v = ${SAVED}; data.n++`,
      set: 'data.v = v',
      get: 'data.v',
    },
  ],
  [
    'a cleared map',
    {
      top: 'const data = new Map();',
      start: 'data.clear(); if (data.size) return',
      set: 'data.set(v, 1)',
    },
  ],
  [
    'every kind of target',
    {
      top: 'let a, b = {};',
      start:
        'b = {}; [a, b.c = 1, ...b.d] = []; ({ a, e: b.e } = {}); for (b.f of [1]) delete b?.f',
    },
  ],
])('%s passes', async (_, store) => {
  expect(await outcomeOf(store)).toBe('pass');
});

test.each<[string, Store]>([
  [
    'a list that run reads',
    {
      top: `${CACHE} const starts = [];`,
      start: `${WARM_UP}; starts.push(1)`,
      end: "t.expect('two starts', starts.length === 2)",
    },
  ],
  [
    'a list that a client checks',
    {
      top: 'const starts = [];',
      start: 'starts.push(1)',
      setup:
        "t.addClient('c', async (env) => { await env.sleep(500); " +
        "t.expect('two starts', starts.length === 2); })",
      end: 'await t.clientsDone()',
    },
  ],
  [
    'a list that only an invariant reads',
    {
      top: 'const starts = [];',
      start: 'starts.push(env.id)',
      fields:
        "invariants: [{ name: 'few', check: () => (starts.length > 2 ? 'many' : undefined) }],",
    },
  ],
])('%s passes, and is named as not checked', async (_, store) => {
  expect(await outcomeOf(store)).toMatch(/^pass, but not whether a crash may reset starts .* too$/);
});

test('a run that fails keeps its verdict', async () => {
  expect(await outcomeOf({ top: 'let data;', set: 'data = 1', get: 'data' })).toBe('violation');
});

test('a node cannot change the initial value of disk.load', async () => {
  const start = "const state = env.disk.load('state', EMPTY)";
  const store = { top: 'const EMPTY = { all: [] };', start, set: 'state.all.push(v)' };

  expect(await outcomeOf({ ...store, get: 'state.all[0]' })).toBe('violation');
});

test("a client's own state does not survive its crash", async () => {
  const outcome = await outcomeOf({
    top: 'let ids = 0;',
    setup:
      "t.addClient('c', async (env) => { t.expect('IDs are new', ++ids === env.incarnation); " +
      'await env.sleep(500); })',
    end: "t.crash('c'); t.restart('c'); await t.sleep(1)",
  });

  expect(outcome).toMatch(/the crash of c: ids [^]*IDs are new/);
});

test('a run that relies on two variables names both', async () => {
  const store = { top: 'let a, b;', set: 'a = b = v', get: 'a && b' };

  expect(await outcomeOf(store)).toMatch(/store: a \(\S+\), b \(\S+\)\./);
});

test.each<[string, Store, string]>([
  ['code that calls eval', { top: 'let n = 0;', start: "eval('n++')" }, 'the code calls eval'],
  [
    'a function from setup',
    { top: 'let name;', setup: "name = () => 'v'", get: 'name()' },
    'cannot be copied',
  ],
  [
    'an instance that setup configures',
    {
      top: `${STORE} const name = new Store();`,
      setup: "name.put('named')",
      set: "env.disk.save(name.get() ?? 'default', v)",
      get: "env.disk.read(name.get() ?? 'default')",
    },
    'cannot be copied',
  ],
  [
    'a log that the test reads through another variable',
    {
      top: 'const lines = [], logger = { lines };',
      start: 'logger.lines.push(1)',
      end: "t.expect('two starts', lines.length === 2)",
    },
    'changes only data',
  ],
  [
    'a test that can run only once',
    {
      top: CACHE,
      start: WARM_UP,
      fields:
        "invariants: [((n) => ({ name: 'few', check: () => (++n > 2 ? 'many' : undefined) }))(0)],",
    },
    'fails whenever it is repeated',
  ],
])('%s passes, and the result lists the check as not made', async (_, store, reason) => {
  expect(await outcomeOf(store)).toMatch(new RegExp(`^pass, but not whether a crash .*${reason}`));
});

test.each([
  ['TABLE.nope()', 'TABLE.nope is not a function'],
  ['[...TABLE]', 'TABLE is not iterable'],
  ['(n ??= 1).nope()', 'n.nope is not a function'],
  ['[n++, { n }, TABLE.rows[n++].nope()]', 'TABLE.rows[(intermediate value)(...)].nope is not'],
])('the error of %s does not show the instrumentation', async (get, message) => {
  const { reason, stack } = await resultOf({
    top: 'let n = 0; const TABLE = { rows: [0, 1] };',
    get,
  });

  expect(reason).toContain(message);
  expect(stack).not.toContain('faultlab_');
});

test('a stack has the column of the error', async () => {
  const get = '[TABLE, TABLE, TABLE.nope(), TABLE, TABLE]';
  const { stack } = await resultOf({ top: 'const TABLE = {};', get });

  expect(stack).toContain(
    `store.scenario.mjs:9:${'          get: () => '.length + get.indexOf('nope') + 1}`,
  );
});

test('concurrent runs do not mix their variables', async () => {
  const cached = { top: CACHE, start: WARM_UP };
  const lost = { top: 'let data;', set: 'data = v', get: 'data' };
  const scenarios = await Promise.all([cached, lost].map((one) => loadScenario(writeStore(one))));
  const runs = [...scenarios, ...scenarios].map((one) => runScenario(one, 1, { repeat: false }));
  const outcomes = (await Promise.allSettled(runs)).map(({ status }) => status);

  expect(outcomes).toEqual(['fulfilled', 'rejected', 'fulfilled', 'rejected']);
});

test('the second run has the faults that a search has added, but is not observed', async () => {
  const store = { top: 'let data;', set: 'data = v', get: 'data', between: 'await t.sleep(500);' };
  const scenario = await loadScenario(writeStore(store));
  const plan = makePlan(scenario, '1');
  const crash = { id: 'f', kind: 'crash', node: 'store', atMs: 200, untilMs: 300 } as const;
  const worlds: unknown[] = [];
  const run = runPlan(scenario, plan, {
    host: nodeHost(),
    attach(world) {
      worlds.push(world);
      // The nodes exist once `setup` has run.
      queueMicrotask(() => world.inject([crash]));
    },
    replayPlan: () => ({ ...plan, faults: [crash] }),
  });

  await expect(run).rejects.toThrow('survives the crash of store: data');
  expect(worlds).toHaveLength(1);
});

test('a variable below a top-level using is watched', async () => {
  const top = 'using resource = { [Symbol.dispose]() {} }; let kept;';

  expect(await outcomeOf({ top, set: 'kept = v', get: 'kept' })).toMatch(/survives the crash/);
});
