import type { WorkerCount } from '../../framework/loader/workers/node-workers.ts';
import { workersFor } from '../../framework/loader/workers/node-cores.ts';
import { UsageError } from '../../framework/common/usage-error.ts';

/** Maximum value of `--jobs`. A larger number is almost certainly a typo. */
const MAX_JOBS = 256;

export interface JobsOption {
  readonly jobs?: string | undefined;
}

/**
 * Returns the number of workers: `--jobs` if given, or up to one per core if there are enough
 * seeds.
 */
export function jobsFor({ jobs }: JobsOption, seeds: number): number {
  if (jobs !== undefined) return Math.min(parse(jobs), seeds);
  return workersFor(seeds);
}

/** Returns the workers of a sweep: `--jobs` if given, or as many as its measured time justifies. */
export function workerCount(options: JobsOption, seeds: number): WorkerCount {
  return options.jobs === undefined ? 'auto' : jobsFor(options, seeds);
}

function parse(text: string): number {
  const value = Number(text);
  if (Number.isInteger(value) && value >= 1 && value <= MAX_JOBS) return value;
  throw new UsageError(`--jobs: expected an integer from 1 to ${MAX_JOBS}, not "${text}"`);
}
