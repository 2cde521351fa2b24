/** Builds the page as a static folder. It needs `dist/`, and `npm run install:ide`. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { build, transform, type BuildOptions } from 'esbuild';
import { componentsOf } from '../../framework/definitions/define/lab-component.ts';
import type { Pack } from '../../framework/pack/pack.ts';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { layersOf, OPTIONAL_LAB } from '../../scenarios/solution-exports.ts';
import { scenarioLayers, scenarioNamed } from '../../framework/pack/registry.ts';
import { packForExports } from '../../framework/loader/live/playground-spec.ts';
import { exportsBelow } from '../../framework/loader/user-code/node-source-folder.ts';
import { localPage, playgroundPage } from '../../framework/report/page/node-html-page.ts';
import { systemEntry } from '../../framework/report/page/playground-config.ts';
import { TOKENS } from '../../framework/report/page/tokens.ts';
import { labPacks } from '../../scenarios/labs.ts';
import {
  DATA_ID,
  EXERCISE,
  EXERCISE_FILE,
  EXERCISE_SCENARIO,
  EXERCISE_TESTS,
  type Assets,
  type PageData,
  type Files,
  type Unit,
} from './page-data.ts';
import { renderHandout, stepsOf, withoutCommands } from './handouts.ts';
import { packs, testsOf } from './packs.ts';
import { LIBRARIES } from './libraries.ts';

/** The content of each built file, by its path in the page's folder. */
type Output = Map<string, string | Uint8Array>;

/** The file of a project that exports each name. */
type Exports = ReadonlyMap<string, string>;

/** The line of the example that the first exercise breaks, and its replacement. */
const EXERCISE_BUG = [
  'number > (state.last[client] ?? 0)',
  'number !== state.last[client]',
] as const;

/** The name of the first exercise's scenario. */
const EXERCISE_SYSTEM = 'deposits';

/** Only workers may evaluate the student's code. The editor needs inline styles. */
const POLICY = [
  `default-src 'self'`,
  `style-src 'self' 'unsafe-inline'`,
  `img-src 'self' data:`,
  `base-uri 'none'`,
].join('; ');

const own = (file: string): string => packageFile(`tools/ide/${file}`);
const read = (file: string): string => fs.readFileSync(file, 'utf8');

/** Writes the page and all that it loads to the folder `course` in a site's folder. */
export async function writeIde(site: string): Promise<void> {
  if (!fs.existsSync(own('node_modules')))
    throw new Error('The page of the labs needs its libraries. Run "npm run install:ide".');
  const output: Output = new Map();
  const add = (name: string, content: string | Uint8Array): string => {
    const hashed = `assets/${name.replace('.', `-${hashOf(content)}.`)}`;
    output.set(hashed, content);
    return hashed;
  };
  // The site's playground is outside this folder, so the service worker could not serve it.
  const names = labPacks.map(({ name }) => name);
  const lessons = add(
    'lessons.html',
    playgroundPage('Lessons · Faultlab', names[0]!, undefined, names),
  );
  const { project, data } = await pageContent(lessons);
  const [[page], [grader, runner], [types]] = await Promise.all([
    bundle(output, ['ui/main.tsx'], { minify: true }),
    // Hints are chosen by the names of functions in a stack, so the simulator keeps its names.
    bundle(output, ['grader/grader.ts', 'runner/runner.ts']),
    bundle(output, ['types/types.ts'], { minify: true }),
  ]);
  const assets: Assets = {
    grader: grader!,
    runner: runner!,
    types: types!,
    bundler: add('esbuild.wasm', fs.readFileSync(own('node_modules/esbuild-wasm/esbuild.wasm'))),
    declarations: add('declarations.json', JSON.stringify(declarations())),
    project: add('project.json', JSON.stringify(project)),
    cluster: add('cluster.html', clusterPage()),
  };
  const sheets = ['../viewer/parts/code-pane.css', 'app/ui/ide.css'].map((one) => read(own(one)));
  const { code: style } = await transform(TOKENS + sheets.join(''), {
    loader: 'css',
    minify: true,
  });
  output.set('index.html', indexPage(page!, style, { ...data, assets }));
  const define = {
    FILES: JSON.stringify([...output.keys()]),
    BUILD: `"${hashOf(output.get('index.html')!)}"`,
  };
  const worker = await transform(read(own('app/service-worker.ts')), { loader: 'ts', define });
  output.set('service-worker.js', worker.code);
  const folder = path.join(site, 'course');
  fs.rmSync(path.join(folder, 'assets'), { recursive: true, force: true });
  fs.mkdirSync(path.join(folder, 'assets'), { recursive: true });
  for (const [name, content] of output) fs.writeFileSync(path.join(folder, name), content);
  const redirect = await transform(read(own('app/redirect-worker.ts')), { loader: 'ts' });
  fs.writeFileSync(path.join(site, 'course-redirect.js'), redirect.code);
}

