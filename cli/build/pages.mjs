// Builds the viewer's pages and the scripts of its web workers.
//
// Each page is one HTML file with its style and script inside, but without data. The worker that
// runs simulations is split into a core script and one script per pack of the catalogue, so that a
// page loads only the system that it shows.

import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { transform } from 'esbuild';
import { build, normalizePath } from 'vite';
import { dist, LAB_FILE, root } from './records.cjs';
import { rewrite } from './rewrite.mjs';

/**
 * @typedef {import('vite').Plugin} Plugin
 * @typedef {import('vite').Rolldown.OutputChunk} Chunk
 * @typedef {import('vite').Rolldown.OutputOptions} OutputOptions
 * @typedef {{ name: string, file: string }} Pack
 */

// Force a production build, because tests also run this script and write to dist/.
process.env.NODE_ENV = 'production';
const folder = path.join(root, 'tools/viewer');

/** The folder that the current build writes to. */
let out = '';
/**
 * The files that the current build has read.
 * @type {string[]}
 */
let inputs;

/**
 * Imports a source file from the compiled library.
 * @type {(file: string) => Promise<any>}
 */
function importBuilt(file) {
  inputs.push(file);
  return import(pathToFileURL(path.join(dist, file.replace(/\.ts$/, '.js'))).href);
}

/** @type {(name: string) => string} */
function read(name) {
  inputs.push(path.join(folder, name));
  return fs.readFileSync(path.join(folder, name), 'utf8');
}

/**
 * Bundles entry points for a browser, and returns the chunks.
 * @type {(input: string | Record<string, string>, output: OutputOptions) => Promise<Chunk[]>}
 */
async function bundle(input, output) {
  const result = await build({
    root: folder,
    configFile: false,
    // Vite would not find this file by itself if the clone's path has brackets or a #.
    tsconfig: 'tsconfig.json',
    logLevel: 'error',
    // Accept the same imports as the command does.
    resolve: { tsconfigPaths: true },
    oxc: { typescript: { onlyRemoveTypeImports: false } },
    build: {
      write: false,
      target: 'es2022',
      modulePreload: false,
      rolldownOptions: {
        input,
        output,
        // Vite passes this to its helper for dynamic imports, which does not use it here.
        transform: { define: { 'import.meta': '{}' } },
        // A chunk then need not export its constants, which makes every download smaller.
        optimization: { inlineConst: { mode: 'all', pass: 3 } },
        preserveEntrySignatures: 'allow-extension',
        onLog(_level, log, handler) {
          if (/externalized for browser/.test(log.message)) throw new Error(log.message);
          handler('error', log);
        },
      },
    },
    plugins: [listInputs, rejectNodeImports],
  });
  return [result]
    .flat()
    .flatMap((one) => ('output' in one ? /** @type {Chunk[]} */ (one.output) : []));
}

/**
 * Bundles one entry point into a single script.
 * @type {(entry: string, format: 'es' | 'iife') => Promise<string>}
 */
async function bundleOne(entry, format) {
  const [chunk, ...others] = await bundle(path.join(folder, entry), {
    format,
    codeSplitting: false,
  });
  if (others.length > 0) throw new Error(`${entry} produced more than one file`);
  return chunk.code;
}

/** @type {Plugin} */
const listInputs = {
  name: 'list-inputs',
  buildEnd() {
    inputs.push(...[...this.getModuleIds()].filter((id) => path.isAbsolute(id)));
  },
};

/** @type {Plugin} */
const rejectNodeImports = {
  name: 'reject-node-imports',
  enforce: 'pre',
  resolveId: {
    filter: { id: /^node:/ },
    handler(source, importer) {
      throw new Error(`${importer}: a browser cannot load ${source}`);
    },
  },
};

/** @type {(name: string, content: string) => void} */
function write(name, content) {
  const file = path.join(out, 'tools/viewer', name);
  fs.mkdirSync(path.dirname(file), { recursive: true });
  fs.writeFileSync(file, content);
}

/** @type {(text: string) => string} */
const hashOf = (text) => `'sha256-${createHash('sha256').update(text).digest('base64')}'`;

/**
 * Returns a page's CSS. Only the page without a simulator shows histories and the checker.
 * @type {(page: string) => Promise<string>}
 */
async function styleOf(page) {
  const { TOKENS } = await importBuilt('framework/report/page/tokens.ts');
  const { SITE_BAR_STYLE } = await importBuilt('framework/report/page/site-links.ts');
  const hasChecker = page === 'page';
  const sheets = [
    'page',
    'parts/playback-bar',
    'parts/code-pane',
    'run/source',
    'parts/operations',
    'live/live',
    ...(hasChecker ? ['history/history', 'live/check'] : []),
    'cluster/cluster',
    'play/play',
  ];
  const rules = sheets.map((name) => read(`${name}.css`));
  const { code: style } = await transform(TOKENS + SITE_BAR_STYLE + rules.join(''), {
    loader: 'css',
    minify: true,
  });
  return style;
}

