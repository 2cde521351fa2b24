import { runInNewContext } from 'node:vm';
import { transformSync } from 'esbuild';
import { describe, expect, test } from 'vitest';
import { RECORDER } from './error-messages.ts';
import { instrument } from './instrument.ts';
import { Frame } from './frame.ts';
import { StepRecorder } from './step-recorder.ts';
import type { CodeSite, Write } from '../../../definitions/recording/recording.ts';
import { SiteTable } from './site-table.ts';
import { StepLog } from '../../../definitions/recording/step-log.ts';

/** Runs a program with and without instrumentation. The program leaves its result in `result`. */
async function record(
  source: string,
  keepNames = false,
): Promise<{
  results: string[];
  steps: string[];
  kinds: string[];
  flows: string[];
  writes: Write[];
}> {
  const { code, map } = transformSync(source, { sourcemap: true, target: 'node26', keepNames });
  const sites: CodeSite[] = [];
  const instrumented = instrument(code, new SiteTable(code, map, sites, () => 0));
  expect(instrumented.split('\n')).toHaveLength(code.split('\n').length);
  const log = new StepLog();
  log.begin(1, 'n');
  const results: string[] = [];
  for (const text of [code, instrumented]) {
    const scope = { [RECORDER]: new Frame(new StepRecorder(log)) };
    results.push(JSON.stringify(await runInNewContext(`${text};result`, scope)));
  }
  const steps = log.finish().events.flatMap((event) => event.steps);
  const dependencies = log.finish().events.flatMap((event) => event.dependencies ?? []);
  const lines = new Map<unknown, number>(
    dependencies.map(({ id }, i) => [id, sites[steps[i]![0]]!.line]),
  );
  return {
    results,
    writes: dependencies.flatMap(({ writes }) => writes),
    flows: dependencies.flatMap(({ id, reads, writes }) => [
      ...reads.map(({ name, from }) => `${lines.get(id)} reads ${name} from ${lines.get(from)}`),
      ...writes
        .filter(({ old }) => old !== undefined)
        .map(({ name }) => `${lines.get(id)} changes ${name}`),
    ]),
    kinds: steps.map(([site]) => sites[site]!.kind),
    steps: steps.map(([site, ...values]) => {
      const { line, within, text } = sites[site]!;
      return `${line} ${within} ${text} | ${values.join(' | ')}`;
    }),
  };
}

test("the bundler's call that keeps a function's name is no step", async () => {
  const source = 'const files = { read: (n) => n }; var result = [files.read(1), files.read.name];';
  const { steps, results } = await record(source, true);

  expect(results).toEqual(['[1,"read"]', '[1,"read"]']);
  expect(steps.filter((step) => step.startsWith('1  read:'))).toEqual([]);
});

test.each(['getOrInsert(1, 2)', 'getOrInsertComputed(1, Number)'])(
  '%s writes only a new entry',
  async (call) => {
    const { flows } = await record(`const rows = new Map();
    rows.${call};
    rows.${call};
    const result = rows.get(1);`);

    expect(flows).toContain('4 reads rows[1] from 2');
  },
);

test('a caught error does not quote the instrumented code', async () => {
  const { results } = await record(`var result; const f = (list) => [...list];
    try { f(); } catch (error) { result = error.message; }`);

  expect(results).toEqual(['"list is not iterable"', '"… is not iterable"']);
});

test('a function that the bundler has renamed keeps its name', async () => {
  const { steps } = await record(`const f = () => { const f = (n) => n + 1; return f(1); };
    const result = f();`);

  expect(steps).toContain('1 f f(n) | 1');
});

