import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { RunResult } from '../../definitions/judge/result.ts';
import type { SweepHeader } from '../../definitions/files/sweep-file.ts';
import { StoredSweep, SweepWriter } from './node-sweep-file.ts';
import { summarise } from '../../harness/sweep/tally.ts';

let root = '';
beforeEach(() => (root = mkdtempSync(path.join(tmpdir(), 'faultlab-kept-'))));
afterEach(() => rmSync(root, { recursive: true }));

const HEADER: SweepHeader = {
  format: 1,
  kind: 'sweep',
  faultlab: '1',
  scenario: 'a/b',
  target: 'a/b',
  options: [],
  settings: '0',
  seeds: '1..9',
  whole: '1..9',
  probes: [
    { name: 'p', within: 1 },
    { name: 'q', within: 1 },
  ],
  atLeast: {},
};

function resultOf(seed: number, change: Partial<RunResult>): RunResult {
  const none = { latency: {}, activity: {}, probes: {}, demands: [{ topic: 'name' as const }] };
  const counts = { events: 1, simMs: 1, wallMs: 1, operations: 1, messages: 1, calls: 1, bytes: 1 };
  const said = { format: 1, scenario: 'a/b', verdict: 'pass', expected: 'pass' } as const;
  const repro = `npx faultlab run a/b --seed ${seed}  # faultlab 1`;
  const awaited = ['p', 'q'];
  return { ...said, seed: `${seed}`, digest: 'aa', ...counts, ...none, repro, awaited, ...change };
}

/** A result longer than the read buffer, with multi-byte characters that straddle two reads. */
const RESULTS: readonly RunResult[] = [
  resultOf(1, { awaited: ['q'], reason: 'é'.repeat(1 << 20) }),
  resultOf(2, { expected: 'violation' }),
  resultOf(3, { awaited: [], reason: '€'.repeat(1 << 19) }),
];

test('complete results are read back wherever the file was truncated', () => {
  const file = path.join(root, 'sweep.jsonl');
  const writer = SweepWriter.create(file, HEADER);
  for (const result of RESULTS) writer.add(result);
  writer.end(summarise('a/b', RESULTS, [], false));
  const whole = StoredSweep.open(file);
  expect([...whole.results()]).toEqual(RESULTS);
  expect(whole.summary?.seeds).toBe(3);

  // Truncate the file in the middle of a multi-byte character of the last result.
  const bytes = readFileSync(file);
  writeFileSync(file, bytes.subarray(0, bytes.indexOf('€') + 1));
  const cut = StoredSweep.open(file);
  expect([...cut.results()]).toEqual(RESULTS.slice(0, 2));
  expect(cut.summary).toBeUndefined();

  const next = SweepWriter.goOn(cut);
  next.add(RESULTS[2]!);
  next.close();
  expect([...StoredSweep.open(file).results()]).toEqual(RESULTS);
});

test('the results end at the zeros that a power cut has left, and are continued there', () => {
  const file = path.join(root, 'sweep.jsonl');
  const results = [1, 2, 3].map((seed) => resultOf(seed, {}));
  const writer = SweepWriter.create(file, HEADER);
  for (const result of results) writer.add(result);
  writer.close();
  const bytes = readFileSync(file);
  const torn = bytes.indexOf('"seed":"2"');

  // A later block may have reached the disk, although an earlier one has not.
  for (const end of [torn + 20, bytes.length]) {
    writeFileSync(file, Buffer.from(bytes).fill(0, torn, end));
    const cut = StoredSweep.open(file);
    expect([...cut.results()]).toEqual(results.slice(0, 1));
    const next = SweepWriter.goOn(cut);
    for (const result of results.slice(1)) next.add(result);
    next.close();
    expect(readFileSync(file)).toEqual(bytes);
  }
});

