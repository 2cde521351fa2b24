'use strict';
// Records the inputs from which each part of dist/ was built, and finds those that have changed.
// Every command in a clone loads this file, and CommonJS loads faster than a module.

const fs = require('node:fs');
const path = require('node:path');

/**
 * @typedef {'command' | 'library' | 'declarations' | 'viewer' | 'playground'} Part
 * @typedef {[file: string, stamp: string, hash: string]} Input
 * @typedef {{ name: string, where: string }} LabVariable
 */

/**
 * @typedef {object} BuildRecord
 * @property {string} id a hash of the inputs
 * @property {number} builtMs
 * @property {string} sourceNames a hash of the sources' names, and of the targets of their links
 * @property {Input[]} inputs
 * @property {string[]} [outputs] the part's files, by their paths from dist/
 * @property {LabVariable[]} labVariables the module-level state of the labs in this part
 */

const root = path.resolve(__dirname, '../..');
const dist = path.join(root, 'dist');
const MISSING = 'missing';
const LAB_FILE = /^(raft|kvsrv|mapreduce|shardkv)\/(?!testing\/)/;

/** @type {(data: string | Buffer) => string} */
const hashOf = (data) =>
  require('node:crypto').createHash('sha256').update(data).digest('hex').slice(0, 12);

/**
 * Returns a file's metadata. While it stays the same, the file need not be read.
 * @type {(file: string) => string}
 */
function stampOf(file) {
  const stats = fs.statSync(`${root}/${file}`, { throwIfNoEntry: false });
  if (stats === undefined) return MISSING;
  return `${stats.ino} ${stats.size} ${stats.mtimeMs} ${stats.ctimeMs}`;
}

/** @type {(file: string) => boolean} */
const isLink = (file) =>
  fs.lstatSync(`${root}/${file}`, { throwIfNoEntry: false })?.isSymbolicLink() === true;

/**
 * Hashes a file's content. The hash of a link also covers the path to which it leads.
 * @type {(file: string) => Input}
 */
function readInput(file) {
  const stamp = stampOf(file);
  if (stamp === MISSING) return [file, stamp, MISSING];
  const full = `${root}/${file}`;
  const content = fs.statSync(full).isFile() ? hashOf(fs.readFileSync(full)) : '';
  if (!isLink(file)) return [file, stamp, content];
  return [file, stamp, hashOf(path.relative(root, fs.realpathSync(full)) + content)];
}

/** @type {(input: Input) => Input} */
const refreshInput = (input) => (stampOf(input[0]) === input[1] ? input : readInput(input[0]));

/** @type {(part: Part) => string} */
const recordFile = (part) => path.join(dist, `inputs-${part}.json`);

/** @type {(part: Part) => BuildRecord | undefined} */
function readRecord(part) {
  try {
    return JSON.parse(fs.readFileSync(recordFile(part), 'utf8'));
  } catch {
    return undefined;
  }
}

/** @type {(part: Part, record: BuildRecord) => void} */
function writeRecord(part, record) {
  fs.writeFileSync(`${recordFile(part)}.next`, JSON.stringify(record));
  fs.renameSync(`${recordFile(part)}.next`, recordFile(part));
}

/**
 * Returns the inputs as they are now, and the files whose content has changed.
 * @type {(before: Input[]) => { inputs: Input[], changed: string[] }}
 */
function compareInputs(before) {
  const inputs = before.map(refreshInput);
  const changed = inputs.filter((input, i) => input[2] !== before[i][2]).map(([file]) => file);
  return { inputs, changed };
}

/**
 * Returns one of a part's files that no longer exists, or undefined if the part is complete.
 * @type {(record: BuildRecord) => string | undefined}
 */
const missingOutput = ({ outputs }) => outputs?.find((file) => !fs.existsSync(`${dist}/${file}`));

/**
 * Returns the folder of one build of the command. Its code never changes, so that a thread that
 * starts after a later build still runs the same code as its process.
 * @type {(id: string) => string}
 */
const commandFolder = (id) => path.join(dist, `.cli-${id}`);

module.exports = {
  root,
  dist,
  LAB_FILE,
  hashOf,
  isLink,
  missingOutput,
  readInput,
  refreshInput,
  compareInputs,
  recordFile,
  readRecord,
  writeRecord,
  commandFolder,
};
