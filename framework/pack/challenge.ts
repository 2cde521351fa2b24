import type { ClusterState } from './cluster-state.ts';
import type { RunResult } from '../definitions/judge/result.ts';
import type { Move } from './moves.ts';
import type { RunSpec } from './run-spec.ts';

/**
 * An exercise in which the user injects faults to expose a known bug. An attempt succeeds if the
 * checker reports the goal's violation, and the correct code passes with the same moves.
 */
export interface Challenge {
  /** A short command, such as `Elect two leaders`. */
  readonly title: string;
  /**
   * The task, such as `This Raft does not save its vote. Make it elect two leaders in one term.`
   */
  readonly text: string;
  /**
   * The run that the user starts from. Do not enable the bug in this spec. The run must pass even
   * with the bug, as long as the user has made no move. Any `moves` in the spec prepare the
   * exercise, and do not count as the user's moves.
   */
  readonly run: RunSpec;
  /**
   * The ID of the known bug. The bug must be defined with `layers` rather than with a source
   * `edit`, because a browser cannot recompile sources.
   */
  readonly bug: string;
  readonly goal: Goal;
  /**
   * The maximum number of moves (actions such as a crash or a partition) that the user may make.
   * Default: no limit.
   */
  readonly maxMoves?: number;
  /**
   * The virtual time at which playback is positioned when the challenge opens, in ms. Default: 0.
   */
  readonly startMs?: number;
  /** Hints that the user reveals one at a time, from vague to specific. */
  readonly hints: readonly string[];
  /**
   * The things that must happen for the bug to show, in order. After an attempt, the page lists
   * which of them happened, to explain a failure. Default: none.
   */
  readonly milestones?: readonly Milestone[];
  /** Display names, as in `Lesson.names`. Default: the lesson's, if it has the same scenario. */
  readonly names?: Readonly<Record<string, string>>;
  /** The lines that the bug changes, for the "Show the bug" button. */
  readonly diff: BugDiff;
  /**
   * A sequence of user actions that solves the challenge. Tests play it in Node.js and in a
   * browser, and the user can ask to see it. A person must be able to find the solution, so avoid
   * moves that need exact timing.
   */
  readonly solution: readonly Move[];
  /** The explanation that is shown after a successful attempt. */
  readonly debrief: string;
}

/** One condition on the way to a challenge's goal. */
export interface Milestone {
  /** The condition as a statement, such as `A server without the entry becomes leader`. */
  readonly text: string;
  /** Returns true if the condition was met, given the state at the end of the run. */
  isReached(state: ClusterState): boolean;
}

/** The violation that a challenge asks for. A field that is unset matches any violation. */
export interface Goal {
  /** The name of the check that must fail. */
  readonly check?: string;
  /** A substring of the violation's reason. */
  readonly reason?: string;
}

/** A few lines of the correct code, and the lines that a bug has instead. */
export interface BugDiff {
  /** The file with the correct lines, relative to the package root. */
  readonly file: string;
  /** The correct lines. A test checks that the file contains them, ignoring whitespace. */
  readonly correct: string;
  /** The buggy lines, or `''` if the bug omits the correct ones. */
  readonly buggy: string;
}

/**
 * The outcome of an attempt at a challenge.
 * - `open`: the run has no violation.
 * - `other-failure`: the run fails, but not in the way that the goal asks for.
 * - `not-the-bug`: the correct code also fails with these moves.
 * - `too-many-moves`: the goal is reached, but with more than `maxMoves` moves.
 */
export type AttemptOutcome = 'solved' | 'open' | 'other-failure' | 'not-the-bug' | 'too-many-moves';

type Outcome = Pick<RunResult, 'verdict' | 'check' | 'checkTitle' | 'reason'>;

/** Returns the run of an attempt, with the bug enabled. */
export function attemptSpec({ run, bug }: Challenge, moves: readonly Move[]): RunSpec {
  const all = [...(run.moves ?? []), ...moves];
  return { ...run, bug, ...(all.length > 0 && { moves: all }) };
}

/**
 * Grades an attempt at a challenge.
 * @param result the outcome of running the buggy code with `moves` (see {@link attemptSpec})
 * @param run runs a spec. If the attempt reaches the goal, `moves` are also run on the correct
 *   code, which must pass, to confirm that the bug caused the failure
 */
export async function gradeAttempt(
  challenge: Challenge,
  moves: readonly Move[],
  result: Outcome,
  run: (spec: RunSpec) => Promise<Pick<Outcome, 'verdict'>>,
): Promise<AttemptOutcome> {
  if (result.verdict === 'pass') return 'open';
  const { check = result.check, reason = '' } = challenge.goal;
  const isGoal =
    [result.check, result.checkTitle].includes(check) && (result.reason ?? '').includes(reason);
  if (result.verdict !== 'violation' || !isGoal) return 'other-failure';
  const { bug: _bug, ...correct } = attemptSpec(challenge, moves);
  if ((await run(correct)).verdict !== 'pass') return 'not-the-bug';
  return moves.length > (challenge.maxMoves ?? Infinity) ? 'too-many-moves' : 'solved';
}
