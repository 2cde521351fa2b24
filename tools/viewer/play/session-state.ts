/** The state of the playground, apart from that of the run on screen. */
import type { FaultAction } from '../../../sim/index.ts';
import type { RunSpec } from '../../../framework/pack/run-spec.ts';
import type { SystemInfo, VerdictReply } from '../../../framework/report/live/protocol.ts';
import type { Aim } from '../live/aim.ts';
import type { Activity } from './activity.ts';

export interface SessionState {
  /** The inputs of the run on screen, such as its scenario, its seed and the user's faults. */
  readonly spec: RunSpec;
  /** The faults that were scheduled for the run on screen. */
  readonly faults: readonly FaultAction[];
  /** The system of the run on screen. Undefined until its code has loaded. */
  readonly system: SystemInfo | undefined;
  readonly activity: Activity;
  readonly isBusy: boolean;
  /** True in the presenter mode, which has large type and no bars. */
  readonly isPresenting: boolean;
  /** Warnings and errors about the last action, one sentence each. */
  readonly notices: readonly string[];
  /**
   * The virtual time, in µs, up to which the current run is identical to the previous run.
   * Undefined if the current run is not an edit of the previous one.
   */
  readonly sameUntilUs: number | undefined;
  /** Notes on the user's code, such as the checks that are turned off for it. */
  readonly notes: readonly string[];
  /** The reason why the user's code could not compute the last requested run. */
  readonly codeError: string | undefined;
  /** True if the user has saved their code since the run on screen was computed. */
  readonly isOutdated: boolean;
  /** Set if the run on screen is the first one after an edit of the user's code. */
  readonly edit: EditEffect | undefined;
  /** The states that Undo returns to, oldest first. */
  readonly undoStack: readonly Snapshot[];
  /** The verdicts of the current simulation when it was rerun with other seeds. */
  readonly seeds: readonly VerdictReply[];
  readonly isTryingSeeds: boolean;
  /**
   * The node, message or fault for which the timeline's menu is open, or undefined if it is closed.
   */
  readonly aim: Aim | undefined;
  /** True if the timeline's menu was opened with the keyboard, so that it takes the focus. */
  readonly isMenuFocused: boolean;
}

/** The effect of the last edit of the user's code on the run. */
export interface EditEffect {
  /** The time in µs up to which the run is unchanged. Infinity if all of it is unchanged. */
  readonly sameUntilUs: number;
  /** The failure of the run before the edit, in a few words. Undefined if the run passed. */
  readonly failureBefore: string | undefined;
  readonly failureAfter: string | undefined;
}

interface Snapshot {
  readonly spec: RunSpec;
  readonly activity: Activity;
  readonly cursorUs: number;
}
