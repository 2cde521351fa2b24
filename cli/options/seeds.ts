import { randomBytes } from 'node:crypto';
import {
  MAX_SEEDS,
  parseSeeds,
  SeedRangeError,
  seedsIn,
  type SeedRange,
} from '../../framework/definitions/define/seed-range.ts';
import { ExitCode, worstExitCode } from '../../framework/definitions/judge/exit-code.ts';
import { onInterrupt } from '../terminal/interrupt.ts';
import { durationMs } from '../../framework/harness/experiment/amounts.ts';
import { UsageError } from '../../framework/common/usage-error.ts';

/** The options that select the seeds of a sweep, as a range or as a time limit. */
export interface SeedOptions {
  readonly seeds?: string | undefined;
  readonly count?: string | undefined;
  readonly duration?: string | undefined;
  readonly fresh?: boolean | undefined;
}

/** Returns the seed range of a sweep. Default: 1..100. */
export function seedRange(options: SeedOptions): SeedRange {
  const prefix = options.fresh === true ? `${randomBytes(4).toString('hex')}/` : '';
  if (options.seeds !== undefined) {
    if (options.count !== undefined)
      throw new UsageError('--seeds cannot be combined with --count; use only one of them');
    const range = parseRange(options.seeds);
    return { ...range, prefix: prefix + range.prefix };
  }
  const isTimed = options.duration !== undefined;
  const last =
    options.count === undefined
      ? isTimed
        ? MAX_SEEDS
        : 100
      : parseCount('--count', options.count);
  return { prefix, first: 1, last };
}

/** The seed options of a command that handles one seed at a time. */
export interface EachSeedOptions extends Pick<SeedOptions, 'seeds' | 'count'> {
  readonly seed?: string | undefined;
}

/**
 * Returns the seeds that `--seeds` or `--count` selects, or undefined if neither was given.
 * @throws UsageError if `--seed` was given too
 */
export function selectedSeeds({
  seed,
  seeds,
  count,
}: EachSeedOptions): Iterable<string> | undefined {
  if (seeds === undefined && count === undefined) return undefined;
  if (seed !== undefined) throw new UsageError('--seed cannot be combined with --seeds or --count');
  return seedsIn(seedRange({ seeds, count }));
}

/**
 * Runs a single-seed command once per selected seed, until it is interrupted.
 * @returns the most severe exit code
 */
export async function forEachSeed<Options extends EachSeedOptions>(
  options: Options,
  command: (options: Options, interrupted: AbortSignal) => Promise<number>,
): Promise<number> {
  const seeds = selectedSeeds(options);
  const interrupted = onInterrupt();
  if (seeds === undefined) return await command(options, interrupted);
  const exitCodes = new Set<number>();
  for (const seed of seeds) {
    if (interrupted.aborted) return worstExitCode([...exitCodes, ExitCode.interrupted]);
    exitCodes.add(await command({ ...options, seed }, interrupted));
  }
  return worstExitCode([...exitCodes]);
}

function parseRange(text: string): SeedRange {
  try {
    return parseSeeds(text);
  } catch (error) {
    if (error instanceof SeedRangeError) throw new UsageError(`--seeds: ${error.message}`);
    throw error;
  }
}

/**
 * Parses a positive integer option.
 * @throws UsageError if it is invalid or implausibly large
 */
export function parseCount(option: string, text: string): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < 1) {
    throw new UsageError(`${option}: expected a positive integer, not "${text}"`);
  }
  if (value <= MAX_SEEDS) return value;
  throw new UsageError(`${option}: ${text} is too large; the maximum is ${MAX_SEEDS}`);
}

/** Parses a duration such as `60s`, `5m` or `500ms` to ms. */
export function parseDuration(text: string, option: string = '--duration'): number {
  const ms = durationMs(text);
  if (ms === undefined) {
    throw new UsageError(`${option}: expected 500ms, 60s, 5m or 1h, not "${text}"`);
  }
  if (ms === 0) throw new UsageError(`${option}: expected a duration above zero, not "${text}"`);
  return ms;
}

/** Returns the number of failures after which `--bail` stops, or undefined if it is not given. */
export function parseBail(bail: string | true | undefined): number | undefined {
  return bail === undefined ? undefined : bail === true ? 1 : parseCount('--bail', bail);
}

/** Parses `--timeout`, and rounds it up to whole milliseconds. */
export function parseTimeout(text: string | undefined): number | undefined {
  return text === undefined ? undefined : Math.ceil(parseDuration(text, '--timeout'));
}
