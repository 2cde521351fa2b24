import type { LevelLimits } from '../../../porcupine-ts/index.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { ProgressLine } from '../../terminal/progress.ts';
import { decimal, durationMs } from '../../../framework/harness/experiment/amounts.ts';

/** Applies `--max-steps` and `--timeout` to each phase of a check, and shows its progress. */
export class SearchLimits {
  private readonly maxSteps: number | undefined;
  private readonly timeoutMs: number | undefined;
  private readonly startMs = performance.now();
  private readonly status = new ProgressLine();

  /** @throws UsageError if an option's value is invalid */
  constructor(maxSteps: string | undefined, timeout: string | undefined) {
    this.maxSteps = maxSteps === undefined ? undefined : parseSteps(maxSteps);
    this.timeoutMs = timeout === undefined ? undefined : parseTimeout(timeout);
  }

  /**
   * Returns the step and time limits for a phase of the check that starts now. The timeout covers
   * all phases together.
   */
  remaining(): LevelLimits {
    const { maxSteps, timeoutMs } = this;
    return {
      maxSteps,
      timeoutMs: timeoutMs === undefined ? undefined : Math.max(0, timeoutMs - this.elapsedMs),
      onProgress: (steps) => this.showProgress(steps),
    };
  }

  clearProgress(): void {
    this.status.stop();
  }

  private get elapsedMs(): number {
    return performance.now() - this.startMs;
  }

  private showProgress(steps: number): void {
    const { elapsedMs, timeoutMs } = this;
    const limit =
      timeoutMs === undefined ? '; --timeout sets a limit' : ` of ${timeoutMs / 1000} s`;
    const millions = (steps / 1_000_000).toFixed(1);
    this.status.show(
      `searching: ${millions} million steps, ${Math.floor(elapsedMs / 1000)} s${limit}`,
    );
  }
}

function parseSteps(text: string): number {
  const value = Number(text);
  if (Number.isInteger(value) && value > 0) return value;
  throw new UsageError(`--max-steps: expected a positive integer, not "${text}"`);
}

function parseTimeout(text: string): number {
  // A number without a unit means seconds.
  const ms = durationMs(text) ?? 1000 * decimal(text);
  if (ms > 0) return ms;
  throw new UsageError(`--timeout: expected a positive duration such as 30s or 5m, not "${text}"`);
}
