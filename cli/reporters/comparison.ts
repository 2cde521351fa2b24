import type { ComparisonRow } from '../../framework/definitions/files/sweep-file.ts';
import type { EndedSweep } from '../../framework/harness/sweep/summary.ts';
import { comparisonsOf } from '../../framework/report/compare/comparison.ts';
import { comparisonText } from '../../framework/report/compare/text.ts';
import { textWidth } from '../../framework/report/text/node-width.ts';
import { print } from '../terminal/output.ts';
import { ProgressLine } from '../terminal/progress.ts';
import type { Reporter } from './reporter.ts';
import { rowName } from '../../framework/report/compare/row.ts';
import { counted } from '../../framework/report/text/words.ts';

/** Prints the rows of each comparison as one table at the end. Other sweeps go to `printer`. */
export function withComparisons(printer: Reporter): Reporter {
  const status = new ProgressLine();
  const ended: EndedSweep[] = [];
  let row: ComparisonRow | undefined;
  let seeds = 0;
  return {
    ...printer,
    onSweepStart(header, count) {
      [row, seeds] = [header.row, count];
      if (row === undefined) printer.onSweepStart?.(header, count);
    },
    onRun(result, progress) {
      if (row === undefined) return printer.onRun?.(result, progress);
      status.show(
        `row ${row.number} of ${row.of} (${rowName(row)}), ` +
          `${progress.done} of ${counted(seeds, 'seed')}`,
      );
    },
    onSweepEnd(sweep, explained) {
      if (row === undefined) return printer.onSweepEnd?.(sweep, explained);
      status.stop();
      ended.push(sweep);
    },
    async onExplain(sweep, explain) {
      if (row === undefined) await printer.onExplain?.(sweep, explain);
    },
    onClose(ending) {
      for (const comparison of comparisonsOf(ended)) print(comparisonText(comparison, textWidth()));
      printer.onClose?.(ending);
    },
  };
}
