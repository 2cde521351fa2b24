/** The numeric columns that follow the fixed ones in the CSV file of a sweep. */
import { timesOf } from '../../harness/experiment/amounts.ts';
import type { SweepHeader } from '../../definitions/files/sweep-file.ts';
import type { RunResult } from '../../definitions/judge/result.ts';
import { numbersOf } from '../../harness/sweep/numbers.ts';
import { variedNumber } from './varied-number.ts';

type Cells = Map<string, number | undefined>;

/** Rounds a number to three decimals. A cell stays empty if nothing was measured. */
export function numberCell(value: number | undefined): number | undefined {
  return value && Number(value.toFixed(3));
}

export class NumberColumns {
  private readonly rows: { readonly cells: Cells; readonly counters?: Set<string> }[] = [];
  /** The names of the counters that each scenario has recorded with each code. */
  private readonly counters = new Map<string, Set<string>>();
  /** The counters of `env.count` and `env.probe`, which are 0 for any code that lacks them. */
  private readonly own = new Set<string>();

  add(result: RunResult, { row, code }: SweepHeader): void {
    const { values = [] } = row ?? {};
    const source = `${result.scenario} ${code}`;
    const counters = this.counters.get(source) ?? new Set();
    this.counters.set(source, counters);
    const cells: Cells = new Map(values.flatMap(([name, value]) => variableCells(name, value)));
    for (const { key, label, value, isCounter } of numbersOf(result)) {
      const name = values.some(([varied]) => varied === key) ? `${key}Count` : key;
      cells.set(name, numberCell(value));
      if (isCounter === true) counters.add(name);
      if (isCounter === true && Object.hasOwn(result.counts ?? {}, label)) this.own.add(name);
    }
    // A run that has failed may have ended before it reported its counters.
    this.rows.push({ cells, ...(result.verdict === 'pass' && { counters }) });
  }

  /** Appends the columns that a table lacks. The table has a heading, and one row per `add`. */
  appendTo([heading = [], ...table]: readonly (string | number)[][]): (string | number)[][] {
    const all = new Set<string>();
    for (const { cells } of this.rows) for (const name of cells.keys()) all.add(name);
    const names = [...all].filter((name) => !heading.includes(name));
    return [
      [...heading, ...names],
      ...this.rows.map(({ cells, counters }, i) => [
        ...table[i]!,
        ...names.map(
          (name) =>
            cells.get(name) ?? (counters && (counters.has(name) || this.own.has(name)) ? 0 : ''),
        ),
      ]),
    ];
  }
}

function variableCells(name: string, value: string): [string, number][] {
  const [fromMs = NaN, untilMs = NaN] = timesOf(value.split('@')[1] ?? '');
  const cells = { Value: variedNumber(name, value), FromMs: fromMs, UntilMs: untilMs };
  return Object.entries(cells)
    .filter(([, number]) => Number.isFinite(number))
    .map(([suffix, number]) => [name + suffix, number]);
}
