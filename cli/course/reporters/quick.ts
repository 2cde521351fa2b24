import pc from 'picocolors';
import { ExitCode } from '../../../framework/definitions/judge/exit-code.ts';
import {
  statusOf,
  type Grade,
  type GradeRow,
  type RowStatus,
} from '../../../tools/grade/grade-rows.ts';
import { quoted } from '../../../framework/report/shell-word.ts';
import { clean, visible } from '../../../framework/report/fold.ts';
import { counted, seconds, wrap } from '../../../framework/report/text/run.ts';
import { print } from '../../terminal/output.ts';
import { ProgressLine } from '../../terminal/progress.ts';
import { pageWidth } from '../../../framework/report/text/node-width.ts';
import type { GradedTest } from '../../../tools/grade/grading.ts';
import type { GradeJob } from '../../../tools/grade/solution/job.ts';
import type { Reporter } from '../../reporters/reporter.ts';
import type { CodeInfo } from '../../../framework/loader/user-code/code-info.ts';

const STATUS_ORDER: readonly RowStatus[] = [
  'passed',
  'passed with a bug found',
  'failed',
  'found a bug',
  'inconclusive',
  'not compiled',
  'unsupported',
  'not run',
];

const FAILURE_LABELS: Partial<Readonly<Record<RowStatus, string>>> = {
  failed: pc.red('FAIL'),
  'passed with a bug found': pc.magenta('BUG '),
  'found a bug': pc.magenta('BUG '),
  inconclusive: pc.yellow('????'),
};

/** Prints a quick grade: each failure as soon as it is found, and one line per lab and stage. */
export class QuickReporter implements Reporter {
  private readonly status = new ProgressLine();
  private readonly printedProblems = new Set<string>();
  /** The rows for the next summary line: one lab's official tests, or its scenarios. */
  private group: GradeRow[] = [];
  /** The first line of a failure whose details have not been printed yet. */
  private heading: string | undefined;
  private groupSizes = new Map<string, number>();
  /** The parts of each lab that are graded. Empty unless `--lab` names a part. */
  private readonly parts = new Map<GradeRow['lab'], Set<string>>();
  /** The options that a suggested command must repeat. */
  private options = '';
  private name = '';
  private namesPart = false;

  onGradeStart({ name, labs, tests }: GradeJob): void {
    this.name = name;
    this.namesPart = labs.some((lab) => /^\d\D$/.test(lab));
    if (labs.length > 0) this.options += ` --lab ${labs.join(',')}`;
    if (tests !== undefined) this.options += ` --tests ${quoted(tests)}`;
    this.status.show(`loading ${name}`);
  }

  onPlan(tests: readonly GradedTest[], { about }: CodeInfo, notes: readonly string[]): void {
    for (const test of tests) {
      const { lab, part } = test;
      if (this.namesPart) this.parts.set(lab, (this.parts.get(lab) ?? new Set<string>()).add(part));
      this.groupSizes.set(titleOf(test), (this.groupSizes.get(titleOf(test)) ?? 0) + 1);
    }
    print(pc.bold(clean(`Grading ${this.name}: ${about}`)));
    for (const note of notes) print(wrap(note, '', pageWidth()).map(pc.dim).join('\n'));
  }

  onStep(step: string): void {
    this.status.show(step);
  }

  onFailure(test: GradedTest, seed: string, reason: string): void {
    this.printHeading(`${FAILURE_LABELS.failed}  ${clean(test.name)}  seed ${seed}`, reason);
  }

  onVerdict(row: GradeRow): void {
    this.printVerdict(row);
  }

  onRow(row: GradeRow): void {
    if (this.group.length > 0 && titleOf(this.group[0]!) !== titleOf(row)) this.endGroup();
    this.group.push(row);
    this.printProblem(row);
    if (this.group.length === this.groupSizes.get(titleOf(row))) this.endGroup();
  }

