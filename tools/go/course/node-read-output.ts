/** Reads the parts of a test's output that decide its outcome. The output may have gigabytes. */
import { fstatSync, readSync } from 'node:fs';
import { REPORT_LINE } from './test-output.ts';

/** This many bytes at the end of an output are parsed, and at most as many before them. */
const PARSED_BYTES = 2 ** 25;

/** Before its end, an output is searched in this many blocks per {@link PARSED_BYTES}. */
const BLOCKS = 512;

/** Blocks overlap by this many bytes in the search, so that no report's line is cut in two. */
const OVERLAP_BYTES = 256;

export function readEnd(descriptor: number): Buffer {
  return read(descriptor, Math.max(0, fstatSync(descriptor).size - PARSED_BYTES), PARSED_BYTES);
}

/**
 * Returns the end of an output, and the text around each earlier report. `isPartial` is true if
 * there were too many reports to return them all.
 */
export function readReports(
  descriptor: number,
  parsedBytes: number = PARSED_BYTES,
): { readonly text: string; readonly isPartial: boolean } {
  const blockBytes = parsedBytes / BLOCKS;
  const earlier = Math.max(0, Math.floor((fstatSync(descriptor).size - parsedBytes) / blockBytes));
  const wanted = new Set<number>();
  let block = 0;
  for (; block < earlier && wanted.size < BLOCKS; block++) {
    const text = read(descriptor, block * blockBytes, blockBytes + OVERLAP_BYTES);
    if (!REPORT_LINE.test(text.toString('latin1'))) continue;
    // A failure's message precedes the line, and its stacks follow it.
    for (const near of [block - 1, block, block + 1]) wanted.add(near);
  }
  const blocks = [...wanted]
    .filter((one) => one >= 0 && one < earlier)
    .map((one) => read(descriptor, one * blockBytes, blockBytes));
  const end = read(descriptor, earlier * blockBytes, parsedBytes + blockBytes);
  return { text: Buffer.concat([...blocks, end]).toString(), isPartial: block < earlier };
}

function read(descriptor: number, start: number, maxBytes: number): Buffer {
  const bytes = Buffer.alloc(Math.min(maxBytes, fstatSync(descriptor).size - start));
  readSync(descriptor, bytes, 0, bytes.length, start);
  return bytes;
}
