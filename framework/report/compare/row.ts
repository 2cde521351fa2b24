import type { ComparisonRow } from '../../definitions/files/sweep-file.ts';
import type { Spread } from '../../harness/sweep/quantities.ts';
import type { EndedSweep } from '../../harness/sweep/summary.ts';

export interface Row extends ComparisonRow, Pick<EndedSweep, 'summary' | 'header'> {
  /** The measurements of the runs that passed, by their keys. */
  readonly spreads: ReadonlyMap<string, Spread>;
}

/** Names a row, as in `servers=3 loss=10%`. */
export function rowName({ values }: Pick<ComparisonRow, 'values'>): string {
  return values.map(([name, value]) => `${name}=${value}`).join(' ');
}

/** Names some rows briefly: by one value if exactly these rows have it. */
export function rowsName(some: readonly Row[], all: readonly Row[]): string {
  if (some.length === all.length) return 'every row';
  const shared = some[0]!.values.find(([, value], i) =>
    all.every((row) => some.includes(row) === (row.values[i]![1] === value)),
  );
  return shared === undefined ? some.map(rowName).join(', ') : rowName({ values: [shared] });
}
