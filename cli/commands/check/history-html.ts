/** Writes the page of `check --html`. This module is imported only if that option is given. */
import { basename } from 'node:path';
import type { Annotation } from '../../../porcupine-ts/index.ts';
import { FileError } from '../../../framework/common/file-error.ts';
import { writeFile } from '../../../framework/common/node-write-file.ts';
import { judgedPage, type PicturedHistory } from '../../../framework/report/page/judged-page.ts';
import { htmlPage } from '../../../framework/report/page/node-html-page.ts';
import { spelled } from '../../../framework/report/text/words.ts';
import { faultsBeside } from './history-faults.ts';
import { nameOfInput } from './history-input.ts';

/** Page size in bytes above which long strings are shortened further. */
const PAGE_BYTES = 5_000_000;
/** String length limits to try in order, until the page is small enough. */
const TEXT_MAX = [4000, 400, 100, 48];

export function writeHistoryHtml(out: string, judged: PicturedHistory): void {
  const annotations = [...judged.annotations, ...faultsOf(judged)];
  const file = nameOfInput(judged.file);
  const dataOf = judgedPage({ ...judged, annotations }, file);
  const title = `${spelled(judged.verdict)} ${file === judged.file ? basename(file) : file}`;
  let page = '';
  for (const textMax of TEXT_MAX) {
    page = htmlPage(title, dataOf(textMax));
    if (Buffer.byteLength(page) <= PAGE_BYTES) break;
  }
  writeFile(out, page);
  process.stderr.write(`page: ${out} (${sizeText(Buffer.byteLength(page))})\n`);
}

/** Returns the faults of the saved run. If they cannot be read, prints a warning and returns []. */
function faultsOf({ annotations, file, history }: PicturedHistory): Annotation[] {
  // Skip standard input, and histories that already contain fault annotations.
  if (file === '-' || annotations.some(({ tag }) => tag === 'faults')) return [];
  try {
    return faultsBeside(file, history);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    process.stderr.write(`page: the run's faults are not shown: ${error.message}`);
    return [];
  }
}

/** Formats a size, such as `340 kB` or `2.1 MB`. */
function sizeText(bytes: number): string {
  return bytes < 1_000_000
    ? `${Math.ceil(bytes / 1000)} kB`
    : `${(bytes / 1_000_000).toFixed(1)} MB`;
}
