/** Finds the runs that `sweep --only-failed` repeats. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { parseSeedRange } from '../../framework/definitions/define/seed-range.ts';
import { VERSION } from '../../framework/common/version.ts';
import type { SweepHeader } from '../../framework/definitions/files/sweep-file.ts';
import { ExitCode, exitCodeOfVerdict } from '../../framework/definitions/judge/exit-code.ts';
import { isAsExpected } from '../../framework/definitions/judge/result.ts';
import { UsageError } from '../../framework/common/usage-error.ts';
import { isPath } from '../../framework/loader/load/node-load-fixture.ts';
import {
  isSweepFile,
  StoredSweep,
  sweepName,
  sweepPath,
} from '../../framework/report/store/node-sweep-file.ts';
import type { OtherRun } from '../../framework/harness/sweep/other-tests.ts';
import type { SweepRound } from './other-tests.ts';
import type { SweepPart } from './sweep-header.ts';
import { sweptSeed } from '../../framework/definitions/define/run-seed.ts';

/** The failures of a saved sweep, and the seeds of that whole sweep. */
export interface LastFailures extends Pick<SweepPart, 'range' | 'whole'> {
  /** The rounds with a failure, without the turns that passed. */
  readonly rounds: readonly SweepRound[];
  /** False if the sweep was interrupted, or could not save all of its results. */
  readonly isFinished: boolean;
}

/** Returns the error for `--only-failed` without a saved sweep. */
export function noSavedSweep(what: string, shard: string | undefined): UsageError {
  return new UsageError(
    `--only-failed: there is no saved sweep of ${what}${shard ? ` with --shard ${shard}` : ''}; ` +
      'run a sweep without this option first',
  );
}

/**
 * Returns the failures of the last saved sweep, or undefined if there is no such sweep.
 * @throws UsageError if this sweep would not repeat its failures
 */
export function lastFailures(header: SweepHeader): LastFailures | undefined {
  const parts = lastSweep(header);
  const last = parts[0]?.header;
  if (last === undefined) return undefined;
  const rounds = parts.flatMap(failedRoundsOf);
  const isOtherCode = codeOf(last) !== codeOf(header);
  // A fix may be in a copy of the file, but that copy does not inherit the original's passes.
  const isCopy = rounds.length > 0 && !dropsCode(last, header);
  const command = ['sweep', last.target, ...last.options].join(' ');
  if (last.settings !== header.settings && last.faultlab !== header.faultlab)
    throw new UsageError(
      '--only-failed: the last sweep had other options, or other defaults in Faultlab ' +
        `${last.faultlab}. Replay its failures, or run it again: ${command}`,
    );
  if (last.settings !== header.settings || (isOtherCode && !isCopy))
    throw new UsageError(`--only-failed needs the same options as the last sweep: ${command}`);
  const lost = rounds
    .flatMap(({ turns }) => turns)
    .find(({ test }) => header.otherTests?.planned.includes(test) !== true);
  if (lost !== undefined)
    throw new UsageError(
      `--only-failed: this sweep does not run ${lost.test}, which failed in: ${command}`,
    );
  if (isOtherCode)
    process.stderr.write(`--only-failed: these seeds failed with other code, in: ${command}\n`);
  warnIfOtherVersion(last.faultlab);
  const whole = parseSeedRange(last.whole);
  const isFinished = parts.every(({ summary }) => summary?.isInterrupted === false);
  return { rounds, isFinished, range: whole, whole };
}

/** Returns true if the last saved sweep had the same settings as this one. */
export function repeatsLastSweep(header: SweepHeader): boolean {
  return lastSweep(header)[0]?.header.settings === header.settings;
}

/**
 * Says why `--only-failed` has no seed to run, and returns the exit code.
 * @param scenario undefined for a comparison
 */
