import pc from 'picocolors';
import { seedText } from '../../definitions/define/run-seed.ts';
import { fieldsText } from '../../common/value-text.ts';
import { failureLine } from '../failed-check.ts';
import { Messages } from '../../explain/trace/messages.ts';
import { fold } from '../fold.ts';
import { LineForm } from '../text/lines.ts';
import { verdictText } from '../text/run.ts';
import type { HistoryLine } from '../../definitions/define/history.ts';
import type { Counts, Difference } from './alignment.ts';
import type { ComparedRun, Comparison } from './compare-runs.ts';
import {
  fromDifference,
  isSame,
  isSameStep,
  partOfRecords,
  partOfValues,
  type DifferingPart,
} from './content-difference.ts';
import { differenceWords } from './difference-words.ts';
import type { OperationChange } from './operations.ts';
import type { PlanChange } from './plan-changes.ts';
import { rowsAround, rowsOf, type DiffRow } from './rows.ts';

/** Maximum number of plan changes to print per category. */
const MAX_CHANGES = 5;
const VALUE_ROOM = 80;

/**
 * Formats a comparison: both verdicts, the plan changes, the first difference with its context, and
 * a summary of the remaining events.
 * @param width maximum line width in columns, at least 60
 */
export function comparisonLines(comparison: Comparison, width: number): string[] {
  const { a, b, alignment, first, substance, counts, isSame, lastEvent } = comparison;
  const lines = [...head('A', a, width), ...head('B', b, width), ...planLines(comparison, width)];
  if (lastEvent !== undefined) {
    const why = 'where the saved trace of a long hang ends';
    lines.push(...fold(`The events are compared up to event ${lastEvent}, ${why}.`, width));
  }
  if (isSame) return [...lines, `The runs are identical: ${events(counts.same)}.`];
  if (first === undefined) {
    const why =
      lastEvent === undefined
        ? 'the runs differ only in wake-ups, in the history or in the result of a check'
        : 'the runs may differ in later ones';
    return [...lines, ...fold(`All ${events(counts.same)} are the same; ${why}.`, width)];
  }
  const messages = [new Messages(a.trace), new Messages(b.trace)] as const;
  const show = (rows: readonly DiffRow[]): string[] => rowLines(rows, messages, width);
  lines.push(
    ...sentence('First difference', differenceWords(alignment, first), width),
    ...show(rowsAround(alignment, first)),
  );
  if (substance !== undefined && isTimingOnly(first)) {
    lines.push(
      '',
      ...sentence(
        'First difference other than timing',
        differenceWords(alignment, substance),
        width,
      ),
    );
    if (!isOfOneEvent(first, substance)) lines.push(...show(rowsOf(alignment, substance)));
  }
  lines.push('', ...fold(countWords(counts), width), ...operationLines(comparison, width));
  return lines;
}

function head(side: string, { name, result }: ComparedRun, width: number): string[] {
  const { scenario, verdict, check, digest } = result;
  const what = `${scenario} ${seedText(result)}${name === '' ? '' : `, ${name}`}`;
  const [first = '', ...more] = fold(what, width - side.length - 2);
  const found = check === undefined ? '' : failureLine(result);
  return [
    `${pc.bold(side)}  ${first}`,
    ...more,
    `   ${verdictText(verdict)}  digest ${digest || '-'}`,
    ...(found === '' ? [] : fold(found, width - 3, 3).map((line) => `   ${line}`)),
  ];
}

function planLines({ a, b, plans }: Comparison, width: number): string[] {
  if (a.plan === undefined || b.plan === undefined) return [''];
  if (plans.length === 0) return ['', 'The plans are the same.', ''];
  const sorts = Map.groupBy(plans, ({ sort }) => sort);
  return [
    '',
    'The plans differ:',
    ...[...sorts.values()].flatMap((of) => sortLines(of, width)),
    '',
  ];
}

function sortLines(changes: readonly PlanChange[], width: number): string[] {
  const lines = changes.slice(0, MAX_CHANGES).flatMap(({ sort, what, a, b }) => {
    const name = sort === 'world' ? what : `${sort} ${what}`;
    const one = (mark: string, text: string): string[] =>
      fold(`${mark} ${name}: ${text}`, width - 2, 2).map((line) => painted(mark, `  ${line}`));
    if (a === undefined || b === undefined) return a === undefined ? one('+', b!) : one('-', a);
    const [inA, inB] = one(' ', a).join() === one(' ', b).join() ? fromDifference(a, b) : [a, b];
    return [...one('-', inA), ...one('+', inB)];
  });
  const more = changes.length - MAX_CHANGES;
  if (more > 0) lines.push(pc.dim(`    ... and ${more} more`));
  return lines;
}

