/** The files that let a project from `init` find Faultlab on any machine. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { updateBuild } from '../../../framework/common/node-clone.ts';
import { packageFile } from '../../../framework/common/node-package-file.ts';
import { hasUtf16Mark } from '../../../framework/common/node-read-text.ts';
import { readSource } from '../../../framework/loader/user-code/node-source-text.ts';
import { orFileError } from '../../../framework/report/store/node-file-errors.ts';
import { readManifest } from '../../options/manifest.ts';
import { INSTALL_SCRIPT, INSTALLATIONS } from '../../options/project-version.ts';
import { writeFile } from '../../../framework/common/node-write-file.ts';

const SHARED = 'examples/skeletons/shared';

/** The folders that stay out of a repository. `node_modules` contains Faultlab's solutions. */
const IGNORED = ['node_modules/', '.faultlab/'];

/** npm removes an unlisted package whenever it changes node_modules, and then runs one of these. */
const HOOKS = ['postinstall', 'dependencies'];

/**
 * Makes `npm install` in a project use the machine's installation of Faultlab. It keeps the user's
 * additions to the files that it changes, and may be called again.
 * @returns the files that belong in the project's repository
 */
export function setUpProject(folder: string): string[] {
  // The project imports the library, which a clone may not have built yet.
  updateBuild('library');
  updateBuild('declarations');
  const manifest = readManifest(folder);
  delete manifest.dependencies?.['faultlab'];
  delete manifest.devDependencies?.['faultlab'];
  const scripts = (manifest.scripts ??= {});
  for (const hook of HOOKS) {
    const own = scripts[hook];
    if (own?.includes(INSTALL_SCRIPT) !== true)
      scripts[hook] = [`node ${INSTALL_SCRIPT}`, own ?? []].flat().join(' && ');
  }
  const shared = (name: string): string => readFileSync(packageFile(`${SHARED}/${name}`), 'utf8');
  const files = {
    'package.json': `${JSON.stringify(manifest, undefined, 2)}\n`,
    [INSTALL_SCRIPT]: shared(INSTALL_SCRIPT),
    [INSTALLATIONS]: `${JSON.stringify(installations(folder))}\n`,
  };
  for (const [name, text] of Object.entries(files)) writeFile(join(folder, name), text);
  appendUnless(join(folder, 'README.md'), INSTALL_SCRIPT, shared('README.md'));
  for (const name of IGNORED) appendUnless(join(folder, '.gitignore'), `\n${name}`, `${name}\n`);
  return ['.gitignore', INSTALL_SCRIPT];
}

/** Returns the running installation, or the recorded ones if the project's own copy is running. */
function installations(folder: string): unknown {
  const root = packageFile('.');
  const record = join(folder, INSTALLATIONS);
  const isOwnCopy = existsSync(join(root, '..', '..', INSTALL_SCRIPT));
  if (!isOwnCopy || !existsSync(record)) return [root];
  return JSON.parse(readFileSync(record, 'utf8'));
}

/** Appends text on a new line, unless the file contains `mark`. */
export function appendUnless(file: string, mark: string, text: string): void {
  if (!existsSync(file)) return writeFile(file, text);
  const before = orFileError(file, readSource, 'read');
  if (`\n${before}`.includes(mark)) return;
  const gap = before === '' || before.endsWith('\n') ? '' : '\n';
  const bytes = readFileSync(file);
  // Decoding would damage a file in any other encoding, such as Windows-1252.
  writeFile(file, [hasUtf16Mark(bytes) ? before : bytes, gap + text]);
}
