/** Reads a history from a table with a header row. */
import { HistoryError } from '../../history/history-error.ts';
import { shown, shownNames } from '../../model/excerpt.ts';
import { MAX_LINES, tooManyError } from '../limits.ts';
import { assertWithinLimits } from '../lines.ts';
import { candidatesFor, ROLES } from './field-names.ts';
import loadPapaparse from './load-papaparse.cjs';

const DELIMITERS = [',', ';', '\t'];
const VALUE_ROLES = ['value', 'from', 'to', 'output'] as const;

/** Matches a quoted cell. */
const QUOTED = '"[^"]*(?:""[^"]*)*"';

/** The message for each error code of Papa Parse. */
const QUOTE_PROBLEMS: Readonly<Record<string, string>> = {
  MissingQuotes: 'a quoted cell is not closed. Write a quote in it as ""',
  InvalidQuotes:
    'a quoted cell has text after its closing quote. Close the cell, and write a quote in it as ""',
};

/** The header must be among this many rows at the start of a file. */
const MAX_TITLE_ROWS = 30;

/** An operation needs at least a name, two times, and a value or a client. */
const MIN_COLUMNS = 4;

/** The most named cells that a row may leave out, because it still gets a field for each. */
const MAX_OMITTED_CELLS = 1000;

/**
 * Rewrites a table with one JSON object per row, on the line on which the row starts. Rows above
 * the header and empty rows are skipped. Returns undefined if the text is not a table.
 * @throws HistoryError with the line number
 */
export function tableAsLines(content: string): string | undefined {
  assertFewLines(content);
  const text = content.replace(/^\uFEFF/, '').replaceAll(/\r\n?/g, '\n');
  assertWithinLimits(text);
  const found = findHeader(text);
  if (found === undefined) return undefined;
  const { delimiter, offset } = found;
  const parse = (table: string) =>
    loadPapaparse().parse(withBlankRowsJoined(table, delimiter), { delimiter, newline: '\n' });
  const body = text.slice(offset);
  const asItIs = parse(body);
  // Spaces are part of a value, unless they also surround the header's names or the times.
  const isPadded = hasPadding(asItIs.data);
  const { data, errors } = isPadded ? parse(withoutPadding(body, delimiter)) : asItIs;
  const header = data[0]!.map((name) => name.trim());
  const isBlank = (row: readonly string[]): boolean => row.every((cell) => cell.trim() === '');
  const [damage] = errors;
  const exact = new Set(VALUE_ROLES.flatMap((role) => candidatesFor(role, header)));
  const named = [...header.entries()].filter(([, name]) => name !== '');
  const above = '\n'.repeat(countLineFeeds(text.slice(0, offset)));
  let line = above.length + 1;
  const lines = data.map((row, index) => {
    const place = { line };
    const ends = '\n'.repeat(countLineFeeds(row.join('')) + 1);
    line += ends.length;
    if (damage !== undefined && index === (damage.row ?? 0))
      throw new HistoryError(QUOTE_PROBLEMS[damage.code] ?? damage.message, place);
    if (index === 0) assertDistinct(header.filter(Boolean), place.line);
    if (index === 0 || isBlank(row)) return ends;
    if (index === data.length - 1 && header.slice(row.length).some(Boolean))
      throw new HistoryError(
        'the last row lacks cells and a newline, so it may be truncated',
        place,
      );
    if ((named.at(-MAX_OMITTED_CELLS - 1)?.[0] ?? -1) >= row.length)
      throw new HistoryError(`the row lacks more than ${MAX_OMITTED_CELLS} of its cells`, place);
    const unnamed = row.findIndex((cell, column) => !header[column] && cell.trim() !== '');
    if (unnamed !== -1) {
      const problem = `column ${unnamed + 1} has the value ${shown(row[unnamed])} but no name`;
      throw new HistoryError(`${problem}. Name it in the header row, or remove it`, place);
    }
    const texts = row.map((cell, column) => (exact.has(header[column]!) ? cell : cell.trim()));
    const cells = named.map(([column, name]) => [name, valueOf(texts[column])]);
    return JSON.stringify(Object.fromEntries(cells)) + ends;
  });
  return above + lines.join('');
}

/** Blank lines count too, because each is a row of the table. */
function assertFewLines(text: string): void {
  const lineEnd = /\r\n?|\n/g;
  for (let count = 1; lineEnd.test(text) && lineEnd.lastIndex < text.length; count++)
    if (count === MAX_LINES) throw tooManyError('lines', count + 1);
}

