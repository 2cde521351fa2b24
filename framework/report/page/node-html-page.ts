import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import type { RunSpec } from '../../pack/run-spec.ts';
import type { Repeatable } from '../../loader/live/spec-of-plan.ts';
import { cloneBuild, updateBuild } from '../../common/node-clone.ts';
import { packageFile } from '../../common/node-package-file.ts';
import { escaped } from '../export/xml.ts';
import {
  CONFIG_ID,
  CORE_SCRIPT,
  prefixOfScenario,
  SCRIPT_CALLBACK,
  scriptId,
  TIMELINE_SCRIPT,
  type PlaygroundConfig,
  type SystemEntry,
} from './playground-config.ts';
import { LINKS_ID, SITE_LINKS, type SiteLinks } from './site-links.ts';

/** The viewer page without data, as the build produces it. */
const TEMPLATE = 'dist/tools/viewer/page.html';
/** The viewer page that can also rerun its run in the browser. */
const LIVE_TEMPLATE = 'dist/tools/viewer/live-page.html';
/** The list of the systems whose scripts were built for the browser. */
const SYSTEMS = 'dist/tools/viewer/systems.json';
/** The table of the worker scripts. It has a {@link ScriptParts} for each script's name. */
const SCRIPTS = 'dist/tools/viewer/scripts.json';
/** The web worker that checks histories in a page. */
const CHECKER = 'dist/tools/viewer/checker.js';

/** Matches the element with the timeline's script in {@link LIVE_TEMPLATE}. */
const TIMELINE_ELEMENT = new RegExp(
  `<script id="${scriptId(TIMELINE_SCRIPT)}">(.*?)</script>`,
  's',
);

const TITLE_MARK = '<!--faultlab:title-->';
const DATA_MARK = '<!--faultlab:data-->';

/** A worker script consists of chunks, which scripts may share, followed by its own code. */
interface ScriptParts {
  readonly chunks: readonly string[];
  readonly start: string;
}

/** Optional content of a page. */
export interface PageExtras {
  /** If set, the page embeds the simulator and can rerun and modify this run. */
  readonly again?: Repeatable | undefined;
}

/**
 * Returns true if the simulator in a page is the user's code. A clone compiles it from its own
 * labs and systems, which the user may have edited.
 */
export function isSimulatorOwn(): boolean {
  return cloneBuild() !== undefined;
}

/**
 * Returns a self-contained page with the viewer and its data. The data is in base64, so it needs no
 * HTML escaping.
 * @throws Error if Faultlab was built without its viewer
 */
export function htmlPage(title: string, data: Uint8Array, { again }: PageExtras = {}): string {
  const parts = [holder('faultlab-data', compressed(data))];
  if (again === undefined) return filled(TEMPLATE, title, parts);
  const prefix = prefixOfScenario(again.wish.scenario);
  const systems = builtSystems().filter(({ prefixes }) => prefixes.includes(prefix));
  // A pack that was loaded with --pack has no script for the browser.
  if (systems.length === 0) return filled(TEMPLATE, title, parts);
  return filled(LIVE_TEMPLATE, title, [...parts, ...embedded({ systems, recorded: again })]);
}

/**
 * Returns the playground as one self-contained page.
 * @param system the name of the pack that opens first
 * @param start the run that opens first. Default: the system's free play
 * @param names the packs that the page contains. Default: all built-in ones
 */
export function playgroundPage(
  title: string,
  system: string,
  start?: RunSpec,
  names?: readonly string[],
): string {
  const systems = builtSystems().filter(({ name }) => names?.includes(name) !== false);
  return filled(LIVE_TEMPLATE, title, embedded({ systems, system, start }));
}

/**
 * Returns a page without a simulator, which asks the process that serves it for its runs.
 * @param data the run that `config.recorded` describes
 */
export function localPage(title: string, config: PlaygroundConfig, data?: Uint8Array): string {
  const parts = data === undefined ? [] : [holder('faultlab-data', compressed(data))];
  const page = filled(LIVE_TEMPLATE, title, [...parts, configHolder(config)]);
  return page.replace('script-src ', `connect-src 'self'; script-src `);
}

/**
 * Returns the playground for a web site: the page, and the script files that it loads on demand.
 * @returns the page, and the content of each script by its path relative to the page
 */
