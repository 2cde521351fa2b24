import { transformSync } from 'esbuild';
import * as fc from 'fast-check';
import { compileFunction } from 'node:vm';
import { expect, test } from 'vitest';
import { Frame } from '../../loader/record/internal/frame.ts';
import { RECORDER } from '../../loader/record/internal/error-messages.ts';
import { instrument } from '../../loader/record/internal/instrument.ts';
import { SiteTable } from '../../loader/record/internal/site-table.ts';
import { StateRecorder } from '../../loader/record/internal/state-recorder.ts';
import { StepRecorder } from '../../loader/record/internal/step-recorder.ts';
import type { CodeSite } from '../../definitions/recording/recording.ts';
import type { Held } from '../../definitions/recording/state-log.ts';
import { StepLog } from '../../definitions/recording/step-log.ts';
import { pageState } from '../../report/page/page-state.ts';
import { changeText } from '../../report/text/field-lines.ts';
import { fieldChanges } from './field-changes.ts';
import { parsePath } from './field-path.ts';
import { ObjectHistory } from './object-history.ts';
import { stateGroups } from './state-tree.ts';

/**
 * Runs a node. Its source runs in event 1, and returns one function for each further event. The
 * source may call `foreign`, which is not recorded, and `crash`.
 */
async function record(source: string, name?: string, inspect?: (result: unknown) => void) {
  const wrapped = `function start(foreign, crash) { ${source} }`;
  const { code, map } = transformSync(wrapped, { sourcemap: true, target: 'es2023' });
  const [sites, log] = [[] as CodeSite[], new StepLog()];
  const recorder = new StepRecorder<Frame>(log);
  recorder.state = new StateRecorder(recorder, sites, { name });
  const body = `${instrument(code, new SiteTable(code, map, sites, () => 0))};return start`;
  log.begin(1, 'n');
  const events: (() => unknown)[] = compileFunction(body, [RECORDER])(new Frame(recorder))(
    Reflect.set,
    () => log.onCrash!('n'),
  );
  for (const [i, run] of events.entries()) {
    log.begin(i + 2, 'n');
    const result = run();
    await Promise.resolve();
    inspect?.(result);
  }
  const history = new ObjectHistory(recorder.state.finish());
  const lineOf = ({ site = -1 }: { site?: number | undefined }) => sites[site]?.line;
  return {
    history,
    stateAfter: (event: number, own = history) =>
      stateGroups(own, 'n', event)
        .flatMap(({ entries }) => entries)
        .map((one) => `${one.name} = ${own.text(one.value, { event })} @${lineOf(one.change)}`),
    changesOf: (path: string) =>
      fieldChanges(history, parsePath(path)!).map(
        (one) => `${changeText(one.describe(60))} @${lineOf(one)}`,
      ),
  };
}

/** Lists the objects that some values reach, and refers to each by its position in that list. */
function graphOf<T>(starts: T[], membersOf: (value: T) => [string, T][] | string): string[] {
  const seen = [...starts];
  const text = (value: T): string => {
    const members = membersOf(value);
    if (typeof members === 'string') return members;
    return `@${seen.includes(value) ? seen.indexOf(value) : seen.push(value) - 1}`;
  };
  const lines: string[] = [];
  for (const value of seen) {
    const members = membersOf(value);
    const sorted =
      typeof members === 'string' ? [] : members.toSorted(([a], [b]) => (a < b ? -1 : 1));
    lines.push(`${text(value)} ${sorted.map(([key, one]) => `${key}:${text(one)}`).join(' ')}`);
  }
  return lines;
}

function liveMembers(value: unknown): [string, unknown][] | string {
  if (typeof value !== 'object' || value === null) return String(value);
  const isCollection = Array.isArray(value) || value instanceof Map || value instanceof Set;
  const entries = isCollection ? [...value.entries()] : Object.entries(value);
  return entries.map(([key, one]) => [String(key), one]);
}

const object = fc.constantFrom(
  'this.a',
  'this.#b',
  'alias',
  '(this.list[0] ?? alias)',
  '(this.map.get(1) ?? this.a)',
  '(alias.inner ?? alias)',
);
const statement = fc
  .tuple(object, fc.oneof(object, fc.constantFrom('{}', '{ inner: { n: 7 } }')), fc.nat(3))
  .chain(([target, value, n]) =>
    fc.constantFrom(
      ...[`${target}.n = ${n}`, `${target}.inner = ${value}`, `delete ${target}.inner`],
      ...[`alias = ${value}`, `this.#b = ${value}`, `this.a = { ...${value} }`, 'count++'],
      ...[`[this.a, this.#b] = [this.#b, ${value}]`, `Object.assign(${target}, ${value})`],
      ...[`this.list.push(${value})`, 'this.list.shift()', `this.list[${n}] = ${value}`],
      ...[`this.list.splice(${n}, 1, alias, ${value})`, 'this.list.reverse()'],
      ...[`this.list.length = ${n}`, `this.list = this.list.slice(${n})`, 'this.map.clear()'],
      ...[`this.map.set(${n}, ${value})`, `this.map.delete(${n})`, `this.set.add(${n})`],
      ...[`this.set.delete(${n})`, `foreign(${target}, 'inner', ${value})`],
    ),
  );

