import type { Plan } from '../../definitions/define/plan.ts';
import type { RunResult } from '../../definitions/judge/result.ts';
import type { Job, JobReport, FixtureInfo, FixtureSpec } from '../../harness/job/job.ts';
import type { CodeInfo } from '../user-code/code-info.ts';

/** A request from the main thread to a worker. */
export type Order =
  | {
      readonly kind: 'open';
      readonly spec: FixtureSpec;
      /** Identifies the pool. A worker bundles the user's files once per pool and edit. */
      readonly pool: number;
      /** True if the worker will return to this fixture, and so should keep it open. */
      readonly isKept: boolean;
    }
  /** Loads the code under test without a scenario. */
  | { readonly kind: 'inspect'; readonly impl: string; readonly layers: readonly string[] }
  | { readonly kind: 'run'; readonly job: Job }
  /** Calls the function `handleCall` of the worker's catalogue module. */
  | { readonly kind: 'call'; readonly input: unknown }
  /**
   * Runs seeds and returns only their results. A sweep does not need the large plans and reports.
   */
  | { readonly kind: 'seeds'; readonly seeds: readonly string[] };

/**
 * A message from a worker to the main thread. Each request gets one reply, and a `planned` message
 * may come before that reply.
 */
export type Answer =
  | { readonly kind: 'opened'; readonly info: FixtureInfo }
  | { readonly kind: 'inspected'; readonly code: CodeInfo }
  | { readonly kind: 'returned'; readonly output: unknown }
  /** The plan that is about to run. It is sent early in case the worker dies during the run. */
  | { readonly kind: 'planned'; readonly plan: Plan }
  | { readonly kind: 'done'; readonly report: PlanlessReport; readonly settled: Settled }
  | { readonly kind: 'results'; readonly results: readonly RunResult[] }
  /** The request failed. The error's name shows whether the user or Faultlab is at fault. */
  | { readonly kind: 'failed'; readonly error: PortableError };

/** Lists some of the user's files that a worker has read. It may be sent at any time. */
export interface InputsNotice {
  readonly kind: 'inputs';
  readonly paths: readonly string[];
}

/** A request, with the number of times that the user's files have changed so far. */
export interface Envelope {
  readonly order: Order;
  readonly edits: number;
}

/** A report without its plan, which the main thread already has. */
export type PlanlessReport = Omit<JobReport, 'plan'>;

/**
 * The fields of a plan that running it fills in: the version, the default values of parameters,
 * and the nodes that each fault actually hit.
 */
export type Settled = Pick<Plan, 'faultlab' | 'params' | 'faults' | 'invariant'>;

/** The optional fields of a usage error that the command acts on. */
export interface ErrorDetails {
  /** The path of a field in a plan, such as `faults[2].node`. */
  readonly field?: string | undefined;
  /** A name that was not found. */
  readonly given?: string | undefined;
  /** The compiler's output, if the user's Go code does not compile. */
  readonly compilerOutput?: string | undefined;
  /** The builtin that the user's code has changed. */
  readonly builtin?: string | undefined;
}

/** An error in a form that can cross threads. Its name determines the exit code. */
export interface PortableError extends ErrorDetails {
  readonly name: string;
  readonly message: string;
  readonly stack?: string | undefined;
}
