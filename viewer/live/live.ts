import type { FaultAction } from '../../sim/index.ts';
import type { Lesson } from '../../harness/live/lesson.ts';
import type { RunSpec } from '../../harness/live/run-spec.ts';
import { PageFile } from '../../report/page/page-file.ts';
import { Store } from '../app/store.ts';
import { RunData } from '../model/run-data.ts';
import { runModel } from '../model/run-model.ts';
import type { RunApp } from '../run/run-app.ts';
import { momentText } from '../time/ticks.ts';
import { struck, withSeed, type NodeAct } from './acts.ts';
import { aimAt, type Aim } from './aim.ts';
import { differenceOf, linkTo, readLink, readPlain, type PlainAddress } from './link.ts';
import type { CatalogueInfo, Judged, MistakeInfo, Pictured } from './protocol.ts';
import type { Runner } from './runner.ts';
import { sameUntil } from './same-until.ts';

/** So many seeds are tried at once. */
export const MANY = 60;

/** What somebody tries out. */
export interface LiveState {
  /** The run that is shown, or will be as soon as it is computed. */
  readonly wish: RunSpec;
  /** Its faults, as they were drawn and changed. */
  readonly faults: readonly FaultAction[];
  readonly isBusy: boolean;
  /** What came of the last change, a sentence each. */
  readonly notices: readonly string[];
  readonly catalogue: CatalogueInfo | undefined;
  /** What other seeds came to. */
  readonly seeds: readonly Judged[];
  readonly isTrying: boolean;
  /** Number of changes that can be undone. */
  readonly depth: number;
  /** The lesson that is taken, and the number of the step that was done last; -1 = none was. */
  readonly lesson: { readonly lesson: Lesson; readonly step: number } | undefined;
  /** What the menu in the picture is about; undefined = there is none. */
  readonly aim: Aim | undefined;
  /** Was it opened by a key? */
  readonly isMenuFocused: boolean;
}

/** Nodes stay down for so long, in ms, or a part of a short run. */
const DOWN_MS = 1000;

/** Runs what is asked for, and shows it in the open picture. */
export class Live {
  readonly store: Store<LiveState>;
  readonly app: RunApp;
  private readonly runner: Runner;
  /** What the page shows without a link. */
  private readonly own: RunSpec;
  /** The last run that somebody stopped at: what a change is compared with. */
  private settled: RunData;
  /** Seeds are tried until somebody wants something else. */
  private trial = 0;

  constructor(
    app: RunApp,
    runner: Runner,
    own: RunSpec,
    shown: Pick<LiveState, 'wish' | 'faults'>,
  ) {
    this.app = app;
    this.runner = runner;
    this.own = own;
    this.settled = app.model.data;
    this.store = new Store<LiveState>({
      ...shown,
      isBusy: false,
      notices: [],
      catalogue: undefined,
      seeds: [],
      isTrying: false,
      depth: depthNow(),
      lesson: undefined,
      aim: undefined,
      isMenuFocused: false,
    });
    addEventListener('popstate', () => void this.goTo(location.hash));
  }

  get state(): LiveState {
    return this.store.get();
  }

  /** What there is to choose from. */
  async loadCatalogue(): Promise<void> {
    if (this.state.catalogue !== undefined) return;
    const answer = await this.runner.ask({ kind: 'catalogue' });
    if (answer?.kind === 'catalogue') this.store.set({ catalogue: answer });
  }

  /**
   * Compute a run, and show it; of several the newest.
   * @param isPassing it is one of many on the way to another: undo does not stop there
   */
  async want(wish: RunSpec, isPassing: boolean = false): Promise<Pictured | undefined> {
    const answer = await this.compute(wish, isPassing);
    if (answer === undefined || isPassing) return answer;
    const link = await linkTo(answer.wish, answer.digest);
    // Whoever goes back should not be sent here again.
    const isSentHere = readPlain(location.hash) !== undefined;
    const depth = depthNow() + (isSentHere ? 0 : 1);
    if (isSentHere) history.replaceState({ depth }, '', link);
    else history.pushState({ depth }, '', link);
    this.store.set({ depth });
    return answer;
  }

