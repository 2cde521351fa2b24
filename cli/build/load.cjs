'use strict';
// Loads the bundled command (see command.mjs). Compiling the bundle would take half of the
// startup time, so the build caches the compiled code. A different V8 version rejects that cache
// and compiles the script again.

const { readFileSync } = require('node:fs');
const path = require('node:path');
const { fileURLToPath, pathToFileURL } = require('node:url');
const { Script } = require('node:vm');

const file = path.join(__dirname, 'script.js');

function compiledBefore() {
  try {
    return readFileSync(`${file}.compiled`);
  } catch {
    return undefined;
  }
}

// The script has only ASCII, so it needs no decoding.
const script = new Script(readFileSync(file, 'latin1'), {
  // The file name is stored in the code cache, so it must not depend on the install location.
  filename: 'file:///faultlab/dist/cli/script.js',
  cachedData: compiledBefore(),
});

/** Loads what is not in the bundle: external packages, and files given by URL. */
const others = (name) => require(name.startsWith('file:') ? fileURLToPath(name) : name);

/** The entry points that command.mjs names. Each is evaluated on first access. */
exports.parts = script.runInThisContext()(others, pathToFileURL(file).href);

/** Returns the code cache of everything that has run so far. Used by the build. */
exports.compiled = () => script.createCachedData();
