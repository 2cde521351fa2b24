import { attemptSpec, gradeAttempt } from '../../../framework/pack/challenge.ts';
import { isFaultMove, isMessageMove, type Move } from '../../../framework/pack/moves.ts';
import type { RunSpec } from '../../../framework/pack/run-spec.ts';
import { PageFile } from '../../../framework/report/page/page-file.ts';
import {
  CORE_SCRIPT,
  prefixOfScenario,
  type PlaygroundConfig,
} from '../../../framework/report/page/playground-config.ts';
import { Store } from '../app/store.ts';
import {
  Player,
  prefersReducedMotion,
  type PlayerState,
  type ViewName,
} from '../cluster/player.ts';
import type {
  ErrorReply,
  RunReply,
  SystemInfo,
  VerdictReply,
  WorkerReply,
  WorkerRequest,
} from '../../../framework/report/live/protocol.ts';
import { LocalChannel, WorkerChannel } from '../live/channels.ts';
import { RunCache } from '../live/run-cache.ts';
import { Runner } from '../live/runner.ts';
import { sameUntil } from '../live/same-until.ts';
import { loadScript } from '../live/scripts.ts';
import { hasSource } from '../model/recorded-code.ts';
import { RunData } from '../model/run-data.ts';
import { runModel, type RunModel } from '../model/run-model.ts';
import { FREE_PLAY, isSameSpec, namesOf, userMovesOf, type Activity } from './activity.ts';
import { saveProgress } from './progress.ts';
import type { SessionState } from './session-state.ts';
import { withMove, withSeed } from './spec-changes.ts';

/** A simulated system whose code has been loaded into a web worker. */
interface LoadedSystem {
  readonly name: string;
  readonly runner: Runner;
  /** The runs of lesson steps. */
  readonly cache: RunCache;
  info?: SystemInfo;
}

/** A run that is ready to be shown. */
interface ShownRun extends Pick<RunReply, 'spec' | 'faults' | 'warnings' | 'notes'> {
  readonly model: RunModel;
}

type Purpose = 'preview' | 'move';

const STOPPED: ErrorReply = { kind: 'error', message: 'The run was stopped.' };

/** Computes the runs that the user asks for, and shows them in a {@link Player}. */
export class Session {
  readonly store: Store<SessionState>;
  readonly config: PlaygroundConfig;
  private readonly firstView: ViewName;
  /** The run that is embedded in the page. Simulating it again would lose its source and labels. */
  private recording: ShownRun | undefined;
  private shown: Player | undefined = undefined;
  private loaded: LoadedSystem | undefined = undefined;
  /**
   * The last run shown, not counting the previews computed while the user drags a fault. Each new
   * run is compared with this one, to find where they diverge.
   */
  private settled: { readonly data: RunData; readonly spec: RunSpec } | undefined = undefined;
  /** Counts the requested runs, so that the reply to an outdated request is ignored. */
  private requests = 0;
  /** The last request that the user stopped. It may still be waiting for its system to load. */
  private stoppedRequest = 0;
  /** The request whose run is on screen. */
  private shownRequest = 0;

  /**
   * @param recorded the run that is embedded in the page, if any; it is shown without simulating
   */
  constructor(config: PlaygroundConfig, recorded: RunModel | undefined) {
    const { wish: spec = { scenario: '', seed: '' }, faults = [] } = config.recorded ?? {};
    this.config = config;
    this.firstView = recorded === undefined ? 'cluster' : 'timeline';
    if (recorded !== undefined) {
      this.recording = { spec, faults, model: recorded, warnings: [] };
      this.shown = new Player(recorded, this.firstView);
      this.settled = { data: recorded.data, spec };
    }
    this.store = new Store<SessionState>({
      spec,
      faults,
      system: undefined,
      activity: FREE_PLAY,
      isBusy: false,
      isPresenting: false,
      notices: [],
      sameUntilUs: undefined,
      notes: [],
      codeError: undefined,
      isOutdated: false,
      edit: undefined,
      undoStack: [],
      seeds: [],
      isTryingSeeds: false,
      aim: undefined,
      isMenuFocused: false,
    });
  }

  get state(): SessionState {
    return this.store.get();
  }

  get hasRun(): boolean {
    return this.shown !== undefined;
  }

  /** @throws Error if no run has been shown yet */
  get player(): Player {
    if (this.shown === undefined) throw new Error('no run has been shown yet');
    return this.shown;
  }

  /**
   * The moves (actions such as crashing a node) that the user has added, without those that the
   * lesson step or challenge starts with.
   */
  get userMoves(): readonly Move[] {
    return userMovesOf(this.state.spec, this.state.activity);
  }

