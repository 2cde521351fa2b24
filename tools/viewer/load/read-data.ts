import { PageError, PageFile } from '../../../framework/report/page/page-file.ts';
import { ORIGINAL, type RunAbout } from '../../../framework/report/page/run-parts.ts';
import { gunzipped } from './gzip.ts';

/** The ID of the element that holds the page's data. */
export const DATA_ID = 'faultlab-data';

/**
 * Decodes the run or history that is embedded in the HTML page as gzipped base64.
 * @throws PageError if the data is missing or damaged
 */
export async function readData(base64: string | undefined): Promise<PageFile> {
  if (base64 === undefined || base64.trim() === '') {
    throw new PageError('This page contains no data. It is a template, or was truncated.');
  }
  const file = new PageFile(await unzipped(bytesOf(base64)));
  // The file may have been replaced with the page of another run since the link was followed.
  const isShrunk = (file.about as Partial<RunAbout> | undefined)?.version === 'shrunk';
  return isShrunk && wantsOriginal() ? new PageFile(file.section(ORIGINAL)) : file;
}

/** Returns true if the URL asks for the original of the page's shrunk run. */
export function wantsOriginal(): boolean {
  return location.search === `?${ORIGINAL}`;
}

function bytesOf(base64: string): Uint8Array<ArrayBuffer> {
  try {
    return Uint8Array.fromBase64(base64);
  } catch {
    throw new PageError('The data in this page is not base64, so it is damaged or truncated.');
  }
}

async function unzipped(bytes: Uint8Array<ArrayBuffer>): Promise<Uint8Array> {
  if (typeof DecompressionStream === 'undefined') {
    throw new PageError('This browser cannot decompress data. Use a browser from 2023 or later.');
  }
  try {
    return await gunzipped(bytes);
  } catch {
    throw new PageError(
      'The data in this page cannot be decompressed. It is damaged or truncated.',
    );
  }
}