describe('instrumented code computes the same result', () => {
  test.each(
    Object.entries({
      'the order of operands': `const result = [], at = (v) => (result.push(v), v), o = { 1: 5 };
        (result.push('o'), o)[at(1)] += at(2); at(3) < at(4); result.push(o[1]);`,
      'increments and logical assignments': `const o = { a: 1, b: 0, c: 2n };
        const result = [o.a++, ++o.a, o.a--, (o.b ||= 7), (o.b ??= 8), String(o.c++), o.a, o.b];`,
      'private fields and accessors': `class A { #x = 1; get #y() { return this.#x++; }
        set #y(v) { this.#x += v; }
        run() { this.#y = 5; this.#x *= 2; return [this.#x, #x in this]; } }
        const result = new A().run();`,
      'setters and super': `class A { set v(x) { this.seen = x; } }
        class B extends A { constructor() { super(); super.v = 1; this.v = 2; } }
        const result = new B();`,
      'this in calls': `const o = { n: 0, add(...xs) { this.n += xs.length; } };
        o.add(); o?.add(1, ...[2, 3]); o.none?.(o.add(1)); const result = o.n;`,
      'the names of functions': `const f = () => 1, C = class {}; let g; g = function () {};
        const result = [f.name, C.name, g.name];`,
      'strict mode': `function f() { 'use strict'; return this === void 0; } const result = f();`,
      'patterns and shorthands': `let a, b; ({ a = 1, b } = { b: 2 }); [a, b] = [b, a];
        const f = ({ x = a > b, y: [z] }, ...r) => ({ x, z, r });
        const result = f({ y: [1] }, 2);`,
      'loops and generators': `function* g() { for (let i = 0; i < 3; i++) yield i; return; }
        const o = {}; for (o.k of g()); for (const k in o) o[k] += 1; const result = o;`,
      'the order of microtasks': `const seen = [], o = {};
        const f = async (n) => { o[n] = await n; seen.push(n); await null; seen.push(n); };
        const result = Promise.all([f('a'), Promise.resolve().then(() => seen.push('t')), f('b')])
          .then(() => [seen, o]);`,
      'a bare return in an async generator': `const seen = []; async function* g() { return; }
        g().next().then(() => seen.push('g'));
        const result = Promise.resolve().then(() => seen.push('tick')).then(() => seen);`,
      'using declarations': `const seen = [];
        const at = (n) => ({ [Symbol.dispose]: () => seen.push(n) });
        async function f() { using a = at(1), b = at(2); for (using c of [at(3)]) seen.push(4);
          await using d = at(5); return seen.push(6); }
        const result = f().then(() => seen);`,
      'optional chains': `let n = 0; const o = { f() { return this === o; } };
        const result = [o.a?.b.c, o.a?.[n++], o.a?.b(n++).c, (o?.f)(), delete o.a?.b, n];`,
      'for await with a label': `const seen = [];
        async function* g() { try { yield* [1, 2, 3, 4]; } finally { seen.push('closed'); } }
        async function f() { if (seen) outer: for await (const n of g()) {
          for (;;) if (n === 1) continue outer; else break;
          if (seen.push(n) === 2) break; } else seen.push('else'); return seen; }
        const result = f();`,
      'multi-line expressions': `const o = { list: [] }; o
        .list // a comment
        .length = [{ a: 1,
        b: 2 }].length > 0 ? 2 : 0; const result = o;`,
    }),
  )('%s', async (_name, source) => {
    const { results, steps } = await record(source);

    expect(results[1]).toBe(results[0]);
    expect(steps.length).toBeGreaterThan(0);
  });
});

test('records operands, results, and old and new values', async () => {
  const { steps } = await record(`const state = { term: 3 };
    function adopt(term) {
      if (term > state.term && !state.isFrozen) state.term = term;
      state.term++;
    }
    const result = adopt(7) ?? 0;`);

  expect(steps.filter((step) => step.includes(' adopt '))).toEqual([
    '2 adopt adopt(term) | 7',
    '3 adopt term > state.term | true | 7 | 3',
    '3 adopt !state.isFrozen | true',
    '3 adopt state.term = term | 3 | 7',
    '4 adopt state.term++ | 7 | 8',
  ]);
});

test('a read names the step that wrote that field, key or element', async () => {
  const { flows } = await record(`const s = { rows: new Map(), log: [] }, alias = s;
    alias.term = 2;
    s.rows.set('a', 1);
    s.rows.set('b', 1);
    s.log.push({});
    s.log = [...s.log, {}];
    const twice = async (n) => 2 * n;
    const result = (async () => [s.term, s.rows.get('a'), s.log[0], s.log[1], await twice(1)])();`);

  expect(flows).toEqual(
    expect.arrayContaining([
      '8 reads s.term from 2',
      '8 reads s.rows["a"] from 3',
      '8 reads s.log[0] from 5',
      '8 reads s.log[1] from 6',
      '8 reads await twice(1) from 7',
    ]),
  );
});

test('a read of a collection names the last write to an object that it still holds', async () => {
  const { flows } = await record(`const tasks = [{}, {}], first = tasks[0], last = tasks[1];
    tasks.pop();
    first.done = true;
    last.done = true;
    const result = [JSON.stringify(tasks), tasks.some(({ done }) => done)];`);

  expect(flows).toContain('5 reads tasks from 3');
  expect(flows).toContain('5 reads done from 3');
});

test('a write has the field and the keys of its location, and the kind of its value', async () => {
  const { writes } = await record(`const s = { rows: new Map() };
    s.rows.set('a.b[', []);
    s.rows.get('a.b[').push('{"x":1}', 'x{', new Date(0));
    s.date = new Date(0);
    const result = (s.date = new Date(0));`);

  expect(writes.filter(({ old }) => old !== undefined)).toMatchObject([
    { field: 'rows', keys: ['"a.b["'], kind: 'list' },
    { field: 'rows', keys: ['"a.b["', '0'], kind: 'encoded' },
    { field: 'rows', keys: ['"a.b["', '1'], kind: undefined },
    { field: 'rows', keys: ['"a.b["', '2'], kind: 'opaque' },
    { field: 'date', isReplaced: undefined },
    { field: 'date', isReplaced: true },
  ]);
});

