'use strict';
// Loads the bundled command (see command.mjs). Compiling the bundle would take half of the
// startup time, so the build caches the compiled code.

const { readFileSync } = require('node:fs');
const path = require('node:path');
const { fileURLToPath, pathToFileURL } = require('node:url');
const { Script } = require('node:vm');

/** @typedef {{ script: Script, members: Record<string, any> }} LoadedScript */

/** @type {Map<string, LoadedScript>} */
const loaded = new Map();

/**
 * Returns the name of a script's code cache for the running Node.js. V8's own check accepts the
 * cache of another patch release, which can crash the process.
 * @type {(script: string) => string}
 */
const codeCacheOf = (script) =>
  `${script}.${process.version}-${process.platform}-${process.arch}.compiled`;

/** @type {(file: string) => Buffer | undefined} */
function readCodeCache(file) {
  try {
    return readFileSync(codeCacheOf(file));
  } catch {
    return undefined;
  }
}

/**
 * Loads what is not in the bundle: external packages, and files given by URL.
 * @type {(name: string) => unknown}
 */
const others = (name) => require(name.startsWith('file:') ? fileURLToPath(name) : name);

/** @type {(file: string) => unknown} */
const coreModule = (file) => load('core.js').members[file];

/**
 * Compiles a script once. Each of its members is evaluated on first access.
 * @type {(name: 'core.js' | 'script.js') => LoadedScript}
 */
function load(name) {
  const known = loaded.get(name);
  if (known !== undefined) return known;
  const file = path.join(__dirname, name);
  // The script has only ASCII, so it needs no decoding.
  const script = new Script(readFileSync(file, 'latin1'), {
    // The file name is stored in the code cache, so it must not depend on the install location.
    filename: `file:///faultlab/dist/cli/${name}`,
    cachedData: readCodeCache(file),
  });
  const members = script.runInThisContext()(others, pathToFileURL(file).href, coreModule);
  loaded.set(name, { script, members });
  return { script, members };
}

module.exports = { load, codeCacheOf };
