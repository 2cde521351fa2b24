/** The messages between a page and the web worker that runs its simulations. */
import type { FaultAction } from '../../sim/index.ts';
import type { RunResult } from '../../harness/judge/result.ts';
import type { Lesson } from '../../harness/live/lesson.ts';
import type { RunSpec } from '../../harness/live/run-spec.ts';

/** A request to the worker. The spec may come from a URL, so the worker validates it. */
export type WorkerRequest =
  /** Describes the worker's system. */
  | { readonly kind: 'system' }
  /** Computes a run with everything that the viewer shows. */
  | { readonly kind: 'run'; readonly spec: unknown }
  /** Computes only the verdict of a run. */
  | { readonly kind: 'verdict'; readonly spec: unknown };

export interface RunReply {
  readonly kind: 'run';
  readonly spec: RunSpec;
  /** The run in the format of `report/page/page-file.ts`. */
  readonly page: Uint8Array;
  /** The faults of the run's plan. */
  readonly faults: readonly FaultAction[];
  readonly warnings: readonly string[];
  readonly digest: string;
}

export interface VerdictReply extends Pick<RunResult, 'seed' | 'verdict' | 'digest'> {
  /** The failure in a few words. Undefined if the run passed. */
  readonly failure?: string | undefined;
  readonly kind: 'verdict';
}

/** The parts of a pack that the page's menus and lessons need. */
export interface SystemInfo {
  readonly kind: 'system';
  readonly name: string;
  readonly title: string;
  readonly scenarios: readonly ScenarioInfo[];
  /** The known bugs that can be enabled in a browser. */
  readonly bugs: readonly BugInfo[];
  readonly lessons: readonly Lesson[];
  /** The run that opens for free play. */
  readonly playground: RunSpec;
}

export interface ScenarioInfo {
  readonly name: string;
  readonly description: string;
  /** The parameters that set the number of nodes. */
  readonly sizes: readonly string[];
}

export interface BugInfo {
  readonly id: string;
  readonly title: string;
  /** An explanation of why the bug is wrong. */
  readonly lesson: string;
  /** The scenarios that catch the bug, the most effective first. */
  readonly scenarios: readonly string[];
}

/** The reply to a request that failed. The message is shown to the user. */
export interface ErrorReply {
  readonly kind: 'error';
  readonly message: string;
}

export type WorkerReply = SystemInfo | RunReply | VerdictReply | ErrorReply;
