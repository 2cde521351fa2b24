/**
 * Measures the overhead of sweeps, using whole processes. It compares a one-worker sweep with a
 * plain loop, and a two-worker sweep with two processes that split the seeds. It also measures the
 * time to the first result. Run it with `npm run bench:sweep`.
 */
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { packs } from '../scenarios/catalogue.ts';
import { Registry } from '../harness/define/registry.ts';
import { runScenario } from '../testing/run-scenario.ts';
import { median } from './measure.ts';
import { formatTable } from './table.ts';

const HERE = fileURLToPath(import.meta.url);
const COMMAND = fileURLToPath(new URL('../cli/main.js', import.meta.url));

/** Scenarios with seed counts that take about ten seconds, so that startup time is negligible. */
const SCENARIOS = [
  ['kv/chaos', 3000],
  ['raft/chaos-3', 600],
] as const;
const ROUNDS = 3;

/**
 * Runs a Node process to completion. Resolves to its total time and time to first output, in ms.
 */
async function timed(
  words: readonly string[],
  cwd: string,
): Promise<{ ms: number; first: number }> {
  const started = performance.now();
  const child = spawn(process.execPath, words, { cwd, stdio: ['ignore', 'pipe', 'inherit'] });
  let first = 0;
  child.stdout.on('data', () => (first ||= performance.now() - started));
  const code = await new Promise<number | null>((resolve) => child.on('close', resolve));
  if (code !== 0) throw new Error(`${words.join(' ')} ended with ${code}`);
  return { ms: performance.now() - started, first };
}

async function compareSweeps(scenario: string, seeds: number, root: string): Promise<string[]> {
  const half = seeds / 2;
  const sweep = async (range: string, jobs: number, folder: string): Promise<number> => {
    const cwd = mkdtempSync(join(root, folder));
    const words = [COMMAND, 'sweep', scenario, '--seeds', range, '--jobs', String(jobs)];
    return (await timed(words, cwd)).ms;
  };
  const rows: { loop: number; one: number; two: number; both: number }[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    const loop = (await timed([HERE, 'loop', scenario, String(seeds)], root)).ms;
    const one = await sweep(`1..${seeds}`, 1, 'one-');
    const two = await sweep(`1..${seeds}`, 2, 'two-');
    const halves = [`1..${half}`, `${half + 1}..${seeds}`];
    const started = performance.now();
    await Promise.all(halves.map((range) => sweep(range, 1, 'half-')));
    rows.push({ loop, one, two, both: performance.now() - started });
    process.stderr.write(`${scenario}, round ${round + 1} of ${ROUNDS}\n`);
  }
  const seconds = (of: (row: (typeof rows)[number]) => number): string =>
    (median(rows.map(of)) / 1000).toFixed(1);
  return [
    scenario,
    String(seeds),
    seconds(({ loop }) => loop),
    seconds(({ one }) => one),
    median(rows.map(({ loop, one }) => one / loop)).toFixed(2),
    seconds(({ two }) => two),
    seconds(({ both }) => both),
    median(rows.map(({ two, both }) => both / two)).toFixed(2),
  ];
}

/** The baseline for a sweep: runs the same seeds in a plain loop. */
async function runLoop(name: string, seeds: number): Promise<void> {
  const scenario = new Registry(packs).scenario(name);
  for (let seed = 1; seed <= seeds; seed++) {
    const { result } = await runScenario(scenario, seed);
    if (result.verdict !== 'pass') throw new Error(`${name}, seed ${seed}: ${result.verdict}`);
  }
}

async function main(): Promise<void> {
  const root = mkdtempSync(join(tmpdir(), 'faultlab-bench-'));
  try {
    const rows = [
      ['', 'seeds', 'loop s', 'sweep s', 'ratio', '2 workers s', '2 processes s', 'ratio'],
    ];
    for (const [scenario, seeds] of SCENARIOS) {
      rows.push(await compareSweeps(scenario, seeds, root));
    }
    const words = [COMMAND, 'sweep', 'raft/chaos-3', '--reporter', 'json'];
    const first = median(
      [await timed(words, root), await timed(words, root), await timed(words, root)].map(
        (run) => run.first,
      ),
    );
    process.stdout.write(`${formatTable(rows)}\n`);
    process.stdout.write(`first result after ${(first / 1000).toFixed(2)} s\n`);
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}

const [mode, scenario = '', seeds] = process.argv.slice(2);
await (mode === 'loop' ? runLoop(scenario, Number(seeds)) : main());
