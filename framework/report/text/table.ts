import { padded, widthOf } from '../fold.ts';

/** Options for {@link alignColumns}. */
export interface ColumnLayout {
  /** Returns true if the column with this index is right-aligned. Default: all are left-aligned. */
  readonly isRight?: (column: number) => boolean;
}

/**
 * Pads the cells of each column to one display width, and returns one line per row. Rows may have
 * different lengths. Lines have no trailing spaces.
 */
export function alignColumns(
  rows: readonly (readonly string[])[],
  { isRight = () => false }: ColumnLayout = {},
): string[] {
  const widths: number[] = [];
  for (const row of rows) {
    row.forEach((cell, i) => (widths[i] = Math.max(widths[i] ?? 0, widthOf(cell))));
  }
  const pad = (cell: string, i: number): string =>
    isRight(i) ? ' '.repeat(widths[i]! - widthOf(cell)) + cell : padded(cell, widths[i]!);
  return rows.map((row) => row.map(pad).join('  ').trimEnd());
}
