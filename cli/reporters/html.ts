import { sweepsPage, type SlowRun, type SweepOnPage } from '../../report/page/sweeps-page.ts';
import { prepareReport, writeReport } from './report-file.ts';
import type { Reporter } from './reporter.ts';

/** Number of slowest runs to show. */
const SLOWEST = 10;

/** Writes one HTML page for all sweeps after the last one ends. */
export function htmlReporter(file: string): Reporter {
  prepareReport(file);
  const sweeps: SweepOnPage[] = [];
  let slowest: SlowRun[] = [];
  return {
    begin() {
      slowest = [];
    },
    result({ seed, wallMs, events }) {
      if (slowest.length === SLOWEST && wallMs <= slowest[SLOWEST - 1]!.wallMs) return;
      slowest.push({ seed, wallMs, events });
      slowest.sort((a, b) => b.wallMs - a.wallMs);
      slowest.length = Math.min(slowest.length, SLOWEST);
    },
    end(sweep) {
      sweeps.push({ ...sweep, slowest });
    },
    close() {
      writeReport(file, sweepsPage(sweeps));
    },
  };
}
