import { parseSeedRange, seedCount } from '../../framework/definitions/define/seed-range.ts';
import { isAsExpected, type RunResult } from '../../framework/definitions/judge/result.ts';
import type { SweepHeader } from '../../framework/definitions/files/sweep-file.ts';
import type { SweepSummary, EndedSweep } from '../../framework/harness/sweep/summary.ts';
import {
  notWritten,
  type OtherRun,
  type SweptSeed,
} from '../../framework/harness/sweep/other-tests.ts';
import { SweepTally } from '../../framework/harness/sweep/tally.ts';
import type { Reporter } from './reporter.ts';
import { unwrittenPart } from '../../framework/definitions/judge/run-failure.ts';
import { OWN_SEEDS } from '../../framework/definitions/files/other-tests.ts';

/** Summarizes a running or saved sweep, and forwards its results to a reporter. */
export class SweepProgress {
  done = 0;
  /** The number of seeds and other tests that have failed. */
  private failures = 0;
  readonly header: SweepHeader;
  private readonly reporter: Reporter;
  private readonly tally: SweepTally;

  /** @param count the number of seeds that the sweep will have */
  constructor(
    header: SweepHeader,
    reporter: Reporter,
    count: number = seedCount(parseSeedRange(header.seeds)),
  ) {
    this.header = header;
    this.reporter = reporter;
    this.tally = new SweepTally(header);
    reporter.onSweepStart?.(header, count);
  }

  /** Returns true if one of the other tests needs no more runs. */
  hasEnded(test: string): boolean {
    return this.tally.otherTests?.hasEnded(test) === true;
  }

  /** Adds a seed and its other runs, and returns those that failed. Add the seeds in order. */
  add(round: SweptSeed): RunResult[] {
    const { otherRuns = [], isCutShort: _, ...result } = round;
    const { seed, scenario, events, repro } = result;
    // In the sweep of a half-finished lab, a seed that calls a stub is skipped like any other test.
    const part = this.header.otherTests?.parts && unwrittenPart(result);
    const stubbed: OtherRun[] = part
      ? [{ test: OWN_SEEDS, seed, scenario, events, repro, skipped: notWritten(part) }]
      : [];
    const failed = part || isAsExpected(result) ? [] : [result];
    const others = this.count([...stubbed, ...otherRuns]);
    this.failures += failed.length;
    this.done++;
    if (!part) {
      this.tally.add(result);
      this.reporter.onRun?.(result, { done: this.done, failures: this.failures });
    }
    return [...failed, ...this.report(others)];
  }

  /** Adds runs that precede the first seed, and returns those that failed. */
  addOpening(runs: readonly OtherRun[] = []): RunResult[] {
    return this.report(this.count(runs));
  }

  /** Returns the runs that count, because their tests have not ended. */
  private count(runs: readonly OtherRun[]): OtherRun[] {
    const counted = runs.filter((run) => this.tally.otherTests?.add(run));
    this.failures += counted.filter(({ failure }) => failure !== undefined).length;
    return counted;
  }

  /** Forwards runs to the reporter, and returns their failures. */
  private report(runs: readonly OtherRun[]): RunResult[] {
    for (const run of runs) this.reporter.onOtherRun?.(run);
    return runs.flatMap(({ failure, test }) => (failure ? { ...failure, scenario: test } : []));
  }

  /** Notifies the reporter that the results so far came from a resumed sweep. */
  goOn(): void {
    this.reporter.onSweepResume?.(this.done);
  }

  /** Returns the summary of the results so far. */
  summary(isInterrupted: boolean): SweepSummary {
    const { options } = this.header;
    const at = options.indexOf('--bug');
    const bug = at === -1 ? {} : { bug: options[at + 1]?.toUpperCase() };
    return { ...this.tally.summary(isInterrupted), ...bug };
  }

  end(
    summary: SweepSummary,
    folders: ReadonlyMap<string, string>,
    explained?: readonly RunResult[],
  ): EndedSweep {
    const { header, tally } = this;
    const ended = { header, summary, folders, distributions: tally.distributions };
    this.reporter.onSweepEnd?.(ended, explained);
    return ended;
  }
}