  get showsRecording(): boolean {
    return this.recording !== undefined && this.recording.model === this.shown?.app.model;
  }

  get canUndo(): boolean {
    return this.state.undoStack.length > 0 || this.userMoves.length > 0;
  }

  /** Loads a system's code. Returns undefined, and shows a notice, if that fails. */
  async loadSystem(name: string): Promise<SystemInfo | undefined> {
    if (this.loaded?.name !== name) {
      this.loaded?.runner.close();
      const scripts = [CORE_SCRIPT, name];
      const load = (): Promise<string[]> =>
        Promise.all(scripts.map((script) => loadScript(script, this.config)));
      const runner = new Runner(
        this.config.local === undefined ? new WorkerChannel(load) : new LocalChannel(name),
      );
      this.loaded = { name, runner, cache: new RunCache(runner) };
    }
    const { loaded } = this;
    const reply = loaded.info ?? (await loaded.runner.request({ kind: 'system' }));
    if (reply?.kind === 'error') this.showError(reply);
    else if (reply !== undefined) loaded.info = reply;
    return loaded.info;
  }

  /** Drops everything that was computed with the user's code before an edit. */
  forgetSystem(): void {
    this.loaded?.runner.close();
    this.loaded = undefined;
    this.recording = undefined;
    this.store.set({ isOutdated: true, edit: undefined, codeError: undefined, seeds: [] });
  }

  /** Loads the system that defines a scenario. */
  async loadSystemOf(scenario: string): Promise<SystemInfo | undefined> {
    const { systems } = this.config;
    const entry = systems.find(({ prefixes }) => prefixes.includes(prefixOfScenario(scenario)));
    if (entry !== undefined) return await this.loadSystem(entry.name);
    const advice = systems.length === 1 ? ' Open the link in "faultlab play".' : '';
    this.notify(`This page has no scenario "${scenario}".${advice}`);
    return undefined;
  }

  /**
   * Simulates a run and shows it. If the simulator reports an error, the previous run stays on
   * screen and the error is shown.
   * @param purpose `preview` for the intermediate runs that are computed while the user drags a
   *   fault, and `move` for a run with one more move, which is rejected if that move has no effect
   * @returns false after an error, or if a newer request has replaced this one
   */
  async show(spec: RunSpec, activity: Activity, purpose?: Purpose): Promise<boolean> {
    const request = ++this.requests;
    this.store.set({ isBusy: true, aim: undefined });
    const system = await this.loadSystemOf(spec.scenario);
    const reply =
      request === this.stoppedRequest
        ? STOPPED
        : system && (await this.run(spec, activity, purpose));
    // Ignore an outdated reply, unless it is a preview. Showing outdated previews keeps the diagram
    // updating while the user drags a fault.
    if (request !== this.requests && (purpose !== 'preview' || request < this.shownRequest))
      return false;
    const isBusy = request !== this.requests;
    if (reply === undefined || 'message' in reply) {
      const report = reply?.isInCode
        ? { codeError: reply.message }
        : reply && { notices: [reply.message] };
      this.store.set({ isBusy, ...report });
      return false;
    }
    this.shownRequest = request;
    const sourceNotices = this.sourceNotices(reply.model);
    const sameUntilUs = this.display(reply.spec, reply.model, purpose === 'preview');
    const step = activity.kind === 'lesson' ? activity.lesson.steps[activity.step] : undefined;
    this.player.store.set({
      names: this.namesFor(activity, spec, system!),
      panelTitles: step?.panels,
    });
    const { faults, warnings, notes = [] } = reply;
    this.store.set({
      spec: reply.spec,
      faults,
      system,
      activity,
      notices: [...warnings, ...sourceNotices],
      notes,
      codeError: undefined,
      isOutdated: false,
      edit: undefined,
      sameUntilUs,
      seeds: this.seedsFor(spec),
      isBusy,
    });
    if (activity.kind === 'challenge') void this.grade(request);
    return true;
  }

  /** Returns the verdicts of the tried seeds, unless a run differs by more than its seed. */
  private seedsFor(spec: RunSpec): SessionState['seeds'] {
    const { spec: before, seeds } = this.state;
    return [before, withSeed(before, spec.seed)].some((one) => isSameSpec(one, spec)) ? seeds : [];
  }

  /** Says why the source code disappears, if a run lacks it and the settled one has it. */
  private sourceNotices({ data }: RunModel): string[] {
    if (this.settled === undefined || !hasSource(this.settled.data) || hasSource(data)) return [];
    if (this.config.local === undefined)
      return ['This run shows no code, because the page has recorded only the run that it opens.'];
    const hasPassed = data.about.result.verdict === 'pass';
    return hasPassed ? ['This run shows no code, because only a failed run is recorded.'] : [];
  }

