import { readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import type { Pack } from '../../../framework/pack/pack.ts';
import { existingEntry } from '../../../framework/common/node-destination.ts';
import { finishedEntries, writeFolder } from '../../../framework/report/store/node-whole-folder.ts';
import { packageFile } from '../../../framework/common/node-package-file.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { CONSOLE_TYPES } from '../../../framework/loader/user-code/console-types.ts';
import { packs } from '../../../scenarios/loaded-packs.ts';
import type { Manifest } from '../../options/manifest.ts';
import { SETUP_FILES, setupOf } from './project-setup.ts';
import { labsIn, OWN_SYSTEM, type LabTemplate } from './template-names.ts';
import { checkWritableFolder, writeFile } from '../../../framework/common/node-write-file.ts';

/** The folder of the skeletons, where they are type-checked with the other sources. */
const FOLDER = 'examples/skeletons';
/** The handouts of the labs, which are also pages of the manual. */
const HANDOUTS_SOURCE = 'docs/handouts';
/** The folder of the handouts in a created project. */
const HANDOUTS = 'handouts';
/** The files that the skeletons of all reading-list systems share. */
const SHARED_BY_SYSTEMS = `${FOLDER}/reading-list`;

const VITEST_CONFIG = `// Without this file, vitest would use the configuration of a parent folder.
export default {
  // If Faultlab is linked from a folder, vitest would otherwise compile all of it for each run.
  test: { server: { deps: { external: [/\\/dist\\/(?!testing\\/matchers).*\\.js$/] } } },
};
`;

/** The entries of a repository that a hosting service has just created. */
const NEW_REPOSITORY = /^(\.git(hub|ignore|attributes)?|\.devcontainer|README\.md|LICENSE.*)$/;

/**
 * Writes a skeleton into a new or empty folder, or into a new repository.
 * @returns the names of the files
 * @throws UsageError, FileError if the folder cannot be used
 */
export function writeSkeleton(kind: string, folder: string): readonly string[] {
  const existing = requireEmptyFolder(folder);
  checkWritableFolder(folder);
  // The README.md and .gitignore of an interrupted init must not count as the user's.
  if (existingEntry(folder) !== undefined) writeFolder(folder, []);
  const values = valuesFor(kind, folder);
  const templates = labsIn(kind).length > 0 ? labTemplates(kind) : systemTemplates(kind);
  templates.set('globals.d.ts', CONSOLE_TYPES);
  if ([...templates.keys()].some((name) => name.endsWith('.test.ts'))) {
    templates.set('vitest.config.js', VITEST_CONFIG);
  }
  const texts = new Map([...templates].map(([name, text]) => [name, filledIn(text, values)]));
  const names = [...texts.keys(), ...SETUP_FILES];
  const manifest = JSON.parse(texts.get('package.json')!) as Manifest;
  const readme = texts.get('README.md');
  texts.delete('README.md');
  const files = new Map([...texts, ...setupOf(folder, manifest, readme)]);
  // The files of a new repository are extended first, because that step can be repeated.
  for (const name of existing.filter((one) => files.has(one))) {
    writeFile(join(folder, name), files.get(name)!);
    files.delete(name);
  }
  writeFolder(folder, files);
  return names;
}

/** Returns the files of a project for one lab or all labs, by their path in the project. */
function labTemplates(kind: string): Map<string, string> {
  const sources = labsIn(kind).flatMap((lab) => lab.sources);
  const read = (name: string): string => readTemplate(`${FOLDER}/labs`, name);
  return new Map([
    ...['README.md', ...sources, 'package.json', 'tsconfig.json'].map(
      (name) => [name, read(name)] as const,
    ),
    [`${kind}.test.ts`, read('labs.test.ts')],
    // A project for one lab also gets all handouts, because they refer to each other.
    ...readdirSync(packageFile(HANDOUTS_SOURCE)).map(
      (name) => [`${HANDOUTS}/${name}`, readTemplate(HANDOUTS_SOURCE, name)] as const,
    ),
  ]);
}

/** Returns the files of a project for a system, by their path in the project. */
function systemTemplates(kind: string): Map<string, string> {
  const templates = new Map<string, string>();
  for (const source of [`${FOLDER}/${kind}`, ...(kind === OWN_SYSTEM ? [] : [SHARED_BY_SYSTEMS])]) {
    for (const name of readdirSync(packageFile(source))) {
      // A system's handout and the shared instructions are both called README.md, and are joined.
      templates.set(name, (templates.get(name) ?? '') + readTemplate(source, name));
    }
  }
  return templates;
}

function readTemplate(source: string, name: string): string {
  return readFileSync(packageFile(`${source}/${name}`), 'utf8');
}

/** Returns the entries of the folder, which can only be those of a new repository. */
function requireEmptyFolder(folder: string): string[] {
  if (folder === '') throw new UsageError('init: the folder name is empty');
  const path = existingEntry(folder);
  if (path !== undefined && !statSync(path).isDirectory())
    throw new UsageError(`${folder} is a file; choose a new or empty folder`);
  const names = finishedEntries(folder);
  const first = names.find(
    (name) => name !== '.DS_Store' && !(names.includes('.git') && NEW_REPOSITORY.test(name)),
  );
  if (first === undefined) return names;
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
  return new Map([
    ['KIND', kind],
    ['NAME', basename(resolve(folder))],
    ['SCENARIO', packs.find(({ name }) => name === kind)?.scenarios[0]?.name ?? ''],
    ...labValues(labsIn(kind)),
    ['ROOT', 'node_modules/faultlab'],
    ['FAST_CHECK', devDependencies['fast-check']!],
    ['TYPESCRIPT', devDependencies['typescript']!],
    ['VITEST', devDependencies['vitest']!],
  ]);
}

/** Returns the values of the placeholders that only the labs' skeletons have. */
function labValues(labs: readonly LabTemplate[]): [string, string][] {
  const [first] = labs;
  if (first === undefined) return [];
  const packOf = ({ lab }: LabTemplate): Pack => packs.find((pack) => pack.lab === lab)!;
  const scenario = packOf(first).scenarios[0]!;
  const rows = labs.map((template) => {
    const { name, title, labParts = [] } = packOf(template);
    const handout = `[Lab ${template.lab}: ${title}](${HANDOUTS}/${name}.md)`;
    const sources = template.sources.map((file) => `\`${file}\``).join(', ');
    return `| ${handout} | ${sources} | ${labParts.map((part) => part.name).join(', ')} |`;
  });
  return [
    ['HANDOUTS', HANDOUTS],
    ['LABS', rows.join('\n')],
    ['LAB', String(first.lab)],
    ['TEST', scenario.test ?? scenario.name],
  ];
}

function filledIn(text: string, values: ReadonlyMap<string, string>): string {
  return text.replace(/\{\{([A-Z_]+)\}\}/g, (whole, name: string) => values.get(name) ?? whole);
}
