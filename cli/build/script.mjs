// Bundles modules into a script for load.cjs.

import { readFileSync, writeFileSync } from 'node:fs';
import { build } from 'esbuild';
import { root } from './records.cjs';

/** @satisfies {import('esbuild').BuildOptions} */
const OPTIONS = {
  absWorkingDir: root,
  bundle: true,
  format: 'cjs',
  banner: { js: `(function (require, __url, __core) { 'use strict'; const module = {};` },
  footer: { js: 'return module.exports; })' },
  define: { 'import.meta.url': '__url' },
  // A script that is loaded from V8's code cache cannot use dynamic import.
  supported: { 'dynamic-import': false },
  platform: 'node',
  target: 'node26',
  // esbuild cannot be bundled, because it includes a native executable.
  external: ['esbuild'],
  // The package's main file is UMD, whose calls of `require` esbuild cannot follow.
  alias: { 'jsonc-parser': 'jsonc-parser/lib/esm/main.js' },
  // This halves the script's size. Identifiers are kept, so that stack traces stay readable.
  minifyWhitespace: true,
  lineLimit: 200,
  // Reports use the map to name Faultlab's source files in stack traces.
  sourcemap: 'external',
  sourcesContent: false,
  metafile: true,
  logLevel: 'silent',
};

/**
 * Follows the imports of some files without running them, and returns every source that it finds.
 * @param {string[]} files paths from the root
 * @returns {Promise<import('esbuild').Metafile['inputs']>}
 */
export async function importGraph(files) {
  const contents = files.map((file) => `import './${file}';`).join('');
  const { metafile } = await build({
    absWorkingDir: root,
    stdin: { contents, resolveDir: root },
    bundle: true,
    format: 'esm',
    platform: 'node',
    packages: 'external',
    write: false,
    metafile: true,
    logLevel: 'silent',
  });
  const { '<stdin>': _, ...inputs } = metafile.inputs;
  return inputs;
}

/**
 * Writes a script and its source map, and returns the files that it has read.
 * @param {string} outfile
 * @param {Record<string, string>} members the expression of each of the script's exports, which is
 *   evaluated on access
 * @param {import('esbuild').Plugin[]} plugins
 * @returns {Promise<string[]>}
 */
export async function writeScript(outfile, members, plugins = []) {
  const getters = Object.entries(members).map(
    ([name, value]) => `get '${name}'() { return ${value}; }`,
  );
  const stdin = { contents: `module.exports = { ${getters.join(', ')} };`, resolveDir: root };
  const { metafile } = await build({ ...OPTIONS, stdin, outfile, plugins });
  // esbuild escapes other characters than ASCII, except in regular expressions. A single one would
  // double the script's memory in each thread, and make it five times as slow to read.
  const escaped = (/** @type {string} */ unit) =>
    `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  writeFileSync(outfile, readFileSync(outfile, 'utf8').replaceAll(/[\u0080-\uffff]/g, escaped));
  return Object.keys(metafile.inputs).filter((file) => file !== '<stdin>');
}
