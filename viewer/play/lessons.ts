/** Opens lessons, challenges and free play, and plays the steps of a lesson. */
import { attemptSpec } from '../../harness/live/challenge.ts';
import type { Lesson } from '../../harness/live/lesson.ts';
import type { RunSpec } from '../../harness/live/run-spec.ts';
import { prefersReducedMotion } from '../cluster/player.ts';
import { FREE_PLAY, isSameSpec, stepSpec, type Activity, type LessonActivity } from './activity.ts';
import { saveProgress } from './progress.ts';
import type { Session } from './session.ts';

/** A step plays faster if it would otherwise take longer than this, in seconds. */
const MAX_STEP_SECONDS = 11;

/** Shows the first run of a lesson, a challenge or free play, and clears the undo history. */
export async function begin(session: Session, spec: RunSpec, activity: Activity): Promise<boolean> {
  if ((await session.show(spec, activity)) === undefined) return false;
  session.store.set({ undoStack: [], sameUntilUs: undefined });
  return true;
}

/** Starts free play with a system. */
export async function openSystem(session: Session, name: string): Promise<boolean> {
  const system = await session.loadSystem(name);
  if (system === undefined || !(await begin(session, system.playground, FREE_PLAY))) return false;
  session.player.seekTime(0);
  if (session.player.state.view === 'cluster' && !prefersReducedMotion()) session.player.play();
  return true;
}

export async function openChallenge(session: Session, lesson: Lesson): Promise<boolean> {
  const challenge = lesson.challenge!;
  const isOpen = await begin(session, attemptSpec(challenge, []), { kind: 'challenge', lesson });
  if (isOpen) session.player.seekTime((challenge.startMs ?? 0) * 1000);
  return isOpen;
}

/**
 * Opens a lesson step at the start of its time interval. The step plays at once unless it asks a
 * question.
 */
export async function openStep(session: Session, lesson: Lesson, step: number): Promise<boolean> {
  const activity: LessonActivity = { kind: 'lesson', lesson, step, phase: 'asking' };
  if (!(await begin(session, stepSpec(lesson, step), activity))) return false;
  const { ask, nodes, windowMs } = lesson.steps[step]!;
  const { player } = session;
  const [fromUs, untilUs] = windowOf(session, activity);
  if (nodes !== undefined) player.app.store.set({ expanded: new Set(nodes) });
  if (windowMs !== undefined) player.app.setWindow({ fromUs, untilUs });
  player.seekTime(fromUs);
  if (ask === undefined) playStep(session, undefined);
  return true;
}

/** Plays the current step from its start, and then shows its outcome. */
export function playStep(session: Session, prediction: string | undefined): void {
  const { player, state } = session;
  if (state.activity.kind !== 'lesson') return;
  const activity: LessonActivity = { ...state.activity, phase: 'playing', prediction };
  const [fromUs, untilUs] = windowOf(session, activity);
  session.store.set({ activity });
  if (prefersReducedMotion() || player.state.view === 'timeline') return finishStep(session);
  const until = player.scene.pacing.positionAt(untilUs);
  player.seekTime(fromUs);
  player.play({
    until,
    maxSeconds: MAX_STEP_SECONDS,
    onStop: () => finishStep(session, player.state.position >= until),
  });
}

/**
 * Shows the explanation of the current step.
 * @param showsOutcome if true, also moves the cursor to the end of the step and adds its highlights
 */
export function finishStep(session: Session, showsOutcome: boolean = true): void {
  const { activity, spec } = session.state;
  if (activity.kind !== 'lesson') return;
  const { player } = session;
  const { lesson, step } = activity;
  saveProgress(lesson.name, { steps: step + 1 });
  session.store.set({ activity: { ...activity, phase: 'done' } });
  if (!showsOutcome || !isSameSpec(spec, stepSpec(lesson, step))) return;
  const [fromUs, untilUs] = windowOf(session, activity);
  player.pause();
  player.seekTime(untilUs);
  const highlights = lesson.steps[step]!.highlight ?? [];
  player.store.set({ emphasis: { highlights, fromUs, untilUs } });
}

/** Returns the part of the run that a step plays, in µs. */
export function windowOf({ player }: Session, { lesson, step }: LessonActivity): [number, number] {
  const [fromMs, untilMs] = lesson.steps[step]!.windowMs ?? [0, Infinity];
  const { endUs } = player.app.model.data;
  return [Math.round(fromMs * 1000), Math.min(Math.round(untilMs * 1000), endUs)];
}