  /** Returns the page's recording if `spec` describes it, and otherwise simulates the run. */
  private async run(
    spec: RunSpec,
    activity: Activity,
    purpose: Purpose | undefined,
  ): Promise<ShownRun | ErrorReply | undefined> {
    if (this.recording !== undefined && isSameSpec(spec, this.recording.spec))
      return this.recording;
    const { cache, runner } = this.loaded!;
    const isStep = activity.kind === 'lesson' && purpose === undefined;
    const reply = await (isStep ? cache.get(spec) : runner.request({ kind: 'run', spec }));
    if (reply?.kind !== 'run') return reply;
    if (purpose === 'move' && reply.lastMoveProblem !== undefined)
      return { kind: 'error', message: `This move was not made. ${reply.lastMoveProblem}` };
    return { ...reply, model: modelOf(reply) };
  }

  /** Starts to compute the run of a lesson step that the user is likely to open next. */
  prepare(spec: RunSpec): void {
    if (!this.state.isBusy) void this.loaded?.cache.get(spec);
  }

  /**
   * Replaces the run with a longer one, without interrupting playback. Does nothing if the longer
   * run is invalid, or differs from the current one before the cursor.
   * @returns the time in µs before which the cursor must be for another attempt to succeed
   */
  async continueWith(spec: RunSpec): Promise<number> {
    const { player, requests } = this;
    const reply = await this.loaded?.runner.request({ kind: 'run', spec });
    if (reply?.kind !== 'run' || requests !== this.requests)
      return reply?.kind === 'error' ? 0 : Infinity;
    const [model, current] = [modelOf(reply), player.app.model.data];
    const sameUntilUs = model.data.endUs > current.endUs ? sameUntil(current, model.data) : 0;
    if (sameUntilUs <= player.cursorUs) return sameUntilUs;
    const { position, isPlaying } = player.state;
    this.display(reply.spec, model, false);
    this.store.set({ spec: reply.spec, faults: reply.faults, seeds: this.seedsFor(reply.spec) });
    if (player.state.view === 'cluster') player.seek(position);
    if (isPlaying) player.play();
    return sameUntilUs;
  }

  /** Shows a run that the user asked for, as a change that can be undone. */
  async change(
    spec: RunSpec,
    activity: Activity = this.activityWith(spec),
    purpose?: Purpose,
  ): Promise<boolean> {
    const before = this.settled!.spec;
    const snapshot = {
      spec: before,
      activity: this.state.activity,
      cursorUs: this.player.cursorUs,
    };
    if (!(await this.show(spec, activity, purpose))) return false;
    this.store.set({ undoStack: [...this.state.undoStack, snapshot] });
    return true;
  }

  /**
   * Adds a user's action, such as a crash, to the run. The cluster view then plays from the time of
   * that action, to show its consequences.
   */
  async move(move: Move): Promise<void> {
    const spec = withMove(this.state.spec, move);
    if (!(await this.change(spec, this.activityWith(spec), 'move'))) return;
    if (this.player.state.view === 'timeline') return;
    this.rewindToMove();
    if (!prefersReducedMotion()) this.player.play();
  }

  /**
   * Moves playback to the user's last move. For a move on a message, that is when it was sent.
   */
  rewindToMove(): void {
    const { player } = this;
    const move = this.userMoves.at(-1)!;
    player.pause();
    if (!isMessageMove(move)) return player.seekTime(Math.round(move.atMs * 1000));
    const message = player.scene.messageOf(move);
    if (message !== undefined) player.seekTime(player.app.model.data.timeUs[message.sent]!);
  }

  skipToResult(): void {
    this.player.pause();
    this.player.showFailure();
  }

  /**
   * Reverts the user's last change. If there is no undo history, as after opening a shared link, it
   * removes the run's last action, such as a crash.
   */
  async undo(): Promise<void> {
    if (!this.canUndo) return;
    const { undoStack, spec } = this.state;
    const shorter = { ...spec, moves: spec.moves?.slice(0, -1) };
    const earlier = undoStack.at(-1) ?? {
      spec: shorter,
      activity: this.activityWith(shorter),
      cursorUs: this.player.cursorUs,
    };
    if (!(await this.show(earlier.spec, earlier.activity))) return;
    this.store.set({ undoStack: undoStack.slice(0, -1) });
    this.player.seekTime(earlier.cursorUs);
  }

  /** Computes only the verdict of a run of the current system. */
  async verdictOf(spec: RunSpec): Promise<VerdictReply | undefined> {
    const system = await this.loadSystemOf(spec.scenario);
    return system && (await this.query({ kind: 'verdict', spec }));
  }