function countLineFeeds(text: string): number {
  let count = 0;
  for (let at = text.indexOf('\n'); at !== -1; at = text.indexOf('\n', at + 1)) count++;
  return count;
}

/** Turns each run of empty lines into one quoted cell, since Papa Parse makes an array per row. */
function withBlankRowsJoined(text: string, delimiter: string): string {
  if (!/\n *\n/.test(text)) return text;
  const pattern = new RegExp(`(?<![^${delimiter}\\n])${QUOTED}|\\n([ \\n]+)(?=\\n)`, 'g');
  return text.replace(pattern, (match, blank?: string) => (blank ? `\n"${blank}"` : match));
}

/** Returns true if spaces surround a name in the header row, or a time. */
function hasPadding([header = [], ...rows]: readonly (readonly string[])[]): boolean {
  const names = header.map((name) => name.trim());
  const timeNames = new Set([...candidatesFor('call', names), ...candidatesFor('return', names)]);
  const times = rows.flatMap((row) => row.filter((_, i) => timeNames.has(names[i]!)));
  return [...header, ...times].some((cell) => cell.trim() !== '' && cell.trim() !== cell);
}

/** Trims each cell, because Papa Parse takes a quote as syntax only in a cell's first character. */
function withoutPadding(text: string, delimiter: string): string {
  const space = `[^\\S${delimiter}\\n]*`;
  const rest = `[^${delimiter}\\n]`;
  const pattern = new RegExp(`${space}(${QUOTED})${space}(?!${rest})|${rest}+`, 'g');
  return text.replace(pattern, (cell, quoted?: string) => {
    const trimmed = cell.trim();
    // A quote that does not enclose its cell is part of the value, if padding precedes it.
    const isLiteral = trimmed.startsWith('"') && !cell.startsWith('"');
    return quoted ?? (isLiteral ? `"${trimmed.replaceAll('"', '""')}"` : trimmed);
  });
}

/**
 * Returns the first row that names the most roles, and the delimiter with which it does.
 * @throws HistoryError if the text is a table without such a row
 */
function findHeader(text: string): { delimiter: string; offset: number } | undefined {
  const rows = DELIMITERS.filter((delimiter) => text.includes(delimiter)).flatMap((delimiter) =>
    firstRows(text, delimiter).map(({ cells, line }) => {
      const roles = ROLES.filter((role) => candidatesFor(role, cells).length > 0).length;
      return { delimiter, line, cells, roles };
    }),
  );
  // A line of JSON or EDN below a title has commas too.
  const tabular = rows.filter(({ cells }) => !/^\s*[{[]/.test(cells[0]!));
  const [best] = tabular.toSorted((a, b) => b.roles - a.roles);
  const hasNumber = (cells: readonly string[]): boolean => cells.some((one) => /^\s*\d/.test(one));
  if (best !== undefined && best.roles >= (hasNumber(best.cells) ? MIN_COLUMNS : 2)) {
    const above = text.split('\n', best.line - 1);
    return { ...best, offset: above.reduce((sum, { length }) => sum + length + 1, 0) };
  }
  const first = tabular.find(({ cells }) => cells.filter(Boolean).length >= MIN_COLUMNS);
  if (first === undefined) return undefined;
  throw new HistoryError(
    `the columns have no known names: the first row has ${shownNames(first.cells)}. ` +
      'Start the table with a header row such as client,call,return,op,key,value,output',
    { line: first.line },
  );
}

/** Returns the rows that could be the header, each with the line on which it starts. */
function firstRows(text: string, delimiter: string): { cells: string[]; line: number }[] {
  // The fast mode would split the whole text into lines.
  const config = { delimiter, newline: '\n', preview: MAX_TITLE_ROWS, fastMode: false };
  let next = 1;
  return loadPapaparse()
    .parse(text, config)
    .data.map((cells) => {
      const line = next;
      next += countLineFeeds(cells.join('')) + 1;
      return { cells, line };
    });
}

function assertDistinct(names: readonly string[], line: number): void {
  const seen = new Set<string>();
  const twice = names.find((name) => seen.size === seen.add(name).size);
  if (twice !== undefined)
    throw new HistoryError(`two columns have the name ${shown(twice)}. Rename one`, { line });
}

/** Makes a cell a number only if that number is printed as the same text, so `007` is not `7`. */
function valueOf(text: string = ''): string | number | null {
  if (text === '') return null;
  const number = Number(text);
  return Math.abs(number) <= Number.MAX_SAFE_INTEGER && String(number) === text ? number : text;
}
