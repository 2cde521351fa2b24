import { groupBy } from '../../harness/group-by.ts';
import { isAsExpected } from '../../harness/judge/result.ts';
import type { SweepSummary } from '../../harness/sweep/summary.ts';
import { groupShare, sweepBlock } from '../../report/text/run.ts';
import { roughly } from '../terminal/estimate.ts';
import { print, ProgressLine } from '../terminal/output.ts';
import { textWidth } from '../../report/text/node-width.ts';
import type { Reporter } from './reporter.ts';

/**
 * A sweep with at least this many seeds is assumed to be limited by `--duration` instead, so its
 * remaining time is not estimated from its seeds.
 */
const ENDLESS = 10_000_000;

/** Shows a progress line on a terminal, and prints a summary when each sweep ends. */
export function defaultReporter(): Reporter {
  const status = new ProgressLine();
  let name = '';
  let of = 0;
  let before = 0;
  let startedMs = 0;
  let bad = '';
  /** The number of runs that the seeds have searched with `--faults auto`. */
  let runs = 0;
  /** The failures that are printed together with their explanations. */
  let deferred: SweepSummary['groups'] = [];
  return {
    onSweepStart({ scenario }, count) {
      [name, of, before, bad, runs] = [scenario, count, 0, '', 0];
      startedMs = performance.now();
    },
    onSweepResume(done) {
      before = done;
      startedMs = performance.now();
    },
    onRun(result, { done, failures }) {
      if (!isAsExpected(result)) bad = `; seed ${result.seed}: ${result.verdict}`;
      const perMs = (done - before) / (performance.now() - startedMs);
      const isEnding = of < ENDLESS;
      const left = isEnding ? `, ${roughly((of - done) / perMs)} left` : '';
      const share = isEnding ? `${done} of ${of} seeds` : `${done} seeds`;
      runs += result.search?.runs ?? 0;
      const work = runs > 0 ? `${runs} runs` : `${Math.round(perMs * 1000)}/s`;
      status.show(`${name}  ${share}, ${work}${left}, ${failures} failures${bad}`);
    },
    onSweepEnd({ summary, folders }, explained = []) {
      status.stop();
      deferred = summary.groups.filter(({ smallest }) => explained.includes(smallest));
      const groups = summary.groups.filter((group) => !deferred.includes(group));
      print(sweepBlock({ ...summary, groups }, folders, textWidth()));
    },
    async onExplain({ summary, folders }, explain) {
      // One bug often fails a check in several ways, so each check is reported once.
      for (const groups of groupBy(deferred, ({ smallest }) => smallest.check).values()) {
        const [{ smallest }, ...others] = groups as [(typeof groups)[number], ...typeof groups];
        const count = groups.reduce((sum, group) => sum + group.count, 0);
        const notes = [
          others.length === 0
            ? groupShare(groups[0]!, summary.seeds)
            : `${count} of ${summary.seeds} seeds failed this check. Other messages:`,
          ...others.map(
            (one) => `seed ${one.smallest.seed}: ${one.smallest.reason?.split('\n')[0]}`,
          ),
        ];
        print('');
        await explain(smallest, folders.get(smallest.seed), notes);
      }
    },
  };
}
