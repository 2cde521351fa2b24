/** The timing functions that all benchmarks share. */
import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Runs one round of a workload, and resolves to the number of operations that it executed. */
export type Workload = () => Promise<number>;

/** Two workloads that are measured alternately, so that machine load affects both equally. */
export interface Comparison {
  readonly name: string;
  readonly subject: Workload;
  readonly baseline: Workload;
}

/** The result of {@link compare}. All values are medians over the rounds. */
export interface ComparisonResult {
  /** Wall time per operation of the workload under test, in ns. */
  readonly subjectNs: number;
  /** Wall time per operation of the baseline, in ns. */
  readonly baselineNs: number;
  /** The speed of the workload under test relative to the baseline. 0.5 means half as fast. */
  readonly relativeSpeed: number;
}

/** The time that a function call took, and its return value. */
export interface Timing<T = unknown> {
  readonly value: T;
  readonly wallMs: number;
  /** User and system CPU time of all threads. Other processes affect it less than wall time. */
  readonly cpuMs: number;
}

/** Calls `work` once and measures how long it takes. */
export async function time<T>(work: () => T | Promise<T>): Promise<Timing<T>> {
  const startedAt = performance.now();
  const before = process.cpuUsage();
  const value = await work();
  const { user, system } = process.cpuUsage(before);
  return { value, wallMs: performance.now() - startedAt, cpuMs: (user + system) / 1000 };
}

/**
 * Calls `measure` once per round, and returns the results of the measured rounds.
 * @param warmUpRounds number of extra rounds that run first, while the JIT compiler warms up. Their
 * results are discarded.
 */
export async function repeat<T>(
  rounds: number,
  measure: (round: number) => Promise<T>,
  warmUpRounds: number = 3,
): Promise<T[]> {
  const samples: T[] = [];
  for (let round = 0; round < warmUpRounds + rounds; round++) samples.push(await measure(round));
  return samples.slice(warmUpRounds);
}

/** Runs the two workloads of a comparison alternately for the given number of rounds. */
export async function compare(
  { subject, baseline }: Comparison,
  rounds: number,
): Promise<ComparisonResult> {
  const nsPerOperation = async (workload: Workload): Promise<number> => {
    const { wallMs, value: operations } = await time(workload);
    return (wallMs * 1e6) / operations;
  };
  // Alternate which workload runs first, so that the same one does not always pay for collecting
  // the other's garbage.
  const samples = await repeat(rounds, async (round) =>
    round % 2 === 0
      ? { subject: await nsPerOperation(subject), baseline: await nsPerOperation(baseline) }
      : { baseline: await nsPerOperation(baseline), subject: await nsPerOperation(subject) },
  );
  return {
    subjectNs: medianBy(samples, (sample) => sample.subject),
    baselineNs: medianBy(samples, (sample) => sample.baseline),
    relativeSpeed: medianBy(samples, (sample) => sample.baseline / sample.subject),
  };
}

/** Returns the user and system CPU time that this process has used so far, in ns. */
export function cpuNs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) * 1000;
}

/** Returns the median, which is the mean of the two middle values for an even count. */
export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = sorted.length >> 1;
  const upper = sorted[middle] ?? Number.NaN;
  return sorted.length % 2 === 1 ? upper : (upper + (sorted[middle - 1] ?? upper)) / 2;
}

/** Returns the median of the values that `select` extracts from the samples. */
export function medianBy<T>(samples: readonly T[], select: (sample: T) => number): number {
  return median(samples.map(select));
}

/**
 * Calls a function in a new process, so that its memory usage and JIT state are isolated. The
 * arguments and the result must be JSON values.
 * @param moduleUrl the URL of the module that exports `work` under its own name
 */
export function callInChild<A extends unknown[], R>(
  moduleUrl: string,
  work: (...args: A) => R,
  ...args: A
): Awaited<R> {
  const script = fileURLToPath(new URL('child.js', import.meta.url));
  const argv = [script, moduleUrl, work.name, JSON.stringify(args)];
  const { status, signal, stdout, stderr } = spawnSync(process.execPath, argv, {
    encoding: 'utf8',
  });
  if (status === 0) return JSON.parse(stdout) as Awaited<R>;
  const call = `${work.name}(${JSON.stringify(args).slice(1, -1)})`;
  throw new Error(`the child process for ${call} exited with ${status ?? signal}:\n${stderr}`);
}

/** Calls `work` with a new temporary folder, and deletes the folder afterwards. */
export async function withTempFolder<T>(work: (folder: string) => T | Promise<T>): Promise<T> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'faultlab-bench-'));
  return await work(folder.path);
}