  /**
   * Sends a request to the current system's worker. Shows an error and returns undefined if it
   * fails.
   */
  async query<K extends WorkerRequest['kind']>(
    request: WorkerRequest & { readonly kind: K },
  ): Promise<Extract<WorkerReply, { kind: K }> | undefined> {
    const reply: WorkerReply | undefined = await this.loaded!.runner.request<K>(request);
    if (reply?.kind !== 'error') return reply as Extract<WorkerReply, { kind: K }> | undefined;
    this.showError(reply);
    return undefined;
  }

  notify(text: string): void {
    this.store.set({ notices: [...new Set([...this.state.notices, text])] });
  }

  /** Stops a run that takes too long. */
  stop(): void {
    this.stoppedRequest = this.requests;
    this.loaded?.runner.abortRun(STOPPED.message);
  }

  /**
   * Returns the current lesson or challenge if it still applies to the changed run `spec`.
   * Otherwise returns free play, the mode without guidance.
   */
  activityWith(spec: RunSpec): Activity {
    const { activity } = this.state;
    if (activity.kind === 'free') return activity;
    if (activity.kind === 'lesson') {
      const isRelated = spec.scenario === this.state.spec.scenario;
      return isRelated ? { ...activity, phase: 'done' } : FREE_PLAY;
    }
    const moves = userMovesOf(spec, activity);
    // Such a move could undo the faults that set the challenge up.
    if (moves.some(isFaultMove)) return FREE_PLAY;
    const attempt = attemptSpec(activity.lesson.challenge!, moves);
    if (!isSameSpec(spec, attempt)) return FREE_PLAY;
    // One more move does not make the moves of the solution or of a link the user's own.
    const isBorrowed = moves.length > 0 && (activity.showsSolution ?? activity.isBorrowed);
    return { kind: 'challenge', lesson: activity.lesson, isBorrowed };
  }

  private showError({ message, isInCode }: ErrorReply): void {
    if (isInCode === true) this.store.set({ codeError: message });
    else this.notify(message);
  }

  /**
   * Returns the display names for a run. Free play with a system's default scenario uses those of
   * its first lesson, unless they would rename only some of the servers of one kind.
   */
  private namesFor(activity: Activity, spec: RunSpec, system: SystemInfo): PlayerState['names'] {
    if (activity.kind !== 'free') return namesOf(activity);
    const { names = {} } = system.lessons[0] ?? {};
    const isDefault =
      this.config.recorded === undefined && spec.scenario === system.playground.scenario;
    const servers = this.player.app.model.data.cluster.nodes.filter(({ isClient }) => !isClient);
    const kinds = Map.groupBy(servers, ({ id }) => id.replaceAll(/\d+/g, ''));
    const isConsistent = [...kinds.values()].every(
      (kind) => new Set(kind.map(({ id }) => Object.hasOwn(names, id))).size === 1,
    );
    return isDefault && isConsistent ? names : {};
  }

  /** Puts a run on screen, and returns the time up to which it equals the previous run. */
  private display(spec: RunSpec, model: RunModel, isPreview: boolean): number | undefined {
    const { settled } = this;
    const isRelated = settled?.spec.scenario === spec.scenario && settled.spec.seed === spec.seed;
    // The recording opens as it did at first, on the code that explains its failure.
    const isContinued = isRelated && model !== this.recording?.model;
    const untilUs = isContinued ? sameUntil(settled.data, model.data) : undefined;
    if (this.shown === undefined) this.shown = new Player(model, this.firstView);
    else this.shown.replace(model, untilUs);
    if (!isPreview) this.settled = { data: model.data, spec };
    return untilUs;
  }

  private async grade(request: number): Promise<void> {
    const { activity, spec } = this.state;
    if (activity.kind !== 'challenge') return;
    const { lesson } = activity;
    const { result } = this.player.app.model.data.about;
    const run = async (other: RunSpec): Promise<Pick<VerdictReply, 'verdict'>> =>
      (await this.verdictOf(other)) ?? { verdict: 'unknown' };
    const outcome = await gradeAttempt(lesson.challenge!, userMovesOf(spec, activity), result, run);
    const isOpen = outcome === 'open' && this.userMoves.length > 0;
    const milestones = isOpen
      ? await this.query({ kind: 'milestones', lesson: lesson.name, spec })
      : undefined;
    if (request !== this.requests) return;
    if (outcome === 'solved' && activity.showsSolution !== true && activity.isBorrowed !== true)
      saveProgress(lesson.name, { isSolved: true });
    this.store.set({ activity: { ...activity, outcome, reached: milestones?.reached } });
  }
}

function modelOf({ page }: RunReply): RunModel {
  return runModel(new RunData(new PageFile(page)));
}
