/** `replay --log` for a test of the course whose whole log was saved. */
import { once } from 'node:events';
import type { LogLine } from '../../tools/go/course/trace/node-outline.ts';
import { formatLogLine, logColumns, readLog } from '../../tools/grade/go/log-file.ts';
import { UsageError } from '../../framework/common/usage-error.ts';
import { visible } from '../../framework/report/fold.ts';
import { pageWidth } from '../../framework/report/text/node-width.ts';
import { counted } from '../../framework/report/text/run.ts';
import { print } from '../terminal/output.ts';
import type { View } from '../terminal/trace-view.ts';

/** A selection with more characters is streamed in the format of the file, without columns. */
const PAGE_CHARACTERS = 2 ** 18;

/**
 * Prints the selected lines with the faults of that time. The file's last line is always printed,
 * because it says how the log ends.
 */
export async function printSavedLog(
  file: string,
  view: View,
  { log, grep = '' }: { readonly log?: string | true | undefined; readonly grep?: string },
): Promise<void> {
  if (typeof log === 'string') {
    process.stderr.write(
      `Note: this log was saved. To set a switch, repeat the test with --log ${log}.\n`,
    );
  }
  const { fromMs = 0, untilMs = Infinity, nodes, unitHint } = view.filter;
  const page: LogLine[] = [];
  const printers = new Set<string>();
  let [total, matches, characters, isStreamed] = [0, 0, 0, false];
  let skippedEnd: LogLine | undefined;
  for await (const line of readLog(file)) {
    const { timeUs, node, text } = line;
    const isWanted = node === undefined || (nodes?.includes(node) !== false && text.includes(grep));
    const isSelected = isWanted && fromMs <= timeUs / 1000 && timeUs / 1000 <= untilMs;
    if (node !== undefined) {
      printers.add(node);
      total++;
      if (isSelected) matches++;
    }
    skippedEnd = isSelected ? undefined : line;
    if (!isSelected) continue;
    page.push(line);
    characters += text.length + 1;
    if (characters < PAGE_CHARACTERS) continue;
    [characters, isStreamed] = [0, true];
    await printPlain(page.splice(0));
  }
  if (skippedEnd !== undefined) page.push(skippedEnd);
  if (nodes?.some((node) => printers.has(node)) === false) {
    const known = [...printers].toSorted().join(', ');
    throw new UsageError(`--node: the log has no line of ${nodes.join(' or ')}, only of ${known}`);
  }
  if (matches === 0) {
    print(`No line matches. ${file} has ${counted(total, 'printed line')}, and ends with:`);
    await printPlain(page.slice(-1));
    if (unitHint !== undefined) print(unitHint);
  } else if (isStreamed || grep !== '') await printPlain(page);
  else print(logColumns(page, { width: pageWidth(), isLines: view.isLines }).join('\n'));
}

/** Waits for a slow reader, because the pending output would otherwise fill the memory. */
async function printPlain(lines: readonly LogLine[]): Promise<void> {
  const hasRoom = process.stdout.write(visible(lines.map(formatLogLine).join('')));
  if (!hasRoom) await once(process.stdout, 'drain');
}
