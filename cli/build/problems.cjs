'use strict';
// Describes why a clone cannot be built. It is loaded before any dependency is installed.

/**
 * Returns a sentence if Vite and Vitest cannot start on a Node.js that Faultlab itself supports.
 * npm leaves out their native package there.
 * @type {(version?: string) => string | undefined}
 */
function viteProblem(version = process.versions.node) {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  if (major !== 21 && (major !== 22 || minor >= 12)) return undefined;
  return (
    `Node.js ${version} cannot run a clone's tests or build its pages. ` +
    'Use Node.js 22.12 or newer, or 20.19.'
  );
}

/**
 * Describes how a failed builder has ended. It exits with 1 only after it has printed an error.
 * @type {(builder: import('node:child_process').SpawnSyncReturns<unknown>) => string}
 */
function builderProblem({ status, signal, error }) {
  if (error !== undefined) return `the builder could not start: ${error.message}`;
  if (signal !== null) return `the builder was ended by the signal ${signal}`;
  return status === 1 ? 'see the error above' : `the builder exited with code ${status}`;
}

module.exports = { viteProblem, builderProblem };
