import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import type { SweepHeader } from '../../../framework/definitions/files/sweep-file.ts';
import { StoredSweep, SweepWriter } from '../../../framework/report/store/node-sweep-file.ts';
import { drifted, type SweepSummary } from '../../../framework/harness/sweep/summary.ts';
import { summarise } from '../../../framework/harness/sweep/tally.ts';
import { mergeSweep, partsByScenario } from './merge.ts';

let root = '';
beforeEach(() => (root = mkdtempSync(path.join(tmpdir(), 'faultlab-merge-'))));
afterEach(() => rmSync(root, { recursive: true }));

const HEADER: SweepHeader = {
  format: 1,
  kind: 'sweep',
  faultlab: '1',
  scenario: 'a/b',
  target: 'a/b',
  options: [],
  settings: '0',
  seeds: '1..2',
  whole: '1..4',
  shard: '1/2',
  probes: [],
  atLeast: {},
};
const SECOND = { seeds: '3..4', shard: '2/2' };

/** Writes a shard with these seeds and opens it again. */
function part(
  name: string,
  seeds: readonly number[],
  change: Partial<SweepHeader> = {},
  { drift, ...ending }: Partial<SweepSummary> = {},
): StoredSweep {
  const file = path.join(root, name);
  const writer = SweepWriter.create(file, { ...HEADER, ...change });
  const results = seeds.map((seed) => resultOf(String(seed)));
  for (const result of results) writer.add(result);
  const summary = { ...summarise('a/b', results, [], false), wallMs: 10, ...ending };
  writer.end(drift === undefined ? summary : drifted(summary, drift));
  return StoredSweep.open(file);
}

function resultOf(seed: string): RunResult {
  const none = { latency: {}, activity: {}, probes: {}, repro: '' };
  const counts = { events: 1, simMs: 1, wallMs: 1, operations: 1, messages: 1, calls: 1, bytes: 1 };
  const said = { format: 1, scenario: 'a/b', verdict: 'pass', expected: 'pass' } as const;
  return { ...said, seed, digest: '00000000000000aa', ...counts, ...none };
}

const merge = (...parts: StoredSweep[]): ReturnType<typeof mergeSweep> =>
  mergeSweep(partsByScenario(parts)[0]!, path.join(root, 'out'), {});

test('a sweep that has lost its lock continues without saving', () => {
  vi.useFakeTimers({ toFake: ['Date'] });
  const warn = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => void (warn.mockRestore(), vi.useRealTimers()));
  const file = path.join(root, 'a');
  const writer = SweepWriter.create(file, HEADER);
  writer.add(resultOf('1'));
  writeFileSync(`${file}.lock`, '1 another-machine');
  vi.advanceTimersByTime(60_000);
  writer.add(resultOf('2'));

  expect(warn.mock.calls.join()).toContain('has lost its lock');
  expect([...StoredSweep.open(file).results()].map(({ seed }) => seed)).toEqual(['1']);
});

test('a finding of one shard appears in the merged summary', () => {
  const { path: file, summary } = merge(
    part('b', [3, 4], SECOND),
    part('a', [1, 2], {}, { drift: 'seed 1' }),
  );

  const told = { drift: 'seed 1', verdict: 'nondeterministic', exitCode: 3, wallMs: 20, seeds: 4 };
  expect(summary).toMatchObject(told);
  const merged = StoredSweep.open(file);
  expect([...merged.results()].map(({ seed }) => seed)).toEqual(['1', '2', '3', '4']);
  expect([merged.summary, merged.header.seeds, merged.header.shard]).toEqual([
    JSON.parse(JSON.stringify(summary)),
    '1..4',
    undefined,
  ]);
});

test('a shard may lack a scenario only if --bail has stopped it in another', () => {
  const parts = (endsShard: boolean): StoredSweep[] => [
    part('a', [3, 4], SECOND),
    part('b', [1, 2], { scenario: 'c/d' }, { endsShard }),
    part('c', [3, 4], { ...SECOND, scenario: 'c/d' }),
  ];
  expect(() => merge(...parts(false))).toThrow('seeds 1..2 are missing');
  const { path: file, summary } = merge(...parts(true));

  expect(summary.isBailed).toBe(true);
  expect(Array.from(StoredSweep.open(file).results(), ({ seed }) => seed)).toEqual(['3', '4']);
});

describe('invalid shards are rejected', () => {
  test.each<[string, () => unknown, RegExp]>([
    ...(['faultlab', 'build', 'code', 'settings'] as const).map(
      (field): [string, () => unknown, RegExp] => [
        `another ${field}`,
        () => merge(part('a', [1, 2]), part('b', [3, 4], { ...SECOND, [field]: 'x' })),
        /b: belongs to a different sweep: .*, but in .*a/,
      ],
    ),
    [
      'another whole',
      () => merge(part('a', [1, 2]), part('b', [3, 4], { ...SECOND, whole: '1..9' })),
      /b: belongs to a different sweep: seed range: 1\.\.9, but in .*a 1\.\.4/,
    ],
    [
      'a seed twice',
      () => merge(part('a', [1, 2]), part('b', [2, 3, 4], { ...SECOND, seeds: '2..4' })),
      /b: seeds 2\.\.2 are also in .*a$/,
    ],
    [
      'a part that was cut off',
      () => merge(part('a', [1, 2]), part('b', [3], SECOND)),
      /b: has only 1 of its 2 seeds; finish that sweep with --resume/,
    ],
    [
      'a seed that stands elsewhere',
      () => merge(part('a', [2, 1]), part('b', [3, 4], SECOND)),
      /a: line 2: expected seed 1, but found seed 2/,
    ],
    [
      'a missing end',
      () => merge(part('a', [1, 2])),
      /a\/b: seeds 3\.\.4 are missing \(shards 2\/2\)/,
    ],
  ])('%s', (_what, work, message) => {
    expect(work).toThrow(message);
    expect(
      readdirSync(root, { recursive: true, encoding: 'utf8' }).filter((name) =>
        name.endsWith('.jsonl'),
      ),
    ).toEqual([]);
  });
});
