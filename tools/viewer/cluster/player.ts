import type { Highlight } from '../../../framework/pack/lesson.ts';
import { Store } from '../app/store.ts';
import { withNames } from '../model/display-names.ts';
import type { RunModel } from '../model/run-model.ts';
import { RunApp } from '../run/run-app.ts';
import { everyFrame } from '../time/every-frame.ts';
import { Scene } from './scene.ts';

export type ViewName = 'cluster' | 'timeline';

/**
 * The nodes, messages and state that a lesson step highlights. Only messages within the step's time
 * interval are highlighted.
 */
export interface Emphasis {
  readonly highlights: readonly Highlight[];
  readonly fromUs: number;
  readonly untilUs: number;
  /** The run's violation in the lesson's words, if the step shows one. */
  readonly violation?: string | undefined;
}

export interface PlayerState {
  readonly view: ViewName;
  /** The playback position, in seconds of animation. {@link Pacing} maps it to virtual time. */
  readonly position: number;
  readonly isPlaying: boolean;
  /** The playback speed, as a multiple of the normal speed. */
  readonly speed: number;
  /** Display names by node ID. */
  readonly names: Readonly<Record<string, string>>;
  /** The titles of the panels that the lesson step shows. Undefined if all panels are shown. */
  readonly panelTitles: readonly string[] | undefined;
  /** The highlights of the lesson step that just ended. They are cleared when the cursor moves. */
  readonly emphasis: Emphasis | undefined;
  /** Counts the runs that have been shown, so that components notice a new one. */
  readonly revision: number;
}

/** A part of the run to play, such as one step of a lesson. */
export interface Clip {
  /** The playback position at which to stop. Default: the failure, or the end of the run. */
  readonly until?: number;
  /** The maximum duration of the playback in seconds. A longer part of the run is played faster. */
  readonly maxSeconds: number;
  /** Called when playback reaches the end of the clip. */
  readonly onEnd?: () => void;
}

/** The seconds between two events if the user prefers reduced motion, which disables animation. */
const REDUCED_STEP_S = 1.5;

export function prefersReducedMotion(): boolean {
  return matchMedia('(prefers-reduced-motion: reduce)').matches;
}

/**
 * Plays one run in either of two views, the animated cluster diagram or the timeline. It keeps both
 * views at the same virtual time.
 */
export class Player {
  readonly store: Store<PlayerState>;
  /** The state and actions of the timeline view. */
  readonly app: RunApp;
  private cachedScene: Scene | undefined = undefined;
  /** The length of the run before it was changed or extended. It keeps the pace constant. */
  private spanUs: number;
  private clip: Clip | undefined = undefined;
  /** Counts the calls of {@link play}, so that an earlier animation loop can stop. */
  private playback = 0;

  constructor(model: RunModel, view: ViewName) {
    this.app = new RunApp(model);
    const { result, window } = model.data.about;
    if (view === 'timeline' && (result.verdict === 'pass' || window)) this.app.showService();
    this.spanUs = model.data.endUs;
    this.store = new Store<PlayerState>({
      view,
      position: 0,
      isPlaying: false,
      speed: 1,
      names: {},
      panelTitles: undefined,
      emphasis: undefined,
      revision: 0,
    });
    // The two views share their display names and their speed.
    this.store.listen(() =>
      this.app.store.set({ names: this.state.names, speed: this.state.speed }),
    );
    this.app.store.listen(() => this.store.set({ speed: this.app.state.speed }));
  }

  get state(): PlayerState {
    return this.store.get();
  }

  /**
   * The run, prepared for the cluster view. It is computed on first use, so that the timeline of a
   * large run does not wait for it.
   */
  get scene(): Scene {
    const { model } = this.app;
    if (this.cachedScene?.model !== model) this.cachedScene = new Scene(model, this.spanUs);
    return this.cachedScene;
  }

  /** The playback time in µs, taken from whichever view (cluster or timeline) is on screen. */
  get cursorUs(): number {
    const { view, position } = this.state;
    return view === 'timeline' ? this.app.cursorUs : this.scene.pacing.timeAt(position);
  }

  /** The index of the last trace record that has happened at the current playback position. */
  get record(): number {
    const { view, position } = this.state;
    return view === 'timeline' ? this.app.state.at : this.scene.pacing.recordAt(position);
  }

