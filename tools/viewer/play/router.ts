/** Keeps the browser's URL and the playground's state synchronized in both directions. */
import { attemptSpec } from '../../../framework/pack/challenge.ts';
import { stepIndex } from '../../../framework/pack/lesson.ts';
import { prefixOfBug } from '../../../framework/report/page/playground-config.ts';
import { prefersReducedMotion } from '../cluster/player.ts';
import { FREE_PLAY, isSameSpec, specOf } from './activity.ts';
import {
  decodeRun,
  encodeRun,
  formatAddress,
  linkWarnings,
  parseAddress,
  type Address,
} from './address.ts';
import { begin, finishStep, openChallenge, openStep, openSystem, windowOf } from './lessons.ts';
import { findFailure } from './seed-search.ts';
import type { Session } from './session.ts';
import { withMessagesAsMoves } from './spec-changes.ts';

/**
 * The delay in ms from a change of the playback position to the update of the URL. Browsers limit
 * how often a page may change its URL.
 */
const URL_DELAY_MS = 150;

/** The parameters that choose a place within a run. */
const CURSOR_KEYS = new Set(['t', 'view', 'event', 'code']);

/** The state of a history entry whose run is the user's own work. A followed link has none. */
const OWN_ENTRY = 'own';

export class Router {
  private readonly session: Session;
  /** The number of {@link open} calls in progress. The URL is not updated while there are any. */
  private opening = 0;
  /**
   * The current URL without its playback time and view parameters. A new browser history entry is
   * added only when this string changes.
   */
  private place = formatAddress({});
  private timer = 0;

  constructor(session: Session) {
    this.session = session;
  }

  /**
   * Starts to synchronize the URL with the playground. Call it after the first run is on screen.
   */
  listen(): void {
    const { store, player } = this.session;
    const schedule = (): void => {
      clearTimeout(this.timer);
      this.timer = window.setTimeout(() => void this.write(), URL_DELAY_MS);
    };
    store.listen(schedule);
    // Update the URL only while paused, because the cursor changes in every frame of playback.
    player.store.listen(() => player.state.isPlaying || schedule());
    player.app.store.listen(() => player.app.state.isPlaying || schedule());
    addEventListener('popstate', () => void this.open(location.hash));
  }

  /**
   * Opens the system, lesson or run that a URL fragment names. Invalid parameters are ignored, and
   * the user is warned about each.
   */
  async open(hash: string): Promise<void> {
    const { session } = this;
    const { address, unknown } = parseAddress(hash);
    const problems = unknown.map((name) => `This link has an unknown parameter "${name}".`);
    this.opening++;
    session.store.set({ notices: [] });
    try {
      const isOpen = await this.openPlace(address, problems);
      problems.push(...session.state.notices);
      // A URL that has only a moment, a selection or a view refers to the page's default run.
      const isDefault = Object.keys(address).every((key) => CURSOR_KEYS.has(key));
      if (!isOpen && (isDefault || !session.hasRun)) await this.openDefault();
      for (const problem of problems) session.notify(problem);
      if (!session.hasRun) return;
      if (isOpen || isDefault) this.restoreCursor(address);
      if (address.play !== undefined && !prefersReducedMotion()) session.player.play();
      this.place = formatAddress(await this.placeAddress());
    } finally {
      this.opening--;
    }
  }

  /** Returns a URL that opens the run on screen, at the current moment. */
  async link(): Promise<string> {
    const { activity, system } = this.session.state;
    // The solution opens outside of its challenge, so that it does not count as the receiver's.
    const isSolution = activity.kind === 'challenge' && activity.showsSolution === true;
    return this.urlOf(
      isSolution
        ? { system: system?.name, run: await this.encodedRun() }
        : await this.placeAddress(),
    );
  }

  private urlOf(place: Address): string {
    const { player, state } = this.session;
    const isAsking = state.activity.kind === 'lesson' && state.activity.phase !== 'done';
    const t = isAsking ? undefined : String(Math.floor(player.cursorUs + 1e-3) / 1000);
    const isUsual = player.state.view === (this.session.config.recorded ? 'timeline' : 'cluster');
    const view = isUsual ? undefined : player.state.view;
    const selection = player.state.view === 'timeline' && !isAsking && this.selection();
    return new URL(formatAddress({ ...place, t, view, ...selection }), location.href).href;
  }

