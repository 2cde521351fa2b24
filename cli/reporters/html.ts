import {
  sweepsPage,
  type SlowRun,
  type SweepOnPage,
} from '../../framework/report/compare/sweeps-page.ts';
import { testsPage } from '../../framework/report/page/tests-page.ts';
import { writeFile } from '../../framework/common/node-write-file.ts';
import type { Reporter } from './reporter.ts';

/** Number of slowest runs to show. */
const SLOWEST = 10;

/** Writes one HTML page for all sweeps or tests when the command ends. */
export function htmlReporter(file: string): Reporter {
  const sweeps: SweepOnPage[] = [];
  let slowest: SlowRun[] = [];
  return {
    onSweepStart() {
      slowest = [];
    },
    onRun({ seed, wallMs, events }) {
      if (slowest.length === SLOWEST && wallMs <= slowest[SLOWEST - 1]!.wallMs) return;
      slowest.push({ seed, wallMs, events });
      slowest.sort((a, b) => b.wallMs - a.wallMs);
      slowest.length = Math.min(slowest.length, SLOWEST);
    },
    onSweepEnd(sweep) {
      sweeps.push({ ...sweep, slowest });
    },
    onClose({ sweeps: ended, tests, notes }) {
      writeFile(file, ended.length > 0 ? sweepsPage(sweeps) : testsPage(tests, notes));
    },
  };
}
