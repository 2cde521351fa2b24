// Bundles the command into two scripts, and saves V8's code cache for them. Loading hundreds of
// files would take several times as long, in the main thread and again in each worker.
//
// core.js has the simulator and the labs, which import no other folder. script.js has the rest,
// which is over ten times as large, and is reused after an edit of the core.

import * as fs from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { commandFolder, readRecord, root } from './records.cjs';
import { writeScript } from './script.mjs';

/** @typedef {Record<string, string[]>} CoreExports the exported names of each file in core.js */

const CORE_FOLDERS = '(sim|raft|kvsrv|mapreduce|shardkv)';
const CORE_FILE = new RegExp(String.raw`^${CORE_FOLDERS}(?!.*/testing/)/.*(?<!\.d)\.ts$`);

/** The file with the {@link CoreExports} for which script.js was built. */
const CORE_EXPORTS = '.core-exports.json';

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
    .flatMap((file) => [...fs.readFileSync(path.join(root, file), 'utf8').matchAll(imported)])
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

/**
 * Replaces each file of the core with a module that takes its exports from core.js. Unlike with an
 * external module, esbuild still rejects the import of a missing name.
 * @type {(exported: CoreExports) => import('esbuild').Plugin}
 */
const fromCore = (exported) => ({
  name: 'from-core',
  setup({ onLoad }) {
    onLoad({ filter: new RegExp(String.raw`[\\/]${CORE_FOLDERS}[\\/]`) }, (loaded) => {
      const file = path.relative(root, loaded.path).replaceAll(path.sep, '/');
      if (!(file in exported)) return undefined;
      return { contents: `export const { ${exported[file].join(', ')} } = __core('${file}');` };
    });
  },
});

/**
 * Writes the command to `out/cli/`, and returns the files on which it depends.
 * @param {string} out
 * @param {string[]} sources
 * @param {string[] | undefined} edited if set, the only inputs that changed since the last build
 * @returns {Promise<string[]>}
 */
export async function buildCommand(out, sources, edited) {
  const folder = path.join(out, 'cli');
  writeEntryPoints(folder);
  const { load } = createRequire(import.meta.url)(path.join(folder, 'load.js'));
  const saveCodeCache = (name) =>
    fs.writeFileSync(path.join(folder, `${name}.compiled`), load(name).script.createCachedData());

  const files = sources.filter((file) => CORE_FILE.test(file));
  const modules = files.map((file) => [file, `require('./${file}')`]);
  const read = await writeScript(path.join(folder, 'core.js'), modules);
  const exported = exportsOf(load('core.js').members);
  saveCodeCache('core.js');
  if (edited?.every((file) => file in exported) && reuseScript(folder, exported))
    return [...read, ...readRecord('command').inputs.map(([file]) => file)];

  const members = Object.entries(parts).map(([name, file]) => [name, `require('./${file}')`]);
  members.push(['shared-modules', sharedModules(sources)]);
  const plugins = [oneLanguage, fromCore(exported)];
  read.push(...(await writeScript(path.join(folder, 'script.js'), members, plugins)));
  fs.writeFileSync(path.join(folder, CORE_EXPORTS), JSON.stringify(exported));
  await runStartup(load('script.js').members);
  saveCodeCache('script.js');
  return ['node_modules/esbuild', ...read];
}

/** @type {(folder: string) => void} */
function writeEntryPoints(folder) {
  fs.mkdirSync(folder, { recursive: true });
  fs.writeFileSync(path.join(folder, 'package.json'), '{ "type": "commonjs" }\n');
  fs.copyFileSync(path.join(import.meta.dirname, 'load.cjs'), path.join(folder, 'load.js'));
  for (const name of [...Object.keys(parts), 'shared-modules']) {
    const head = name === 'main' ? '#!/usr/bin/env node\n' : '';
    const member = `require('./load.js').load('script.js').members['${name}']`;
    fs.writeFileSync(path.join(folder, `${name}.js`), `${head}module.exports = ${member};\n`);
  }
  fs.chmodSync(path.join(folder, 'main.js'), 0o755);
}

/**
 * Evaluates the modules of the core.
 * @type {(modules: Record<string, object>) => CoreExports}
 */
function exportsOf(modules) {
  try {
    const entries = Object.entries(modules);
    return Object.fromEntries(entries.map(([file, module]) => [file, Object.keys(module)]));
  } catch (error) {
    // In a script, each module is a function that is named after its file.
    const file = /at (\S+\.ts) \(/.exec(error?.stack)?.[1] ?? 'a module';
    throw new Error(`${file} throws when it is loaded: ${String(error)}`, { cause: error });
  }
}

/**
 * Copies script.js from the last build. Returns false instead if the core has lost an export.
 * @type {(folder: string, exported: CoreExports) => boolean}
 */
function reuseScript(folder, exported) {
  const last = (name) => path.join(commandFolder(readRecord('command').id), name);
  const files = [CORE_EXPORTS, 'script.js', 'script.js.map', 'script.js.compiled'];
  if (!files.every((name) => fs.existsSync(last(name)))) return false;
  const needed = Object.entries(JSON.parse(fs.readFileSync(last(CORE_EXPORTS), 'utf8')));
  if (!needed.every(([file, names]) => names.every((name) => exported[file].includes(name))))
    return false;
  for (const name of files) fs.copyFileSync(last(name), path.join(folder, name));
  return true;
}

/**
 * Runs the startup code once, so that V8's code cache includes its lazily compiled functions.
 * @type {(members: Record<string, any>) => Promise<void>}
 */
async function runStartup(members) {
  try {
    void members.program;
    await members['node-on-demand'].catalogueFor({ scenario: '', overrides: {} });
  } catch {
    // A command that loads the broken module reports the error, with its place in the sources.
  }
}
