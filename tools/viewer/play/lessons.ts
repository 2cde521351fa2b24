/**
 * Starts lessons, challenges and unguided sessions (free play), and plays the steps of a lesson.
 */
import { attemptSpec } from '../../../framework/pack/challenge.ts';
import type { Lesson } from '../../../framework/pack/lesson.ts';
import type { RunSpec } from '../../../framework/pack/run-spec.ts';
import { byTopic } from '../../../framework/report/page/playground-config.ts';
import { isAtFailure } from '../cluster/emphasis.ts';
import { prefersReducedMotion, type Player } from '../cluster/player.ts';
import {
  FREE_PLAY,
  isSameSpec,
  specOf,
  type Activity,
  type ChallengeActivity,
  type LessonActivity,
} from './activity.ts';
import { saveProgress } from './progress.ts';
import type { Session } from './session.ts';

/** The maximum playback time of a lesson step, in seconds. Longer steps are sped up to fit. */
const MAX_STEP_SECONDS = 11;

/** The maximum playback time of the events before a step's question, in seconds. */
const MAX_SETUP_SECONDS = 4;

/** Starts a lesson, a challenge or an unguided session with `spec`, and clears the undo history. */
export async function begin(session: Session, spec: RunSpec, activity: Activity): Promise<boolean> {
  if (!(await session.show(spec, activity))) return false;
  session.store.set({ undoStack: [], sameUntilUs: undefined });
  return true;
}

/**
 * Opens the system `name`, without a lesson or a challenge.
 * @param spec the run to show. Default: the system's own free play
 */
