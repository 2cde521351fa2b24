import { existsSync } from 'node:fs';
import { seedCount } from '../../../harness/define/seed-range.ts';
import { ExitCode, worstExitCode } from '../../../report/exit-code.ts';
import { counted } from '../../../report/text/run.ts';
import { exitCodeOfError, isUsage, UsageError } from '../../terminal/errors.ts';
import { onInterrupt } from '../../terminal/interrupt.ts';
import { jobsFor, type JobsOption } from '../../options/jobs.ts';
import { reporterOf, type ReporterOptions } from '../../reporters/by-name.ts';
import { packs } from '../../packs.ts';
import { inspectCode, Runs } from '../../runs.ts';
import { scenariosLike } from '../../options/scenario-names.ts';
import { parseCount, parseDuration, seedRange, type SeedOptions } from '../../options/seeds.ts';
import { FileWatch } from './file-watch.ts';
import { parseShard, seedsOfShard } from './shard.ts';
import { placeOf, sweepEach, type SweepJob } from './sweep-runs.ts';
import type { TargetOptions } from '../../options/target-options.ts';

export interface SweepCommandOptions
  extends TargetOptions, SeedOptions, JobsOption, ReporterOptions {
  readonly shard?: string | undefined;
  /** `true` = the first failure ends it. */
  readonly bail?: string | true | undefined;
  readonly resume?: boolean | undefined;
  readonly onlyFailed?: boolean | undefined;
  readonly watch?: boolean | undefined;
}

/** `sweep <scenario...>`: many seeds of each scenario; with `--watch` again and again. */
export async function sweepCommand(
  words: readonly string[],
  options: SweepCommandOptions,
): Promise<number> {
  const interrupted = onInterrupt();
  if (options.watch !== true) return await sweepOnce(words, options, interrupted);
  const { impl = [], pack = [] } = options;
  const files = [...words, ...pack, impl].flat().filter((path) => existsSync(path));
  if (files.length === 0) {
    throw new UsageError('--watch: no file of yours is run: name one, or give --impl or --pack');
  }
  const watch = new FileWatch(files, interrupted);
  for (;;) {
    // Code that cannot be loaded just now is about to be mended.
    const exitCode = await sweepOnce(words, options, interrupted).catch((error: unknown) => {
      if (!isUsage(error) || error instanceof UsageError) throw error;
      process.stderr.write(`${error.message}\n`);
      return exitCodeOfError(error);
    });
    if (interrupted.aborted) return exitCode;
    process.stderr.write(`Waiting for a change in ${files.join(', ')} (Ctrl-C ends it)\n`);
    await watch.change();
    if (interrupted.aborted) return exitCode;
  }
}

async function sweepOnce(
  words: readonly string[],
  options: SweepCommandOptions,
  interrupted: AbortSignal,
): Promise<number> {
  // Once each: a second time would take the place of the first.
  const named = [...new Set(words.flatMap(scenariosLike))];
  const newJob = jobOf(options);
  const reporter = reporterOf(options);
  const scenarios = await skipIncompatible(named, words, options.impl, interrupted);
  await refuseSlips(scenarios, options, newJob(), interrupted);
  const exitCodes: number[] = [];
  // Of all scenarios together.
  const { bail: most = Infinity } = newJob();
  let failures = 0;
  const sweeps = {
    jobs: jobsFor(options, seedCount(newJob().range)),
    scenarios,
    job: () => ({ ...newJob(), bail: most - failures }),
    options,
    isOnlyFailed: options.onlyFailed,
    opened: (runs: Runs) => runs.warnOfIdleSpecimen(),
  };
  for await (const { summary } of sweepEach(sweeps, interrupted, reporter)) {
    exitCodes.push(summary.exitCode);
    failures += summary.failures;
    if (failures >= most) break;
  }
  reporter.close?.();
  if (interrupted.aborted) exitCodes.push(ExitCode.interrupted);
  return worstExitCode(exitCodes);
}

/**
 * Removes the scenarios that a pattern matched but that cannot run the implementation, and prints a
 * note about them. A scenario that the user named explicitly stays, so that it causes an error.
 * @param words the scenario arguments as the user typed them
 * @throws UsageError if no scenario is left
 */
async function skipIncompatible(
  scenarios: readonly string[],
  words: readonly string[],
  impl: string | undefined,
  interrupted: AbortSignal,
): Promise<readonly string[]> {
  if (impl === undefined || scenarios.every((name) => words.includes(name))) return scenarios;
  const { exported } = await inspectCode(impl, interrupted);
  const skipped = packs
    .flatMap((pack) => pack.scenarios)
    .filter(({ name }) => scenarios.includes(name) && !words.includes(name))
    .filter(({ layers, onlyOurs }) => onlyOurs !== undefined || !exported.some((n) => n in layers))
    .map(({ name }) => name);
  if (skipped.length === scenarios.length) {
    throw new UsageError(
      `no scenario in ${words.join(', ')} can run ${impl}, which exports ` +
        `${exported.join(', ') || 'nothing'}. Choose scenarios of the lab that it implements.`,
    );
  }
  if (skipped.length > 0) {
    const count = counted(skipped.length, 'scenario');
    process.stderr.write(`Skipping ${count} that cannot run ${impl}: ${skipped.join(', ')}\n`);
  }
  return scenarios.filter((name) => !skipped.includes(name));
}

/** What is to be swept of each scenario; the time it may take begins with it. */
function jobOf(options: SweepCommandOptions): () => SweepJob {
  const { duration, shard: which, bail, resume: isResumed, onlyFailed } = options;
  if (which !== undefined && (duration !== undefined || options.fresh === true)) {
    const other = duration === undefined ? '--fresh' : '--duration';
    throw new UsageError(`--shard and ${other} exclude each other: all shards need the same seeds`);
  }
  if (isResumed === true && options.fresh === true) {
    throw new UsageError('--resume and --fresh exclude each other');
  }
  if (onlyFailed === true) {
    const others = ['seeds', 'count', 'fresh', 'shard', 'resume'] as const;
    const other = others.find((name) => options[name] !== undefined);
    if (other !== undefined) {
      throw new UsageError(`--only-failed and --${other} exclude each other: it has its seeds`);
    }
  }
  // Drawn once for all scenarios, if a part of it is drawn.
  const whole = seedRange(options);
  const shard = which === undefined ? undefined : parseShard(which);
  const range = shard === undefined ? whole : seedsOfShard(whole, shard);
  const most = bail === undefined ? undefined : bail === true ? 1 : parseCount('--bail', bail);
  const forMs = duration === undefined ? Infinity : parseDuration(duration);
  return () => {
    return {
      range,
      whole,
      shard,
      untilMs: performance.now() + forMs,
      bail: most,
      isResumed,
    };
  };
}

/** What is wrong with the last one must not come to light after an hour on the first. */
async function refuseSlips(
  scenarios: readonly string[],
  options: SweepCommandOptions,
  job: SweepJob,
  interrupted: AbortSignal,
): Promise<void> {
  if (scenarios.length === 1) return;
  let runs: Runs | undefined;
  try {
    for (const scenario of scenarios) {
      runs = await Runs.next(runs, scenario, options, interrupted);
      placeOf(runs, job);
    }
  } finally {
    await runs?.close();
  }
}
