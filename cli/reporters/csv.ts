import type { SweepHeader } from '../../framework/definitions/files/sweep-file.ts';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import { quantitiesOf } from '../../framework/harness/sweep/quantities.ts';
import { asName, csvText, markedIfUnicode } from '../../framework/report/export/csv.ts';
import { storedReproLines } from '../../framework/report/repro.ts';
import { writeFile } from '../../framework/common/node-write-file.ts';
import type { Reporter } from './reporter.ts';
import { numberCell, NumberColumns } from '../../framework/report/export/number-columns.ts';
import type { OtherRun } from '../../framework/harness/sweep/other-tests.ts';

/** Some cells of a row, by the names of their columns. */
type Cells = ReadonlyMap<string, string | number | undefined>;

/** Writes one row per seed, and then one per run of another test, when the command ends. */
export function csvReporter(file: string): Reporter {
  const rows: Cells[][] = [];
  const otherRows: Cells[][] = [];
  const numbers = new NumberColumns();
  let header: SweepHeader;
  return {
    onSweepStart: (started) => void (header = started),
    onRun(result) {
      rows.push(sectionsOf(result, header));
      numbers.add(result, header);
    },
    onOtherRun: (run) => void otherRows.push(sectionsOfTest(run)),
    onClose() {
      const seeds = rows.length;
      const all = rows.concat(otherRows);
      if (all.length === 0) return writeFile(file, '');
      const names = all[0]!.map((_, i) => [...new Set(all.flatMap((row) => [...row[i]!.keys()]))]);
      const cells = all.map((row) =>
        row.flatMap((section, i) => names[i]!.map((name) => section.get(name) ?? '')),
      );
      const table = numbers.appendTo([names.flat(), ...cells.slice(0, seeds)]);
      const others = cells.slice(seeds).map((row) => table[0]!.map((_, i) => row[i] ?? ''));
      writeFile(file, markedIfUnicode(csvText([...table, ...others])));
    },
  };
}

/** Returns the cells of a run between the seeds, of which a sweep keeps no measurements. */
function sectionsOfTest({
  test,
  scenario = test,
  seed,
  failure,
  skipped,
  repro,
}: OtherRun): Cells[] {
  return [
    { scenario: valueCell('scenario', scenario), seed: valueCell('seed', seed) },
    { verdict: failure?.verdict ?? (skipped === undefined ? 'pass' : 'skipped') },
    { failure: failure?.reason, command: repro ?? failure?.repro },
  ].map((cells) => new Map(Object.entries(cells)));
}

/** Returns a run's cells in sections, so that a column of only some runs keeps its place. */
function sectionsOf(result: RunResult, header: SweepHeader): Cells[] {
  const { seed, verdict, measured, activity } = result;
  const values = [
    ['scenario', header.target],
    ...(header.row?.values ?? []),
    ['seed', seed],
  ] as const;
  const quantities = (measured === undefined ? [] : quantitiesOf(measured)).map(
    ({ key, value }) => [key, numberCell(value)] as const,
  );
  const totals = {
    latencyP99IsLowerBound: measured?.latency?.atLeast?.includes('p99').toString(),
    requestedRate: measured?.requestedRate,
    totalOperations: result.operations,
    totalMessages: result.sent,
    lostMessages: activity['lost'],
    totalCrashes: activity['crashes'],
    failure: result.reason,
    command: storedReproLines(header)(seed),
  };
  return [
    new Map(values.map(([name, value]) => [name, valueCell(name, value)])),
    new Map<string, string | number | undefined>([['verdict', verdict], ...quantities]),
    new Map(Object.entries(totals)),
  ];
}

/** Leaves a plain number or percentage a number, unless it names a file. */
function valueCell(name: string, value: string): string {
  const isNumber = /^(0|[1-9]\d{0,14})(\.\d+)?%?$/.test(value) && !['impl', 'input'].includes(name);
  return isNumber || value.includes('..') ? value : asName(value);
}
