import { Trace, type TraceLevel } from '../../../sim/index.ts';
import { compareRuns, type ComparedRun } from '../../../framework/report/diff/compare-runs.ts';
import { comparisonData } from '../../../framework/report/diff/json-diff.ts';
import { sweepChangesText } from '../../../framework/report/diff/sweep-changes.ts';
import { comparisonLines } from '../../../framework/report/diff/text-diff.ts';
import { ExitCode } from '../../../framework/definitions/judge/exit-code.ts';
import { areSweeps, diffSweeps } from './sweeps.ts';
import { diffSides, type DiffOptions, type DiffSide } from './sides.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { onInterrupt } from '../../terminal/interrupt.ts';
import { print, printJson } from '../../terminal/output.ts';
import { pageWidth, textWidth } from '../../../framework/report/text/node-width.ts';
import { recordedRun } from '../../options/recorded-run.ts';
import { changeText } from '../../running/drift.ts';
import { Runs } from '../../runs.ts';
import { blaming } from '../../options/error-lines.ts';
import { type Subject } from '../../options/subject.ts';

export interface DiffCommandOptions extends DiffOptions {
  readonly json?: boolean;
}

/** `diff A [B]`: aligns two runs by cause and shows where they diverge. */
export async function diffCommand(
  args: readonly string[],
  options: DiffCommandOptions,
): Promise<number> {
  if (areSweeps(args)) return compareSweeps(args, options);
  const sides = diffSides(args, options);
  const compared: ComparedRun[] = [];
  const interrupted = onInterrupt();
  let runs: Runs | undefined;
  try {
    for (const side of sides) {
      const done = side.kind === 'recorded' ? recordedRun(side.folder) : undefined;
      if (done !== undefined) {
        compared.push({ ...done, name: side.name });
        continue;
      }
      const { subject } = side as Extract<DiffSide, { kind: 'run' }>;
      runs = await Runs.next(runs, subject.scenario, subject.choices, interrupted);
      const level = compared[0]?.trace.level ?? 'full';
      const run = await runOnce(runs, subject, side.name, level);
      if (run === undefined) return ExitCode.interrupted;
      compared.push(run);
    }
  } finally {
    await runs?.close();
  }
  const [a, b] = compared as [ComparedRun, ComparedRun];
  const comparison = compareRuns(a, b);
  if (options.json === true) printJson(comparisonData(comparison));
  else for (const line of comparisonLines(comparison, pageWidth())) print(line);
  const [first, second] = sides;
  const isRepeat = first.kind === 'recorded' && second.kind === 'run';
  const change = isRepeat ? changeText(second.subject.recorded, b) : undefined;
  if (change !== undefined) process.stderr.write(`${change}\n`);
  return comparison.isSame ? ExitCode.asExpected : ExitCode.violation;
}

/** `diff OLD.jsonl [NEW.jsonl]`: lists the seeds of a sweep whose results have changed. */
async function compareSweeps(
  args: readonly string[],
  { json, ...others }: DiffCommandOptions,
): Promise<number> {
  // The command sets `project` by itself.
  const other = Object.keys(others).find((name) => name !== 'project');
  if (other !== undefined) {
    throw new UsageError(
      `--${other} cannot be used to compare sweeps, which use their saved options`,
    );
  }
  const changes = await diffSweeps(args, onInterrupt());
  if (changes === undefined) return ExitCode.interrupted;
  if (json === true) printJson({ format: 1, ...changes });
  else print(sweepChangesText(changes, textWidth()));
  const { ends, ways } = changes;
  return ends.length + ways.length === 0 ? ExitCode.asExpected : ExitCode.violation;
}

/**
 * Executes one of the two runs to compare. Both runs must use the same `traceLevel`, so that their
 * traces contain the same kinds of record.
 */
async function runOnce(
  runs: Runs,
  { job, file }: Subject,
  name: string,
  traceLevel: TraceLevel,
): Promise<ComparedRun | undefined> {
  if (runs.info.once) {
    throw new UsageError(
      `${runs.info.name} is a single measurement, so it has no trace to compare`,
    );
  }
  const report = await runs.run({ ...job, traceLevel }).catch(blaming(file));
  if (report === undefined) return undefined;
  const { plan, result, trace, history } = report;
  return { name, plan, result, trace: Trace.from(trace), history };
}
