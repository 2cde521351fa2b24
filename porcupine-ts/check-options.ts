import type { UnknownReason } from './check-result.ts';
import { now } from './host.ts';

/** A cancellation flag. An `AbortSignal` satisfies this interface. */
export interface CancelSignal {
  readonly aborted: boolean;
}

/** Options for a linearizability check. */
export interface CheckOptions {
  /**
   * Maximum number of search steps for the whole history. If it is exceeded, the verdict is
   * `unknown`. A step applies the model once and takes roughly 0.1 µs. The limit may be overrun by
   * less than the number of operations. Default: unlimited.
   */
  readonly maxSteps?: number | undefined;
  /**
   * Time limit in milliseconds. If the limit is exceeded, the verdict is `unknown`. The clock is
   * read every few thousand search steps, but not while a model's own algorithm (`Model.decide`)
   * runs. This option makes verdicts depend on the machine, so prefer `maxSteps` when results must
   * be comparable. Default: unlimited.
   */
  readonly timeoutMs?: number | undefined;
  /**
   * Aborting this signal ends the check with the verdict `unknown`. It is polled like `timeoutMs`.
   * Only the asynchronous checks can see an abort from the same thread.
   */
  readonly signal?: CancelSignal | undefined;
  /**
   * Confirms that a put that returned ErrMaybe cannot take effect after its return. The verdict is
   * the same either way, but by default a violation that rests on this assumption says so.
   */
  readonly closedMaybe?: boolean | undefined;
  /** Called every few thousand search steps, with the number of steps taken so far. */
  readonly onProgress?: ((steps: number) => void) | undefined;
  /**
   * Selects the checking algorithm. `auto` uses the model's own fast algorithm if one applies, and
   * the general backtracking search otherwise. `search` always uses the general search, which is
   * useful for cross-checking the fast algorithms. Default: `auto`.
   */
  readonly algorithm?: 'auto' | 'search' | undefined;
  /**
   * If true, the check continues after the first violation until it has examined every partition
   * (such as every key). The result's `parts` then shows how far each could be linearized. Default:
   * false.
   */
  readonly verbose?: boolean | undefined;
}

/**
 * Creates the callback that a running check calls regularly to find out whether it must stop. The
 * callback passes the current step count, if there is one, to `onProgress`. It returns `time` if
 * the check has timed out, `aborted` if the signal was aborted, and otherwise undefined.
 *
 * @throws RangeError if `maxSteps` or `timeoutMs` is negative or NaN
 */
export function interruptionOf(
  options: CheckOptions,
): (steps: number | undefined) => UnknownReason | undefined {
  validateOptions(options);
  const { signal, timeoutMs, onProgress } = options;
  const end = timeoutMs === undefined ? undefined : now() + timeoutMs;
  return (steps) => {
    if (steps !== undefined) onProgress?.(steps);
    if (signal?.aborted === true) return 'aborted';
    return end !== undefined && now() >= end ? 'time' : undefined;
  };
}

/** Throws a RangeError if `maxSteps` or `timeoutMs` is negative or NaN. */
export function validateOptions({ maxSteps = 0, timeoutMs = 0 }: CheckOptions): void {
  if (!(maxSteps >= 0)) throw new RangeError(`maxSteps must be 0 or more, not ${maxSteps}`);
  if (!(timeoutMs >= 0)) throw new RangeError(`timeoutMs must be 0 or more, not ${timeoutMs}`);
}
