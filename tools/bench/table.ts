import { alignColumns } from '../../framework/report/text/table.ts';

/** A column heading, optionally with the number of decimals to print (by default none). */
export type Column = string | readonly [heading: string, decimals: number];

/** A table cell. Undefined if the column does not apply to the row. */
export type Cell = string | number | undefined;

/** A table of benchmark results. The first cell of each row names the case. */
export interface Table {
  /** Says what was measured and how. */
  readonly title: string;
  readonly columns: readonly Column[];
  readonly rows: readonly (readonly Cell[])[];
  /** Lines to print below the table, such as the reason why a case was skipped. */
  readonly notes?: readonly string[];
}

const columnHeading = (column: Column): string => (typeof column === 'string' ? column : column[0]);

function formatCell(cell: Cell, column: Column | undefined): string {
  if (typeof cell !== 'number') return cell ?? '';
  const decimals = typeof column === 'object' ? column[1] : 0;
  const digits = { minimumFractionDigits: decimals, maximumFractionDigits: decimals };
  return cell.toLocaleString('en-US', digits);
}

/** Formats a table as text. The first column is left-aligned and the others are right-aligned. */
export function formatResultTable({ title, columns, rows, notes = [] }: Table): string {
  const cells = rows.map((row) => row.map((cell, i) => formatCell(cell, columns[i])));
  const lines = alignColumns([columns.map(columnHeading), ...cells], { isRight: (i) => i > 0 });
  return [title, ...lines, ...notes].join('\n');
}

/** Converts a table to JSON, with one object per row that maps headings to unrounded values. */
export function tableToJson({ title, columns, rows, notes = [] }: Table): object {
  const toObject = (row: readonly Cell[]): object =>
    Object.fromEntries(columns.map((column, i) => [columnHeading(column), row[i]]));
  return { title, rows: rows.map(toObject), notes };
}
