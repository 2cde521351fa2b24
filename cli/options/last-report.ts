/** Finds the last saved run, in the form that its report has shown. */
import { existsSync, readlinkSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { UsageError } from '../../framework/common/usage-error.ts';
import { quoted } from '../../framework/report/shell-word.ts';
import {
  OUTPUT,
  showedShrunkRun,
  SHRUNK,
} from '../../framework/report/store/node-output-folder.ts';

const LATEST = `${OUTPUT}/latest`;
const LATEST_SHRUNK = `${LATEST}/${SHRUNK}`;

/**
 * Returns the run that a command names, or else the last saved one. Prints a note if its report
 * has shown a shrunk run, which is then returned.
 * @throws UsageError if there is neither
 */
export function namedOrLastRun(named: string | undefined): string {
  if (named !== undefined) return named;
  if (!existsSync(LATEST)) {
    throw new UsageError(
      `no run is saved in ${LATEST}; name a scenario or a plan, or use "faultlab run" first`,
    );
  }
  if (!showedShrunkRun(LATEST)) return LATEST;
  process.stderr.write(
    `Using the shrunk run of the last saved failure: ${withoutLatest(LATEST_SHRUNK)}\n`,
  );
  return LATEST_SHRUNK;
}

/** Prints a note if `run` is a saved run whose report has shown a shrunk version. */
export function noteShrunkReport(run: string): void {
  const folder = basename(run) === 'plan.json' ? dirname(run) : run.replace(/[/\\]+$/, '');
  if (!showedShrunkRun(folder)) return;
  const shrunk = `${folder}/${SHRUNK}`;
  process.stderr.write(
    'Note: this is the original run. The report showed a shrunk run with other event numbers:\n' +
      `  npx faultlab replay ${quoted(shrunk)}\n`,
  );
}

/** Names a file of the latest run by that run's own folder, so that later runs do not change it. */
export function withoutLatest(file: string): string {
  if (resolve(dirname(file)) !== resolve(LATEST)) return file;
  try {
    const folder = relative('.', resolve(OUTPUT, readlinkSync(LATEST)));
    return join(folder, basename(file)).replaceAll('\\', '/');
  } catch {
    // Without symbolic links, the latest run is a copy that does not know its folder.
    return file;
  }
}
