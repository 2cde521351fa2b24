// Builds those parts of dist/ whose inputs have changed. One process builds at a time, in a folder
// of its own. A part has a record only while its files are complete.
//
//   node cli/build/build.mjs [--force] PART...

import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { folders } from '../folders.mjs';
import { claim, claimants } from './claims.cjs';
import * as records from './records.cjs';

const { dist, hashOf, root } = records;
const next = path.join(root, 'dist-next');

const pages = () => import('./pages.mjs');

/**
 * Each part's `build` writes to `next`, and returns the files that it has read. It receives all
 * `sources`, and the `edited` ones unless it must start afresh. `install` moves the files to dist/.
 */
const PARTS = {
  command: {
    build: async ({ sources, edited }) =>
      (await import('./command.mjs')).buildCommand(next, sources, edited),
    install: installCommand,
  },
  library: {
    build: async ({ edited }) => (await import('./library.mjs')).buildLibrary(next, edited),
    install: installLibrary,
  },
  viewer: {
    needs: 'library',
    build: async () => (await pages()).buildViewer(next),
    install: moveFiles,
  },
  playground: {
    needs: 'library',
    build: async () => (await pages()).buildPlayground(next),
    install() {
      remove(path.join(dist, 'tools/viewer/chunks'));
      moveFiles();
    },
  },
};

/** The inputs of every part, in addition to the files of this folder. */
const SETTINGS = ['package.json', 'package-lock.json', 'tsconfig.json', 'tsconfig.build.json'];

/** @type {(part: records.Part, isForced?: boolean) => Promise<void>} */
async function update(part, isForced = false) {
  const before = records.readRecord(part);
  const now = before && records.compareInputs(before.inputs);
  if (!isForced && now?.changed.length === 0)
    return records.writeRecord(part, { ...before, inputs: now.inputs });
  const { needs, build, install } = PARTS[part];
  if (needs !== undefined) await update(needs);
  const cause = now?.changed[0] === undefined ? '' : `, because ${now.changed[0]} has changed`;
  process.stderr.write(`Building the ${part}${cause} ...\n`);

  const sources = folders().flatMap(sourcesBelow);
  const settings = [...SETTINGS, ...sources.filter((file) => file.startsWith('cli/build/'))];
  const known = new Map(now?.inputs.map((input) => [input[0], input]));
  const inputOf = (file) => known.get(file) ?? records.readInput(file);
  // Read the sources first, so that an edit during the build is noticed.
  for (const file of [...SETTINGS, ...sources]) known.set(file, inputOf(file));
  const sourceNames = hashOf(sources.join());
  const isEdit = !isForced && sourceNames === before?.sourceNames;
  remove(next);
  const read = await build({ sources, edited: isEdit ? now.changed : undefined });
  const inputs = [...new Set([...settings, ...read.map(inputFileOf)])].toSorted().map(inputOf);
  if (inputs.some((input) => records.refreshInput(input) !== input)) startAgain();

  const id = hashOf(inputs.map(([file, , hash]) => file + hash).join());
  remove(records.recordFile(part));
  install({ id, inputs }, before);
  records.writeRecord(part, { id, builtMs: Date.now(), sourceNames, inputs });
}

/** Hands over to a new process, because this one has cached modules of the outdated sources. */
function startAgain() {
  cleanUp();
  const { status } = spawnSync(process.execPath, process.argv.slice(1), { stdio: 'inherit' });
  process.exit(status ?? 1);
}

/** @type {(folder: string) => string[]} */
function sourcesBelow(folder) {
  return fs.readdirSync(path.join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const file = `${folder}/${entry.name}`;
    if (/^(\.|node_modules$|dist-)/.test(entry.name)) return [];
    if (entry.isDirectory()) return sourcesBelow(file);
    return /(?<!\.test)\.(tsx?|[cm]js|css|html)$/.test(file) ? [file] : [];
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

/** Gives the build a folder of its own, and puts a copy for the package in dist/cli/. */
function installCommand({ id, inputs }) {
  const built = path.join(next, 'cli');
  const hashes = Object.fromEntries(inputs.map(([file, , hash]) => [file, hash]));
  fs.writeFileSync(path.join(built, '.sources.json'), JSON.stringify({ id, hashes }));
  for (const name of fs.readdirSync(dist).filter((one) => one.startsWith('.cli-')))
    if (claimants(path.join(dist, name)).length === 0) remove(path.join(dist, name));
  const folder = records.commandFolder(id);
  if (!fs.existsSync(folder)) fs.cpSync(built, folder, { recursive: true });
  moveFiles();
}

/** Moves the library's files, and removes those whose source is no longer an input. */
function installLibrary({ inputs }) {
  const sources = new Set(inputs.map(([file]) => file));
  for (const file of filesBelow(dist)) {
    const isOfOtherPart = /^(\.|inputs-|cli\/|tools\/viewer\/)/.test(file);
    const source = file
      .replace(/^(?=testing\/matchers\.js)/, 'tools/')
      .replace(/\.(js|d\.ts)$/, '.ts');
    if (!isOfOtherPart && !sources.has(source)) remove(path.join(dist, file));
  }
  moveFiles();
}

/** Moves the built files to dist/. A file whose content is the same keeps its time. */
function moveFiles() {
  for (const file of filesBelow(next)) {
    const [from, to] = [path.join(next, file), path.join(dist, file)];
    if (fs.existsSync(to) && fs.readFileSync(to).equals(fs.readFileSync(from))) continue;
    fs.mkdirSync(path.dirname(to), { recursive: true });
    fs.renameSync(from, to);
  }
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

/** Set while this process holds the lock. */
let unlock;

function cleanUp() {
  if (unlock === undefined) return;
  remove(next);
  unlock();
  unlock = undefined;
}

try {
  const words = process.argv.slice(2);
  unlock = await lock();
  process.on('exit', cleanUp);
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(130));
  for (const part of words.filter((word) => word !== '--force'))
    await update(part, words.includes('--force'));
} catch (error) {
  const isMissing = String(error.code).endsWith('MODULE_NOT_FOUND');
  process.stderr.write(`${error.message}\n${isMissing ? `Run "npm install" in ${root}\n` : ''}`);
  process.exitCode = 1;
}
