import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { VERSION } from '../../framework/common/version.ts';
import { packageFile } from '../../framework/common/node-package-file.ts';

/** The script that brings Faultlab into a project from `init`. */
export const INSTALL_SCRIPT = 'install-faultlab.mjs';

/** A project's list of the Faultlab installations on this machine, which the script reads. */
export const INSTALLATIONS = '.faultlab/installations.json';

/** Returns a note if the project around `folder` has another version than the installed one. */
export function projectVersionNote(folder: string = process.cwd()): string | undefined {
  const copy = join(folder, 'node_modules', 'faultlab');
  const own = versionIn(copy);
  if (own === undefined)
    return dirname(folder) === folder ? undefined : projectVersionNote(dirname(folder));
  const isRunning = realpathSync(copy) === realpathSync(packageFile('.'));
  const installed = isRunning ? newestInstalled(folder) : VERSION;
  if (installed === undefined || installed === own) return undefined;
  const isFromInit = [INSTALL_SCRIPT, 'handouts'].some((name) => existsSync(join(folder, name)));
  return (
    `this project has Faultlab ${own}, but ${installed} is installed, and a seed may run ` +
    `differently in each. To upgrade the project, run "faultlab init --upgrade" in its folder` +
    (isFromInit ? '.' : ' if init has created it.')
  );
}

function newestInstalled(project: string): string | undefined {
  const folders = readJson(join(project, INSTALLATIONS));
  return (Array.isArray(folders) ? folders : [])
    .flatMap((folder) => versionIn(String(folder)) ?? [])
    .toSorted((a, b) => b.localeCompare(a, 'en', { numeric: true }))[0];
}

function versionIn(folder: string): string | undefined {
  return (readJson(join(folder, 'package.json')) as { version?: string } | undefined)?.version;
}

function readJson(file: string): unknown {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    return undefined;
  }
}