export async function openSystem(session: Session, name: string, spec?: RunSpec): Promise<boolean> {
  const system = await session.loadSystem(name);
  if (system === undefined || !(await begin(session, spec ?? system.playground, FREE_PLAY)))
    return false;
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

/** Plays a challenge with the moves of its solution. */
export async function playSolution(session: Session, lesson: Lesson): Promise<void> {
  const { solution, startMs = 0 } = lesson.challenge!;
  const activity: Activity = { kind: 'challenge', lesson, showsSolution: true };
  if (!(await begin(session, attemptSpec(lesson.challenge!, solution), activity))) return;
  const { player } = session;
  player.seekTime(startMs * 1000);
  if (prefersReducedMotion()) player.showFailure();
  else player.play({ maxSeconds: 2 * MAX_STEP_SECONDS });
}

/** Returns true if the user has seen how the run ends. The timeline always shows the whole run. */
export function hasPlayed(player: Player): boolean {
  return player.state.view === 'timeline' || player.isAtEnd || isAtFailure(player);
}

/** The button that leads from a step or a challenge to the next one. */
interface Following {
  readonly label: string;
  readonly open: () => Promise<unknown>;
}

/**
 * Returns the next step, or else the challenge, the next lesson, or the next system's first one.
 */
export function followingOf(
  session: Session,
  activity: LessonActivity | ChallengeActivity,
): Following {
  const { lesson } = activity;
  if (activity.kind === 'lesson' && activity.step + 1 < lesson.steps.length)
    return { label: 'Next step', open: () => openStep(session, lesson, activity.step + 1) };
  if (activity.kind === 'lesson' && lesson.challenge !== undefined)
    return { label: 'Challenge', open: () => openChallenge(session, lesson) };
  const { system } = session.state;
  const course = byTopic(session.config.systems)
    .flatMap(({ systems }) => systems)
    .flatMap((entry) => entry.lessons.map((name) => ({ entry, name })));
  const next = course[course.findIndex(({ name }) => name === lesson.name) + 1];
  if (next === undefined)
    return { label: 'Free play', open: () => openSystem(session, system!.name) };
  return {
    label: next.entry.name === system!.name ? 'Next lesson' : `Next: ${next.entry.title}`,
    async open() {
      const { lessons = [] } = (await session.loadSystem(next.entry.name)) ?? {};
      const found = lessons.find(({ name }) => name === next.name);
      if (found !== undefined) await openStep(session, found, 0);
    },
  };
}

/** Runs the current step again with another stop of its slider, and shows the outcome. */
export async function moveSlider(session: Session, stop: number): Promise<void> {
  if (session.state.activity.kind !== 'lesson') return;
  const activity: LessonActivity = { ...session.state.activity, phase: 'done', stop };
  // Move the slider at once, although the run takes a moment.
  session.store.set({ activity });
  if (await begin(session, specOf(activity), activity)) finishStep(session);
}

/**
 * Opens a lesson step, and moves playback to the step's start time. The step starts to play
 * immediately, unless it first asks the user a question.
 * @param from the settings of a link, such as the stop to select on the step's slider
 */
export async function openStep(
  session: Session,
  lesson: Lesson,
  step: number,
  from: Pick<LessonActivity, 'stop' | 'isBorrowed'> = {},
): Promise<boolean> {
  const activity: LessonActivity = { kind: 'lesson', lesson, step, ...from, phase: 'asking' };
  if (!(await begin(session, specOf(activity), activity))) return false;
  const { ask, askAtMs, nodes, windowMs } = lesson.steps[step]!;
  const { player } = session;
  const [fromUs, untilUs] = windowOf(session, activity);
  if (nodes !== undefined) player.app.store.set({ expanded: new Set(nodes) });
  if (windowMs !== undefined) player.app.setWindow({ fromUs, untilUs });
  player.seekTime(fromUs);
  if (ask === undefined) {
    // Such a step shows its explanation at once, and the user may continue before it has played.
    saveStep(activity);
    playStep(session, undefined);
  } else if (askAtMs !== undefined) playSituation(player, Math.round(askAtMs * 1000));
  if (step + 1 < lesson.steps.length)
    session.prepare(specOf({ ...activity, step: step + 1, stop: undefined }));
  return true;
}

function saveStep({ lesson, step, isBorrowed }: LessonActivity): void {
  if (isBorrowed !== true) saveProgress(lesson.name, { done: [step] });
}

/** Plays the events that lead to the situation of a step's question. */
function playSituation(player: Player, askUs: number): void {
  if (prefersReducedMotion() || player.state.view === 'timeline') player.seekTime(askUs);
  else player.play({ until: player.scene.pacing.positionAt(askUs), maxSeconds: MAX_SETUP_SECONDS });
}

/** Plays the current lesson step, or the rest of it after a question, and then explains it. */
export function playStep(session: Session, prediction: string | undefined): void {
  const { player, state } = session;
  if (state.activity.kind !== 'lesson') return;
  const activity: LessonActivity = { ...state.activity, phase: 'playing', prediction };
  const [fromUs, untilUs] = windowOf(session, activity);
  session.store.set({ activity });
  if (prefersReducedMotion() || player.state.view === 'timeline') return finishStep(session);
  const until = player.scene.pacing.positionAt(untilUs);
  const { askAtMs } = activity.lesson.steps[activity.step]!;
  const isContinued = state.activity.phase === 'asking' && askAtMs !== undefined;
  player.seekTime(isContinued ? Math.round(askAtMs * 1000) : fromUs);
  player.play({
    until,
    maxSeconds: MAX_STEP_SECONDS,
    onEnd: () => finishStep(session),
  });
}

/**
 * Shows the explanation of the current lesson step.
 * @param showsOutcome if true, also moves playback to the end of the step, and highlights the nodes
 * and messages that the explanation refers to
 */
export function finishStep(session: Session, showsOutcome: boolean = true): void {
  const { activity, spec } = session.state;
  if (activity.kind !== 'lesson') return;
  const { player } = session;
  const { lesson, step } = activity;
  saveStep(activity);
  session.store.set({ activity: { ...activity, phase: 'done' } });
  if (!showsOutcome || !isSameSpec(spec, specOf(activity))) return;
  const [fromUs, untilUs] = windowOf(session, activity);
  player.pause();
  player.seekTime(untilUs);
  const { highlight: highlights = [], violation } = lesson.steps[step]!;
  // At another stop of a slider, the run may pass, or fail in a step that expects no failure.
  const hasFailed = player.app.model.data.about.result.verdict === 'violation';
  player.store.set({
    emphasis: { highlights, fromUs, untilUs, violation: hasFailed ? violation : undefined },
  });
}

/** Returns the [start, end] of the interval of virtual time that a lesson step plays, in µs. */
export function windowOf(
  { player }: Session,
  { lesson, step, stop }: LessonActivity,
): [number, number] {
  const { windowMs = [0, Infinity], slider } = lesson.steps[step]!;
  const [fromMs, untilMs] = slider?.stops[stop ?? slider.initial ?? 0]!.windowMs ?? windowMs;
  const { endUs } = player.app.model.data;
  return [Math.round(fromMs * 1000), Math.min(Math.round(untilMs * 1000), endUs)];
}
