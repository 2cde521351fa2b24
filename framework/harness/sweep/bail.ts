/** The rule of `--bail`, which `sweep`, `suite`, `test` and `grade` share. */
import { ExitCode } from '../../definitions/judge/exit-code.ts';

/** Returns true if a seed or a test has failed. An inconclusive result is no failure. */
export function isFailureCode(exitCode: number): boolean {
  return exitCode !== ExitCode.asExpected && exitCode !== ExitCode.undecided;
}

/** Counts the failed seeds and tests of a whole command. */
export class Bail {
  private readonly limit: number;
  private failures = 0;

  /** @param limit the number of failures after which the command stops. Default: no limit */
  constructor(limit: number = Infinity) {
    this.limit = limit;
  }

  /** Adds the results of seeds or tests, by their exit codes. */
  add(...exitCodes: readonly number[]): this {
    this.failures += exitCodes.filter(isFailureCode).length;
    return this;
  }

  /** Returns true if a result may end the command, so that no further work should start yet. */
  mayStopAt(exitCode: number): boolean {
    return this.limit < Infinity && isFailureCode(exitCode);
  }

  /** Returns true if adding these results would reach the limit. */
  isReachedWith(exitCodes: readonly number[]): boolean {
    return this.failures + exitCodes.filter(isFailureCode).length >= this.limit;
  }

  get isReached(): boolean {
    return this.failures >= this.limit;
  }
}
