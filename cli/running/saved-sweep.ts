import { existsSync } from 'node:fs';
import { FileError } from '../../framework/common/file-error.ts';
import type { SweepHeader } from '../../framework/definitions/files/sweep-file.ts';
import { StoredSweep } from '../../framework/report/store/node-sweep-file.ts';
import { differences } from './same-sweep.ts';
import { failedRoundsOf } from './only-failed.ts';
import type { Runs } from '../runs.ts';
import { isChanged } from './drift.ts';

/**
 * Finds the saved sweep among `paths` that matches the header. Undefined if no sweep is saved.
 * @throws FileError if there are only different sweeps, so that they are not overwritten
 */
export function earlierSweep(
  paths: readonly string[],
  header: SweepHeader,
): StoredSweep | undefined {
  const saved = paths.flatMap((path) => {
    return (existsSync(path) ? StoredSweep.openIfStarted(path) : undefined) ?? [];
  });
  const [first] = saved;
  const same = saved.find((one) => differences(one.header, header).length === 0);
  if (same !== undefined || first === undefined) return same;
  const { faultlab, build, code, otherTests } = first.header;
  if (faultlab !== header.faultlab)
    throw new FileError(
      first.path,
      `cannot be resumed because it was started with Faultlab ${faultlab}, whose seeds may give ` +
        'other runs. Finish it with that version, or omit --resume to start again.',
    );
  const isEdited =
    isChanged(build, header.build) ||
    isChanged(code, header.code) ||
    isChanged(otherTests?.code, header.otherTests?.code);
  if (isEdited && differences(first.header, { ...header, build, code, otherTests }).length === 0)
    throw editedError(first);
  const why = differences(first.header, header).join('; ');
  const message =
    `cannot be resumed because its options differ: ${why}. ` +
    'Omit --resume to start again, or repeat the earlier options.';
  throw new FileError(first.path, message);
}

function editedError(saved: StoredSweep): FileError {
  const hasFailed = failedRoundsOf(StoredSweep.open(saved.path)).length > 0;
  const check = ' To see whether its failures are gone, add --only-failed.';
  return new FileError(
    saved.path,
    'cannot be resumed because the code has changed. Omit --resume to start again.' +
      (hasFailed ? check : ''),
  );
}

/**
 * Repeats the first seed that has loaded each Node.js program of a saved sweep. Only a run shows
 * which programs a scenario loads, so the sweep's header does not cover them.
 * @throws FileError if a program has been edited
 */
export async function rejectEditedPrograms(saved: StoredSweep, runs: Runs): Promise<void> {
  if (saved.header.code === undefined) return;
  const confirmed = new Map<string, string>();
  for (const { seed, programs = {}, programsHash } of StoredSweep.open(saved.path).results()) {
    const loaded = Object.entries(programs);
    if (loaded.every(([name, hash]) => confirmed.get(name) === hash)) continue;
    const again = await runs.run({ from: { seed }, isTraced: false, tracesConsole: true });
    if (again === undefined) return;
    if (again.result.programsHash !== programsHash) throw editedError(saved);
    for (const [name, hash] of loaded) confirmed.set(name, hash);
  }
}
