/** Shrinks the first failure of a finished grade, for at most a few seconds. */
import { join } from 'node:path';
import type { FailureKind, Grade } from '../grade-rows.ts';
import { writeRun } from '../../report/store/node-output-folder.ts';
import type { OpenTest } from '../run-test.ts';
import { savedRun, withRunsOf } from './explain-failures.ts';
import type { GradeHost, GradeJob } from './job.ts';

/** Shrinking gets this share of the time that the grade has taken, within these limits in ms. */
const BUDGET = { share: 0.2, minMs: 1000, maxMs: 3000 } as const;

/** Shrinking does not start unless the budget allows this many runs. */
const MIN_RUNS = 5;

const MAX_RUNS = 150;

/**
 * Returns the grade with the folder of a smaller run for its first failure. Returns the grade
 * unchanged if no smaller run is found in time, or after an interrupt.
 */
export async function shrinkFirstFailure(
  host: GradeHost,
  grade: Grade,
  job: GradeJob,
  interrupted: AbortSignal,
): Promise<Grade> {
  const [kind] = grade.kinds;
  const shareMs = Math.ceil(grade.elapsedMs * BUDGET.share);
  const budgetMs = Math.max(BUDGET.minMs, Math.min(BUDGET.maxMs, shareMs));
  if (kind?.folder === undefined || kind.smallest.wallMs * MIN_RUNS > budgetMs) return grade;
  // No run starts after the budget. A run that is still in progress much later is killed.
  const [spent, overdue] = [new AbortController(), new AbortController()];
  const timers = [
    setTimeout(() => spent.abort(), budgetMs),
    setTimeout(() => overdue.abort(), 2 * budgetMs),
  ];
  const ended = AbortSignal.any([interrupted, overdue.signal]);
  const shrunk = await withRunsOf(host, kind, job, ended, (runs) =>
    shrinkFailure(host, runs, kind, AbortSignal.any([interrupted, spent.signal])),
  );
  for (const timer of timers) clearTimeout(timer);
  return { ...grade, kinds: grade.kinds.with(0, shrunk) };
}

async function shrinkFailure(
  host: GradeHost,
  runs: OpenTest,
  kind: FailureKind,
  stopped: AbortSignal,
): Promise<FailureKind> {
  const { seed, events, verdict } = kind.smallest;
  const first = await runs.run({ from: { seed }, isTraced: false });
  if (first?.plan === undefined) return kind;
  const failure = { plan: first.plan, failed: { verdict, events, signature: kind.signature } };
  const { plan, before, after } = await host.shrink(runs, failure, MAX_RUNS, stopped);
  if (after.faults >= before.faults && after.intents >= before.intents) return kind;
  // The original run stays, because the explanation refers to its events.
  const folder = `${kind.folder}-shrunk`;
  const report = await runs.run({
    from: { plan, file: join(folder, 'plan.json') },
    isTraced: false,
  });
  if (report === undefined) return kind;
  if (writeRun(folder, report) === undefined) return kind;
  return { ...kind, ...savedRun(folder, report.result), faults: [before.faults, after.faults] };
}
