// Bundles the command into one script and saves V8's code cache for it. Loading hundreds of files
// would take several times as long, in the main thread and again in each worker. The library
// folders stay unbundled, so that `faultlab/raft` and the others match their type declarations.
//
//   node cli/node-build.mjs OUT    writes OUT/cli/

import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { build } from 'esbuild';

const root = path.resolve(import.meta.dirname, '..');
const [out = ''] = process.argv.slice(2);
const folder = path.resolve(out, 'cli');

/** The entry points for processes and threads. Each becomes a small file that loads the bundle. */
const parts = {
  main: 'cli/start.ts',
  // The next three are used by tests, which run many commands in one process.
  program: 'cli/main.ts',
  'loaded-packs': 'scenarios/loaded-packs.ts',
  inputs: 'framework/nodejs/load/inputs.ts',
  'node-on-demand': 'scenarios/node-on-demand.ts',
  'play-worker': 'cli/serve/play-worker.ts',
  'grade-process': 'cli/commands/grade/class/grade-process.ts',
  'node-worker': 'framework/harness/workers/node-worker.ts',
  'node-alone': 'framework/harness/workers/node-alone.ts',
};

const getters = Object.entries(parts).map(
  ([name, file]) => `get '${name}'() { return require('./${file}'); }`,
);

/** Removes Zod's messages in fifty other languages, which would be a quarter of the script. */
const oneLanguage = {
  name: 'one-language',
  setup({ onLoad }) {
    onLoad({ filter: /zod[\\/]v4[\\/]locales[\\/]index\.js$/ }, () => ({
      contents: `export { default as en } from './en.js';`,
    }));
  },
};

await build({
  stdin: { contents: `module.exports = { ${getters.join(', ')} };`, resolveDir: root },
  absWorkingDir: root,
  outfile: path.join(folder, 'script.js'),
  bundle: true,
  format: 'cjs',
  banner: { js: `(function (require, __url) { const module = {};` },
  footer: { js: 'return module.exports; })' },
  define: { 'import.meta.url': '__url' },
  // A script that is loaded from V8's code cache cannot use dynamic import.
  supported: { 'dynamic-import': false },
  platform: 'node',
  target: 'node20.19',
  // esbuild cannot be bundled, because it includes a native executable.
  external: ['esbuild'],
  plugins: [oneLanguage],
  // This halves the script's size. Identifiers are kept, so that stack traces stay readable.
  minifyWhitespace: true,
  lineLimit: 200,
  // Reports use the map to name Faultlab's source files in stack traces.
  sourcemap: 'external',
  sourcesContent: false,
  logLevel: 'warning',
});
// esbuild escapes other characters than ASCII, except in regular expressions. A single one would
// double the script's memory in each thread, and make it five times as slow to read.
const script = path.join(folder, 'script.js');
const escaped = (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
writeFileSync(script, readFileSync(script, 'utf8').replaceAll(/[\u0080-\uffff]/g, escaped));
writeFileSync(path.join(folder, 'package.json'), '{ "type": "commonjs" }\n');
copyFileSync(path.join(root, 'cli', 'node-load.cjs'), path.join(folder, 'load.js'));
for (const name of Object.keys(parts)) {
  const head = name === 'main' ? '#!/usr/bin/env node\n' : '';
  const text = `${head}module.exports = require('./load.js').parts['${name}'];\n`;
  writeFileSync(path.join(folder, `${name}.js`), text);
}

// Run the startup code once, so that V8's code cache includes its lazily compiled functions.
const { parts: loaded, compiled } = createRequire(import.meta.url)(path.join(folder, 'load.js'));
void loaded.program;
await loaded['node-on-demand'].catalogueFor({ scenario: '', overrides: {} });
writeFileSync(path.join(folder, 'script.js.compiled'), compiled());
