/** Reads a history from a table with a header row. */
import { HistoryError } from '../../history/history-error.ts';
import { shown, shownNames } from '../../model/excerpt.ts';
import { assertWithinLimits } from '../lines.ts';
import { candidatesFor, ROLES } from './field-names.ts';
import loadPapaparse from './load-papaparse.cjs';

const DELIMITERS = [',', ';', '\t'];
const VALUE_ROLES = ['value', 'from', 'to', 'output'] as const;

/** The header must be among this many rows at the start of a file. */
const MAX_TITLE_ROWS = 30;

/** An operation needs at least a name, two times, and a value or a client. */
const MIN_COLUMNS = 4;

/**
 * Rewrites a table with one JSON object per row, on the line on which the row starts. Rows above
 * the header and empty rows are skipped. Returns undefined if the text is not a table.
 * @throws HistoryError with the line number
 */
export function tableAsLines(content: string): string | undefined {
  const text = content.replace(/^\uFEFF/, '').replaceAll(/\r\n?/g, '\n');
  assertWithinLimits(text);
  const found = findHeader(text);
  if (found === undefined) return undefined;
  const { delimiter, index: headerIndex } = found;
  const { data, errors } = loadPapaparse().parse(text, { delimiter, newline: '\n' });
  const header = data[headerIndex]!.map((name) => name.trim());
  const isBlank = (row: readonly string[]): boolean => row.every((cell) => cell.trim() === '');
  const damaged = errors.find(({ row = 0 }) => row >= headerIndex)?.row;
  // Spaces are part of a value, unless they also surround the header's names or the times.
  const timeNames = [...candidatesFor('call', header), ...candidatesFor('return', header)];
  const times = data
    .slice(headerIndex)
    .flatMap((row) => row.filter((_, i) => timeNames.includes(header[i]!)));
  const isPadded = [...data[headerIndex]!, ...times].some((cell) => /^\s+\S|\S\s+$/.test(cell));
  const exact = isPadded ? [] : VALUE_ROLES.flatMap((role) => candidatesFor(role, header));
  let line = 1;
  const lines = data.map((row, index) => {
    const place = { line };
    const ends = '\n'.repeat(row.join('').split('\n').length);
    line += ends.length;
    if (index === damaged)
      throw new HistoryError('a quoted cell is not closed. Write a quote in it as ""', place);
    if (index === headerIndex) assertDistinct(header, place.line);
    if (index <= headerIndex || isBlank(row)) return ends;
    if (index === data.length - 1 && header.slice(row.length).some(Boolean))
      throw new HistoryError(
        'the last row lacks cells and a newline, so it may be truncated',
        place,
      );
    const unnamed = row.findIndex((cell, column) => !header[column] && cell.trim() !== '');
    if (unnamed !== -1) {
      const problem = `column ${unnamed + 1} has the value ${shown(row[unnamed])} but no name`;
      throw new HistoryError(`${problem}. Name it in the header row, or remove it`, place);
    }
    const texts = row.map((cell, column) => (exact.includes(header[column]!) ? cell : cell.trim()));
    const cells = header.flatMap((name, column) => (name ? [[name, valueOf(texts[column])]] : []));
    return JSON.stringify(Object.fromEntries(cells)) + ends;
  });
  return lines.join('');
}

/**
 * Returns the first row that names the most roles, and the delimiter with which it does.
 * @throws HistoryError if the text is a table without such a row
 */
function findHeader(text: string): { delimiter: string; index: number } | undefined {
  const rows = DELIMITERS.filter((delimiter) => text.includes(delimiter)).flatMap((delimiter) =>
    loadPapaparse()
      .parse(text, { delimiter, newline: '\n', preview: MAX_TITLE_ROWS })
      .data.map((cells, index) => {
        const roles = ROLES.filter((role) => candidatesFor(role, cells).length > 0).length;
        return { delimiter, index, cells, roles };
      }),
  );
  // A line of JSON or EDN below a title has commas too.
  const tabular = rows.filter(({ cells }) => !/^\s*[{[]/.test(cells[0]!));
  const [best] = tabular.toSorted((a, b) => b.roles - a.roles);
  const hasNumber = (cells: readonly string[]): boolean => cells.some((one) => /^\s*\d/.test(one));
  if (best !== undefined && best.roles >= 2 && !hasNumber(best.cells)) return best;
  if (best !== undefined && best.roles >= MIN_COLUMNS) return best;
  const first = tabular.find(({ cells }) => cells.filter(Boolean).length >= MIN_COLUMNS);
  if (first === undefined) return undefined;
  throw new HistoryError(
    `the columns have no known names: the first row has ${shownNames(first.cells)}. ` +
      'Start the table with a header row such as client,call,return,op,key,value,output',
    { line: first.index + 1 },
  );
}

function assertDistinct(header: readonly string[], line: number): void {
  const twice = header.find((name, column) => name !== '' && header.indexOf(name) < column);
  if (twice !== undefined)
    throw new HistoryError(`two columns have the name ${shown(twice)}. Rename one`, { line });
}

/** Makes a cell a number only if that number is printed as the same text, so `007` is not `7`. */
function valueOf(text: string = ''): string | number | null {
  if (text === '') return null;
  const number = Number(text);
  return Math.abs(number) <= Number.MAX_SAFE_INTEGER && String(number) === text ? number : text;
}
