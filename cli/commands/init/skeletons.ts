import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { basename, join, relative, resolve, sep } from 'node:path';
import { makeFolder } from '../../../report/store/node-make-folder.ts';
import { VERSION } from '../../../harness/define/version.ts';
import { orFileError } from '../../../report/store/node-file-errors.ts';
import { packageFile } from '../../../harness/files/node-package-file.ts';
import { UsageError } from '../../terminal/errors.ts';
import { packs } from '../../packs.ts';
import { ownSpec } from './own-spec.ts';
import { firstParts, OWN_SYSTEM } from './template-names.ts';

/** The folder of the skeletons, where they are type-checked with the other sources. */
const FOLDER = 'examples/skeletons';
/** The README that all lab skeletons share. */
const README = `${FOLDER}/README.md`;
/** The files that the skeletons of all reading-list systems share. */
const SHARED_BY_SYSTEMS = `${FOLDER}/reading-list`;

const VITEST_CONFIG = `// Without this file, vitest would use the configuration of a parent folder.
export default {};
`;

/**
 * Writes a skeleton into a new or empty folder.
 * @returns the names of the files
 * @throws UsageError, FileError if the folder cannot be used
 */
export function writeSkeleton(kind: string, folder: string): readonly string[] {
  requireEmptyFolder(folder);
  const values = valuesFor(kind, folder);
  const templates = new Map<string, string>();
  for (const path of templatePaths(kind)) {
    // A system's handout and the shared instructions are both called README.md, and are joined.
    const name = basename(path);
    templates.set(name, (templates.get(name) ?? '') + readFileSync(path, 'utf8'));
  }
  if ([...templates.keys()].some((name) => name.endsWith('.test.ts'))) {
    templates.set('vitest.config.js', VITEST_CONFIG);
  }
  const files = [...templates].map(([name, text]) => ({ name, text: filledIn(text, values) }));
  orFileError(folder, () => makeFolder(folder));
  for (const { name, text } of files) {
    // `wx` never overwrites a file that appeared after the folder was checked.
    orFileError(join(folder, name), (file) => writeFileSync(file, text, { flag: 'wx' }));
  }
  return files.map(({ name }) => name);
}

function templatePaths(kind: string): string[] {
  const filesIn = (source: string): string[] =>
    readdirSync(packageFile(source)).map((name) => packageFile(`${source}/${name}`));
  const own = filesIn(`${FOLDER}/${kind}`);
  if (kind in firstParts) return [packageFile(README), ...own];
  return kind === OWN_SYSTEM ? own : [...own, ...filesIn(SHARED_BY_SYSTEMS)];
}

function requireEmptyFolder(folder: string): void {
  if (folder === '') throw new UsageError('init: the folder name is empty');
  const stat = orFileError(folder, () => statSync(folder, { throwIfNoEntry: false }), 'read');
  if (stat === undefined) return;
  if (!stat.isDirectory())
    throw new UsageError(`${folder} is a file; choose a new or empty folder`);
  const [first] = orFileError(folder, () => readdirSync(folder), 'read');
  if (first === undefined) return;
  throw new UsageError(
    `${folder} is not empty (it contains ${first}); choose a new or empty folder`,
  );
}

/** Returns the values of the `{{NAME}}` placeholders in a skeleton. */
function valuesFor(kind: string, folder: string): ReadonlyMap<string, string> {
  const root = packageFile('.');
  const { devDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
    devDependencies: Readonly<Record<string, string>>;
  };
  const first = firstParts[kind] ?? '';
  return new Map([
    ['KIND', kind],
    ['NAME', basename(resolve(folder))],
    ['SCENARIO', packs.find(({ name }) => name === kind)?.scenarios[0]?.name ?? ''],
    ['PART', first],
    ['LAB', first.slice(0, 1)],
    ['ROOT', slashed(relative(resolve(folder), root))],
    ['FAULTLAB', ownSpec({ root, name: 'faultlab', version: VERSION }, folder)],
    ['FAST_CHECK', devDependencies['fast-check']!],
    ['TYPESCRIPT', devDependencies['typescript']!],
    ['VITEST', devDependencies['vitest']!],
  ]);
}

function filledIn(text: string, values: ReadonlyMap<string, string>): string {
  return text.replace(/\{\{([A-Z_]+)\}\}/g, (whole, name: string) => values.get(name) ?? whole);
}

function slashed(path: string): string {
  return path.split(sep).join('/');
}