export function playgroundFiles(
  title: string,
  system: string,
): { page: string; scripts: Map<string, string> } {
  const systems = builtSystems();
  const workerScripts = scriptNames(systems).map((name) => {
    const code = workerScript(name);
    return {
      name,
      content: `${SCRIPT_CALLBACK}(${JSON.stringify(name)}, ${JSON.stringify(code)});\n`,
    };
  });
  const timeline = {
    name: TIMELINE_SCRIPT,
    content: TIMELINE_ELEMENT.exec(built(LIVE_TEMPLATE))![1]!,
  };
  const files = [...workerScripts, timeline].map(({ name, content }) => {
    // The hash in the URL keeps a browser from mixing cached scripts of different versions.
    const hash = createHash('sha256').update(content).digest('hex').slice(0, 10);
    return { name, file: `scripts/${name}.js`, hash, content };
  });
  const scripts = Object.fromEntries(
    files.map(({ name, file, hash }) => [name, `${file}?${hash}`]),
  );
  const page = filled(LIVE_TEMPLATE, title, [configHolder({ systems, system, scripts })]);
  return {
    // Also allow `file:` scripts, because 'self' matches nothing if the page is opened from disk.
    page: page.replace(TIMELINE_ELEMENT, '').replace('script-src ', `script-src 'self' file: `),
    scripts: new Map(files.map(({ file, content }) => [file, content])),
  };
}

function builtSystems(): SystemEntry[] {
  return JSON.parse(built(SYSTEMS)) as SystemEntry[];
}

function scriptNames(systems: readonly SystemEntry[]): string[] {
  return [CORE_SCRIPT, ...systems.map(({ name }) => name)];
}

/** Returns the code of {@link CORE_SCRIPT}, or of a system's script. */
export function workerScript(name: string): string {
  const { chunks, start } = (JSON.parse(built(SCRIPTS)) as Record<string, ScriptParts>)[name]!;
  return chunks.map((file) => built(`dist/tools/viewer/chunks/${file}`)).join('') + start;
}

function compressed(content: Uint8Array | string): string {
  return gzipSync(content).toString('base64');
}

function configHolder(config: PlaygroundConfig): string {
  // JSON compresses better than base64. Without a `<`, no text in it can end the element.
  const json = JSON.stringify(config).replaceAll('<', String.raw`\u003c`);
  return `<script id="${CONFIG_ID}" type="application/json">${json}</script>`;
}

/** Returns the elements that hold a configuration and the scripts of its systems. */
function embedded(config: PlaygroundConfig): string[] {
  const scripts = scriptNames(config.systems).map((name) =>
    holder(scriptId(name), compressed(workerScript(name))),
  );
  return [configHolder(config), ...scripts];
}

/** Returns a page in which the user can paste a history and check it. */
export function checkerPage(title: string, links: SiteLinks = SITE_LINKS): string {
  const encoded = encodeURIComponent(JSON.stringify(links));
  const page = filled(TEMPLATE, title, [
    holder('faultlab-checker', compressed(built(CHECKER))),
    `<script id="${LINKS_ID}" type="text/plain">${encoded}</script>`,
  ]);
  const manual = '<p>You can also <a href="docs/checker.html">use the command</a>.</p>';
  return page.replace('</noscript>', `${manual}</noscript>`);
}

function filled(template: string, title: string, parts: readonly string[]): string {
  const [head, tail] = halves(template, built(template), TITLE_MARK);
  const [body, end] = halves(template, tail, DATA_MARK);
  return [head, escaped(title), body, ...parts, end].join('');
}

function holder(id: string, base64: string): string {
  return `<script id="${id}" type="application/octet-stream;base64">${base64}</script>`;
}

function built(name: string): string {
  updateBuild([TEMPLATE, CHECKER].includes(name) ? 'viewer' : 'playground');
  const file = packageFile(name);
  if (!existsSync(file)) throw new Error(`${file} is missing; run "npm run build"`);
  return readFileSync(file, 'utf8');
}

function halves(file: string, text: string, mark: string): [string, string] {
  const at = text.indexOf(mark);
  if (at < 0) throw new Error(`${file} has no ${mark}; run "npm run build" to rebuild it`);
  return [text.slice(0, at), text.slice(at + mark.length)];
}
