/** Gives generated sweeps to every reporter, and compares what each format says about them. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import * as fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { SweepHeader } from '../../framework/definitions/files/sweep-file.ts';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import type { SweptSeed } from '../../framework/harness/sweep/other-tests.ts';
import type { SweepSummary } from '../../framework/harness/sweep/summary.ts';
import { StoredSweep, SweepWriter } from '../../framework/report/store/node-sweep-file.ts';
import { mergeSweep } from '../commands/report/merge.ts';
import type { Reporter } from './reporter.ts';
import { SweepProgress } from './sweep-progress.ts';
import { withReporter } from './with-reporter.ts';

type Outcome = 'pass' | 'violation' | 'crash';

/** The outcome of a seed, and those of the other tests that follow it. */
type Round = readonly [own: Outcome, others: readonly Outcome[]];

/** `lab` stands for a lab or a system, whose sweeps have other tests. `row` is one of `--vary`. */
type Kind = 'scenario' | 'lab' | 'row';

interface Counts {
  readonly verdict: string;
  readonly failures: number;
  readonly runs: number;
}

function resultOf(scenario: string, seed: string, verdict: Outcome): RunResult {
  const counts = { events: 1, simMs: 1, wallMs: 1, operations: 1, messages: 1, calls: 1, bytes: 1 };
  const empty = { latency: {}, activity: {}, probes: {}, digest: '', repro: '' };
  const failure = verdict !== 'pass' && { check: verdict, reason: 'wrong', signature: verdict };
  return { format: 1, scenario, seed, verdict, expected: 'pass', ...counts, ...empty, ...failure };
}

function seedsOf(rounds: readonly Round[]): SweptSeed[] {
  return rounds.map(([own, others], i) => ({
    ...resultOf('a/b', String(i + 1), own),
    otherRuns: others.map((verdict, j) => {
      const name = `a/test-${i}-${j}`;
      const failure = verdict === 'pass' ? undefined : resultOf(name, '1', verdict);
      return { test: name, seed: '1', events: 1, failure };
    }),
  }));
}

function headerOf(kind: Kind, seeds: readonly SweptSeed[]): SweepHeader {
  const range = `1..${seeds.length}`;
  const planned = seeds.flatMap(({ otherRuns = [] }) => otherRuns.map((run) => run.test));
  const row = { comparison: 'c', title: 'a/b', number: 1, of: 1, values: [['n', '1']] } as const;
  const names = { kind: 'sweep', faultlab: '1', scenario: 'a/b', target: 'a/b' } as const;
  const settings = { options: [], settings: '0', probes: [], atLeast: {} };
  const extra = { scenario: {}, lab: { otherTests: { planned, skipped: [] } }, row: { row } }[kind];
  return { format: 1, ...names, ...settings, seeds: range, whole: range, ...extra };
}

function sweepWhole(header: SweepHeader, seeds: readonly SweptSeed[], to: Reporter): SweepSummary {
  const progress = new SweepProgress(header, to);
  for (const seed of seeds) progress.add(seed);
  return progress.end(progress.summary(false), new Map()).summary;
}

/** Saves each seed as a shard of its own. */
function shardsOf(header: SweepHeader, seeds: readonly SweptSeed[], folder: string): StoredSweep[] {
  return seeds.map((one, i) => {
    const own = { ...header, seeds: `${one.seed}..${one.seed}`, shard: `${i + 1}/${seeds.length}` };
    const file = join(folder, `${i}.jsonl`);
    const writer = SweepWriter.create(file, own);
    writer.add(one);
    writer.end(sweepWhole(own, [one], {}));
    return StoredSweep.open(file);
  });
}

/** Returns the text of each format, after `report` has given a sweep to the reporters. */
async function formatsOf(
  folder: string,
  report: (reporter: Reporter) => SweepSummary,
): Promise<Record<'text' | 'json' | 'github' | 'junit' | 'page' | 'csv', string>> {
  const path = (name: string): string => join(folder, name);
  const printedBy = async (options: Parameters<typeof withReporter>[0]): Promise<string> => {
    const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
    try {
      await withReporter(options, undefined, (reporter) => report(reporter).exitCode);
      return stripVTControlCharacters(write.mock.calls.map(([text]) => String(text)).join(''));
    } finally {
      write.mockRestore();
    }
  };
  vi.stubEnv('GITHUB_STEP_SUMMARY', path('github'));
  const reporter = ['github', `junit=${path('junit')}`, `html=${path('page')}`];
  await printedBy({ reporter, runsCsv: path('csv') });
  const read = (name: string): string => readFileSync(path(name), 'utf8');
  return {
    text: await printedBy({}),
    json: await printedBy({ json: true }),
    github: read('github'),
    junit: read('junit'),
    page: read('page').replaceAll(/<style.*?<\/style>|<[^>]*>/gs, ' '),
    csv: read('csv'),
  };
}