  onGradeEnd(grade: Grade): void {
    this.status.stop();
    if (grade.error !== undefined) {
      process.stderr.write(`faultlab: ${visible(grade.error)}\n`);
      return;
    }
    if (this.group.length > 0) this.endGroup();
    if (grade.isInterrupted) {
      const ending =
        grade.limitedBy === undefined ? 'Interrupted' : `Stopped by ${grade.limitedBy}`;
      print(pc.yellow(`${ending}. The remaining tests were not run.`));
      return;
    }
    const command = `npx faultlab grade ${quoted(grade.file)}${this.options}`;
    print(`${counted(grade.runs, 'run')} in ${seconds(grade.elapsedMs)}.`);
    if (grade.exitCode === ExitCode.violation) print(`After a fix: ${command} --only-failed`);
    else if (grade.exitCode === ExitCode.asExpected)
      print(`For more seeds and a score: ${command} --count 10`);
  }

  private printProblem(row: GradeRow): void {
    const { compileErrors, unsupported } = row;
    const problem = compileErrors ?? unsupported;
    if (problem !== undefined && !this.printedProblems.has(problem)) {
      this.printedProblems.add(problem);
      if (compileErrors === undefined)
        print(`${pc.yellow('Unsupported')} in ${row.test}: ${visible(problem)}`);
      else process.stderr.write(`${visible(problem)}\n`);
    }
    const [failure = row.stricter?.failures[0]] = row.failures;
    if (failure === undefined) return;
    const details = failure.details ?? row.stricter?.failures[0]?.details ?? [];
    this.printVerdict(row);
    this.printDetails(row, [...details, `Repeat: ${failure.repro}`]);
    this.heading = undefined;
  }

  /** Prints the place of a row's failure and its details. */
  private printDetails({ failures, stricter }: GradeRow, details: readonly string[]): void {
    const where = (failures[0] ?? stricter?.failures[0])?.where;
    const hasPlace = where === undefined || details.some((line) => line.startsWith(`at ${where} `));
    const place = hasPlace ? [] : [`at ${where}`];
    for (const line of [...place, ...details]) print(`      ${clean(line)}`);
  }

  private printVerdict(row: GradeRow): void {
    const [failure = row.stricter?.failures[0]] = row.failures;
    if (failure === undefined) return;
    const { seed, reason = failure.verdict } = failure;
    const status = statusOf(row);
    const note = status === 'passed with a bug found' ? " (passes by the course's rules)" : '';
    this.printHeading(`${FAILURE_LABELS[status]}  ${clean(row.test)}  seed ${seed}${note}`, reason);
  }

  private printHeading(heading: string, reason: string): void {
    if (heading === this.heading) return;
    this.heading = heading;
    print([heading, ...wrap(reason, '      ', pageWidth())].join('\n'));
  }

  private endGroup(): void {
    const { group } = this;
    const counts = STATUS_ORDER.flatMap((status) => {
      const rows = group.filter((row) => statusOf(row) === status);
      const reasons = [...new Set(rows.flatMap(whyNotRun))].join('; ');
      return rows.length === 0 ? [] : [`${rows.length} ${status}${reasons && ` (${reasons})`}`];
    });
    const hasPassed = group.every((row) => statusOf(row) === 'passed');
    const parts = this.parts.get(group[0]!.lab);
    const title = titleOf(group[0]!, parts && [...parts].toSorted().join('/'));
    const line = `${title}: ${counts.join(', ')}`;
    print(hasPassed ? pc.green(line) : pc.bold(line));
    this.group = [];
  }
}

function whyNotRun({ test, ran, notRun, remark }: GradeRow): string[] {
  if (notRun !== undefined) return [notRun];
  return ran === 0 && remark !== undefined ? [`${test}: ${remark}`] : [];
}

function titleOf(
  { lab, isOfficial, isRaced }: Pick<GradeRow, 'lab' | 'isOfficial' | 'isRaced'>,
  name: string = String(lab),
): string {
  if (isRaced === true) return `Lab ${name}, race detector`;
  return `Lab ${name}, ${isOfficial ? 'official tests' : "Faultlab's scenarios"}`;
}
