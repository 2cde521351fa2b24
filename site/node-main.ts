/**
 * Writes the site as static files that work from a disk or any web server, and load nothing from
 * other hosts. Usage: `npm run site [FOLDER]`. The default folder is `.faultlab/site`.
 * `--no-api` leaves out the API reference, which needs the packages in `.typedoc/`.
 * `--no-course` leaves out the page on which students can do the labs.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { packageFile } from '../harness/files/node-package-file.ts';
import { checkerPage, playgroundFiles } from '../report/page/node-html-page.ts';
import { writeCourse } from './course/node-build.ts';
import { API, CHECK, FIRST_SYSTEM, PLAY, SEARCH } from './layout.ts';
import { images, pages } from './node-pages.ts';
import { searchPage, sectionsOf } from './node-search-page.ts';
import type { SearchEntry } from './search-index.ts';

/** Writes the API reference, and returns its names for the search. */
function writeApiReference(folder: string): SearchEntry[] {
  execFileSync(process.execPath, [packageFile('.typedoc/build.mjs'), folder], { stdio: 'inherit' });
  return JSON.parse(readFileSync(path.join(folder, 'names.json'), 'utf8')) as SearchEntry[];
}

const { values, positionals } = parseArgs({
  options: { 'no-api': { type: 'boolean' }, 'no-course': { type: 'boolean' } },
  allowPositionals: true,
});
const [out = path.join('.faultlab', 'site')] = positionals;
const names = values['no-api'] ? [] : writeApiReference(path.join(out, API));
const textPages = await pages();
const playground = playgroundFiles('Playground · Faultlab', FIRST_SYSTEM);
const files = new Map<string, string | Buffer>([
  ...textPages,
  [SEARCH, searchPage([...sectionsOf(textPages), ...names])],
  ...images(),
  ...playground.scripts,
  [PLAY, playground.page],
  [CHECK, checkerPage('Check a history · Faultlab')],
]);
for (const [name, content] of files) {
  const file = path.join(out, name);
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, content);
}
if (values['no-course'] !== true) await writeCourse(out);
process.stdout.write(`${path.join(out, 'index.html')}\n`);