  /** A time cannot identify the selection, because several events may share it. */
  private selection(): Pick<Address, 'event' | 'code'> {
    const { selectedEvent, state } = this.session.player.app;
    if (selectedEvent < 0) return {};
    const step = state.trail.at(-1)?.step;
    const code = step?.event.record.event === selectedEvent ? String(step.id) : undefined;
    return { event: String(selectedEvent), code };
  }

  private restoreSelection({ event, code }: Address): void {
    const { app } = this.session.player;
    const shown = this.selection();
    if (event === undefined || (event === shown.event && code === shown.code)) return;
    const record = app.model.data.firstOf(Number(event));
    if (String(app.model.data.event[record]) !== event)
      this.session.notify(`This run has no event "${event}".`);
    else if (code !== undefined) app.showCode({ event: Number(event), step: Number(code) });
    else {
      app.visit(record);
      // The page has opened with the trail of its failure, which is about another event.
      app.store.set({ trail: [] });
    }
  }

  private async write(): Promise<void> {
    const { state } = this.session;
    const address = await this.placeAddress();
    const [place, url] = [formatAddress(address), this.urlOf(address)];
    if (this.opening > 0 || state.isBusy || state !== this.session.state) return;
    const { activity } = state;
    const entry = activity.kind === 'free' || activity.isBorrowed === true ? null : OWN_ENTRY;
    // Replace the history entry when embedded in a frame, because new entries would take over the
    // Back button of the surrounding page.
    if (place === this.place || window.parent !== window) history.replaceState(entry, '', url);
    else history.pushState(entry, '', url);
    this.place = place;
  }

  /**
   * Returns the URL parameters that identify the current system, lesson or challenge. They include
   * the encoded run only if the user has changed it.
   */
  private async placeAddress(): Promise<Address> {
    const { activity, spec, system } = this.session.state;
    const { recorded } = this.session.config;
    let address: Address = recorded === undefined ? { system: system?.name } : {};
    let implied = recorded?.wish ?? system?.playground;
    if (activity.kind === 'lesson') {
      const { name = String(activity.step + 1) } = activity.lesson.steps[activity.step]!;
      address = {
        lesson: activity.lesson.name,
        step: name,
        stop: activity.stop === undefined ? undefined : String(activity.stop + 1),
      };
      implied = specOf(activity);
    } else if (activity.kind === 'challenge') {
      address = { challenge: activity.lesson.name };
      // Leave the moves of the solution out of the URL, so that they never count as the user's.
      implied = activity.showsSolution ? spec : attemptSpec(activity.lesson.challenge!, []);
    }
    if (implied !== undefined && isSameSpec(spec, implied)) return address;
    return { ...address, run: await this.encodedRun() };
  }

  private encodedRun(): Promise<string> {
    const { state, player } = this.session;
    return encodeRun(state.spec, player.app.model.data.about.result.digest);
  }

  private async openDefault(): Promise<void> {
    const { session } = this;
    const { recorded, system, systems, start } = session.config;
    if (recorded === undefined) await openSystem(session, system ?? systems[0]!.name, start);
    else if (!session.showsRecording) await begin(session, recorded.wish, FREE_PLAY);
  }

  /** Opens the lesson, run, bug or system that `address` names. Returns false if none opened. */
  private async openPlace(address: Address, problems: string[]): Promise<boolean> {
    const { session } = this;
    const { system, scenario, bug, lesson, challenge, run } = address;
    const hasActivity =
      (lesson ?? challenge) !== undefined && (await this.openLesson(address, problems));
    if (run !== undefined && (await this.openRun(run, hasActivity, problems))) return true;
    if (hasActivity) return true;
    if (bug !== undefined) return await this.openBug(bug, problems);
    if (scenario !== undefined) return await begin(session, { scenario, seed: '1' }, FREE_PLAY);
    if (system === undefined) return false;
    const entry = session.config.systems.find(({ name, prefixes }) =>
      [name, ...prefixes].includes(system),
    );
    if (entry === undefined) problems.push(`This page has no system "${system}".`);
    return entry !== undefined && (await openSystem(session, entry.name));
  }