function rowLines(
  rows: readonly DiffRow[],
  [inA, inB]: readonly [Messages, Messages],
  width: number,
): string[] {
  const records = rows.map(({ record }) => record);
  const forms = [inA, inB].map((messages) => new LineForm(records, width - 2, messages));
  const [ofA, ofB] = forms as [LineForm, LineForm];
  const lines = [`  ${ofA.header()}`];
  const details = hiddenDetails(rows, ofA);
  for (const row of rows) {
    const { mark, record } = row;
    const [form, detail] = [mark === '+' ? ofB : ofA, details.get(row)];
    const formatted = [...form.rows(record), ...(detail === undefined ? [] : form.remark(detail))];
    lines.push(...formatted.map((line, i) => `${painted(mark, i === 0 ? mark : ' ')} ${line}`));
  }
  return lines;
}

/** Says what differs for each pair of rows that would otherwise have the same words. */
function hiddenDetails(rows: readonly DiffRow[], form: LineForm): Map<DiffRow, string> {
  const details = new Map<DiffRow, string>();
  const textOf = ({ record }: DiffRow): string => form.rows({ ...record, event: 0, n: 0 }).join();
  for (const [i, row] of rows.entries()) {
    const isTwin = (other: DiffRow): boolean =>
      other.mark === '+' &&
      !details.has(other) &&
      isSameStep(row.record, other.record) &&
      textOf(row) === textOf(other);
    const twin = row.mark === '-' ? rows.slice(i).find(isTwin) : undefined;
    if (twin === undefined || isSame(row.record, twin.record)) continue;
    const part = partOfRecords(row.record, twin.record);
    details.set(row, partText(part, 0)).set(twin, partText(part, 1));
  }
  return details;
}

function partText({ name, texts }: DifferingPart, side: number): string {
  return `${name === '' ? 'the value' : name} is ${texts[side]}`;
}

function sentence(title: string, words: string, width: number): string[] {
  const [first = '', ...rest] = fold(`${title}: ${words}`, width);
  return [first.replace(`${title}:`, pc.bold(`${title}:`)), ...rest];
}

/** Returns true if a difference is only one of timing or order. */
function isTimingOnly({ kind }: Difference): boolean {
  return kind === 'time' || kind === 'order';
}

/**
 * Returns true if two differences concern the same event, so that its rows are printed only once.
 */
function isOfOneEvent(one: Difference, other: Difference): boolean {
  return one.kind !== 'only' && other.kind !== 'only' && one.a === other.a && one.b === other.b;
}

function countWords({ same, moved, changed, onlyA, onlyB }: Counts): string {
  const parts = [
    `${events(same)} identical`,
    `${moved} at a different time`,
    `${changed} with different content`,
    `${onlyA} only in A, ${onlyB} only in B`,
  ];
  return `Total: ${parts.join(', ')}.`;
}

function operationLines({ operations }: Comparison, width: number): string[] {
  const { same, changed, first } = operations;
  if (first === undefined) {
    return same === 0 ? [] : [`Clients: ${operationsText(same)} with identical results.`];
  }
  const text = `Clients: ${operationsText(same)} identical, ${changed} different. The first:`;
  return [...fold(text, width), ...changeLines(first, width)];
}

function changeLines({ client, number, a, b }: OperationChange, width: number): string[] {
  // A long value is shortened, which may hide the difference.
  const part =
    a && b && operationText({ ...a, event: 0 }) === operationText({ ...b, event: 0 })
      ? partOfValues({ input: a.input, output: a.output }, { input: b.input, output: b.output })
      : undefined;
  return ([a, b] as const).flatMap((line, i) => {
    const mark = i === 0 ? '-' : '+';
    const text = `${mark} ${client}, operation ${number}: ${operationText(line)}`;
    const detail = part === undefined ? [] : fold(`  ${partText(part, i)}`, width - 2);
    return [...fold(text, width - 2, 3), ...detail].map((row) => painted(mark, `  ${row}`));
  });
}

function operationText(line: HistoryLine | undefined): string {
  if (line === undefined) return 'not called';
  const { input, output, status, event } = line;
  const asked = fieldsText(input, VALUE_ROOM);
  if (status === 'pending') return `${asked}: never returned`;
  if (status === 'failed') return `${asked}: known to have had no effect`;
  return `${asked}: ${fieldsText(output, VALUE_ROOM)} (event ${event})`;
}

function painted(mark: string, text: string): string {
  if (mark === '-') return pc.red(text);
  return mark === '+' ? pc.green(text) : text;
}

function events(count: number): string {
  return count === 1 ? '1 event' : `${count} events`;
}

function operationsText(count: number): string {
  return count === 1 ? '1 operation' : `${count} operations`;
}
