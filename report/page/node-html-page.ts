import { existsSync, readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import type { Repeatable } from '../../harness/live/spec-of-plan.ts';
import { packageFile } from '../../harness/user-code/node-user-code.ts';
import { escaped } from '../export/xml.ts';

/** The viewer page without data, as the build produces it. */
const TEMPLATE = 'dist/viewer/page.html';
/** The viewer page that can also rerun its run in the browser. */
const LIVE_TEMPLATE = 'dist/viewer/live-page.html';
/** The web worker that runs simulations in a page, compressed and in base64. */
const WORKER = 'dist/viewer/worker.base64';
/** The web worker that checks histories in a page, compressed and in base64. */
const CHECKER = 'dist/viewer/checker.base64';

const TITLE_MARK = '<!--faultlab:title-->';
const DATA_MARK = '<!--faultlab:data-->';

/** Optional content of a page. */
export interface PageExtras {
  /** If set, the page embeds the simulator and can rerun and modify this run. */
  readonly again?: Repeatable | undefined;
}

/**
 * Returns a self-contained page with the viewer and its data. The data is in base64, so it needs no
 * HTML escaping.
 * @throws Error if Faultlab was built without its viewer
 */
export function htmlPage(title: string, data: Uint8Array, { again }: PageExtras = {}): string {
  const parts = [holder('faultlab-data', gzipSync(data, { level: 9 }).toString('base64'))];
  if (again === undefined) return filled(TEMPLATE, title, parts);
  const start = Buffer.from(JSON.stringify(again)).toString('base64');
  parts.push(holder('faultlab-start', start), holder('faultlab-worker', built(WORKER)));
  return filled(LIVE_TEMPLATE, title, parts);
}

/** Returns a page in which the user can paste a history and check it. */
export function checkerPage(title: string): string {
  return filled(TEMPLATE, title, [holder('faultlab-checker', built(CHECKER))]);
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
  const file = packageFile(name);
  if (!existsSync(file)) throw new Error(`${file} is missing; run "npm run build"`);
  return readFileSync(file, 'utf8');
}

function halves(file: string, text: string, mark: string): [string, string] {
  const at = text.indexOf(mark);
  if (at < 0) throw new Error(`${file} has no ${mark}; run "npm run build" to rebuild it`);
  return [text.slice(0, at), text.slice(at + mark.length)];
}
