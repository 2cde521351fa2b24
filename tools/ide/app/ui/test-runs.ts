/** Starts tests and single runs, stores their results, and follows the student through a run. */
import type { Store } from '../../../viewer/app/store.ts';
import {
  EXERCISE_SCENARIO,
  type Assets,
  type Files,
  type PageData,
  type Unit,
} from '../../page-data.ts';
import type { GraderMethods } from '../grader/grader.ts';
import type {
  Moment,
  Place,
  RoundReport,
  RunInputs,
  ShownValue,
  UnfinishedEvent,
} from '../reports.ts';
import type { TypesMethods } from '../types/types.ts';
import type { Connection, Platform } from './platform.ts';
import type { Results } from './results.ts';
import type { SavedWork, Version } from './saved-work.ts';
import {
  describedRun,
  hashOfInputs,
  hashOfRelease,
  isFullLab,
  isSameRun,
  keyOf,
  ownFilesOf,
  referenceOf,
  sectionOf,
  shownRunOf,
  visitsOf,
  type IdeState,
  type ShownRun,
  type UnitResult,
  type Visit,
} from './state.ts';

/** The results that a round has started, which its reports complete. */
type Started = Readonly<Record<string, Omit<UnitResult, 'report'>>>;

/** The members of `Ide` that the runs use. */
interface RunsHost {
  readonly data: PageData;
  readonly assets: Assets;
  readonly platform: Platform;
  readonly store: Store<IdeState>;
  readonly state: IdeState;
  readonly work: SavedWork;
  readonly results: Results;
  types(): Promise<Connection<TypesMethods>>;
  openAddress(hash: string): void;
  showPlace(place: Place, files: Files): void;
  notify(notice: string): void;
}

/** The label of a version that has no result yet. */
const TESTED = 'Tested';

export class TestRuns {
  readonly grader: Connection<GraderMethods>;
  private readonly ide: RunsHost;
  private started: Promise<void> | undefined;
  private round: { readonly id: number; readonly units: Started } = { id: 0, units: {} };
  private followedPart: string | undefined;
  /** The file that was open when the latest run started, or that its result has opened. */
  private fileOfRun: string | undefined;
  /** The files with which the latest run started. */
  private filesOfRun: Files | undefined;

  constructor(ide: RunsHost) {
    this.ide = ide;
    this.grader = ide.platform.connectGrader((event) =>
      'unfinished' in event ? this.onUnfinished(event) : this.onReport(event),
    );
  }

  /** Loads the workers. They run none of the student's code until they are asked to. */
  start(): Promise<void> {
    const { results } = this.ide.state;
    const passed = Object.values(results).map(({ unit, report }) => [unit, report.passed] as const);
    return (this.started ??= this.grader.call(
      'start',
      this.ide.assets,
      Object.fromEntries(passed),
    ));
  }

  /** Returns false, and shows the question, while received code waits for permission to run. */
  mayRun(): boolean {
    if (this.ide.state.received?.isAllowed !== false) return true;
    this.ide.store.set({ pane: 'result', tab: 'result' });
    return false;
  }

  /**
   * Tests the current files, and interrupts the tests of an earlier version. An open cluster view
   * stays open, and repeats its run with these files.
   */
  async test({ units = [this.ide.state.unit], isScored = false } = {}): Promise<void> {
    if (!this.mayRun()) return;
    const { data, store, work, state } = this.ide;
    const { files, unit, tab } = state;
    this.fileOfRun = state.file;
    this.filesOfRun = files;
    const time = Date.now();
    const started = units.map((one) => {
      const code = { files, reference: referenceOf(state, one) };
      const hashes = { inputs: hashOfInputs(data, state, one), release: hashOfRelease(data, one) };
      return [one.id, { unit: one.id, ...hashes, time, code }] as const;
    });
    const { id } = (this.round = { id: this.round.id + 1, units: Object.fromEntries(started) });
    const [newest] = work.history();
    // Testing the same files again must not erase the results of the other units.
    const isSame = JSON.stringify(newest?.files) === JSON.stringify(files);
    const version = { time, label: isSame ? newest!.label : TESTED, files };
    if (!work.addVersion(version))
      this.ide.notify('The storage is full, so this version is not in the history.');
    const own = this.round.units[unit.id]!;
    this.ide.results.add({ ...own, report: {} });
    store.set({
      single: undefined,
      status: 'Loading the simulator',
      testedUnits: units.map((one) => one.id),
      pane: 'result',
      tab: isScored && tab === 'tests' ? tab : 'result',
    });
    void this.checkTypes(unit, own);
    try {
      await this.start();
      if (id !== this.round.id) return;
      store.set({ status: 'Compiling your code' });
      const requested = started.map(([one, { code }]) => ({ id: one, reference: code.reference }));
      await this.grader.call('test', { id, files, units: requested, isScored });
      if (id === this.round.id) this.labelVersion(version, unit);
    } catch (error) {
      this.grader.terminate(error as Error);
      this.started = undefined;
      store.set({ status: undefined });
      this.ide.notify(`The tests could not run. ${(error as Error).message}`);
    }
  }

