'use strict';
// Describes why a clone cannot be built. It is loaded before any dependency is installed.

const fs = require('node:fs');
const path = require('node:path');
const { root } = require('./records.cjs');

/**
 * Returns a sentence if the clone's path contains a character that ends the path of a URL.
 * @type {(character: string, failure: string) => string | undefined}
 */
function pathProblem(character, failure) {
  if (!root.includes(character)) return undefined;
  return `${failure} in a folder whose path contains "${character}". Rename or move ${root}`;
}

/** Returns a sentence if Vitest cannot run. */
const vitestProblem = () => viteProblem() ?? pathProblem('#', 'Vitest cannot run the tests');

/** Returns a sentence if Vite cannot run. */
const viteProblem = () => pathProblem('?', 'Vite cannot run the tests or build the pages');

/**
 * Describes how a failed builder has ended. It exits with 1 only after it has printed an error.
 * @type {(builder: import('node:child_process').SpawnSyncReturns<unknown>) => string}
 */
function builderProblem({ status, signal, error }) {
  if (error !== undefined) return `the builder could not start: ${error.message}`;
  if (signal !== null) return `the builder was ended by the signal ${signal}`;
  return status === 1 ? 'see the error above' : `the builder exited with code ${status}`;
}

/**
 * Returns true if node_modules matches package-lock.json, using npm's own lock file in
 * node_modules. It compares contents instead of times, because a git checkout touches every file.
 * @type {(folder: string) => boolean}
 */
function isInstalled(folder) {
  const wanted = readLock(path.join(folder, 'package-lock.json'));
  const present = readLock(path.join(folder, 'node_modules', '.package-lock.json'));
  if (wanted === undefined || present === undefined) return false;
  return Object.entries(wanted).every(([name, entry]) => {
    if (name === '') return true;
    const found = present[name];
    return found === undefined ? entry.optional === true : found.version === entry.version;
  });
}

/** @type {(file: string) => Record<string, { version: string, optional?: boolean }> | undefined} */
function readLock(file) {
  try {
    return JSON.parse(fs.readFileSync(file, 'utf8')).packages;
  } catch {
    return undefined;
  }
}

module.exports = { viteProblem, vitestProblem, builderProblem, isInstalled };
