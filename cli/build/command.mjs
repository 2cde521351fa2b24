// Bundles the command into one script and saves V8's code cache for it. Loading hundreds of files
// would take several times as long, in the main thread and again in each worker.

import { chmodSync, copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { build } from 'esbuild';
import { root } from './records.cjs';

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

/**
 * Returns the code of a table with the modules that the labs, the systems and their scenarios
 * import. A replay that loads a pack from its sources uses these, and so gets no second simulator.
 * @type {(sources: string[]) => string}
 */
function sharedModules(sources) {
  const imported =
    /^(?:import|export) (?!type)[^']*'(?:\.\.\/)+((?:sim|porcupine-ts|framework)\/.*)';$/gm;
  const names = sources
    .filter((file) => /^(scenarios|systems)\/.+\//.test(file) && !/\/(testing\/|node-)/.test(file))
    .flatMap((file) => [...readFileSync(path.join(root, file), 'utf8').matchAll(imported)])
    .map(([, name]) => name);
  const rows = [...new Set(names)].map((name) => `'${name}': () => require('./${name}')`);
  return `{ zod: () => import('zod'), ${rows.join(', ')} }`;
}

/** Removes Zod's messages in fifty other languages, which would be a quarter of the script. */
const oneLanguage = {
  name: 'one-language',
  setup({ onLoad }) {
    onLoad({ filter: /zod[\\/]v4[\\/]locales[\\/]index\.js$/ }, () => ({
      contents: `export { default as en } from './en.js';`,
    }));
  },
};

const OPTIONS = {
  absWorkingDir: root,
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
  metafile: true,
  logLevel: 'silent',
};

/**
 * Writes the command to `out/cli/`, and returns those of the project's sources that it has read.
 * @type {(out: string, sources: string[]) => Promise<string[]>}
 */
export async function buildCommand(out, sources) {
  const folder = path.join(out, 'cli');
  const script = path.join(folder, 'script.js');
  const members = [...getters, `get 'shared-modules'() { return ${sharedModules(sources)}; }`];
  const stdin = { contents: `module.exports = { ${members.join(', ')} };`, resolveDir: root };
  const { metafile } = await build({ ...OPTIONS, stdin, outfile: script });
  // esbuild escapes other characters than ASCII, except in regular expressions. A single one would
  // double the script's memory in each thread, and make it five times as slow to read.
  const escaped = (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  writeFileSync(script, readFileSync(script, 'utf8').replaceAll(/[\u0080-\uffff]/g, escaped));
  writeFileSync(path.join(folder, 'package.json'), '{ "type": "commonjs" }\n');
  copyFileSync(path.join(import.meta.dirname, 'load.cjs'), path.join(folder, 'load.js'));
  for (const name of [...Object.keys(parts), 'shared-modules']) {
    const head = name === 'main' ? '#!/usr/bin/env node\n' : '';
    const text = `${head}module.exports = require('./load.js').parts['${name}'];\n`;
    writeFileSync(path.join(folder, `${name}.js`), text);
  }
  chmodSync(path.join(folder, 'main.js'), 0o755);
  await saveCodeCache(folder);
  const read = Object.keys(metafile.inputs).filter((file) => file !== '<stdin>');
  return ['node_modules/esbuild', ...read];
}

/**
 * Runs the startup code once, so that V8's code cache includes its lazily compiled functions.
 * @type {(folder: string) => Promise<void>}
 */
async function saveCodeCache(folder) {
  const { parts: loaded, compiled } = createRequire(import.meta.url)(path.join(folder, 'load.js'));
  try {
    void loaded.program;
    await loaded['node-on-demand'].catalogueFor({ scenario: '', overrides: {} });
  } catch {
    // A command that loads the broken module reports the error, with its place in the sources.
  }
  writeFileSync(path.join(folder, 'script.js.compiled'), compiled());
}