/** @type {(name: string, codes: string[]) => Promise<void>} */
async function writePage(name, codes) {
  const html = read('page.html');
  const { scriptId, TIMELINE_SCRIPT } = await importBuilt(
    'framework/report/page/playground-config.ts',
  );
  const style = await styleOf(name);
  // The scripts are inlined, so they must not contain a closing tag.
  const scripts = codes.map((code) => code.replaceAll('</script', String.raw`<\/script`));
  const [script, later] = scripts;
  const timeline = later ? `<script id="${scriptId(TIMELINE_SCRIPT)}">${later}</script>` : '';
  const policy = [
    `default-src 'none'`,
    `script-src ${scripts.map(hashOf).join(' ')}`,
    `style-src ${hashOf(style)}`,
    `img-src data:`,
    // Workers are created from source code that the page holds.
    `worker-src blob:`,
    `base-uri 'none'`,
    `form-action 'none'`,
  ].join('; ');
  const parts = { policy, style, script, timeline };
  const page = Object.entries(parts).reduce(
    (text, [part, content]) => rewrite('page.html', text, `<!--build:${part}-->`, content),
    html,
  );
  write(`${name}.html`, page);
}

/**
 * A CommonJS loader for chunks. Browsers load no module from a page on disk, so the worker is a
 * classic script: the core script followed by one system's script. The page's timeline is one too.
 */
const FACTORIES = '(globalThis.faultlabChunks ??= {})';
const LOADER = `const factories = ${FACTORIES}, modules = {};
function load(name) {
  if (!(name in modules)) {
    const module = (modules[name] = { exports: {} });
    factories[name](load, module, module.exports);
  }
  return modules[name].exports;
}
`;

/**
 * Returns the code that registers a chunk with the {@link LOADER}.
 * @type {(chunk: Chunk) => string}
 */
const defineChunk = ({ fileName, code }) =>
  `${FACTORIES}['./${fileName}'] = (require, module, exports) => {'use strict';${code}\n};\n`;

/** Returns the main script of the page that runs simulations, and the script of its timeline. */
async function bundleLivePage() {
  const names = { entryFileNames: '[name].js', chunkFileNames: '[name].js' };
  /** @type {OutputOptions} */
  const output = { format: 'cjs', dynamicImportInCjs: false, ...names };
  const chunks = await bundle(path.join(folder, 'live-main.ts'), output);
  /** @type {(isLater: boolean) => string} */
  const codeOf = (isLater) =>
    chunks
      .filter(({ isDynamicEntry }) => isDynamicEntry === isLater)
      .map(defineChunk)
      .join('');
  return [`${LOADER}${codeOf(false)}load('./live-main.js');\n`, codeOf(true)];
}

/**
 * Returns the name of the export through which the module `pack.file` provides `pack`.
 * @type {(pack: Pack) => Promise<string>}
 */
async function exportOf(pack) {
  const exported = pack.file === undefined ? {} : await importBuilt(pack.file);
  const name = Object.keys(exported).find((key) => exported[key] === pack);
  if (name !== undefined) return name;
  throw new Error(`pack ${pack.name}: "file" must name the file that exports it, got ${pack.file}`);
}

/**
 * Returns the chunk of an entry point, and all chunks that it imports.
 * @type {(chunks: Chunk[], entry: string) => Chunk[]}
 */
function chunksOf(chunks, entry) {
  /** @type {(files: string[]) => Chunk[]} */
  const named = (files) => files.flatMap((file) => chunks.filter((one) => one.fileName === file));
  const found = new Set(named([`${entry}.js`]));
  for (const { imports } of found) for (const chunk of named(imports)) found.add(chunk);
  return [...found];
}

/**
 * The division of the workers' code into scripts. Files are named by their paths from the root.
 * @typedef {object} Layout
 * @property {string} core the name of the core script
 * @property {{ name: string, file: string, exportName: string }[]} packs
 * @property {string[]} common the modules of the core script
 */

/** The file of dist/ with the {@link Layout} of the last build, and the modules of its page. */
const LAYOUT = '.playground-layout.json';

/** @type {OutputOptions} */
const WORKER_OUTPUT = {
  format: 'cjs',
  entryFileNames: '[name].js',
  chunkFileNames: 'shared-[hash].js',
  generatedCode: { symbols: false },
};

/**
 * Names a module in the same way in a copy of the clone, also if its packages are behind a link.
 * @type {(id: string) => string}
 */
const fromRoot = (id) =>
  (path.isAbsolute(id) ? normalizePath(path.relative(root, id)) : id).replace(
    /^.*?(?=node_modules\/)/,
    '',
  );

/** @type {(layout: Omit<Layout, 'common'>) => Record<string, string>} */
const entriesOf = ({ core, packs }) =>
  Object.fromEntries([
    [core, path.join(folder, 'live', 'worker.ts')],
    ...packs.map(({ name, file }) => [name, path.join(root, file)]),
  ]);

/**
 * Writes the list of systems, and chooses the modules of the core script: the worker, the code that
 * nearly every system needs, and the checker's algorithms that many systems need. They become one
 * chunk, which is smaller than many chunks that import from each other.
 * @type {() => Promise<Layout>}
 */