test('a call is a write only if it changes a collection', async () => {
  const { flows } = await record(`const list = [2, 1], other = { push() {}, set() {} };
    list.forEach(() => {}); [...list].sort(); other.push(1); other.set(1, 2);
    const result = list.pop();`);

  expect(flows.filter((flow) => flow.includes('changes'))).toEqual(['3 changes list']);
});

test('an assignment that awaits shows the value that it overwrites', async () => {
  const { steps } = await record(`const account = { balance: 100 };
    async function add(n) { account.balance += await n; }
    const result = Promise.all([add(1), add(2)]);`);

  expect(steps.filter((step) => step.includes('+='))).toEqual([
    '2 add account.balance += await n | 100 | 101',
    '2 add account.balance += await n | 101 | 102',
  ]);
});

test.each([
  ['that never gets its second item is still waiting', 'new Promise(() => {})', 1],
  ['that has ended is not waiting', '2', 0],
])('a for await loop %s', async (_name, second, open) => {
  const { kinds } = await record(`async function f() { for await (const n of [1, ${second}]); }
    f();
    let result = Promise.resolve(0);
    for (let i = 0; i < 20; i++) result = result.then();`);
  const count = (kind: string): number => kinds.filter((one) => one === kind).length;

  expect(count('resume')).toBeGreaterThan(0);
  expect(count('wait') - count('resume')).toBe(open);
});

test.each([false, true])('an arrow function has its name (keepNames: %s)', async (keepNames) => {
  const source = `const routes = { '/free': () => 3 }, twice = (n) => 2 * n;
    const result = twice(routes['/free']());`;
  const { steps } = await record(source, keepNames);

  expect(steps).toEqual(expect.arrayContaining(['1 /free 3 | 3', '1 twice 2 * n | 6']));
});

test('a change that the short text hides is still a change', async () => {
  const { steps } = await record(`class Entry {}
    const o = { entry: new Entry() };
    o.entry = o.entry;
    o.entry = new Entry();
    const result = 0;`);

  expect(steps).toContain('3  o.entry = o.entry | Entry {…} | Entry {…}');
  expect(steps).toContain('4  o.entry = new Entry() | Entry {…} | another Entry {…}');
});

test('records a switch, a throw, and the end of a wait that fails', async () => {
  const { steps } = await record(`async function fail(n) { switch (n) { case 1: throw 'no'; } }
    async function f() { try { await fail(1); } catch {} }
    const result = f();`);

  expect(steps).toEqual(expect.arrayContaining(['1 fail n | 1', '1 fail throw "no" | "no"']));
  expect(steps.filter((step) => step === '2 f await fail(1) | ')).toHaveLength(2);
});

test('a long event keeps a rare step from its middle', () => {
  const log = new StepLog();
  log.begin(1, 'n');
  for (let i = 0; i < 5000; i++) log.add([0, String(i === 2500)]);

  expect(log.finish().events[0]!.steps).toContainEqual([0, 'true']);
});

test('calls no getter, trap or toString', async () => {
  const { results, steps } = await record(`let result = 0;
    const o = { get x() { return result++; }, set x(v) {}, toString() { return result++; } };
    const p = new Proxy({}, { get: () => result++, getOwnPropertyDescriptor() { result++; } });
    const list = Object.defineProperty([], 0, { get: () => result++ });
    function f(a, b, c) { a.x = 1; return a === b; }
    f(o, p, list);`);

  expect(results).toEqual(['0', '0']);
  expect(steps).toContain('5 f a.x = 1 | ? | 1');
});

test('a long run drops repeated events before a rare one', () => {
  const log = new StepLog(100);
  for (let event = 1; event <= 1000; event++) {
    log.begin(event, 'n');
    log.add([event === 20 ? 1 : 0]);
  }
  const kept = log.finish().events.map(({ event }) => event);

  expect(kept).toEqual(expect.arrayContaining([20, 1000]));
  expect(kept.length).toBeLessThanOrEqual(100);
});

test('a long run keeps its last events, and both ends of a long event', () => {
  const log = new StepLog(4000);
  for (let event = 1; event <= 10; event++) {
    log.begin(event, 'n');
    for (let i = 0; i < 5000; i++) log.add([i]);
  }
  const { events, droppedUntil } = log.finish();
  const { event, steps, omitted } = events.at(-1)!;

  expect([event, steps[0], steps.at(-1), steps.length + omitted!]).toEqual([10, [0], [4999], 5000]);
  expect(droppedUntil).toBe(events[0]!.event - 1);
  expect(events.length * steps.length).toBeLessThanOrEqual(4000);
});
