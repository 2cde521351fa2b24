/** Runs a round of tests after each save. A new round interrupts the one before it. */
import type { PassedVersions } from '../../../grade/course-progress.ts';
import { EXERCISE, type Files } from '../../page-data.ts';
import type { RoundReport, RoundRequest, RunDetails, UnitReport } from '../reports.ts';
import { ExerciseGrader } from './exercise-grader.ts';
import { LabGrader, type UnitGrader } from './lab-grader.ts';
import { isAboutCode, type Solution } from './solution.ts';

export class Rounds {
  private readonly solutionOf: (files: Files, signal: AbortSignal, unit: string) => Solution;
  private readonly emit: (report: RoundReport) => void;
  private readonly passed: Readonly<Record<string, PassedVersions | undefined>>;
  private readonly graders = new Map<string, UnitGrader>([[EXERCISE, new ExerciseGrader()]]);
  private round = new AbortController();
  private lastRound: Promise<unknown> = Promise.resolve();

  /** @param passed the tests that have passed in earlier visits, by unit */
  constructor(solutionOf: Rounds['solutionOf'], emit: Rounds['emit'], passed: Rounds['passed']) {
    this.solutionOf = solutionOf;
    this.emit = emit;
    this.passed = passed;
  }

  /** Interrupts the current round, and runs one that emits a report after each change. */
  async test(request: RoundRequest): Promise<void> {
    this.stop();
    this.round = new AbortController();
    const { signal } = this.round;
    const next = this.lastRound.then(() =>
      signal.aborted ? undefined : this.run(request, signal),
    );
    this.lastRound = next.catch(() => {});
    await next.catch((error: unknown) => {
      if (!signal.aborted) throw error;
    });
  }

  stop(): void {
    this.round.abort();
  }

  private async run(
    { id, files, units, isScored }: RoundRequest,
    signal: AbortSignal,
  ): Promise<void> {
    const reports: Record<string, UnitReport> = {};
    const emit = (status: string | undefined): void =>
      this.emit({ id, units: { ...reports }, status });
    for (const { id: unit, reference } of units) {
      const solution = this.solutionOf(files, signal, unit);
      if (!this.graders.has(unit))
        this.graders.set(unit, new LabGrader(unit, this.passed[unit] ?? {}));
      const grader = this.graders.get(unit)!;
      // The explanations belong to this round, so that none can describe other files.
      const explained = new Map<string, RunDetails>();
      const explaining = new Map<string, Promise<void>>();
      let status = '';
      const onChange = (text: string = status): void => {
        status = text;
        const report = (reports[unit] = grader.report());
        if (report.obstacle?.kind === 'failed') {
          const { run } = report.obstacle;
          const key = `${run.test} ${run.result.seed}`;
          const obstacle = { ...report.obstacle, run: { ...run, details: explained.get(key) } };
          reports[unit] = { ...report, obstacle };
          if (!explaining.has(key)) {
            const inputs = { unit, reference, test: run.test, seed: run.result.seed };
            const work = solution.explain(inputs, run.result, true).then((details) => {
              explained.set(key, details);
              if (!signal.aborted) onChange();
            });
            // The round waits for this promise only at its end, which it may never reach.
            work.catch(() => {});
            explaining.set(key, work);
          }
        }
        emit(status);
      };
      await grader.load(solution, reference);
      await grader.run(solution, onChange);
      onChange(grader.report().obstacle?.kind === 'failed' ? 'Explaining the failure' : status);
      // A failure stands even if its repetition hangs.
      await Promise.all(explaining.values()).catch((error: unknown) => {
        if (!isAboutCode(error)) throw error;
      });
      if (isScored || grader.report().obstacle === undefined) {
        await grader.score?.(solution, onChange);
        onChange();
      }
    }
    emit(undefined);
  }
}