  private async openLesson(address: Address, problems: string[]): Promise<boolean> {
    const { session } = this;
    const { challenge, lesson: name = challenge ?? '', step } = address;
    const entry = session.config.systems.find(({ lessons }) => lessons.includes(name));
    if (entry === undefined) problems.push(`This page has no lesson "${name}".`);
    const system = entry && (await session.loadSystem(entry.name));
    const lesson = system?.lessons.find((one) => one.name === name);
    if (lesson === undefined) return false;
    if (challenge !== undefined) {
      if (lesson.challenge !== undefined) return await openChallenge(session, lesson);
      problems.push(`The lesson "${name}" has no challenge, so its first step is shown.`);
    }
    const index = step === undefined ? 0 : stepIndex(lesson, step);
    if (index < 0) problems.push(`This lesson has no step "${step}", so its first step is shown.`);
    const stop = Number(address.stop) - 1;
    const hasStop = lesson.steps[index]?.slider?.stops[stop] !== undefined;
    if (address.stop !== undefined && !hasStop)
      problems.push(`This step has no slider position "${address.stop}".`);
    const isBorrowed = address.t !== undefined && history.state !== OWN_ENTRY;
    const from = { stop: hasStop ? stop : undefined, isBorrowed };
    return await openStep(session, lesson, Math.max(index, 0), from);
  }

  private async openRun(
    encoded: string,
    hasActivity: boolean,
    problems: string[],
  ): Promise<boolean> {
    const { session } = this;
    try {
      const shared = await decodeRun(encoded);
      const kept = hasActivity ? session.activityWith(shared.wish) : FREE_PLAY;
      const isBorrowed = history.state !== OWN_ENTRY;
      const activity = kept.kind === 'challenge' ? { ...kept, isBorrowed } : kept;
      // Messages that a lesson itself changes are not the user's moves.
      const isPrepared = hasActivity && session.state.spec.edits?.messages !== undefined;
      const spec = isPrepared ? shared.wish : withMessagesAsMoves(shared.wish);
      if (!(await begin(session, spec, activity))) return false;
      problems.push(...linkWarnings(shared, session.player.app.model.data.about.result));
      return true;
    } catch (error) {
      problems.push((error as Error).message);
      return false;
    }
  }

  private async openBug(id: string, problems: string[]): Promise<boolean> {
    const { session } = this;
    for (const { name, bugPrefixes } of session.config.systems) {
      if (!bugPrefixes.includes(prefixOfBug(id))) continue;
      const bug = (await session.loadSystem(name))?.bugs.find((one) => one.id === id.toUpperCase());
      if (bug === undefined) continue;
      const spec = { scenario: bug.scenarios[0]!, seed: '1', bug: bug.id };
      const isOpen = await begin(session, spec, FREE_PLAY);
      // Do not wait for the search for a seed that exposes the bug, because it can take a while.
      if (isOpen) void findFailure(session);
      return isOpen;
    }
    problems.push(`This page has no bug "${id}" that can run in a browser.`);
    return false;
  }

  private restoreCursor(address: Address): void {
    const { t, view } = address;
    const { session } = this;
    const { player } = session;
    if (view === 'cluster' || view === 'timeline') player.setView(view);
    else if (view !== undefined) session.notify(`This link has an unknown view "${view}".`);
    this.restoreSelection(address);
    if (t === undefined) return;
    const us = Math.round(Number(t) * 1000);
    if (t === '' || !(us >= 0)) return session.notify(`This link has an invalid time "${t}".`);
    player.pause();
    // Seeking would move on to the last event of that time.
    if (player.state.view !== 'timeline' || player.cursorUs !== us) player.seekTime(us);
    const { activity } = session.state;
    if (activity.kind === 'lesson')
      finishStep(session, Math.abs(us - windowOf(session, activity)[1]) <= 1);
  }
}