test('the state is always what the live objects hold, with the same aliases', async () => {
  const programs = fc.array(fc.array(statement, { maxLength: 4 }), { minLength: 4, maxLength: 10 });
  const names = ['a', '#b', 'list', 'map', 'set', 'alias', 'count'];
  const property = fc.property(programs, async (events) => {
    const live: string[][] = [];
    const source = `let alias = {}, count = 0;
      class Node { a = {}; #b = alias; list = []; map = new Map(); set = new Set();
        all() { return [this.a, this.#b, this.list, this.map, this.set, alias, count]; }
        events = [${events.map((one) => `() => { ${one.join(';')}; return this.all(); }`).join()}] }
      return new Node().events;`;
    const { history } = await record(source, undefined, (all) => {
      live.push(graphOf(all as unknown[], liveMembers));
    });
    for (const [i, expected] of live.entries()) {
      const event = i + 2;
      const entries = stateGroups(history, 'n', event).flatMap((group) => group.entries);
      const starts = names.map((name) => entries.find((one) => one.name === name)!.value);
      const membersOf = (value: Held): [string, Held][] | string =>
        typeof value === 'string'
          ? value
          : history.members(value, { event }).map(([key, one]) => [String(key), one.value]);
      expect(graphOf(starts, membersOf)).toEqual(expected);
    }
    const changes = Object.values(history.log.objects).flatMap((one) => one.changes);
    const withoutWriter = changes.filter(({ event, site }) => event > 1 && site === undefined);
    expect(
      withoutWriter.filter(({ event }) => !events[event - 2]!.join().includes('foreign')),
    ).toEqual([]);
    // The search must also end on cycles.
    for (const change of fieldChanges(history, ['inner']))
      expect(change.describe(40).path).toContain('inner');
  });
  await fc.assert(property, { seed: 1, numRuns: 40 });
});

test('a path has the changes through aliases, replacements and moves', async () => {
  const { changesOf } = await record(
    `const tasks = [{ done: false }, { done: 0 }]; let first; return [
      () => { first = tasks[0]; first.done = true; first.done = true; },
      () => { tasks[0] = { done: false }; },
      () => { first.done = 'detached'; tasks.shift(); },
      () => { tasks[0].done++; }];`,
    'tasks',
  );

  expect(changesOf('tasks[0].done')).toEqual([
    'tasks[0].done = false @1',
    'tasks[0].done false -> true @2',
    'tasks[0].done true -> false @3',
    'tasks[0].done false -> 0 @4',
    'tasks[0].done 0 -> 1 @5',
  ]);
});

test('a name is also followed in a message and in a local variable', async () => {
  const source = `return [() => ({ size: 1 + 1 }),
    () => { let size = 3; size--; }];`;

  expect((await record(source, 'size')).changesOf('size')).toEqual([
    'size = 2 @1',
    'size = 3 @2',
    'size 3 -> 2 @2',
  ]);
});

test('each iteration of a loop has its own captured variables', async () => {
  const { stateAfter } = await record(`const events = [];
    for (const peer of [1, 2]) { let next = 0;
      events.push(() => { next += peer; }); } return events;`);

  expect(stateAfter(2)).toEqual(['peer = 1 @2', 'next = 1 @3', 'peer = 2 @2', 'next = 0 @2']);
});

test('a call has its variables while it waits, and a crash clears everything', async () => {
  const { stateAfter } = await record(`let wake, term = 1; return [
    async () => { const index = term + 1; await new Promise((resolve) => (wake = resolve)); },
    () => wake(), () => crash()];`);

  expect(stateAfter(2)).toContain('index = 2 @2');
  expect(stateAfter(3)).toEqual(['wake = function @2', 'term = 1 @1']);
  expect(stateAfter(4)).toEqual([]);
});

test('a value that unrecorded code has changed has no writer', async () => {
  const { stateAfter, changesOf } = await record(`const s = { n: 0 }; return [
    () => foreign(s, 'n', 1),
    () => { foreign(s, 'n', 2); s.n = 3; }];`);

  expect(stateAfter(2)).toEqual(['s = {n:1} @undefined']);
  expect(changesOf('s.n').slice(-2)).toEqual(['s.n 1 -> 2 @undefined', 's.n 2 -> 3 @3']);
});

test('cycles, long chains, huge arrays, getters and proxies neither hang nor run', async () => {
  const { stateAfter } = await record(`let calls = 0, chain = null; const huge = new Array(2 ** 31);
    const lazy = { get x() { return calls++; }, p: new Proxy({}, { ownKeys: () => [calls++] }) };
    lazy.self = lazy; chain = JSON.parse('{"next":'.repeat(20000) + 0 + '}'.repeat(20000));
    return [() => [lazy, chain, huge.push(1)]];`);

  expect(stateAfter(2)).toEqual([
    'calls = 0 @1',
    'chain = {next:{next:{next:{next:{next:{…}}}}}} @3',
    'huge = […] @1',
    'lazy = {x:? p:Proxy self:{…}} @3',
  ]);
});

test('a page with little room has the same state and writers near its event', async () => {
  const { history, stateAfter } = await record(`const s = { n: 0 }, queue = [1, 2, 3]; return [
    () => queue.shift(),
    ...Array(200).fill(() => s.n++)];`);
  const part = new ObjectHistory(pageState(history.log, 100, 5000));

  expect(stateAfter(100, part)).toEqual(['s = {n:98} @3', 'queue = [2 3] @2']);
  expect([...stateAfter(10, part), ...stateAfter(190, part)]).toEqual([]);
});
