import type { RunResult } from '../judge/result.ts';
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
   * The run that the user starts from, without the bug. With the bug it must still pass. Its own
   * `moves` set the scene, and do not count as the user's.
   */
  readonly run: RunSpec;
  /** The ID of the known bug. It must replace `layers`, because a browser cannot edit sources. */
  readonly bug: string;
  readonly goal: Goal;
  /** The maximum number of moves. Default: no limit. */
  readonly maxMoves?: number;
  /** The cursor's initial position, in ms. Default: 0. */
  readonly startMs?: number;
  /** Hints that the user reveals one at a time, from vague to specific. */
  readonly hints: readonly string[];
  /** The lines that the bug changes, for the "Show the bug" button. */
  readonly diff: BugDiff;
  /**
   * Moves that reach the goal. Tests play them in Node.js and in a browser, and the user can ask to
   * see them. A person must be able to find them, so avoid moves that need exact timing.
   */
  readonly solution: readonly Move[];
  /** The explanation that is shown after a successful attempt. */
  readonly debrief: string;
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

type Outcome = Pick<RunResult, 'verdict' | 'check' | 'reason'>;

/** Returns the run of an attempt, with the bug enabled. */
export function attemptSpec({ run, bug }: Challenge, moves: readonly Move[]): RunSpec {
  const all = [...(run.moves ?? []), ...moves];
  return { ...run, specimen: bug, ...(all.length > 0 && { moves: all }) };
}

/**
 * Grades an attempt at a challenge.
 * @param result the result of {@link attemptSpec} with these moves
 * @param run runs a spec; it is called for the correct code if the attempt reaches the goal
 */
export async function gradeAttempt(
  challenge: Challenge,
  moves: readonly Move[],
  result: Outcome,
  run: (spec: RunSpec) => Promise<Pick<Outcome, 'verdict'>>,
): Promise<AttemptOutcome> {
  if (result.verdict === 'pass') return 'open';
  const { check = result.check, reason = '' } = challenge.goal;
  const isGoal = result.check === check && (result.reason ?? '').includes(reason);
  if (result.verdict !== 'violation' || !isGoal) return 'other-failure';
  const { specimen: _bug, ...correct } = attemptSpec(challenge, moves);
  if ((await run(correct)).verdict !== 'pass') return 'not-the-bug';
  return moves.length > (challenge.maxMoves ?? Infinity) ? 'too-many-moves' : 'solved';
}
