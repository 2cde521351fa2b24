/** The waits of a run's clients or of its job, which a pass reports and `--max-wait` limits. */

/** The party of a {@link Wait} in a batch job, which has no clients. */
export const JOB = 'the job';

/** The name of the check that `--max-wait` adds. */
export const WAIT_CHECK = 'no wait exceeds --max-wait';

/** The first line of a pass mentions a wait that is longer than this, in ms. */
export const LONG_WAIT_MS = 3000;

/** An interval in which a client called without a success, or a job completed no new work. */
export interface Wait {
  /** The client's name, or `the job`. */
  readonly party: string;
  readonly fromMs: number;
  /** The length of the wait. It is 0 if the run had no wait other than its start-up. */
  readonly ms: number;
  /** The limit of `--max-wait`, in a run that has passed with one. */
  readonly limitMs?: number | undefined;
}
