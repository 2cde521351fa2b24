import type { RunResult } from '../../harness/judge/result.ts';
import type { SweepHeader } from '../../harness/files/sweep-file.ts';
import type { EndedSweep } from '../../harness/sweep/summary.ts';

/** The progress of a sweep. */
export interface Progress {
  readonly done: number;
  readonly failures: number;
}

/** Receives the results of one or more sweeps, in order. */
export interface Reporter {
  /** Called when a sweep starts. `count` is the number of seeds that it will run. */
  begin?(header: SweepHeader, count: number): void;
  /**
   * Called before the first new run. `done` is the number of results taken over from a resumed
   * sweep.
   */
  goOn?(done: number): void;
  /** Called with each result, in seed order. */
  result?(result: RunResult, progress: Progress): void;
  /** @param explained the failures that `explain` can explain afterwards. Default: none */
  end?(sweep: EndedSweep, explained?: readonly RunResult[]): void;
  /**
   * Called after `end`.
   * @param explain replays a failure, and prints its whole report
   */
  explain?(
    sweep: EndedSweep,
    explain: (
      result: RunResult,
      folder: string | undefined,
      notes: readonly string[],
    ) => Promise<void>,
  ): Promise<void>;
  /** Called after the last sweep. */
  close?(isInterrupted?: boolean): void;
}

/** Combines several reporters into one. */
export function together(reporters: readonly Reporter[]): Reporter {
  return {
    begin: (header, count) => reporters.forEach((one) => one.begin?.(header, count)),
    goOn: (done) => reporters.forEach((one) => one.goOn?.(done)),
    result: (result, progress) => reporters.forEach((one) => one.result?.(result, progress)),
    end: (sweep, explained) => reporters.forEach((one) => one.end?.(sweep, explained)),
    async explain(sweep, explain) {
      for (const one of reporters) await one.explain?.(sweep, explain);
    },
    close: (isInterrupted) => reporters.forEach((one) => one.close?.(isInterrupted)),
  };
}