  /**
   * Runs one seed of a test, by default with the current files.
   * @param isOpened false to show only the run's output, and leave the result pane as it is
   */
  async runOne(
    run: Pick<RunInputs, 'test' | 'seed'> & Partial<RunInputs>,
    isOpened = true,
  ): Promise<void> {
    if (!this.mayRun()) return;
    const { store, state } = this.ide;
    const { files, unit } = state;
    this.fileOfRun = state.file;
    const single = {
      inputs: { files, unit: unit.id, reference: referenceOf(state, unit), ...run },
    };
    this.filesOfRun = single.inputs.files;
    store.set({ single, ...(isOpened && { tab: 'run', cluster: undefined, pane: 'result' }) });
    const outcome = await this.start()
      .then(() => this.grader.call('runOne', single.inputs))
      .catch((error: unknown) => (error as Error).message);
    if (this.ide.state.single !== single) return;
    store.set({ single: { ...single, outcome } });
    if (isOpened) this.reveal(undefined);
  }

  stop(): void {
    const { store, state } = this.ide;
    const isRunning = state.single !== undefined && state.single.outcome === undefined;
    if (state.status === undefined && !isRunning) return;
    this.round = { id: this.round.id + 1, units: {} };
    this.grader.call('stop').catch(() => {});
    const single = isRunning ? { ...state.single, outcome: 'You have stopped it.' } : state.single;
    store.set({ status: undefined, single });
  }

  /** Opens a file that the student has chosen. The result of an earlier run will not replace it. */
  chooseFile(file: string): void {
    this.fileOfRun = undefined;
    this.ide.store.set({ file });
  }

  showVisits(visits: readonly Visit[]): void {
    const run = shownRunOf(this.ide.state)!;
    this.ide.store.set({ path: { run: keyOf(run), visits } });
    this.ide.showPlace(visits.at(-1)!.frame, run.inputs.files);
  }

  /** Goes to the statement that produced a value. */
  async ask({ step, question }: NonNullable<ShownValue['source']>): Promise<void> {
    await this.visit({ step }, visitsOf(this.ide.state), question);
  }

  /**
   * Shows the code that ran at a moment of the shown run, with its values.
   * @param ms the time at which the cluster view opens if none of that code was recorded
   */
  async showMoment(moment: Moment, ms: number): Promise<void> {
    const canWatch = shownRunOf(this.ide.state)!.report.details?.watchMs !== undefined;
    if (await this.visit(moment, [])) return;
    const { store, state } = this.ide;
    // The line of the previous moment must not pass for that of this one.
    store.set({ path: undefined });
    if (canWatch) store.set({ cluster: { run: shownRunOf(state)!, ms }, pane: 'result' });
  }

  /** Returns false if the run has no code at that moment. */
  private async visit(at: Moment, before: readonly Visit[], question?: string): Promise<boolean> {
    const run = shownRunOf(this.ide.state)!;
    const { plan, result } = describedRun(run);
    const frame = await this.grader
      .call('frameAt', { ...run.inputs, plan }, result, at)
      .catch(() => {});
    if (!isSameRun(keyOf(run), shownRunOf(this.ide.state))) return true;
    if (frame) this.showVisits([...before, { frame, ...(question !== undefined && { question }) }]);
    return frame !== undefined;
  }

