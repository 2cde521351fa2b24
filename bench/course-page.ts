/** Measures the course page in headless Chromium, in CPU time of all of the browser's processes. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { Browser } from 'playwright-core';
import { writeCourse } from '../site/course/node-build.ts';
import { serveSite } from '../site/node-serve.ts';
import { measureCommand } from './checker-command.ts';
import { BUGS, sourceOf } from './lab-bugs.ts';
import { withTempFolder } from './measure.ts';
import { withBrowser } from './open-page.ts';
import type { Table } from './table.ts';

const SAVES = 5;

type Row = [measure: string, value: number];

/** Returns the compressed size of some of the page's files, in kB. */
function sizeOf(folder: string, files: readonly string[]): number {
  const sizes = files.map((file) => gzipSync(readFileSync(join(folder, 'course', file))).length);
  return sizes.reduce((total, size) => total + size, 0) / 1000;
}

function measureSizes(folder: string): Row[] {
  const read = (file: string): string => readFileSync(join(folder, 'course', file), 'utf8');
  const first = new Set(['index.html', /src="(.*?)"/.exec(read('index.html'))![1]!]);
  for (const file of first)
    for (const [, chunk] of read(file).matchAll(/from"\.\/(.*?)"/g)) first.add(`assets/${chunk}`);
  const all = readdirSync(join(folder, 'course/assets')).map((name) => `assets/${name}`);
  return [
    ['the handout and the editor, kB', sizeOf(folder, [...first])],
    ['everything, kB', sizeOf(folder, ['index.html', ...all])],
  ];
}

async function measureTests(browser: Browser, url: string, folder: string): Promise<Row[]> {
  const [page, session] = [await browser.newPage(), await browser.newBrowserCDPSession()];
  page.setDefaultTimeout(0);
  const cpuS = async (): Promise<number> => {
    const { processInfo } = await session.send('SystemInfo.getProcessInfo');
    return processInfo.reduce((total, { cpuTime }) => total + cpuTime, 0);
  };
  /** Replaces the open file, and returns the CPU seconds from Ctrl-S until a text appears. */
  const save = async (source: string, text: string): Promise<number> => {
    await page.locator('.cm-content').focus();
    await page.keyboard.press('Control+a');
    await page.keyboard.insertText(source);
    // Let the type checker finish, as it has when a student stops typing.
    for (let last = 0; (await cpuS()) - last > 0.05; await page.waitForTimeout(1000))
      last = await cpuS();
    const start = await cpuS();
    await page.keyboard.press('Control+s');
    await page.getByText(text).waitFor();
    return (await cpuS()) - start;
  };
  const rows: Row[] = [];
  for (const [part, example, find, replacement] of BUGS.filter(([one]) => /^[23]/.test(one))) {
    await page.goto(`${url}#${part}`);
    const wrong = sourceOf(example).replaceAll(find, replacement);
    const times: number[] = [];
    for (let i = 0; i <= SAVES; i++)
      times.push(await save(`${wrong}export const edit = ${i};`, 'What happened'));
    const median = times.slice(1).toSorted((a, b) => a - b)[Math.floor(SAVES / 2)]!;
    rows.push([`from a save to the explained failure in ${part}, CPU s`, median]);
  }
  await page.goto(`${url}#2`);
  const inPage = await save(sourceOf('kv'), 'Lab 2 passes');
  writeFileSync(join(folder, 'kv.ts'), sourceOf('kv'));
  const { cpuS: inCommand } = measureCommand(['grade', 'kv.ts', '--jobs', '2'], folder, 0);
  return [...rows, ['all of lab 2, relative to the command', inPage / inCommand]];
}

export async function run(): Promise<Table[]> {
  const rows = await withTempFolder(async (folder) => {
    await writeCourse(folder);
    const served = await serveSite(folder);
    const times = await withBrowser((browser) =>
      measureTests(browser, `${served.url}course/index.html`, folder),
    ).finally(served.close);
    return [...measureSizes(folder), ...times];
  });
  return [{ title: 'The course page', columns: ['measure', ['value', 2]], rows }];
}
