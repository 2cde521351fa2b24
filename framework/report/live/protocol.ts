/** The messages between a page and the worker that runs its simulations. */
import type { FaultAction } from '../../../sim/index.ts';
import type { RunResult } from '../../definitions/judge/result.ts';
import type { Lesson } from '../../pack/lesson.ts';
import type { RunSpec } from '../../pack/run-spec.ts';
import type { Story } from '../../pack/story.ts';
import type { SliderBar } from '../cluster/slider-bar.ts';

/**
 * A request from the page to the worker. `spec` holds the inputs of a run. It may come from a URL,
 * so the worker validates it.
 */
export type WorkerRequest =
  /** Asks for the scenarios, known bugs and lessons of the system that the worker simulates. */
  | { readonly kind: 'system' }
  /** Asks the worker to run a simulation, and to reply with the full trace for display. */
  | { readonly kind: 'run'; readonly spec: unknown }
  /** Asks the worker to run a simulation, and to reply with its verdict but no trace. */
  | { readonly kind: 'verdict'; readonly spec: unknown }
  /** Asks for the measure of one stop of the slider in a lesson's step. */
  | { readonly kind: 'bar'; readonly lesson: string; readonly step: number; readonly stop: number }
  /** Asks which milestones of a lesson's challenge a run reaches. */
  | { readonly kind: 'milestones'; readonly lesson: string; readonly spec: unknown };

export interface RunReply {
  readonly kind: 'run';
  readonly spec: RunSpec;
  /** The run's trace and result, encoded in the format of `framework/report/page/page-file.ts`. */
  readonly page: Uint8Array;
  /** The faults that were scheduled for the run. */
  readonly faults: readonly FaultAction[];
  readonly warnings: readonly string[];
  /** Notes on the user's code, such as the checks that are turned off for it. */
  readonly notes?: readonly string[] | undefined;
  /** The reason why the run's last move had no effect. Undefined if it had one. */
  readonly lastMoveProblem: string | undefined;
  readonly digest: string;
}

export interface VerdictReply extends Pick<RunResult, 'seed' | 'verdict' | 'digest' | 'probes'> {
  /** The failure in a few words. Undefined if the run passed. */
  readonly failure?: string | undefined;
  readonly kind: 'verdict';
}

/** A simulated system's scenarios, known bugs and lessons, as listed in the page's menus. */
export interface SystemInfo {
  readonly kind: 'system';
  readonly name: string;
  readonly title: string;
  readonly scenarios: readonly ScenarioInfo[];
  /** The known bugs that can be enabled in a browser. */
  readonly bugs: readonly BugInfo[];
  readonly lessons: readonly Lesson[];
  /** The stories that can be played. Only a user's implementation has any. */
  readonly stories: readonly StoryInfo[];
  /** The parts of the lab for which the user's implementation still has a stub. */
  readonly unwritten?: readonly string[];
  /** The run that is shown when the user opens this system without choosing a lesson. */
  readonly playground: RunSpec;
}

export interface StoryInfo extends Omit<Story, 'scenario'> {
  readonly scenario: string;
}

export interface ScenarioInfo {
  readonly name: string;
  readonly description: string;
  /** The names of the scenario's parameters that set a number of nodes, such as `servers`. */
  readonly sizes: readonly string[];
  /** The parameter that `--servers` sets. */
  readonly sizeParam?: string | undefined;
}

export interface BugInfo {
  readonly id: string;
  readonly title: string;
  /** An explanation of how the bug breaks the system. */
  readonly lesson: string;
  /** The scenarios that catch the bug, the most effective first. */
  readonly scenarios: readonly string[];
}

interface BarReply extends SliderBar {
  readonly kind: 'bar';
}

interface MilestonesReply {
  readonly kind: 'milestones';
  /** One entry per milestone, which is true if the run reached it. */
  readonly reached: readonly boolean[];
}

/** The reply to a request that failed. The message is shown to the user. */
export interface ErrorReply {
  readonly kind: 'error';
  readonly message: string;
  /** True if the user's code is at fault, for example because it does not compile or it hangs. */
  readonly isInCode?: boolean | undefined;
}

export type WorkerReply =
  | SystemInfo
  | RunReply
  | VerdictReply
  | BarReply
  | MilestonesReply
  | ErrorReply;

/** The body of a POST to {@link REQUEST_PATH}. The reply is a {@link WorkerReply} in JSON. */
export interface LocalRequest {
  /** The name of the system that the request is about. */
  readonly system: string;
  readonly request: WorkerRequest;
}

/** The path, relative to the page, at which the local process runs a user's code. */
export const REQUEST_PATH = 'request';

/**
 * The path, relative to the page, at which the local process reports edits. The body of the POST is
 * the version of the code that the page knows. The reply is the next version, once there is one.
 */
export const EDITS_PATH = 'edits';

/** The message that a framed page sends instead of a POST. The reply goes to the message's port. */
export interface FrameRequest {
  readonly path: string;
  readonly body: unknown;
}
