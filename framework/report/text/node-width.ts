/** Returns the width for wrapping prose: the terminal's width, but at most 100 columns. */
export function textWidth(): number {
  return Math.min(process.stdout.columns ?? 100, 100);
}

/**
 * Returns the width for traces and tables: the terminal's width, or else `$COLUMNS`, or else 100.
 */
export function pageWidth(): number {
  const columns = process.stdout.columns ?? Number(process.env['COLUMNS'] ?? 100);
  return Number.isInteger(columns) && columns > 0 ? Math.min(Math.max(columns, 60), 240) : 100;
}
