/** The keys of the presenter mode, with which a lesson is shown like a series of slides. */
import { isTyping } from '../app/keys.ts';
import type { ChallengeActivity } from './activity.ts';
import {
  finishStep,
  followingOf,
  hasPlayed,
  moveSlider,
  openStep,
  playSolution,
  playStep,
} from './lessons.ts';
import type { Session } from './session.ts';

/** Enters or leaves the presenter mode, and the browser's full screen with it. */
export function present(session: Session, isPresenting: boolean): void {
  session.store.set({ isPresenting });
  if (isPresenting) session.player.setView('cluster');
  // Take the focus from the button, so that Space plays and pauses instead of pressing it.
  if (isPresenting && document.activeElement instanceof HTMLElement) document.activeElement.blur();
  // The mode also works in a window, so ignore a browser that denies the full screen.
  if (isPresenting) document.documentElement.requestFullscreen?.().catch(() => undefined);
  else if (document.fullscreenElement) void document.exitFullscreen();
}

/** Reveals the next thing: a step's playback, its outcome, or the following step. */
function advance(session: Session): void {
  const { activity } = session.state;
  if (activity.kind === 'free') session.player.step(1);
  else if (activity.kind === 'challenge') advanceChallenge(session, activity);
  else if (activity.phase === 'asking') playStep(session, undefined);
  else if (activity.phase === 'playing') finishStep(session);
  else void followingOf(session, activity).open();
}

/** Plays the solution of a challenge, then skips to its result, and then opens the next lesson. */
function advanceChallenge(session: Session, activity: ChallengeActivity): void {
  if (session.userMoves.length > 0 && !hasPlayed(session.player)) session.skipToResult();
  else if (activity.outcome === 'solved') void followingOf(session, activity).open();
  else void playSolution(session, activity.lesson);
}

function goBack(session: Session): void {
  const { activity } = session.state;
  if (activity.kind === 'free') return session.player.step(-1);
  const step = activity.kind === 'lesson' ? activity.step : activity.lesson.steps.length;
  void openStep(session, activity.lesson, Math.max(0, step - 1));
}

function nudgeSlider(session: Session, by: 1 | -1): void {
  const { activity } = session.state;
  if (activity.kind !== 'lesson') return;
  const { stops = [], initial = 0 } = activity.lesson.steps[activity.step]!.slider ?? {};
  const stop = (activity.stop ?? initial) + by;
  if (stop in stops) void moveSlider(session, stop);
}

/** Remote controls for slides send the page keys. */
const KEYS: Readonly<Record<string, (session: Session) => void>> = {
  ArrowRight: advance,
  PageDown: advance,
  ArrowLeft: goBack,
  PageUp: goBack,
  ArrowUp: (session) => nudgeSlider(session, 1),
  ArrowDown: (session) => nudgeSlider(session, -1),
  Escape: (session) => present(session, false),
};

/** Binds the keys of the presenter mode. Returns a function that removes the listeners. */
export function listenToPresenterKeys(session: Session): () => void {
  const listening = new AbortController();
  const onKey = (event: KeyboardEvent): void => {
    const action = KEYS[event.key];
    const isModified = event.ctrlKey || event.metaKey || event.altKey;
    const isSlider = event.target instanceof HTMLInputElement && event.target.type === 'range';
    if (action === undefined || isModified || (isTyping(event) && !isSlider)) return;
    if (document.querySelector('dialog[open]') !== null) return;
    event.preventDefault();
    // Keep the key from the playback controls, which also use the arrows.
    event.stopPropagation();
    if (!session.state.isBusy || event.key === 'Escape') action(session);
  };
  // In full screen, the browser handles Escape itself and sends no key event.
  const onFullScreen = (): void => {
    if (!document.fullscreenElement) present(session, false);
  };
  document.addEventListener('keydown', onKey, { capture: true, signal: listening.signal });
  document.addEventListener('fullscreenchange', onFullScreen, { signal: listening.signal });
  return () => listening.abort();
}
