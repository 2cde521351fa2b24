/** Finds the runs that `sweep --only-failed` repeats. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { VERSION } from '../../framework/harness/define/version.ts';
import type { SweepHeader } from '../../framework/harness/files/sweep-file.ts';
import { isAsExpected } from '../../framework/harness/judge/result.ts';
import { UsageError } from '../../framework/harness/judge/usage-error.ts';
import { isPath } from '../../framework/harness/load/node-load-target.ts';
import {
  isSweepFile,
  StoredSweep,
  sweepPath,
} from '../../framework/report/store/node-sweep-file.ts';
import type { SweepRound } from './hunt.ts';

/**
 * Returns the rounds with a failure in the last saved sweep, without the turns that passed.
 * @throws UsageError if there is no saved sweep, or if this sweep would not repeat its failures
 */
export function failedRounds(header: SweepHeader): SweepRound[] {
  const parts = lastSweep(header.scenario);
  const last = parts[0]?.header;
  if (last === undefined) {
    throw new UsageError(
      `--only-failed: there is no saved sweep of ${header.scenario}; run a sweep without this ` +
        'option first',
    );
  }
  const rounds = parts.flatMap(failedRoundsOf);
  const isOtherCode = codeOf(last) !== codeOf(header);
  // A fix may be in a copy of the file, but that copy does not inherit the original's passes.
  const isCopy = rounds.length > 0 && !dropsCode(last, header);
  const command = ['sweep', last.target, ...last.options].join(' ');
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
  return rounds;
}

/** Returns the newest saved sweep of a scenario. For a shard, it adds the others that are here. */
function lastSweep(scenario: string): StoredSweep[] {
  const folder = dirname(sweepPath(scenario));
  const paths = (existsSync(folder) ? readdirSync(folder) : [])
    .filter(isSweepFile)
    .map((name) => join(folder, name))
    .toSorted((a, b) => statSync(b).mtimeMs - statSync(a).mtimeMs);
  const identityOf = ({ header }: StoredSweep): string =>
    JSON.stringify([header.settings, header.whole, header.shard?.split('/')[1], codeOf(header)]);
  const parts: StoredSweep[] = [];
  for (const path of paths) {
    const saved = StoredSweep.openIfStarted(path);
    if (saved === undefined || identityOf(saved) !== identityOf(parts[0] ?? saved)) continue;
    if (saved.header.shard === undefined) return [saved];
    if (parts.every(({ header }) => header.shard !== saved.header.shard)) parts.push(saved);
  }
  return parts.toSorted((a, b) => a.range.first - b.range.first);
}

function failedRoundsOf(saved: StoredSweep): SweepRound[] {
  return Array.from(saved.results()).flatMap((result) => {
    const turns = (result.otherRuns ?? [])
      .filter(({ failure }) => failure !== undefined)
      .map(({ test, seed }) => ({ test, seed }));
    return isAsExpected(result) && turns.length === 0 ? [] : { seed: result.seed, turns };
  });
}

function valuesOf({ options }: SweepHeader, option: string): string[] {
  return options.filter((_, i) => options[i - 1] === option);
}

/** Identifies the places from which a sweep takes its code, whatever they contain by now. */
function codeOf(header: SweepHeader): string {
  const { target } = header;
  const files = [
    ...[target].filter(isPath),
    ...valuesOf(header, '--pack'),
    ...valuesOf(header, '--impl'),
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
    valuesOf(now, '--impl').length < valuesOf(last, '--impl').length ||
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