function hashOf(content: string | Uint8Array): string {
  return createHash('sha256').update(content).digest('hex').slice(0, 10);
}

/** Adds the scripts of some entry points to the output, and returns the entries' paths in it. */
async function bundle(
  output: Output,
  entries: readonly string[],
  options: BuildOptions = {},
): Promise<string[]> {
  const { outputFiles } = await build({
    entryPoints: entries.map((entry) => own(`app/${entry}`)),
    outdir: own('assets'),
    entryNames: '[name]-[hash]',
    bundle: true,
    splitting: true,
    format: 'esm',
    target: 'es2023',
    minifySyntax: true,
    minifyWhitespace: true,
    ...options,
    write: false,
  });
  const names = outputFiles.map((file) => `assets/${path.basename(file.path)}`);
  for (const [i, { contents }] of outputFiles.entries()) output.set(names[i]!, contents);
  return entries.map((entry) =>
    names.find((name) => name.startsWith(`assets/${path.parse(entry).name}-`))!,
  );
}

/** Returns the files of a project from `init`, and the file that exports each name. */
async function newProject(template: string): Promise<{ files: Files; exports: Exports }> {
  using temporary = fs.mkdtempDisposableSync(path.join(tmpdir(), 'faultlab-ide-'));
  const folder = path.join(temporary.path, 'my-labs');
  execFileSync(process.execPath, [packageFile('cli/faultlab.js'), 'init', template, folder]);
  const names = fs
    .readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter(
      (name) => !name.startsWith('.faultlab') && fs.statSync(path.join(folder, name)).isFile(),
    )
    .toSorted();
  const files = Object.fromEntries(
    names.map((name) => [name.replaceAll(path.sep, '/'), read(path.join(folder, name))]),
  );
  const found = await exportsBelow(folder);
  return { files, exports: new Map(found.map(({ name, file }) => [name, path.basename(file)])) };
}

/** Returns the files of a project for the five labs, and the page's content. */
async function pageContent(lessons: string): Promise<{ project: Files; data: PageData }> {
  const [labs, tasks] = [await newProject('labs'), await newProject('tasks')];
  const exports = new Map([...labs.exports, ...tasks.exports]);
  const units = packs.flatMap((pack) => unitsOf(pack, exports));
  const sources = { ...labs.files, ...tasks.files };
  const skeletons = Object.fromEntries(
    units.flatMap(({ files }) => files.map((name) => [name, sources[name]!])),
  );
  const data = {
    units: [EXERCISE_UNIT, ...units],
    handouts: handoutsOf(labs.files, lessons),
    skeletons: { ...exerciseFiles(), ...skeletons },
  };
  return { project: labs.files, data };
}

const EXERCISE_UNIT: Unit = {
  id: EXERCISE,
  lab: undefined,
  title: 'First exercise',
  handout: EXERCISE,
  system: EXERCISE_SYSTEM,
  files: [EXERCISE_FILE, EXERCISE_SCENARIO],
  parts: [{ name: EXERCISE, title: 'First exercise', anchor: '', tests: EXERCISE_TESTS }],
  buildsOn: [],
  lowerFiles: [],
  layers: [],
};

function exerciseFiles(): Files {
  const correct = read(packageFile(`examples/${EXERCISE_FILE}`));
  if (!correct.includes(EXERCISE_BUG[0]))
    throw new Error(`${EXERCISE_FILE} has no "${EXERCISE_BUG[0]}"`);
  return {
    [EXERCISE_FILE]: correct.replace(...EXERCISE_BUG),
    [EXERCISE_SCENARIO]: read(packageFile(`examples/${EXERCISE_SCENARIO}`)),
  };
}