test.each<[string, (text: string) => string]>([
  ['a byte order mark', (text) => `\uFEFF${text}`],
  ['line ends of Windows', (text) => text.replaceAll('\n', '\r\n')],
  ['blank lines', (text) => `\n${text.replaceAll('\n', '\n \r\n')}`],
])('a file that an editor saved with %s gives the same results', (_what, save) => {
  const file = path.join(root, 'sweep.jsonl');
  const writer = SweepWriter.create(file, HEADER);
  for (const result of RESULTS) writer.add(result);
  writer.close();
  writeFileSync(file, save(readFileSync(file, 'utf8')));

  expect([...StoredSweep.open(file).results()]).toEqual(RESULTS);
});

test.each<[string, Buffer, string]>([
  ['in UTF-16 without a mark', Buffer.from(JSON.stringify(HEADER), 'utf16le'), 'is not UTF-8 text'],
  ['in UTF-16', Buffer.from(`\uFEFF${JSON.stringify(HEADER)}\n`, 'utf16le'), 'is not UTF-8 text'],
  [
    'with a very long line',
    Buffer.alloc(34 << 20, 'x'),
    'line 1 is longer than the limit of 32 MB',
  ],
  ['with a title', Buffer.from(`Results\n${JSON.stringify(HEADER)}\n`), 'expected'],
])('a file %s is rejected at once', (_what, bytes, why) => {
  const file = path.join(root, 'sweep.jsonl');
  writeFileSync(file, bytes);

  expect(() => StoredSweep.open(file)).toThrow(why);
});

test('a file that is truncated in its first line counts as not started', () => {
  const file = path.join(root, 'sweep.jsonl');
  for (const text of ['', '\0'.repeat(4096), JSON.stringify(HEADER)]) {
    writeFileSync(file, text);
    expect(StoredSweep.openIfStarted(file)).toBeUndefined();
    expect(() => StoredSweep.open(file)).toThrow('cut off in its first line');
  }
});

test.each([
  [[2], 'line 2: expected seed 1, but found seed 2'],
  [[1, 3], 'line 3: expected seed 2, but found seed 3'],
  [[1, 2, 3], 'line 4: expected no more seeds, but found seed 3'],
])('results for the seeds %j are rejected in a sweep of seeds 1 and 2', (seeds, message) => {
  const file = path.join(root, 'sweep.jsonl');
  const writer = SweepWriter.create(file, { ...HEADER, seeds: '1..2' });
  for (const seed of seeds) writer.add(resultOf(seed, {}));

  expect(() => [...StoredSweep.open(file).results()]).toThrow(message);
});

test('an invalid seed range is rejected with the field name', () => {
  const file = path.join(root, 'sweep.jsonl');
  SweepWriter.create(file, { ...HEADER, whole: 'all' }).close();

  expect(() => StoredSweep.open(file)).toThrow(/sweep\.jsonl: whole: expected FROM\.\.TO/);
});

const CRASH = { verdict: 'crash', check: 'uncaught error', reason: 'no k' };

test.each<[object, string]>([
  [{ activity: { lost: 'x' } }, 'activity.lost: expected a number'],
  [{ probes: { 'a crash': null } }, 'probes.a crash: expected a number'],
  [{ latency: { get: null } }, 'latency.get.count: expected a number'],
  [{ latency: { get: { count: 1, p50: 1 } } }, 'latency.get.p90: expected a number'],
  [{ awaited: 5 }, 'awaited: expected names of probes'],
  [{ verdict: 'broken' }, 'verdict: expected one of'],
  [{ expected: 'luck' }, 'expected: expected one of'],
  [{ ...CRASH, reason: 5 }, 'reason: expected string'],
  [{ ...CRASH, check: {} }, 'check: expected string'],
  [{ ...CRASH, stack: ['at f'] }, 'stack: expected string'],
  [{ ...CRASH, story: [null] }, 'story[0]: expected object'],
])('a line with %j is rejected with its number and the field name', (damage, message) => {
  const file = path.join(root, 'sweep.jsonl');
  const writer = SweepWriter.create(file, { ...HEADER, seeds: '1..2' });
  writer.add(resultOf(1, {}));
  writer.add({ ...resultOf(2, {}), ...damage });
  writer.close();

  expect(() => [...StoredSweep.open(file).results()]).toThrow(`sweep.jsonl: line 3: ${message}`);
});
