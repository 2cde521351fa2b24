import fs, {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
} from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { quietPlan, Trace } from '../../../sim/index.ts';
import type { HistoryLine } from '../../definitions/define/history.ts';
import type { Plan } from '../../definitions/define/plan.ts';
import type { RunResult } from '../../definitions/judge/result.ts';
import type { JobReport } from '../../harness/job/job.ts';
import {
  prepareFolder,
  runFolder,
  showedShrunkRun,
  writeDerivedRun,
  writeRun,
  writeShrunkPlan,
} from './node-output-folder.ts';

let root = '';
beforeEach(() => (root = mkdtempSync(join(tmpdir(), 'faultlab-output-'))));
afterEach(() => rmSync(root, { recursive: true }));

const plan: Plan = {
  format: 1,
  kind: 'plan',
  faultlab: '0',
  scenario: 'a/b',
  seed: '1',
  ...quietPlan('1'),
  params: {},
  clients: [],
};
const report: JobReport = {
  plan,
  result: {} as RunResult,
  unmatchedOverrides: 0,
  idleFaults: [],
  history: [],
  trace: new Trace('off').toColumns(),
  fates: [],
  outputs: [],
  spans: [],
};

test('latest points to the last run, and no temporary link remains', () => {
  for (const seed of ['1', '2']) writeRun(runFolder('a/b', seed, root), report, root);

  expect(readlinkSync(join(root, 'latest'))).toMatch(/a.b.2$/);
  expect(readdirSync(root).toSorted()).toEqual(['a', 'latest']);
});

test('a history of several megabytes is written line by line, and nothing is lost', () => {
  const history = Array.from({ length: 3000 }, (_, id): HistoryLine => {
    const input = { value: 'x'.repeat(1000) };
    return { id, client: 'c', input, invoked: id, invokedUs: id, status: 'pending' };
  });
  const folder = runFolder('a/b', '1', root);
  writeRun(folder, { ...report, history }, root);
  const lines = readFileSync(join(folder, 'history.jsonl'), 'utf8').split('\n');

  expect(JSON.parse(lines[0]!)).toMatchObject({ kind: 'history', seed: '1' });
  expect(lines.slice(1, -1).map((line) => JSON.parse(line) as HistoryLine)).toEqual(history);
  expect(lines.at(-1)).toBe('');
});

test('a long experiment is stored once under both names, and a later run leaves it whole', () => {
  const input = 'x'.repeat(300_000);
  const history: HistoryLine[] = [
    { id: 0, client: 'c', input, invoked: 0, invokedUs: 0, status: 'pending' },
  ];
  const experiment = { name: 'b', settings: { time: ['120s'] }, params: {}, world: {} };
  const shared = runFolder('a/b', '1', root);
  const own = writeRun(shared, { ...report, history, plan: { ...plan, experiment } }, root)!;
  const isOneFile = (name: string): boolean =>
    statSync(join(own, name)).ino === statSync(join(shared, name)).ino;

  expect(['history.jsonl', 'plan.json'].map(isOneFile)).toEqual([true, false]);
  writeRun(shared, report, root);
  expect(readFileSync(join(own, 'history.jsonl'), 'utf8')).toContain(input);
  expect(readFileSync(join(shared, 'history.jsonl'), 'utf8')).not.toContain(input);
});

test('the copy of an experiment replaces no failure, and neither does another hang', () => {
  const experiment = { name: 'b', settings: { time: ['1s'] }, params: {}, world: {} };
  const usual = runFolder('a/b', '1', root);
  const hang = (repro: string): RunResult =>
    ({ verdict: 'crash', expected: 'pass', digest: '', repro }) as RunResult;
  writeRun(usual, { ...report, result: hang('first') }, root);
  writeRun(usual, { ...report, result: hang('second') }, root);
  writeRun(usual, { ...report, plan: { ...plan, experiment } }, root);

  expect(readFileSync(join(usual, 'result.json'), 'utf8')).toContain('"first"');
});

test('a saved failure stays, and the same run is saved only once', () => {
  const usual = runFolder('a/b', '1', root);
  const save = (verdict: RunResult['verdict'], digest: string): string => {
    const result = { verdict, expected: 'pass', digest } as RunResult;
    return basename(writeRun(usual, { ...report, result }, root)!);
  };

  expect([save('pass', 'p'), save('violation', 'a'), save('violation', 'a')]).toEqual([
    '1',
    '1',
    '1',
  ]);
  expect([save('pass', 'p'), save('pass', 'q')]).toEqual(['1=pass', '1=pass']);
  const other = save('violation', 'b');
  expect(other).toMatch(/^1=[\da-f]{8}$/);
  expect(basename(readlinkSync(join(root, 'latest')))).toBe(other);
  expect(readFileSync(join(usual, 'result.json'), 'utf8')).toContain('"digest": "a"');
  rmSync(usual, { recursive: true });
  expect(save('violation', 'b')).toBe(other);
});