function countsOf(verdicts: readonly string[]): Counts {
  const failed = verdicts.filter((verdict) => verdict !== 'pass');
  const verdict = ['crash', 'violation'].find((one) => failed.includes(one)) ?? 'pass';
  return { verdict, failures: failed.length, runs: verdicts.length };
}

/** Reads the worst verdict and the share of failures from the text or the page. */
function readProse(text: string): Counts | Pick<Counts, 'verdict'> {
  const { verdict } = countsOf(text.match(/CRASH|VIOLATION/g)?.map((v) => v.toLowerCase()) ?? []);
  const shares = [...text.matchAll(/(\d+) of (\d+) (?:fail\b|\w+ failed(?! in this))/g)];
  const [, failures = '0', runs] = shares[0] ?? [];
  return { verdict, ...(failures !== '0' && { failures: Number(failures), runs: Number(runs) }) };
}

function readJson(text: string): Counts {
  const { summary } = JSON.parse(text.trim().split('\n').at(-1)!) as { summary: SweepSummary };
  const { verdict, failures, seeds, otherTests } = summary;
  return { verdict, failures, runs: seeds + (otherTests?.runs ?? 0) };
}

function readGithub(text: string): Counts {
  const [, verdict = '', seeds, failures] = /\| (\w+) \| (\d+) \| (\d+) \|/.exec(text)!;
  const [, others = 0] = /passed in (\d+) run/.exec(text) ?? [];
  const runs = Number(seeds) + Number(others);
  return { verdict: verdict.toLowerCase(), failures: Number(failures), runs };
}

function readJunit(text: string): Counts {
  const total = (name: string): number =>
    [...text.matchAll(new RegExp(` ${name}="(\\d+)"`, 'g'))].reduce((n, [, k]) => n + Number(k), 0);
  const verdict = total('errors') > 0 ? 'crash' : total('failures') > 0 ? 'violation' : 'pass';
  return { verdict, failures: total('errors') + total('failures'), runs: total('tests') };
}

function readCsv(text: string): Counts {
  const [names, ...rows] = text
    .trim()
    .split('\r\n')
    .map((line) => line.split(','));
  return countsOf(rows.map((cells) => cells[names!.indexOf('verdict')]!));
}

const outcome = fc.constantFrom<Outcome>('pass', 'pass', 'pass', 'violation', 'crash');

test.for([
  ['scenario', 'whole'],
  ['lab', 'whole'],
  ['row', 'whole'],
  ['scenario', 'merged'],
  ['lab', 'merged'],
  ['row', 'merged'],
] as const)('all formats agree on the sweep of a %s, %s', async ([kind, way]) => {
  const root = mkdtempSync(join(tmpdir(), 'faultlab-formats-'));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(root, { recursive: true });
  });
  const round = fc.tuple(outcome, fc.array(outcome, { maxLength: kind === 'lab' ? 2 : 0 }));
  const agrees = async (rounds: readonly Round[]): Promise<void> => {
    const newFolder = (): string => mkdtempSync(join(root, 'sweep-'));
    const seeds = seedsOf(rounds);
    const header = headerOf(kind, seeds);
    const { text, json, github, junit, page, csv } = await formatsOf(newFolder(), (reporter) =>
      way === 'whole'
        ? sweepWhole(header, seeds, reporter)
        : mergeSweep(shardsOf(header, seeds, newFolder()), newFolder(), reporter).summary,
    );
    const truth = countsOf(rounds.flat(2));

    for (const counts of [readJson(json), readGithub(github), readJunit(junit), readCsv(csv)])
      expect(counts).toEqual(truth);
    for (const prose of [text, page])
      expect(readProse(prose)).toEqual(truth.failures > 0 ? truth : { verdict: 'pass' });
  };
  const onlyOtherFails: Round[] = [['pass', kind === 'lab' ? ['violation'] : []]];
  await fc.assert(fc.property(fc.array(round, { minLength: 1, maxLength: 4 }), agrees), {
    numRuns: 20,
    examples: [[onlyOtherFails]],
  });
});
