import { existsSync } from 'node:fs';
import { FileError } from '../../../harness/files/file-error.ts';
import type { SweepHeader } from '../../../harness/files/sweep-file.ts';
import { StoredSweep } from '../../../report/store/node-sweep-file.ts';
import { differences } from '../../../report/sweep/same-sweep.ts';

/**
 * Finds the saved sweep among `paths` that matches the header. Undefined if no sweep is saved.
 * @throws FileError if there are only different sweeps, so that they are not overwritten
 */
export function earlierSweep(
  paths: readonly string[],
  header: SweepHeader,
): StoredSweep | undefined {
  const kept = paths.flatMap((path) => {
    return (existsSync(path) ? StoredSweep.openIfBegun(path) : undefined) ?? [];
  });
  const [first] = kept;
  const same = kept.find((one) => differences(one.header, header).length === 0);
  if (same !== undefined || first === undefined) return same;
  const why = differences(first.header, header).join('; ');
  const message =
    `cannot be resumed because its options differ: ${why}. ` +
    'Omit --resume to start again, or repeat the earlier options.';
  throw new FileError(first.path, message);
}
