/** Options for {@link alignColumns}. */
export interface ColumnLayout {
  /** Returns true if the column with this index is right-aligned. Default: all are left-aligned. */
  readonly isRight?: (column: number) => boolean;
  /** The string between two columns. Default: two spaces. */
  readonly gap?: string;
}

/**
 * Pads the cells of each column to the same width, and returns one line per row. Rows may have
 * different lengths. Lines have no trailing spaces.
 */
export function alignColumns(
  rows: readonly (readonly string[])[],
  { isRight = () => false, gap = '  ' }: ColumnLayout = {},
): string[] {
  const widths: number[] = [];
  for (const row of rows) {
    row.forEach((cell, i) => (widths[i] = Math.max(widths[i] ?? 0, cell.length)));
  }
  const pad = (cell: string, i: number): string =>
    isRight(i) ? cell.padStart(widths[i]!) : cell.padEnd(widths[i]!);
  return rows.map((row) => row.map(pad).join(gap).trimEnd());
}
