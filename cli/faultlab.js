#!/usr/bin/env node
// The `faultlab` executable. It is committed, unlike dist/, so that npm can link it before the
// first build. A link that npm creates to a missing file stays broken.
import { createRequire } from 'node:module';

// Importing node:fs would also load its streams and promises.
const require = createRequire(import.meta.url);
/** @type {(file: string) => boolean} */
const exists = (file) => require('node:fs').existsSync(new URL(file, import.meta.url));

// On Windows, picocolors would write colour codes even into a file or a pipe.
if (process.platform === 'win32' && !process.stdout.isTTY && !process.env.FORCE_COLOR) {
  process.env.NO_COLOR = '1';
}

/** Returns the entry file of the built command. A clone first builds it if that is necessary. */
function findCommand() {
  const { nodeProblem } = require('./node-problem.cjs');
  if (nodeProblem !== undefined) throw new Error(nodeProblem);
  if (exists('build/update.cjs')) return require('./build/update.cjs').currentCommand();
  if (exists('../dist/cli/main.js')) return '../dist/cli/main.js';
  // An installed package has no sources. If its dist/ is missing, its scripts did not run.
  throw new Error(
    'not built yet: reinstall the package and allow its scripts to run (npm install ' +
      '--ignore-scripts=false ...)',
  );
}

let command;
try {
  command = findCommand();
} catch (error) {
  process.stderr.write(`faultlab: ${/** @type {Error} */ (error).message}\n`);
  process.exitCode = 64;
}
if (command !== undefined) require(command);
