'use strict';
// Loads the bundled command (see command.mjs). Compiling the bundle would take half of the
// startup time, so the build caches the compiled code. A different V8 version rejects that cache
// and compiles the script again.

const { readFileSync } = require('node:fs');
const path = require('node:path');
const { fileURLToPath, pathToFileURL } = require('node:url');
const { Script } = require('node:vm');

/** @typedef {{ script: Script, members: Record<string, unknown> }} LoadedScript */

/** @type {Map<string, LoadedScript>} */
const loaded = new Map();

/** @type {(file: string) => Buffer | undefined} */
function readCodeCache(file) {
  try {
    return readFileSync(`${file}.compiled`);
  } catch {
    return undefined;
  }
}

/** Loads what is not in the bundle: external packages, and files given by URL. */
const others = (name) => require(name.startsWith('file:') ? fileURLToPath(name) : name);

/** @type {(file: string) => unknown} */
const coreModule = (file) => load('core.js').members[file];

/**
 * Compiles a script once. Each of its members is evaluated on first access.
 * @type {(name: 'core.js' | 'script.js') => LoadedScript}
 */
function load(name) {
  if (!loaded.has(name)) {
    const file = path.join(__dirname, name);
    // The script has only ASCII, so it needs no decoding.
    const script = new Script(readFileSync(file, 'latin1'), {
      // The file name is stored in the code cache, so it must not depend on the install location.
      filename: `file:///faultlab/dist/cli/${name}`,
      cachedData: readCodeCache(file),
    });
    const members = script.runInThisContext()(others, pathToFileURL(file).href, coreModule);
    loaded.set(name, { script, members });
  }
  return loaded.get(name);
}

module.exports = { load };