  aimAt(aim: Aim | undefined, isMenuFocused: boolean = false): void {
    this.store.set({ aim, isMenuFocused });
  }

  /** At the selected event; without one at the cursor, under the first node. */
  aimAtSelection(isByKey: boolean = false): void {
    const { model, state, cursorUs } = this.app;
    const { selected } = state;
    const aim = selected >= 0 ? aimAt(model, selected) : { us: cursorUs, node: model.lanes[0]?.id };
    this.aimAt(aim, isByKey);
  }

  /** Let something happen to a node, from a moment on. */
  async strike(act: NodeAct, node: string, us: number): Promise<void> {
    const atMs = us / 1000;
    const forMs = Math.min(DOWN_MS, Math.ceil(this.app.model.data.endUs / 4000));
    await this.want(struck(this.state.wish, { act, node, atMs, untilMs: atMs + forMs }));
  }

  /** Show the run that an address names: one that was sent, or one from before. */
  async goTo(hash: string): Promise<void> {
    this.stopTrying();
    const plain = readPlain(hash);
    if (plain !== undefined) return await this.open(plain);
    try {
      const link = await readLink(hash);
      const answer = await this.compute((link?.wish as RunSpec | undefined) ?? this.own);
      const difference = link && answer && differenceOf(link, answer.digest);
      if (difference !== undefined) this.notice(difference);
    } catch (error) {
      this.notice((error as Error).message);
    }
    this.store.set({ depth: depthNow() });
  }

  /** Show what an address names that somebody wrote. */
  private async open({ kind, name }: PlainAddress): Promise<void> {
    await this.loadCatalogue();
    const systems = this.state.catalogue?.systems ?? [];
    if (kind === 'experiment') return await this.toScenario(name);
    if (kind === 'mistake') {
      const mistake = systems.flatMap(({ mistakes }) => mistakes).find(({ id }) => id === name);
      if (mistake === undefined) return this.notice(`There is no mistake "${name}" here.`);
      this.app.store.set({ tab: 'Try' });
      return await this.withMistake(mistake);
    }
    const lesson = systems.flatMap(({ lessons }) => lessons).find((one) => one.name === name);
    if (lesson === undefined) return this.notice(`There is no lesson "${name}" here.`);
    this.app.store.set({ tab: 'Learn' });
    this.take(lesson);
    await this.doStep(lesson, 0);
  }

  private async compute(wish: RunSpec, isPassing: boolean = false): Promise<Pictured | undefined> {
    const before = this.state.wish;
    this.store.set({ wish, isBusy: true, aim: undefined });
    const answer = await this.runner.ask({ kind: 'picture', wish });
    if (answer === undefined) return undefined;
    if (answer.kind === 'refused') {
      this.store.set({ wish: before, isBusy: false, notices: [answer.why] });
      return undefined;
    }
    this.show(answer, isPassing);
    return answer;
  }

  private show({ page, wish, faults, remarks }: Pictured, isPassing: boolean): void {
    const before = this.settled;
    const model = runModel(new RunData(new PageFile(page)));
    const { scenario, seed } = before.about.result;
    const isSame = scenario === wish.scenario && seed === wish.seed;
    const untilUs = isSame ? sameUntil(before, model.data) : undefined;
    this.app.replace(model, untilUs);
    if (!isPassing) this.settled = model.data;
    const notices = untilUs === undefined ? remarks : [comparedText(untilUs), ...remarks];
    this.store.set({ wish, faults, notices, isBusy: false });
  }

  notice(text: string): void {
    this.store.set({ notices: [...this.state.notices, text], isBusy: false });
  }