export function reportNoFailures({ isFinished }: LastFailures, scenario?: string): number {
  const [prefix, what] = scenario === undefined ? ['', 'comparison'] : [`${scenario}: `, 'sweep'];
  process.stderr.write(
    isFinished
      ? `${prefix}no seed failed in the last ${what}\n`
      : `${prefix}vacuous, because the last ${what} is unfinished and has saved no failure. ` +
          'To finish it, replace --only-failed with --resume\n',
  );
  return isFinished ? ExitCode.asExpected : exitCodeOfVerdict('vacuous');
}

/**
 * Returns the newest saved sweep of a scenario or row. If that is a shard, it adds the others that
 * are here, unless the new sweep names its own shard.
 */
function lastSweep(now: SweepHeader): StoredSweep[] {
  const folder = dirname(sweepPath(sweepName(now)));
  const paths = (existsSync(folder) ? readdirSync(folder) : [])
    .filter(isSweepFile)
    .map((name) => join(folder, name))
    .toSorted((a, b) => statSync(b).mtimeMs - statSync(a).mtimeMs);
  const identityOf = ({ header }: StoredSweep): string =>
    JSON.stringify([header.settings, header.whole, header.shard?.split('/')[1], codeOf(header)]);
  const parts: StoredSweep[] = [];
  for (const path of paths) {
    const saved = StoredSweep.openIfStarted(path);
    if (saved === undefined || (now.shard ?? saved.header.shard) !== saved.header.shard) continue;
    if (identityOf(saved) !== identityOf(parts[0] ?? saved)) continue;
    if (saved.header.shard === undefined) return [saved];
    if (parts.every(({ header }) => header.shard !== saved.header.shard)) parts.push(saved);
  }
  return parts.toSorted((a, b) => a.range.first - b.range.first);
}

/** Returns the rounds with a failure. The failures of the opening join the first round. */
export function failedRoundsOf(saved: StoredSweep): SweepRound[] {
  const failedTurns = (runs: readonly OtherRun[] = []): SweepRound['turns'] =>
    runs.filter(({ failure }) => failure !== undefined).map(({ test, seed }) => ({ test, seed }));
  const rounds = Array.from(saved.results()).flatMap((result) => {
    const turns = failedTurns(result.otherRuns);
    return isAsExpected(result) && turns.length === 0 ? [] : { seed: sweptSeed(result), turns };
  });
  const turns = failedTurns(saved.opening()?.otherRuns);
  if (turns.length === 0) return rounds;
  const [first = { seed: `${saved.range.prefix}${saved.range.first}`, turns: [] }, ...rest] =
    rounds;
  return [{ ...first, turns: [...turns, ...first.turns] }, ...rest];
}

function valuesOf({ options }: SweepHeader, option: string): string[] {
  return options.filter((_, i) => options[i - 1] === option);
}

function solutionsOf(header: SweepHeader): string[] {
  return valuesOf(header, '--impl').filter((impl) => impl !== 'reference');
}

/** Identifies the places from which a sweep takes its code, whatever they contain by now. */
function codeOf(header: SweepHeader): string {
  const { target } = header;
  const files = [
    ...[target].filter(isPath),
    ...valuesOf(header, '--pack'),
    ...solutionsOf(header),
    ...valuesOf(header, '--invariants'),
  ];
  return JSON.stringify([
    files.map((file) => relative('.', file)),
    valuesOf(header, '--reference'),
  ]);
}

/** Returns true if a sweep runs the reference implementation where the last one ran other code. */
function dropsCode(last: SweepHeader, now: SweepHeader): boolean {
  return (
    solutionsOf(now).length < solutionsOf(last).length ||
    valuesOf(now, '--reference').some((layers) => !valuesOf(last, '--reference').includes(layers))
  );
}

/** Warns if `--only-failed` repeats seeds that failed with another version of Faultlab. */
function warnIfOtherVersion(version: string): void {
  if (version === VERSION) return;
  process.stderr.write(
    `--only-failed: these seeds failed with Faultlab ${version}. They may give other runs with ` +
      `${VERSION}, so a pass does not show that a failure is fixed. To repeat a failure ` +
      'exactly, pass its saved folder to "faultlab replay".\n',
  );
}