/** Returns a lab's unit. Each step of lab 0 is a unit of its own, with one file and one section. */
function unitsOf(pack: Pack, exports: Exports): Unit[] {
  const { lab, name: system, title, labParts = [], components = [] } = pack;
  const filesOf = (layers: readonly string[]): string[] => [
    ...new Set(layers.flatMap((layer) => exports.get(layer) ?? [])),
  ];
  const parts = labParts.map((part) => ({
    name: part.name,
    title: part.title,
    anchor: part.handout.split('#')[1] ?? '',
    tests: testsOf(part.name).map(({ name, scenario }) => {
      const { description, once } = scenarioNamed(packs, scenario)!;
      return { name, description, isUnsupported: once };
    }),
  }));
  const used = layersOf(packs, [String(lab)]);
  const lower = componentsOf(packs.filter((other) => other.lab! < lab!)).filter(({ layers }) =>
    layers.some((one) => used.includes(one)),
  );
  const unit = {
    id: String(lab),
    lab,
    title,
    system,
    handout: system,
    files: filesOf(components.flatMap(({ layers }) => layers)),
    parts,
    buildsOn: lower.map(({ name }) => name),
    lowerFiles: filesOf(lower.flatMap(({ layers }) => layers)),
    layers: [...components, ...lower].flatMap(({ layers }) => layers),
  };
  if (lab !== OPTIONAL_LAB) return [unit];
  return parts.map((part) => {
    const files = filesOf(scenarioLayers(packs, testsOf(part.name)[0]!.scenario));
    return { ...unit, id: part.name, handout: part.name, files, parts: [part] };
  });
}

function handoutsOf(project: Files, lessons: string): Record<string, string> {
  const sections = read(own('guide.md'));
  const texts = Object.entries(project)
    .filter(([file]) => file.startsWith('handouts/'))
    .flatMap(([file, markdown]): (readonly [string, string])[] => {
      const [name, text] = [path.parse(file).name, withoutCommands(markdown, sections, lessons)];
      return name === packs[0]!.name ? [...stepsOf(text)] : [[name, text]];
    })
    .concat([[EXERCISE, read(own(`${EXERCISE}.md`))]]);
  const names = texts.map(([name]) => name);
  return Object.fromEntries(texts.map(([name, text]) => [name, renderHandout(text, name, names)]));
}

/** Returns the declarations of the language and of Faultlab, by their path in the editor. */
function declarations(): Files {
  const files: Record<string, string> = {};
  const add = (name: string): void => {
    if (name in files) return;
    const [, top, ...rest] = name.split('/');
    const text = read(
      path.join(top === 'lib' ? own('node_modules/typescript/lib') : packageFile('dist'), ...rest),
    );
    files[name] = text;
    for (const [, lib] of text.matchAll(/^\/\/\/ <reference lib="(.+)"/gm))
      add(`/lib/lib.${lib}.d.ts`);
    for (const [, module] of text.matchAll(/(?:from |import\()['"](\.[^'"]*)\.[jt]s['"]/g))
      add(path.posix.join(name, '..', `${module}.d.ts`));
  };
  for (const name of LIBRARIES) add(`/lib/${name}`);
  for (const module of ['sim', 'raft', 'mapreduce', 'kvsrv', 'shardkv'])
    add(`/faultlab/${module}/public.d.ts`);
  return files;
}

/** Returns the playground, which asks the page around it for its runs. */
function clusterPage(): string {
  const layers = layersOf(packs, []);
  const labs = packs.map((pack) => systemEntry(packForExports(pack, layers, pack.stories)));
  const bank = {
    name: EXERCISE_SYSTEM,
    title: 'Bank',
    prefixes: [EXERCISE_SYSTEM],
    bugPrefixes: [],
    lessons: [],
  };
  return localPage('Cluster view', {
    systems: [...labs, bank],
    local: { name: 'your code', version: 0, isFramed: true },
  });
}

function indexPage(script: string, style: string, data: PageData & { assets: Assets }): string {
  // Without a `<`, no text in the JSON can end its element.
  const json = JSON.stringify(data).replaceAll('<', String.raw`\u003c`);
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${POLICY}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>The labs · Faultlab</title>
<link rel="icon" href="data:,">
<style>${style}</style>
<script type="module" src="${script}"></script>
<script id="${DATA_ID}" type="application/json">${json}</script>
<body><p class="loading">Loading the labs. It needs JavaScript and a web server.</p>
</html>
`;
}