  private async checkTypes(unit: Unit, started: Started[string]): Promise<void> {
    const { files } = started.code!;
    const paths = ownFilesOf(this.ide.data, unit, files).filter((one) => one !== EXERCISE_SCENARIO);
    // The tests do not need types, so they go on if the language service does not load.
    const found = await this.ide
      .types()
      .then((types) => Promise.all(paths.map((path) => types.call('problems', files, path))))
      .catch(() => []);
    const { results } = this.ide;
    const result = results.find(started);
    if (result?.code?.files === files) results.add({ ...result, typeErrors: found.flat() });
  }

  private labelVersion(version: Version, unit: Unit): void {
    const { work, results } = this.ide;
    const result = results.find(this.round.units[unit.id]!);
    if (result === undefined) return;
    const { obstacle, parts } = result.report;
    const isDone = Object.values(parts).every((part) => part.state === 'done');
    const labels = { error: 'has an error', unwritten: 'has work to do', failed: 'fails' };
    const test = obstacle?.kind === 'failed' ? ` ${obstacle.run.test}` : '';
    const verdict = obstacle ? labels[obstacle.kind] + test : isDone ? 'passes' : 'was tested';
    const title = unit.lab === 0 ? `Step ${unit.id}` : unit.title;
    const others = version.label
      .split('; ')
      .filter((one) => one !== TESTED && !one.startsWith(`${title} `));
    if (work.history()[0]?.time === version.time)
      work.addVersion({ ...version, label: [...others, `${title} ${verdict}`].join('; ') });
  }

  private onReport({ id, units, status }: RoundReport): void {
    if (id !== this.round.id) return;
    const { store, results, state } = this.ide;
    const before = shownRunOf(state);
    for (const [unit, report] of Object.entries(units)) {
      const started = this.round.units[unit]!;
      const known = results.find(started);
      const typeErrors = known?.code === started.code ? known?.typeErrors : undefined;
      results.add({ ...started, report, typeErrors });
    }
    store.set({ status });
    this.followPart(units[state.unit.id]?.currentPart);
    this.reveal(before);
  }

  private onUnfinished({ unit, unfinished: output }: UnfinishedEvent): void {
    this.ide.store.set({ unfinished: output && { unit, files: this.filesOfRun, output } });
  }

  /** Opens the handout of a part when the tests first stop there. */
  private followPart(part: string | undefined): void {
    if (part === undefined || part === this.followedPart) return;
    this.followedPart = part;
    if (part !== this.ide.state.part && this.ide.state.tab === 'result')
      this.ide.openAddress(`#${part}`);
  }

  /** Opens the rule and the line of the shown run, as far as `before` has not had them. */
  private reveal(before: ShownRun | undefined): void {
    const { store, state, platform } = this.ide;
    const run = shownRunOf(state);
    if (run === undefined) return;
    const { result, details, place: thrownAt } = run.report;
    const isNew = !isSameRun(before && keyOf(before), run);
    if (isNew && result.rule) store.set({ handout: sectionOf(result.rule, state.unit) });
    if (details === undefined || (!isNew && before!.report.details !== undefined)) return;
    const { frames = [], trail = [] } = details;
    // A trail without an excerpt may start in correct code, unless the solution has few lines.
    const cited = frames.length === 0 && isFullLab(state.unit) ? [] : [...frames, ...trail];
    const frame = cited.find(({ path }) => path !== EXERCISE_SCENARIO);
    if (frame !== undefined) store.set({ path: { run: keyOf(run), visits: [{ frame }] } });
    const { path, line } = frame ?? thrownAt ?? details.lastPlace ?? { path: '', line: 0 };
    // Do not move a student who is typing, or who has opened another file since the run started.
    const { files } = run.inputs;
    if (!(path in files) || state.files !== files) return;
    if (path !== state.file && (platform.isTyping() || state.file !== this.fileOfRun)) return;
    this.fileOfRun = path;
    store.set({ file: path, place: { path, line, files, movesCursor: false } });
  }
}
