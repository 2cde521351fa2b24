import type { SavedGrade } from '../../tools/grade/class/kept.ts';
import type { Grade } from '../../tools/grade/grade-rows.ts';
import type { GradeListener } from '../../tools/grade/solution/job.ts';
import type { SweepHeader } from '../../framework/definitions/files/sweep-file.ts';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import type { EndedSweep } from '../../framework/harness/sweep/summary.ts';
import type { TestCase } from '../../framework/report/export/test-case.ts';
import type { OtherRun } from '../../framework/harness/sweep/other-tests.ts';

/** The progress of a sweep. */
export interface Progress {
  readonly done: number;
  readonly failures: number;
}

/** Everything that a command has reported by its end. */
export interface Ending {
  /** Empty after an error, so that a page or a summary shows the error instead. */
  readonly sweeps: readonly EndedSweep[];
  /** The command's tests, and a failed one if the command has failed outside of them. */
  readonly tests: readonly TestCase[];
  readonly notes: readonly string[];
  /** True if the command has thrown an error. */
  readonly hasError: boolean;
}

/** Receives the results of a command. A reporter implements only the hooks that it needs. */
export interface Reporter extends GradeListener {
  /** @param count the number of seeds that the sweep will run */
  onSweepStart?(header: SweepHeader, count: number): void;
  /**
   * Called before the first new run of a sweep.
   * @param done the number of results taken over from a resumed sweep
   */
  onSweepResume?(done: number): void;
  /** Called with each result of a sweep, in seed order. */
  onRun?(result: RunResult, progress: Progress): void;
  /** Called with each run of another test, after the seed that it has followed. */
  onOtherRun?(run: OtherRun): void;
  /**
   * Called with the first failure of a sweep, before it is repeated with a trace.
   * @param isContinued false if the sweep ends with this failure
   */
  onFirstFailure?(result: RunResult, isContinued: boolean): void;
  /** @param explained the failures that `onExplain` can explain afterwards. Default: none */
  onSweepEnd?(sweep: EndedSweep, explained?: readonly RunResult[]): void;
  /**
   * Called after `onSweepEnd`.
   * @param explain replays a failure, and prints its whole report
   */
  onExplain?(
    sweep: EndedSweep,
    explain: (
      result: RunResult,
      folder: string | undefined,
      notes: readonly string[],
    ) => Promise<void>,
  ): Promise<void>;

  /** Called instead of `onGradeStart` if `--resume` reuses a saved grade. */
  onGradeResume?(saved: SavedGrade): void;
  onGradeEnd?(grade: Grade): void;

  /** Called with the results of `test`, `suite` and `grade`, in the form that all formats share. */
  onTests?(tests: readonly TestCase[]): void;
  /** Called with a sentence about all tests, such as a score. */
  onNote?(text: string): void;

  /** Called once, when the command ends. */
  onClose?(ending: Ending): void;
}

type Hooks = Required<Reporter>;

/** Returns a reporter that forwards each call to the given reporters, in their order. */
export function together(...reporters: readonly Reporter[]): Hooks {
  const forward =
    <Name extends keyof Hooks>(name: Name) =>
    (...args: Parameters<Hooks[Name]>): void => {
      for (const one of reporters) if (one[name]) Reflect.apply(one[name], one, args);
    };
  return {
    onSweepStart: forward('onSweepStart'),
    onSweepResume: forward('onSweepResume'),
    onRun: forward('onRun'),
    onOtherRun: forward('onOtherRun'),
    onFirstFailure: forward('onFirstFailure'),
    onSweepEnd: forward('onSweepEnd'),
    async onExplain(sweep, explain) {
      for (const one of reporters) await one.onExplain?.(sweep, explain);
    },
    onGradeStart: forward('onGradeStart'),
    onGradeResume: forward('onGradeResume'),
    onPlan: forward('onPlan'),
    onStep: forward('onStep'),
    onFailure: forward('onFailure'),
    onEarlyFailure: forward('onEarlyFailure'),
    onUnfinished: forward('onUnfinished'),
    onVerdict: forward('onVerdict'),
    onRow: forward('onRow'),
    onGradeEnd: forward('onGradeEnd'),
    onTests: forward('onTests'),
    onNote: forward('onNote'),
    onClose: forward('onClose'),
  };
}
