import type { UnknownReason } from '../check-result.ts';

/** The clock and the cancellation signal are polled once per this many steps. */
const STEPS_BETWEEN_POLLS = 16_384;

/** Counts the steps of one or more searches, and reports when they must stop. */
export class StepBudget {
  /** Steps taken so far. */
  steps: number = 0;
  private readonly maxSteps: number;
  private readonly poll: (steps: number) => UnknownReason | undefined;
  private nextPoll = 0;
  private interruption: UnknownReason | undefined;

  /** @param poll - returns a reason if the check has timed out or was aborted */
  constructor(
    maxSteps: number,
    poll: (steps: number) => UnknownReason | undefined = () => undefined,
  ) {
    this.maxSteps = maxSteps;
    this.poll = poll;
  }

  get stepsLeft(): number {
    return this.maxSteps - this.steps;
  }

  /** Returns why the searches must stop, or undefined if they may continue. */
  stopReason(): UnknownReason | undefined {
    if (this.steps >= this.nextPoll) {
      this.nextPoll = this.steps + STEPS_BETWEEN_POLLS;
      this.interruption ??= this.poll(this.steps);
    }
    return this.interruption ?? (this.steps >= this.maxSteps ? 'steps' : undefined);
  }

  /**
   * Like {@link stopReason}, but checks the clock and the abort signal immediately instead of once
   * per few thousand steps. Call it between long computations that do not count steps.
   */
  pollNow(): UnknownReason | undefined {
    this.nextPoll = 0;
    return this.stopReason();
  }
}
