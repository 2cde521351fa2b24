/** The plain file with the whole log of a failed test. Each line has a time, a node and a text. */
import { createReadStream } from 'node:fs';
import { createInterface } from 'node:readline';
import type { LogLine } from '../../go/course/trace/node-outline.ts';
import { FileError } from '../../../framework/common/file-error.ts';
import { NO_EVENT } from '../../../framework/report/text/gutter.ts';
import { tracePage, type TracePageOptions } from '../../../framework/report/text/trace.ts';
import type { TraceRecord } from '../../../sim/index.ts';

/** The name of the file in a run's folder. */
export const LOG_FILE = 'log.txt';

/** Takes the place of the node in the line of a fault or a note. */
const NO_NODE = '--';

const LINE_START = /^(\d+)\.(\d{6}) (\S+) /;

export function formatLogLine({ timeUs, node = NO_NODE, text }: LogLine): string {
  const fraction = String(timeUs % 1e6).padStart(6, '0');
  return `${Math.floor(timeUs / 1e6)}.${fraction} ${node} ${text.replaceAll('\r', '')}\n`;
}

/** @throws FileError if a line has another format */
export async function* readLog(file: string): AsyncGenerator<LogLine> {
  let number = 0;
  for await (const line of createInterface(createReadStream(file))) {
    number++;
    const [start, seconds, fraction, node] = LINE_START.exec(line) ?? [];
    if (start === undefined)
      throw new FileError(file, `line ${number} does not start with a time and a node`);
    const timeUs = Number(seconds) * 1e6 + Number(fraction);
    yield { timeUs, node: node === NO_NODE ? undefined : node, text: line.slice(start.length) };
  }
}

/** Formats lines in one column per node, if the columns fit. */
export function logColumns(lines: readonly LogLine[], options: TracePageOptions): string[] {
  const records = lines.map((line): TraceRecord => {
    const label = line.node === undefined ? 'note' : 'output';
    return { ...line, event: NO_EVENT, cause: NO_EVENT, kind: 'log', label };
  });
  return [...tracePage(records, () => true, options)];
}