  get isAtEnd(): boolean {
    return this.state.position >= this.scene.pacing.length;
  }

  /** Replaces the node IDs in a string with their display names. */
  named(text: string): string {
    return withNames(text, this.state.names);
  }

  /**
   * Replaces the displayed run.
   * @param sameUntilUs the time up to which the new run equals the current one. If set, the cursor
   *   is not reset.
   */
  replace(model: RunModel, sameUntilUs: number | undefined): void {
    const us = sameUntilUs === undefined ? 0 : this.cursorUs;
    this.clip = undefined;
    if ((sameUntilUs ?? 0) === 0 || model.data.endUs < this.spanUs) this.spanUs = model.data.endUs;
    this.app.replace(model, sameUntilUs);
    const { view, revision } = this.state;
    const position = view === 'cluster' && us > 0 ? this.scene.pacing.positionAt(us) : 0;
    this.store.set({ position, isPlaying: false, emphasis: undefined, revision: revision + 1 });
  }

  setView(view: ViewName): void {
    if (view === this.state.view) return;
    this.pause();
    this.app.play(false);
    const us = this.cursorUs;
    if (view === 'timeline') this.app.showMoment(us);
    else this.store.set({ position: this.scene.pacing.positionAt(us) });
    this.store.set({ view });
  }

  seek(position: number): void {
    const clamped = Math.min(Math.max(position, 0), this.scene.pacing.length);
    this.store.set({ position: clamped, emphasis: undefined });
  }

  /** Moves playback to the virtual time `us`. */
  seekTime(us: number): void {
    if (this.state.view === 'timeline') this.app.showMoment(us);
    else this.seek(this.scene.pacing.positionAt(us));
  }

  /** Moves playback to the run's failure, or to the end of the run if it passed. */
  showFailure(): void {
    const { violation } = this.app.model;
    if (this.state.view === 'timeline') this.app.select(violation ?? -1);
    else this.seek(this.scene.pacing.positionOf(violation ?? Infinity));
  }

  /** Opens the timeline on the failure's explanation, and on the code that it names. */
  showExplanation(): void {
    this.setView('timeline');
    this.app.replace(this.app.model);
  }

  /** Pauses, and moves to the next or previous event that the narration describes. */
  step(direction: 1 | -1): void {
    this.pause();
    this.seek(this.nextStop(direction));
  }

  toggle(): void {
    if (this.state.isPlaying) this.pause();
    else this.play();
  }

  /**
   * Resumes playback. If the run has already played to its end, starts again from the beginning.
   */
  play(clip: Clip | undefined = this.pausedClip()): void {
    if (clip === undefined && this.isAtEnd) this.seek(0);
    const playback = ++this.playback;
    const { pacing, model } = this.scene;
    // Stop at a violation, even if the run continues after it.
    const failure = pacing.positionOf(model.violation ?? Infinity);
    const until = clip?.until ?? (this.state.position < failure ? failure : pacing.length);
    const boost = Math.max(1, (until - this.state.position) / (clip?.maxSeconds ?? Infinity));
    const isStepwise = prefersReducedMotion();
    let waited = 0;
    this.clip = clip;
    this.store.set({ isPlaying: true });
    everyFrame((seconds) => {
      const { isPlaying, position, speed } = this.state;
      if (!isPlaying || playback !== this.playback) return false;
      waited += seconds * speed;
      if (isStepwise && waited < REDUCED_STEP_S) return true;
      this.seek(Math.min(until, isStepwise ? this.nextStop(1) : position + waited * boost));
      waited = 0;
      if (this.state.position < until) return true;
      this.pause();
      this.clip = undefined;
      clip?.onEnd?.();
      return true;
    });
  }

  pause(): void {
    this.store.set({ isPlaying: false });
  }

  /** Returns the clip that was paused before its end, if the cursor is still before that end. */
  private pausedClip(): Clip | undefined {
    return this.state.position < (this.clip?.until ?? 0) ? this.clip : undefined;
  }

  private nextStop(direction: 1 | -1): number {
    const { notes, pacing } = this.scene;
    const { record } = this;
    const note =
      direction > 0
        ? notes.find((each) => each.record > record)
        : notes.findLast((each) => pacing.restAfter(each.record) < this.state.position - 1e-6);
    if (note !== undefined) return pacing.restAfter(note.record);
    return direction > 0 ? pacing.length : 0;
  }
}
