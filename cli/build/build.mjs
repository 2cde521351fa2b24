// Builds those parts of dist/ that are out of date or incomplete. One process builds at a time, in
// a folder of its own. A part has a record only while its files are complete.
//
//   node cli/build/build.mjs [--force] PART...

import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { folders } from '../folders.mjs';
import { claim, claimants } from './claims.cjs';
import { builderProblem, isInstalled, viteProblem } from './problems.cjs';
import * as records from './records.cjs';

const { dist, hashOf, root } = records;
const next = path.join(root, 'dist-next');

const library = () => import('./library.mjs');
const pages = () => {
  const problem = viteProblem();
  if (problem !== undefined) throw new Error(problem);
  return import('./pages.mjs');
};

/**
 * The last build and the sources that have changed since, if nothing else has changed.
 * @typedef {{ before: records.BuildRecord, changed: string[] }} Edit
 */

/**
 * @typedef {object} Recipe
 * @property {(edit: Edit | undefined) => Promise<string[]>} build writes the part to `next`, and
 *   returns the files that it has read
 * @property {RegExp} [owns] matches the files of dist/ that are removed unless the build wrote them
 * @property {boolean} [isIncremental] true if `build` writes only what an edit has changed
 * @property {records.Part} [needs]
 * @property {boolean} [testsLabs] true if the part must know of the labs' module-level state
 */

/** @type {Record<records.Part, Recipe>} */
const PARTS = {
  command: {
    build: async (edit) => (await import('./command.mjs')).buildCommand(next, edit),
    testsLabs: true,
  },
  library: {
    build: async (edit) => (await library()).buildLibrary(next, edit),
    isIncremental: true,
    owns: /^(?!\.|cli\/|tools\/viewer\/).*\.js$/,
    testsLabs: true,
  },
  declarations: { build: async () => (await library()).buildDeclarations(next), owns: /\.d\.ts$/ },
  viewer: { needs: 'library', build: async () => (await pages()).buildViewer(next) },
  playground: {
    needs: 'library',
    build: async (edit) => (await pages()).buildPlayground(next, edit),
    owns: /^tools\/viewer\/chunks\//,
  },
};

/** The inputs of every part, in addition to the files of this folder. */
const SETTINGS = ['package.json', 'package-lock.json', 'tsconfig.json', 'tsconfig.build.json'];

/** @type {(part: records.Part, isForced?: boolean) => Promise<void>} */
async function update(part, isForced = false) {
  const before = records.readRecord(part);
  const { inputs: current, changed } = records.compareInputs(before?.inputs ?? []);
  const missing = before && records.missingOutput(before);
  const others = changed.length > 1 ? ` and ${changed.length - 1} more have` : ' has';
  const cause =
    changed.length > 0 ? `${changed[0]}${others} changed` : missing && `dist/${missing} is missing`;
  if (before && !isForced && !cause)
    return records.writeRecord(part, { ...before, inputs: current });
  const { needs, build, owns, testsLabs, isIncremental } = PARTS[part];
  if (needs !== undefined) await update(needs);
  process.stderr.write(`Building the ${part}${cause ? `, because ${cause}` : ''} ...\n`);

  const sources = folders().flatMap(sourcesBelow);
  // A compiler names only the file to which a link leads, so the links are inputs of every part.
  const links = [...folders(), ...sources].filter(records.isLink);
  const common = [
    ...SETTINGS,
    ...links,
    ...sources.filter((file) => file.startsWith('cli/build/')),
  ];
  const known = new Map(current.map((input) => [input[0], input]));
  /** @type {(file: string) => records.Input} */
  const inputOf = (file) => known.get(file) ?? records.readInput(file);
  // Read the sources first, so that an edit during the build is noticed.
  for (const file of [...common, ...sources]) known.set(file, inputOf(file));
  const sourceNames = hashOf([...sources, ...links.map((link) => inputOf(link)[2])].join());
  const isAfresh =
    isForced || changed.some((file) => common.includes(file) || file.startsWith('node_modules/'));
  const isEdit = !isAfresh && missing === undefined && sourceNames === before?.sourceNames;
  remove(next);
  fs.mkdirSync(next);
  const read = (await build(isEdit ? { before, changed } : undefined)).map(inputFileOf);
  const labVariables = testsLabs
    ? await (await import('./lab-state.mjs')).labVariablesIn(read)
    : [];
  const inputs = [...new Set([...common, ...read])].toSorted().map(inputOf);
  if (inputs.some((input) => records.refreshInput(input) !== input)) startAgain();

  const id = hashOf(inputs.map(([file, , hash]) => file + hash).join());
  const record = { id, sourceNames, inputs, labVariables };
  remove(records.recordFile(part));
  const kept = isEdit && isIncremental ? (before.outputs ?? []) : [];
  const copies = part === 'command' ? installCommand(record) : [];
  const outputs = [
    ...new Set([...kept, ...copies, ...moveFiles(kept.length > 0 ? undefined : owns)]),
  ];
  records.writeRecord(part, { ...record, builtMs: Date.now(), outputs });
}

