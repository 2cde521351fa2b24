/**
 * Measures the overhead of `faultlab sweep`, which runs a scenario with many seeds. It compares a
 * sweep on one worker with a plain loop, and a sweep on two workers with two separate processes
 * that each run half of the seeds.
 */
import { spawn } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { callInChild, median, medianBy, repeat, time, withTempFolder } from './measure.ts';
import { runPassing } from './run-passing.ts';
import type { Cell, Table } from './table.ts';

const COMMAND = fileURLToPath(new URL('../cli/main.js', import.meta.url));

/** Scenarios with seed counts that take about ten seconds, so that startup time is negligible. */
const SCENARIOS = [
  ['kv/chaos', 3000],
  ['raft/chaos-3', 600],
] as const;
const ROUNDS = 3;

/** Runs `faultlab sweep` in a new folder. Resolves to the time until its first output, in ms. */
async function runSweep(root: string, args: readonly string[]): Promise<number> {
  const startedAt = performance.now();
  const child = spawn(process.execPath, [COMMAND, 'sweep', ...args], {
    cwd: mkdtempSync(join(root, 'sweep-')),
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let firstOutputMs = 0;
  child.stdout.on('data', () => (firstOutputMs ||= performance.now() - startedAt));
  const code = await new Promise<number | null>((resolve) => child.on('close', resolve));
  if (code !== 0) throw new Error(`faultlab sweep ${args.join(' ')} exited with code ${code}`);
  return firstOutputMs;
}

/** The baseline for a sweep: runs the seeds 1 to `seeds` in a plain loop, and returns `seeds`. */
export async function runLoop(scenario: string, seeds: number): Promise<number> {
  for (let seed = 1; seed <= seeds; seed++) await runPassing(scenario, seed);
  return seeds;
}

async function measureScenario(root: string, scenario: string, seeds: number): Promise<Cell[]> {
  const seconds = async (work: () => unknown): Promise<number> => (await time(work)).wallMs / 1000;
  const sweep = (first: number, last: number, jobs: number): Promise<number> =>
    runSweep(root, [scenario, '--seeds', `${first}..${last}`, '--jobs', String(jobs)]);
  const half = seeds / 2;
  const measureRound = async (round: number) => {
    console.error(`${scenario}: round ${round + 1} of ${ROUNDS}`);
    return {
      loop: await seconds(() => callInChild(import.meta.url, runLoop, scenario, seeds)),
      oneWorker: await seconds(() => sweep(1, seeds, 1)),
      twoWorkers: await seconds(() => sweep(1, seeds, 2)),
      twoProcesses: await seconds(() =>
        Promise.all([sweep(1, half, 1), sweep(half + 1, seeds, 1)]),
      ),
    };
  };
  const rounds = await repeat(ROUNDS, measureRound, 0);
  return [
    `${scenario}, ${seeds} seeds`,
    medianBy(rounds, ({ loop }) => loop),
    medianBy(rounds, ({ oneWorker }) => oneWorker),
    medianBy(rounds, ({ loop, oneWorker }) => oneWorker / loop),
    medianBy(rounds, ({ twoProcesses }) => twoProcesses),
    medianBy(rounds, ({ twoWorkers }) => twoWorkers),
    medianBy(rounds, ({ twoWorkers, twoProcesses }) => twoWorkers / twoProcesses),
  ];
}

export function run(): Promise<Table[]> {
  return withTempFolder(async (root): Promise<Table[]> => {
    const rows = [];
    for (const [name, seeds] of SCENARIOS) rows.push(await measureScenario(root, name, seeds));
    const args = ['raft/chaos-3', '--reporter', 'json'];
    const firstResultMs = median(await repeat(ROUNDS, () => runSweep(root, args), 0));
    return [
      {
        title: `Sweeps (wall time in s, median of ${ROUNDS} rounds)`,
        columns: [
          'sweep',
          ['plain loop', 1],
          ['1 worker', 1],
          ['1 worker / loop', 2],
          ['2 processes', 1],
          ['2 workers', 1],
          ['2 workers / 2 processes', 2],
        ],
        rows,
        notes: [`A sweep prints its first result after ${(firstResultMs / 1000).toFixed(2)} s.`],
      },
    ];
  });
}
