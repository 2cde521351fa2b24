import type { AttemptOutcome } from '../../../framework/pack/challenge.ts';
import { stepSpec, type Lesson } from '../../../framework/pack/lesson.ts';
import type { Move } from '../../../framework/pack/moves.ts';
import type { RunSpec } from '../../../framework/pack/run-spec.ts';

/** What the user is doing in the playground. */
export type Activity = FreePlay | LessonActivity | ChallengeActivity;

export interface FreePlay {
  readonly kind: 'free';
}

export interface LessonActivity {
  readonly kind: 'lesson';
  readonly lesson: Lesson;
  /** The index of the lesson's current step, from 0. */
  readonly step: number;
  /**
   * A lesson step first asks the user to predict the outcome (`asking`), then plays the run
   * (`playing`), and then shows its explanation (`done`).
   */
  readonly phase: 'asking' | 'playing' | 'done';
  /** The outcome that the user predicted, if the current lesson step asked for a prediction. */
  readonly prediction?: string | undefined;
  /** The selected stop of the step's slider. Undefined until the user moves the slider. */
  readonly stop?: number | undefined;
  /** True if a link has opened the step at some moment of its run, which earns no progress. */
  readonly isBorrowed?: boolean | undefined;
}

export interface ChallengeActivity {
  readonly kind: 'challenge';
  /** The lesson that the challenge belongs to. */
  readonly lesson: Lesson;
  /** The result of the user's attempt at the challenge. Undefined while it is being graded. */
  readonly outcome?: AttemptOutcome | undefined;
  /** For each milestone of the challenge, true if an attempt without a violation reached it. */
  readonly reached?: readonly boolean[] | undefined;
  /** True if the moves are the challenge's own solution, and not the user's. */
  readonly showsSolution?: boolean | undefined;
  /** True if some moves come from the solution or from a link, so that they earn no progress. */
  readonly isBorrowed?: boolean | undefined;
}

export const FREE_PLAY: FreePlay = { kind: 'free' };

/** Returns the run that a lesson's current step shows, without the user's moves. */
export function specOf({ lesson, step, stop }: LessonActivity): RunSpec {
  return stepSpec(lesson, step, stop);
}

/**
 * Returns the display names of nodes and values. A challenge without names of its own inherits
 * those of its lesson if both use the same scenario.
 */
export function namesOf(activity: Activity): Readonly<Record<string, string>> {
  if (activity.kind === 'free') return {};
  const { names = {}, steps, run, challenge } = activity.lesson;
  if (activity.kind === 'lesson') return { ...names, ...steps[activity.step]!.names };
  return challenge!.names ?? (challenge!.run.scenario === run.scenario ? names : {});
}

/**
 * Returns the moves (actions such as crashing a node) that the user added to a run. Excludes the
 * moves that the lesson step or challenge starts with.
 */
export function userMovesOf({ moves = [] }: RunSpec, activity: Activity): readonly Move[] {
  if (activity.kind === 'free') return moves;
  const run = activity.kind === 'lesson' ? specOf(activity) : activity.lesson.challenge!.run;
  return moves.slice(run.moves?.length ?? 0);
}

/**
 * Returns true if two `RunSpec` objects have equal contents, ignoring the order of their fields.
 */
export function isSameSpec(a: RunSpec, b: RunSpec): boolean {
  return canonical(a) === canonical(b);
}

function canonical(spec: RunSpec): string {
  // The version that has made a link does not count.
  const { moves = [], faultlab: _version, ...rest } = spec;
  return JSON.stringify({ ...rest, moves }, (_key, value: unknown) => {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
    return Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)));
  });
}