test('the command of a derived hang names its folder, also when it is saved again', () => {
  const save = (profile: string): string | undefined => {
    const result = { verdict: 'crash', expected: 'pass', digest: '', repro: '' } as RunResult;
    const run = { ...report, plan: { ...plan, profile }, result };
    const saved = writeDerivedRun(runFolder('a/b', '1', root), run, (file) => file, root);
    expect(saved.report.result.repro).toBe(`${saved.folder}/plan.json`);
    return saved.folder;
  };
  const [first, other, again] = ['lan', 'wan', 'wan'].map(save);

  expect(other).not.toBe(first);
  expect(again).toBe(other);
});

test('a failure that is saved again keeps its shrunk plan, but no longer shows it', () => {
  const result = { verdict: 'violation', expected: 'pass', digest: 'a' } as RunResult;
  const folder = runFolder('a/b', '1', root);
  writeRun(folder, { ...report, result }, root);
  writeShrunkPlan(folder, plan);
  writeRun(folder, { ...report, result }, root);

  expect(readdirSync(folder)).toContain('shrunk.json');
  expect(showedShrunkRun(folder)).toBe(false);
  writeShrunkPlan(folder, plan);
  expect(showedShrunkRun(folder)).toBe(true);
  rmSync(join(folder, 'result.json'));
  writeRun(folder, report, root);
  expect(readdirSync(folder)).not.toContain('shrunk.json');
});

test('a trace above the limit is left out with a note, and the rest of the run is saved', () => {
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => stderr.mockRestore());
  const trace = new Trace();
  trace.record({ event: 1, cause: 0, timeUs: 0, kind: 'log', label: 'я'.repeat(600_000) });
  const folder = runFolder('a/b', '1', root);
  const noteWith = (maxMb: number): unknown => {
    writeRun(folder, { ...report, trace: trace.toColumns() }, root, maxMb);
    const text = readFileSync(join(root, 'latest/result.json'), 'utf8');
    return (JSON.parse(text) as { traceOmitted?: string }).traceOmitted;
  };

  expect(noteWith(2)).toBeUndefined();
  expect(readdirSync(folder)).toContain('trace.ndjson');
  expect(noteWith(1)).toContain('larger than 1 MB');
  expect(readdirSync(folder).toSorted()).toEqual(['history.jsonl', 'plan.json', 'result.json']);
  expect(stderr.mock.calls).toEqual([[expect.stringMatching(/not saved.*faultlab replay/)]]);
});

test('an unrelated folder named latest is reported, and no temporary link remains', () => {
  mkdirSync(join(root, 'latest', 'own'), { recursive: true });

  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => stderr.mockRestore());
  expect(writeRun(runFolder('a/b', '1', root), report, root)).toBeDefined();
  expect(stderr.mock.calls).toEqual([[expect.stringContaining('latest: cannot be written')]]);
  expect(readdirSync(root).toSorted()).toEqual(['a', 'latest']);
});

test('latest is replaced if a copy has turned the link into a folder', () => {
  writeRun(runFolder('a/b', '1', root), report, root);
  rmSync(join(root, 'latest'));
  cpSync(runFolder('a/b', '1', root), join(root, 'latest'), { recursive: true });

  writeRun(runFolder('a/b', '2', root), report, root);
  expect(readlinkSync(join(root, 'latest'))).toMatch(/a.b.2$/);
});

test('latest is a copy of the last run on a file system without links', () => {
  const link = vi.spyOn(fs, 'symlinkSync').mockImplementation(() => {
    throw Object.assign(new Error('not supported'), { code: 'ENOTSUP' });
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    link.mockRestore();
    syncBuiltinESMExports();
  });
  for (const seed of ['1', '2']) {
    writeRun(runFolder('a/b', seed, root), { ...report, plan: { ...plan, seed } }, root);
  }
  expect(() => readlinkSync(join(root, 'latest'))).toThrow('EINVAL');
  expect(readFileSync(join(root, 'latest/plan.json'), 'utf8')).toContain('"seed": "2"');
});

test('latest does not point to an older run after a run could not be saved', () => {
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => stderr.mockRestore());
  writeRun(runFolder('a/b', '1', root), report, root);
  const folder = runFolder('a/b', '2', root);
  prepareFolder(folder);
  symlinkSync('/dev/full', join(folder, 'history.jsonl'));

  expect(writeRun(folder, report, root)).toBeUndefined();
  expect(readdirSync(root)).toEqual(['a']);
  expect(stderr.mock.calls).toEqual([[expect.stringMatching(/history\.jsonl.*ENOSPC/)]]);
});

test('a seed may contain a lone surrogate', () => {
  expect(runFolder('a/b', '\uD800x', root)).toBe(runFolder('a/b', '\uFFFDx', root));
});

// Root may write anywhere.
test.skipIf(process.getuid?.() === 0)('an existing read-only folder is rejected', () => {
  const folder = runFolder('a/b', '1', root);
  prepareFolder(folder);
  chmodSync(folder, 0o555);
  expect(() => prepareFolder(folder)).toThrow(/cannot be written/);
});
