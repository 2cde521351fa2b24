/**
 * Drives the page's state and the real grader with generated sequences of edits, tests and changes
 * of part. Only the compiler and the simulator are replaced: a file fails the tests that it names.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { OpenTest } from '../../../grade/run-test.ts';
import type { RunResult } from '../../../../framework/definitions/judge/result.ts';
import { UserCodeError } from '../../../../framework/common/user-code-error.ts';
import { stubsIn } from '../../../../framework/loader/user-code/stubs.ts';
import { packs, testsOf } from '../../packs.ts';
import type { Assets, Files, PageData, Unit } from '../../page-data.ts';
import { Rounds } from '../grader/rounds.ts';
import type { Solution } from '../grader/solution.ts';
import type { RoundRequest, RunInputs } from '../reports.ts';
import { Ide } from './ide.ts';
import type { Platform } from './platform.ts';
import { failureOf, isOutdated, visitsOf } from './state.ts';

const UNITS = [
  { id: '2', file: 'kv.ts', parts: ['2'], layers: ['makeKvServer', 'makeKvClerk', 'makeLock'] },
  { id: '3', file: 'raft.ts', parts: ['3A', '3B'], layers: ['makeRaft'] },
];

/** The lines that an edit adds or removes. Each skeleton fails a later test, which ends a round. */
const LINES = [
  ['kv.ts', 'fail kv/reliable-put'],
  ['kv.ts', 'syntax error'],
  ['raft.ts', 'fail raft/initial-election'],
  ['raft.ts', 'fail raft/basic-agree'],
  ['raft.ts', "throw new NotImplemented('3B');"],
] as const;

const testsIn = (part: string) => testsOf(part).map(({ name }) => ({ name, description: '' }));

const data: PageData = {
  handouts: {},
  skeletons: { 'kv.ts': 'fail kv/unreliable-net', 'raft.ts': 'fail raft/rpc-bytes' },
  units: UNITS.map(({ id, file, parts, layers }): Unit => ({
    ...{ id, lab: Number(id), title: id, handout: id, system: id },
    ...{ files: [file], buildsOn: [], lowerFiles: [], layers },
    parts: parts.map((name) => ({ name, title: name, anchor: '', tests: testsIn(name) })),
  })),
};

/** Returns the place that makes a scenario fail, or undefined if it passes. */
function bugIn(files: Files, scenario: string): { path: string; line: number } | undefined {
  const path = scenario.startsWith('raft/') ? 'raft.ts' : 'kv.ts';
  const line = files[path]!.split('\n').indexOf(`fail ${scenario}`) + 1;
  return line === 0 ? undefined : { path, line };
}

function solutionOf(files: Files, signal: AbortSignal): Solution {
  const resultOf = (scenario: string, seed: string): RunResult => {
    const bug = bugIn(files, scenario);
    const failure = bug && { verdict: 'crash', stack: `  at f (${bug.path}:${bug.line}:1)` };
    const counts = { events: 1, activity: {}, probes: {}, latency: {} };
    const run = { scenario, seed, expected: 'pass', verdict: 'pass', digest: '00', ...counts };
    return { ...run, ...failure } as RunResult;
  };
  const fake = {
    signal,
    parallelism: 2,
    stubs: () => Object.entries(files).flatMap(([file, text]) => stubsIn(file, text)),
    async inspect([id]: readonly string[]) {
      const { file, layers } = UNITS.find((unit) => unit.id === id)!;
      if (files[file]!.includes('syntax error')) throw new UserCodeError('syntax error');
      // Like the bundler's hash, this one ignores comments.
      const hash = files[file]!.replaceAll('//\n', '');
      const sources = layers.map((layer) => ({ layer, file, hash, imports: [] }));
      return { hash, exported: layers, variables: [], sources };
    },
    open: async (scenario: string, options: object) =>
      ({
        options,
        info: { name: scenario, once: false, probes: [] },
        async *results(seeds: Iterable<string>) {
          for (const seed of seeds) yield resultOf(scenario, seed);
        },
      }) as unknown as OpenTest,
    explain: async (_: RunInputs, { scenario }: RunResult) => ({
      frames: [bugIn(files, scenario)],
    }),
  };
  return fake as unknown as Solution;
}

function newPage(items: Map<string, string>): Ide {
  const storage = {
    getItem: (key: string) => items.get(key) ?? null,
    setItem: (key: string, value: string) => items.set(key, value),
    removeItem: (key: string) => items.delete(key),
  };
  const platform = {
    storage: () => Object.assign(Object.fromEntries(items), storage),
    connectGrader(onReport: ConstructorParameters<typeof Rounds>[1]) {
      let rounds: Rounds;
      const call = async (name: string, request: RoundRequest, passed: object) => {
        if (name === 'start') rounds = new Rounds(solutionOf, onReport, { ...passed });
        else await (name === 'test' ? rounds.test(request) : rounds.stop());
      };
      return { call, terminate() {} };
    },
    connectTypes: () => ({ call: async () => [] }),
    isTyping: () => false,
  };
  const ide = new Ide(data, {} as Assets, platform as unknown as Platform);
  ide.openAddress('');
  return ide;
}

