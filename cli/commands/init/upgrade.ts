import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { copyPath } from '../../../framework/common/node-copy.ts';
import { ExitCode } from '../../../framework/definitions/judge/exit-code.ts';
import { orFileError } from '../../../framework/report/store/node-file-errors.ts';
import { readManifest } from '../../options/manifest.ts';
import { INSTALL_SCRIPT } from '../../options/project-version.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { print } from '../../terminal/output.ts';
import { setUpProject } from './project-setup.ts';
import { setIdle } from '../../terminal/progress.ts';
import { writeFile } from '../../../framework/common/node-write-file.ts';

/** `init --upgrade`: moves the project in the current folder to the installed Faultlab. */
export function upgradeCommand(): number {
  const { dependencies, devDependencies } = existsSync('package.json') ? readManifest('.') : {};
  if (!existsSync(INSTALL_SCRIPT) && !('faultlab' in { ...dependencies, ...devDependencies }))
    throw new UsageError('init --upgrade: run it in the folder of a project that init has created');
  setUpProject('.');
  // The second command is needed only if npm's scripts are disabled.
  const command = `npm install --no-audit --no-fund && node ${INSTALL_SCRIPT}`;
  setIdle(true);
  if (spawnSync(command, { shell: true, stdio: 'inherit' }).status !== 0)
    throw new UsageError('init --upgrade: npm install failed; fix its error above, and try again');
  if (existsSync('handouts')) orFileError('handouts', updateHandouts);
  print('The project is up to date. Commit the changed files.');
  return ExitCode.asExpected;
}

/** Replaces the outdated handouts, and saves the old ones because they may contain notes. */
function updateHandouts(folder: string): void {
  const source = 'node_modules/faultlab/docs/handouts';
  const saved = join('.faultlab', `handouts-${Date.now()}`);
  for (const name of readdirSync(source)) {
    const [own, current] = [join(folder, name), join(source, name)];
    if (existsSync(own) && readFileSync(own).equals(readFileSync(current))) continue;
    if (existsSync(own)) copyPath(own, join(saved, name));
    writeFile(own, [readFileSync(current)]);
  }
  if (existsSync(saved)) print(`Updated the handouts. The previous ones are in ${saved}`);
}
