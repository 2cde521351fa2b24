// Bundles modules into a script for load.cjs.

import { readFileSync, writeFileSync } from 'node:fs';
import { build } from 'esbuild';
import { root } from './records.cjs';

const OPTIONS = {
  absWorkingDir: root,
  bundle: true,
  format: 'cjs',
  banner: { js: `(function (require, __url, __core) { const module = {};` },
  footer: { js: 'return module.exports; })' },
  define: { 'import.meta.url': '__url' },
  // A script that is loaded from V8's code cache cannot use dynamic import.
  supported: { 'dynamic-import': false },
  platform: 'node',
  target: 'node20.19',
  // esbuild cannot be bundled, because it includes a native executable.
  external: ['esbuild'],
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
 * Writes a script and its source map, and returns the files that it has read.
 * @param {string} outfile
 * @param {[name: string, expression: string][]} members the script's exports, each of which is
 *   evaluated on access
 * @param {import('esbuild').Plugin[]} plugins
 * @returns {Promise<string[]>}
 */
export async function writeScript(outfile, members, plugins = []) {
  const getters = members.map(([name, value]) => `get '${name}'() { return ${value}; }`);
  const stdin = { contents: `module.exports = { ${getters.join(', ')} };`, resolveDir: root };
  const { metafile } = await build({ ...OPTIONS, stdin, outfile, plugins });
  // esbuild escapes other characters than ASCII, except in regular expressions. A single one would
  // double the script's memory in each thread, and make it five times as slow to read.
  const escaped = (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  writeFileSync(outfile, readFileSync(outfile, 'utf8').replaceAll(/[\u0080-\uffff]/g, escaped));
  return Object.keys(metafile.inputs).filter((file) => file !== '<stdin>');
}