  /** Begin a lesson; without one, show which there are. */
  take(lesson: Lesson | undefined): void {
    this.store.set({ lesson: lesson && { lesson, step: -1 } });
  }

  /** Do what a lesson says, and look at what there is to see. */
  async doStep(lesson: Lesson, step: number): Promise<void> {
    const { change, windowMs, nodes } = lesson.steps[step]!;
    const wish = { ...lesson.run, ...change };
    const isShown = JSON.stringify(wish) === JSON.stringify(this.state.wish);
    if (!isShown && (await this.want(wish)) === undefined) return;
    this.store.set({ lesson: { lesson, step } });
    if (nodes !== undefined) this.app.store.set({ known: new Set(nodes) });
    if (windowMs === undefined) return;
    const [fromUs, untilUs] = windowMs.map((ms) => ms * 1000) as [number, number];
    this.app.setWindow({ fromUs, untilUs });
    this.app.moveCursor(untilUs);
  }

  /** Show the same with another seed. */
  async toSeed(seed: string): Promise<void> {
    await this.want(withSeed(this.state.wish, seed));
  }

  /** Another experiment, with the right code. */
  async toScenario(scenario: string): Promise<void> {
    this.stopTrying();
    this.store.set({ seeds: [] });
    await this.want({ scenario, seed: '1' });
  }

  /** The same with a mistake in the code, at a seed where it shows; or with none. */
  async withMistake(mistake: MistakeInfo | undefined): Promise<void> {
    this.stopTrying();
    this.store.set({ seeds: [] });
    const { specimen: _before, ...wish } = this.state.wish;
    if (mistake === undefined) {
      await this.want(wish);
      return;
    }
    const { id: specimen, scenarios } = mistake;
    const [best = wish.scenario] = scenarios;
    const isHere = scenarios.includes(wish.scenario);
    const here = isHere ? { ...wish, specimen } : { scenario: best, seed: '1', specimen };
    const shown = await this.want(here);
    if (shown === undefined || this.app.model.violation !== undefined) return;
    const found = await this.trySeeds(true);
    if (found !== undefined) await this.toSeed(found);
    else
      this.notice(
        `It does not show in these ${MANY} runs: try more seeds, or help it with a fault.`,
      );
  }

  /**
   * See what other seeds come to.
   * @param isSearch stop at the first that fails
   * @returns that one
   */
  async trySeeds(isSearch: boolean = false): Promise<string | undefined> {
    const trial = ++this.trial;
    const { wish, seeds } = this.state;
    const first = seeds.length === 0 ? 1 : Number(seeds.at(-1)!.seed) + 1;
    this.store.set({ isTrying: true });
    for (let seed = first; seed < first + MANY; seed++) {
      const other = withSeed(wish, String(seed));
      const answer = await this.runner.ask({ kind: 'verdict', wish: other });
      if (trial !== this.trial) return undefined;
      if (answer?.kind !== 'verdict') break;
      this.store.set({ seeds: [...this.state.seeds, answer] });
      if (isSearch && isBad(answer.verdict)) {
        this.store.set({ isTrying: false });
        return answer.seed;
      }
    }
    this.store.set({ isTrying: false });
    return undefined;
  }

  stopTrying(): void {
    this.trial++;
    this.runner.forget();
    this.store.set({ isTrying: false });
  }

  /** End a run that takes too long. */
  stop(): void {
    this.runner.giveUp('The run was stopped.');
  }
}

export function isBad(verdict: string): boolean {
  return verdict === 'violation' || verdict === 'crash';
}

function depthNow(): number {
  const state = history.state as { readonly depth?: number } | null;
  return state?.depth ?? 0;
}

function comparedText(untilUs: number): string {
  if (untilUs === Infinity) return 'Nothing has changed: it is the same run.';
  if (untilUs === 0) return 'Another run from the beginning.';
  return `As it was until ${momentText(untilUs, 1000)}.`;
}
