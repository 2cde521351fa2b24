import { existsSync, readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import type { Repeatable } from '../../harness/live/wish-of-plan.ts';
import { packageFile } from '../../harness/user-code/node-user-code.ts';
import { escaped } from '../export/xml.ts';

/** The page without data, as the build makes it. */
const TEMPLATE = 'dist/viewer/page.html';
/** That of a run that can run again. */
const LIVE_TEMPLATE = 'dist/viewer/live-page.html';
/** What runs worlds in a page: a script, compressed, in base64. */
const WORKER = 'dist/viewer/worker.base64';
/** The same for what judges histories. */
const CHECKER = 'dist/viewer/checker.base64';

const TITLE_MARK = '<!--faultlab:title-->';
const DATA_MARK = '<!--faultlab:data-->';

/** What a page can hold beside what it shows. */
export interface PageExtras {
  /** The run that it shows, if the page is to run it again, and others. */
  readonly again?: Repeatable | undefined;
}

/**
 * One page that needs nothing beside itself: the viewer, with what it shows. The data stands in
 * base64, of which no character means anything to HTML.
 * @throws Error if Faultlab was built without its viewer
 */
export function htmlPage(title: string, data: Uint8Array, { again }: PageExtras = {}): string {
  const parts = [holder('faultlab-data', gzipSync(data, { level: 9 }).toString('base64'))];
  if (again === undefined) return filled(TEMPLATE, title, parts);
  const start = Buffer.from(JSON.stringify(again)).toString('base64');
  parts.push(holder('faultlab-start', start), holder('faultlab-worker', built(WORKER)));
  return filled(LIVE_TEMPLATE, title, parts);
}

/** A page in which histories can be pasted and judged. */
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
  if (!existsSync(file)) throw new Error(`${file} is missing: npm run build makes it`);
  return readFileSync(file, 'utf8');
}

function halves(file: string, text: string, mark: string): [string, string] {
  const at = text.indexOf(mark);
  if (at < 0) throw new Error(`${file} has no ${mark}: npm run build makes it anew`);
  return [text.slice(0, at), text.slice(at + mark.length)];
}
