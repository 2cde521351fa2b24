/** Undoes the effect of instrumentation on the columns of a bundle's stack frames. */

/** The texts that were inserted into one line, by their 1-based columns in the original. */
export type Insertions = readonly (readonly [column: number, length: number])[];

const bundles = new Map<string, ReadonlyMap<number, Insertions>>();

/** Registers the insertions of a bundle, by their 1-based lines and in the order of the code. */
export function setInsertions(filename: string, lines: ReadonlyMap<number, Insertions>): void {
  bundles.set(filename, lines);
}

/** Returns the column that a position of the running code has in the bundle's source map. */
export function originalColumn(filename: string, line: number, column: number): number {
  let original = column;
  for (const [start, length] of bundles.get(filename)?.get(line) ?? [])
    if (original > start) original = Math.max(start, original - length);
  return original;
}