async function layOutWorkers() {
  const { isPlayable } = await importBuilt('framework/loader/live/playground-spec.ts');
  /** @type {Pack[]} */
  const playable = (await importBuilt('scenarios/catalogue.ts')).packs.filter(isPlayable);
  const { CORE_SCRIPT: core, systemEntry } = await importBuilt(
    'framework/report/page/playground-config.ts',
  );
  write('systems.json', JSON.stringify(playable.map(systemEntry)));
  const exportNames = await Promise.all(playable.map(exportOf));
  const packs = playable.map(({ name, file }, i) => ({ name, file, exportName: exportNames[i] }));
  const draft = await bundle(entriesOf({ core, packs }), { ...WORKER_OUTPUT, minify: false });
  const needed = packs.map(({ name }) => chunksOf(draft, name));
  /** @type {(chunk: Chunk) => number} */
  const shareOf = (chunk) =>
    needed.filter((chunks) => chunks.includes(chunk)).length / packs.length;
  /** @type {(chunk: Chunk) => boolean} */
  const isChecker = ({ moduleIds }) => moduleIds.every((id) => id.includes('porcupine-ts'));
  /** @type {(chunk: Chunk) => boolean} */
  const isCommon = (chunk) => shareOf(chunk) > (isChecker(chunk) ? 1 / 3 : 0.9);
  const chunks = [...chunksOf(draft, core), ...draft.filter(isCommon)];
  return { core, packs, common: chunks.flatMap(({ moduleIds }) => moduleIds).map(fromRoot) };
}

/**
 * Writes each chunk of the workers once, although many scripts contain it, and a table of the
 * chunks that each script consists of.
 * @type {(layout: Layout) => Promise<void>}
 */
async function writeWorkerScripts({ core, packs, common }) {
  const modules = new Set(common);
  const groups = [
    { name: 'common', test: (/** @type {string} */ id) => modules.has(fromRoot(id)) },
  ];
  const codeSplitting = { groups, includeDependenciesRecursively: false };
  const chunks = await bundle(entriesOf({ core, packs }), { ...WORKER_OUTPUT, codeSplitting });
  for (const chunk of chunks) write(`chunks/${chunk.fileName}`, defineChunk(chunk));
  /** @type {(entry: string) => string[]} */
  const filesOf = (entry) => chunksOf(chunks, entry).map(({ fileName }) => fileName);
  const ofCore = filesOf(core);
  /** @type {Record<string, { chunks: string[], start: string }>} */
  const scripts = { [core]: { chunks: ofCore, start: LOADER } };
  for (const { name, exportName } of packs) {
    const own = filesOf(name).filter((file) => !ofCore.includes(file));
    const start = `load('./${core}.js').serve(load('./${name}.js').${exportName});\n`;
    scripts[name] = { chunks: own, start };
  }
  write('scripts.json', JSON.stringify(scripts));
}

/**
 * Keeps the page and the layout of the last build, if an edit has changed only files of the labs
 * that are neither in that page nor in the core script.
 * @type {(edit: import('./build.mjs').Edit) => Layout | undefined}
 */
function reuseLayout({ before, changed }) {
  /** @type {Layout & { ofPage: string[] }} */
  const layout = JSON.parse(fs.readFileSync(path.join(dist, LAYOUT), 'utf8'));
  const shared = new Set([...layout.common, ...layout.ofPage]);
  if (changed.some((file) => !LAB_FILE.test(file) || shared.has(file))) return undefined;
  for (const file of [LAYOUT, 'tools/viewer/systems.json', 'tools/viewer/live-page.html'])
    fs.cpSync(path.join(dist, file), path.join(out, file));
  inputs.push(...before.inputs.map(([file]) => file));
  return layout;
}

/** @typedef {import('./build.mjs').Edit | undefined} MaybeEdit */

/**
 * Returns a function that builds below the folder in its argument, and returns its inputs.
 * @param {(edit: MaybeEdit) => Promise<void>} writeFiles
 * @returns {(target: string, edit?: MaybeEdit) => Promise<string[]>}
 */
const builder = (writeFiles) => async (target, edit) => {
  out = target;
  inputs = ['node_modules/vite'];
  await writeFiles(edit);
  return inputs;
};

/** Builds the page that shows a recorded run or a history. It contains no lab or system. */
export const buildViewer = builder(async () => {
  await writePage('page', [await bundleOne('main.ts', 'es')]);
  write('checker.js', await bundleOne('live/check-worker.ts', 'iife'));
});

/** Builds the page that runs simulations, and the scripts of its workers. */
export const buildPlayground = builder(async (edit) => {
  const last = edit && reuseLayout(edit);
  if (last !== undefined) return await writeWorkerScripts(last);
  await writePage('live-page', await bundleLivePage());
  const ofPage = inputs.map(fromRoot);
  const layout = await layOutWorkers();
  fs.writeFileSync(path.join(out, LAYOUT), JSON.stringify({ ...layout, ofPage }));
  await writeWorkerScripts(layout);
});
