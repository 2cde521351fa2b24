/** Writes CSV files in which a user's text stays text when a spreadsheet opens them. */
import { shortenMiddle } from '../../common/shorten.ts';

/** Excel's limit is 32,767 characters. */
const MAX_CELL_LENGTH = 32_000;

export function csvText(rows: readonly (readonly (string | number)[])[]): string {
  return rows.map((row) => `${row.map(cell).join(',')}\r\n`).join('');
}

/** Excel reads UTF-8 only after a byte order mark, which a script may take for part of a name. */
export function markedIfUnicode(text: string): string {
  return /\P{ASCII}/u.test(text) ? `\uFEFF${text}` : text;
}

/** Escapes a name that a spreadsheet would read as a number or a date, such as `007` or `mar-3`. */
export function asName(name: string): string {
  const isNumeric = /^\d[\d .,:/()%-]*$|^\d+e\d+$/i.test(name);
  const isDate = /^(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*[ .-]?\d+$/i.test(name);
  return isNumeric || isDate ? `'${name}` : name;
}

/**
 * Quotes a cell as RFC 4180 requires, and escapes text that a spreadsheet would run as a formula.
 */
function cell(value: string | number): string {
  if (typeof value === 'number') return String(value);
  const text = shortenMiddle(value, MAX_CELL_LENGTH);
  const safe = /^[=+@\t\r-]/.test(text) ? `'${text}` : text;
  return /[",\r\n]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}