/** Hands over to a new process, because this one has cached modules of the outdated sources. */
function startAgain() {
  cleanUp();
  const again = spawnSync(process.execPath, process.argv.slice(1), { stdio: 'inherit' });
  if (again.status === null) process.stderr.write(`The build failed: ${builderProblem(again)}.\n`);
  process.exit(again.status ?? 1);
}

/**
 * Returns the source files and the links below a folder.
 * @type {(folder: string) => string[]}
 */
function sourcesBelow(folder) {
  return fs.readdirSync(path.join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const file = `${folder}/${entry.name}`;
    if (/\/(\.|node_modules$)|^tools\/site\/render\/dist-/.test(file)) return [];
    if (entry.isDirectory()) return sourcesBelow(file);
    return entry.isSymbolicLink() || /(?<!\.test)\.(tsx?|[cm]js|css|html)$/.test(file)
      ? [file]
      : [];
  });
}

/**
 * Returns a file's path from the root. A package's manifest stands for all its files.
 * @type {(file: string) => string}
 */
function inputFileOf(file) {
  const relative = path.relative(root, path.resolve(root, file)).replaceAll(path.sep, '/');
  const folder = /node_modules\/(@[^/]+\/)?[^/]+/.exec(relative)?.[0];
  return folder === undefined ? relative : `${folder}/package.json`;
}

/**
 * Copies the command to a folder of its own, and returns the paths of the copies from dist/.
 * @type {(record: Omit<records.BuildRecord, 'builtMs'>) => string[]}
 */
function installCommand({ id, inputs, labVariables }) {
  const built = path.join(next, 'cli');
  const hashes = Object.fromEntries(inputs.map(([file, , hash]) => [file, hash]));
  fs.writeFileSync(path.join(built, '.sources.json'), JSON.stringify({ id, hashes, labVariables }));
  for (const name of fs.readdirSync(dist).filter((one) => one.startsWith('.cli-')))
    if (claimants(path.join(dist, name)).length === 0) remove(path.join(dist, name));
  const folder = records.commandFolder(id);
  // Without a filter, Node.js on Windows can crash on a path that is not ASCII.
  fs.cpSync(built, folder, { recursive: true, force: false, filter: () => true });
  return filesBelow(built).map((file) => `${path.basename(folder)}/${file}`);
}

/**
 * Moves the built files to dist/, and returns them. A file with the same content keeps its time.
 * @type {(owns: Recipe['owns']) => string[]}
 */
function moveFiles(owns) {
  const files = new Set(filesBelow(next));
  if (owns !== undefined) {
    const stale = filesBelow(dist).filter((file) => owns.test(file) && !files.has(file));
    for (const file of stale) remove(path.join(dist, file));
  }
  for (const file of files) {
    const [from, to] = [path.join(next, file), path.join(dist, file)];
    if (fs.existsSync(to) && fs.readFileSync(to).equals(fs.readFileSync(from))) continue;
    fs.mkdirSync(path.dirname(to), { recursive: true });
    fs.renameSync(from, to);
  }
  return [...files];
}

/** @type {(folder: string, prefix?: string) => string[]} */
function filesBelow(folder, prefix = '') {
  return fs
    .readdirSync(path.join(folder, prefix), { withFileTypes: true })
    .flatMap((entry) =>
      entry.isDirectory() ? filesBelow(folder, `${prefix}${entry.name}/`) : prefix + entry.name,
    );
}

/** @type {(file: string) => void} */
const remove = (file) => fs.rmSync(file, { recursive: true, force: true, maxRetries: 3 });

/** Waits until no other process builds, and returns a function that lets the next one start. */
async function lock() {
  fs.mkdirSync(dist, { recursive: true });
  for (let attempt = 0; ; attempt++) {
    const release = claim(dist);
    const [other] = claimants(dist);
    if (other === undefined) return release;
    release();
    if (attempt === 10) process.stderr.write(`Waiting for the build in process ${other} ...\n`);
    await sleep(50 + 100 * Math.random());
  }
}

/**
 * Set while this process holds the lock.
 * @type {(() => void) | undefined}
 */
let unlock;

function cleanUp() {
  if (unlock === undefined) return;
  remove(next);
  unlock();
  unlock = undefined;
}

/** The build evaluates the labs, whose call of `process.exit(0)` must not look like a success. */
function onExit() {
  if (unlock !== undefined && !process.exitCode) {
    process.stderr.write('A source file ended the process while it was being loaded.\n');
    process.exitCode = 1;
  }
  cleanUp();
}

try {
  const words = process.argv.slice(2);
  unlock = await lock();
  process.on('exit', onExit);
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(130));
  for (const part of words.filter((word) => word !== '--force'))
    await update(/** @type {records.Part} */ (part), words.includes('--force'));
  cleanUp();
} catch (error) {
  const { code, message } = /** @type {NodeJS.ErrnoException} */ (error);
  const isMissing = String(code).endsWith('MODULE_NOT_FOUND') || !isInstalled(root);
  process.stderr.write(`${message}\n${isMissing ? `Run "npm install" in ${root}\n` : ''}`);
  process.exitCode = 1;
}
