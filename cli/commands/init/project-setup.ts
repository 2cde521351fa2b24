/** The files that let a project from `init` find Faultlab on any machine. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { updateBuild } from '../../../framework/common/node-clone.ts';
import { packageFile } from '../../../framework/common/node-package-file.ts';
import { hasUtf16Mark } from '../../../framework/common/node-read-text.ts';
import { readSource } from '../../../framework/loader/user-code/node-source-text.ts';
import { orFileError } from '../../../framework/report/store/node-file-errors.ts';
import { readManifest, type Manifest } from '../../options/manifest.ts';
import { INSTALL_SCRIPT, INSTALLATIONS } from '../../options/project-version.ts';
import { writeFile, type Content } from '../../../framework/common/node-write-file.ts';

const SHARED = 'examples/skeletons/shared';

/** The folders that stay out of a repository. `node_modules` contains Faultlab's solutions. */
const IGNORED = ['node_modules/', '.faultlab/'];

/** npm removes an unlisted package whenever it changes node_modules, and then runs one of these. */
const HOOKS = ['postinstall', 'dependencies'];

/** The files of the setup that belong in the project's repository. */
export const SETUP_FILES: readonly string[] = ['.gitignore', INSTALL_SCRIPT];

/**
 * Makes `npm install` in a project use the machine's installation of Faultlab. It keeps the user's
 * additions to the files that it changes, and may be called again.
 */
export function setUpProject(folder: string): void {
  for (const [name, content] of setupOf(folder, readManifest(folder)))
    writeFile(join(folder, name), content);
}

/**
 * Returns the files that {@link setUpProject} must create or change, and writes none of them.
 * @param readme the text that README.md must have before the instructions for the setup
 */
export function setupOf(
  folder: string,
  manifest: Manifest,
  readme: string = '',
): Map<string, Content> {
  // The project imports the library, which a clone may not have built yet.
  updateBuild('library');
  updateBuild('declarations');
  delete manifest.dependencies?.['faultlab'];
  delete manifest.devDependencies?.['faultlab'];
  const scripts = (manifest.scripts ??= {});
  for (const hook of HOOKS) {
    const own = scripts[hook];
    if (own?.includes(INSTALL_SCRIPT) !== true)
      scripts[hook] = [`node ${INSTALL_SCRIPT}`, own ?? []].flat().join(' && ');
  }
  const shared = (name: string): string => readFileSync(packageFile(`${SHARED}/${name}`), 'utf8');
  return new Map<string, Content>([
    ['package.json', `${JSON.stringify(manifest, undefined, 2)}\n`],
    [INSTALL_SCRIPT, shared(INSTALL_SCRIPT)],
    [INSTALLATIONS, `${JSON.stringify(installations(folder))}\n`],
    ...extended(folder, 'README.md', [
      [readme, existsSync(join(folder, 'README.md')) ? `\n${readme}` : readme],
      [INSTALL_SCRIPT, shared('README.md')],
    ]),
    ...extended(
      folder,
      '.gitignore',
      IGNORED.map((name) => [`\n${name}`, `${name}\n`]),
    ),
  ]);
}

/** Returns the running installation, or the recorded ones if the project's own copy is running. */
function installations(folder: string): unknown {
  const root = packageFile('.');
  const record = join(folder, INSTALLATIONS);
  const isOwnCopy = existsSync(join(root, '..', '..', INSTALL_SCRIPT));
  if (!isOwnCopy || !existsSync(record)) return [root];
  return JSON.parse(readFileSync(record, 'utf8'));
}

/** Returns a file with each text whose mark it lacks at its end, or nothing if it lacks none. */
function extended(
  folder: string,
  name: string,
  additions: readonly (readonly [mark: string, text: string])[],
): [string, Content][] {
  const file = join(folder, name);
  const before = existsSync(file) ? orFileError(file, readSource, 'read') : '';
  const texts = additions.filter(([mark]) => !`\n${before}`.includes(mark)).map(([, text]) => text);
  if (texts.length === 0) return [];
  if (before === '') return [[name, texts]];
  const bytes = readFileSync(file);
  const gap = before.endsWith('\n') ? '' : '\n';
  // Decoding would damage a file in any other encoding, such as Windows-1252.
  return [[name, [hasUtf16Mark(bytes) ? before : bytes, gap, ...texts]]];
}