/** Checks that all that the page claims about the current files is true of them. */
function expectTruthful({ state }: Ide): void {
  expect(state.notice).toBeUndefined();
  for (const unit of data.units.filter((one) => !isOutdated(data, state, one))) {
    const { tests = {}, obstacle } = state.results[unit.id]?.report ?? {};
    const stubs = stubsIn('', state.files[unit.files[0]!]!);
    for (const { name, scenario, part } of testsOfUnit.get(unit.id)!) {
      const failing = stubs.some((stub) => stub.part === part) ? 'unwritten' : 'failed';
      const kinds = bugIn(state.files, scenario) ? [failing] : ['sampled', 'passed'];
      if (name in tests) expect([...kinds, 'untested']).toContain(tests[name]!.kind);
    }
    if (obstacle === undefined || obstacle.kind === 'error') continue;
    expect(obstacle.run.place).toEqual(bugIn(state.files, obstacle.run.result.scenario));
    expect(obstacle.kind).toBe(tests[obstacle.run.test]!.kind);
  }
  const failure = failureOf(state);
  for (const { frame } of visitsOf(state))
    expect(frame).toEqual(bugIn(failure!.inputs.files, failure!.report.result.scenario));
}

/**
 * Checks that the page shows every verdict that it has ever shown for the current files.
 * @param seen the verdict of each pair of a test and a version of its file
 */
function expectNothingLost({ state }: Ide, seen: Map<string, string>): void {
  for (const unit of data.units) {
    const tests = isOutdated(data, state, unit) ? {} : state.results[unit.id]?.report.tests;
    for (const { name } of testsOfUnit.get(unit.id)!) {
      const key = `${name} ${state.files[unit.files[0]!]}`;
      const [before, now] = [seen.get(key), tests?.[name]?.kind ?? 'untested'];
      if (before !== undefined)
        expect(before === 'sampled' ? [before, 'passed'] : [before]).toContain(now);
      if (now !== 'untested') seen.set(key, now);
    }
  }
}

const testsOfUnit = new Map(UNITS.map(({ id }) => [id, testsOf(id)]));

const action = fc.oneof(
  fc.record({ toggle: fc.constantFrom(...LINES) }),
  fc.record({ comment: fc.constantFrom('kv.ts', 'raft.ts') }),
  fc.record({ open: fc.constantFrom('2', '3A', '3B') }),
  {
    weight: 2,
    arbitrary: fc.record({ test: fc.constantFrom('to the end', 'to the end', 'briefly') }),
  },
  fc.record({ event: fc.constantFrom('stop', 'reload') }),
  fc.record({ undo: fc.constant(true) }),
);

test('the page shows all results of the current files, and no others as current', async () => {
  expect(packs.flatMap(({ scenarios }) => scenarios.map(({ name }) => `fail ${name}`))).toEqual(
    expect.arrayContaining([
      ...Object.values(data.skeletons),
      LINES[0][1],
      LINES[2][1],
      LINES[3][1],
    ]),
  );
  let explained = 0;
  const property = fc.property(
    fc.array(action, { minLength: 6, maxLength: 14 }),
    async (actions) => {
      const items = new Map<string, string>();
      const seen = new Map<string, string>();
      let ide = newPage(items);
      let undone = ide.state.files;
      for (const one of actions) {
        const { files } = ide.state;
        if ('toggle' in one) {
          const [path, line] = one.toggle;
          const text = files[path]!;
          ide.edit(path, text.includes(line) ? text.replace(`\n${line}`, '') : `${text}\n${line}`);
        } else if ('comment' in one) ide.edit(one.comment, `//\n${files[one.comment]}`);
        else if ('undo' in one)
          for (const [path, text] of Object.entries(undone)) ide.edit(path, text);
        else if ('open' in one) ide.openAddress(`#${one.open}`);
        else if ('event' in one) {
          ide.runs.stop();
          if (one.event === 'reload') ide = newPage(items);
        } else if (one.test === 'briefly') await Promise.race([ide.runs.test(), ticks(20)]);
        else {
          await ide.runs.test();
          expect(isOutdated(data, ide.state, ide.state.unit)).toBe(false);
          expect(ide.state.results[ide.state.unit.id]!.report.obstacle).toBeDefined();
          explained += visitsOf(ide.state).length;
        }
        if ('toggle' in one || 'comment' in one) undone = files;
        expectTruthful(ide);
        expectNothingLost(ide, seen);
      }
      ide.runs.stop();
    },
  );

  await fc.assert(property, { seed: 1, numRuns: 60 });
  expect(explained).toBeGreaterThan(40);
});

test('a failure opens its file, unless the student has opened another one meanwhile', async () => {
  const ide = newPage(new Map());
  ide.store.set({ file: 'raft.ts' });
  await ide.runs.test();
  expect(ide.state.file).toBe('kv.ts');

  const tested = ide.runs.test();
  ide.store.set({ file: 'raft.ts' });
  await tested;
  expect(ide.state.file).toBe('raft.ts');
});

test('a failure does not replace a file that the student has chosen again', async () => {
  const ide = newPage(new Map());
  ide.runs.chooseFile('raft.ts');
  const tested = ide.runs.test();
  ide.runs.chooseFile('raft.ts');
  await tested;

  expect(ide.state.file).toBe('raft.ts');
});

/** Lets other promises run, so that a round gets only part of the way. */
async function ticks(count: number): Promise<void> {
  if (count > 0) await Promise.resolve().then(() => ticks(count - 1));
}
