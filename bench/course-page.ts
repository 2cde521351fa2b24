/** Measures how much a browser loads for the course page. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { writeCourse } from '../site/course/node-build.ts';
import { withTempFolder } from './measure.ts';
import type { Table } from './table.ts';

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

export async function run(): Promise<Table[]> {
  const rows = await withTempFolder(async (folder) => {
    await writeCourse(folder);
    return measureSizes(folder);
  });
  return [{ title: 'The course page', columns: ['measure', ['gzip', 0]], rows }];
}
