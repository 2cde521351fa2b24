'use strict';
// Brings one part of a clone's dist/ up to date when something needs it. The package does not
// contain this folder, so an installed Faultlab never builds.

const fs = require('node:fs');
const path = require('node:path');
const { claim } = require('./claims.cjs');
const records = require('./records.cjs');

const { commandFolder, compareInputs, dist, missingOutput, readRecord, root } = records;

/**
 * Builds a part if its inputs have changed or one of its files is missing, and returns its record.
 * Progress and the compiler's errors go to stderr.
 * @type {(part: import('./records.cjs').Part) => import('./records.cjs').BuildRecord}
 * @throws Error if the part is out of date and cannot be built
 */
function update(part) {
  const record = readRecord(part);
  if (record !== undefined && missingOutput(record) === undefined) {
    const { inputs, changed } = compareInputs(record.inputs);
    // After a copy or a checkout, the builder only records the files' new times.
    const isTouched = inputs.some((input, i) => input !== record.inputs[i]);
    if (changed.length === 0 && !(isTouched && isWritable())) return record;
  }
  const { spawnSync } = require('node:child_process');
  const builder = spawnSync(process.execPath, [path.join(__dirname, 'build.mjs'), part], {
    cwd: root,
    // An editor's debugger attaches to child processes through NODE_OPTIONS.
    env: { ...process.env, NODE_OPTIONS: '' },
    stdio: ['ignore', 2, 2],
  });
  if (builder.status !== 0) {
    const { builderProblem } = require('./problems.cjs');
    throw new Error(`cannot build the ${part} in ${root}; ${builderProblem(builder)}`);
  }
  // The record is missing while another process installs a later build.
  return readRecord(part) ?? update(part);
}

/** @type {() => boolean} */
function isWritable() {
  try {
    fs.accessSync(dist, fs.constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/**
 * Returns the entry file of the current command, which no build removes until this process ends.
 * @type {() => string}
 */
function currentCommand() {
  const folder = commandFolder(update('command').id);
  if (isWritable()) process.on('exit', claim(folder));
  return path.join(folder, 'main.js');
}

module.exports = { update, currentCommand, compareInputs, readRecord };
