// Builds the command: one script with all that it loads, and what V8 makes of it. Hundreds of files
// would take several times as long to start, and each worker starts them again. The folders of the
// library are left as they were compiled: who imports `faultlab/raft` gets the files that its types
// describe.
//
//   node cli/node-build.mjs OUT    writes OUT/cli/

import { copyFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { build } from 'esbuild';

const root = path.resolve(import.meta.dirname, '..');
const [out = ''] = process.argv.slice(2);
const folder = path.resolve(out, 'cli');

/** What is started on its own, in a process or a thread: a file each, which loads the script. */
const parts = {
  main: 'cli/start.ts',
  // For tests that carry out many commands in one process.
  program: 'cli/main.ts',
  'node-on-demand': 'scenarios/node-on-demand.ts',
  'node-worker': 'harness/workers/node-worker.ts',
  'node-alone': 'harness/workers/node-alone.ts',
};

const getters = Object.entries(parts).map(
  ([name, file]) => `get '${name}'() { return require('./${file}'); }`,
);

/** Zod brings its messages in fifty languages, a quarter of the script. */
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
  // A script that V8 has kept compiled cannot import.
  supported: { 'dynamic-import': false },
  platform: 'node',
  target: 'node20.19',
  // It comes with a program.
  external: ['esbuild'],
  plugins: [oneLanguage],
  // Without comments it is half as long. Names stay, and with them the stacks that users send.
  minifyWhitespace: true,
  lineLimit: 200,
  sourcemap: true,
  sourcesContent: false,
  logLevel: 'warning',
});
writeFileSync(path.join(folder, 'package.json'), '{ "type": "commonjs" }\n');
copyFileSync(path.join(root, 'cli', 'node-load.cjs'), path.join(folder, 'load.js'));
for (const name of Object.keys(parts)) {
  const head = name === 'main' ? '#!/usr/bin/env node\n' : '';
  const text = `${head}module.exports = require('./load.js').parts['${name}'];\n`;
  writeFileSync(path.join(folder, `${name}.js`), text);
}

// What has run by now is kept compiled: nearly all that the command and its workers begin with.
const { parts: loaded, compiled } = createRequire(import.meta.url)(path.join(folder, 'load.js'));
void loaded.program;
await loaded['node-on-demand'].catalogueFor();
writeFileSync(path.join(folder, 'script.js.compiled'), compiled());
