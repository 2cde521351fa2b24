/** Holds the state of the page, and changes the files and the open part. */
import type { SentFailure } from '../../../../framework/definitions/files/sent-failure-file.ts';
import { Store } from '../../../viewer/app/store.ts';
import { EXERCISE, type Assets, type Files, type PageData } from '../../page-data.ts';
import type { Place } from '../reports.ts';
import type { TypesMethods } from '../types/types.ts';
import type { Connection, Platform } from './platform.ts';
import { Results } from './results.ts';
import { SavedWork } from './saved-work.ts';
import type { IdeState } from './state.ts';
import { TestRuns } from './test-runs.ts';

const UNSENT = '// This file was not sent, because the failed run does not load it.\n';

export class Ide {
  readonly data: PageData;
  readonly assets: Assets;
  readonly platform: Platform;
  readonly store: Store<IdeState>;
  readonly work: SavedWork;
  readonly results: Results;
  readonly runs: TestRuns;
  private readonly typesWorker: Connection<TypesMethods>;
  private typesStarted: Promise<void> | undefined;

  constructor(data: PageData, assets: Assets, platform: Platform) {
    this.data = data;
    this.assets = assets;
    this.platform = platform;
    this.work = new SavedWork(platform.storage, {
      changed: (path, text) => {
        this.showFiles({ [path]: text });
        this.store.set({ filesFromOtherTab: this.state.files });
      },
      tested: (result) => this.results.follow(result),
      configured: ({ onReference, layout }) => {
        this.results.show({ onReference });
        this.store.set({ layout });
      },
      problem: (saveProblem) => this.store.set({ saveProblem }),
    });
    const { onReference, layout } = this.work.progress();
    const unit = data.units[0]!;
    this.store = new Store<IdeState>({
      unit,
      part: EXERCISE,
      handout: { name: unit.handout, anchor: '' },
      files: data.skeletons,
      filesFromOtherTab: undefined,
      file: unit.files[0]!,
      declarations: {},
      results: {},
      single: undefined,
      unfinished: undefined,
      onReference,
      status: undefined,
      testedUnits: [],
      path: undefined,
      place: undefined,
      tab: 'result',
      cluster: undefined,
      pane: 'handout',
      hasConsole: false,
      layout,
      dialog: undefined,
      notice: undefined,
      saveProblem: undefined,
      received: undefined,
    });
    this.results = new Results(data, this.store, this.work);
    this.showFiles(this.work.open());
    this.runs = new TestRuns(this);
    this.typesWorker = platform.connectTypes();
  }

  get state(): IdeState {
    return this.store.get();
  }

  /** Returns the worker with TypeScript's language service, once it is ready. */
  async types(): Promise<Connection<TypesMethods>> {
    await (this.typesStarted ??= this.typesWorker.call('start', this.assets.declarations));
    return this.typesWorker;
  }

  /** Ends the workers. */
  close(): void {
    this.runs.stop();
    for (const worker of [this.runs.grader, this.typesWorker])
      worker.terminate(new Error('This view was closed.'));
  }

  /** Opens the part that a URL fragment names. Any other fragment opens the last part. */
  openAddress(hash: string): void {
    const places = this.data.units.flatMap((unit) => unit.parts.map((part) => ({ unit, part })));
    const find = (name: string) =>
      places.find(({ part }) => part.name.toLowerCase() === name.toLowerCase());
    const { unit, part } = find(hash.slice(1)) ?? find(this.work.progress().place) ?? places[0]!;
    const handout = { name: unit.handout, anchor: part === unit.parts[0] ? '' : part.anchor };
    const tab = this.state.tab === 'run' ? 'tests' : this.state.tab;
    if (unit !== this.state.unit)
      this.store.set({
        unit,
        file: unit.files[0]!,
        single: undefined,
        cluster: undefined,
        tab,
      });
    this.store.set({ part: part.name, handout });
    this.work.saveProgress({ place: part.name });
  }

  /** Shows someone else's failure without running it. The storage must be a temporary one. */
  receive(name: string, failure: SentFailure): void {
    this.openAddress(`#${failure.part}`);
    // A skeleton would pass for the sender's code, and could export a layer a second time.
    const { files, lowerFiles } = this.state.unit;
    const unsent = [...files, ...lowerFiles].map((path) => [path, UNSENT] as const);
    this.showFiles({ ...Object.fromEntries(unsent), ...failure.files });
    const hasReference = (failure.plan.code?.reference ?? []).length > 0;
    this.store.set({
      received: { name, failure, isAllowed: false },
      onReference: hasReference ? [this.state.unit.lab!] : [],
      pane: 'result',
    });
  }

  edit(path: string, text: string): void {
    const before = this.state.files;
    this.showFiles({ [path]: text });
    const replaced = this.work.saveFile(path, text);
    if (replaced === undefined) return;
    const isKept = this.keepVersion(`${path} from another tab`, { ...before, [path]: replaced });
    const where = isKept ? 'Its version is in the history.' : 'The history had no room for it.';
    this.notify(`Another tab changed ${path} at the same time. ${where}`);
  }

  /**
   * Replaces or deletes some files, after adding the current ones to the history.
   * @param changes the new text of each file. Undefined deletes it, or restores its skeleton
   * @param cause the noun for the change, such as `import`
   * @returns false if the student has cancelled
   */
  replaceFiles(changes: Readonly<Record<string, string | undefined>>, cause: string): boolean {
    const question = 'Your current files cannot be kept in the history. Replace them anyway?';
    const isKept = this.keepVersion(`Before the ${cause}`, this.state.files);
    if (!isKept && !this.platform.confirm(question)) return false;
    for (const [path, text] of Object.entries(changes))
      this.work.saveFile(path, text === this.data.skeletons[path] ? undefined : text);
    this.showFiles(changes);
    return true;
  }

  setOnReference(lab: number, isOn: boolean): void {
    const others = this.state.onReference.filter((one) => one !== lab);
    const onReference = isOn ? [...others, lab] : others;
    this.work.saveProgress({ onReference });
    this.results.show({ onReference });
  }

  /** Sets the size of a pane in percent of the window. Undefined restores its default. */
  resize(pane: string, percent: number | undefined): void {
    const { [pane]: _, ...others } = this.state.layout;
    const layout = percent === undefined ? others : { ...others, [pane]: percent };
    this.work.saveProgress({ layout });
    this.store.set({ layout });
  }

  /**
   * Opens a line that the student has asked for.
   * @param files the version of the files in which the line was counted
   */
  showPlace({ path, line }: Place, files: Files): void {
    if (!(path in this.state.files) && !(path in this.state.declarations)) return;
    this.store.set({ file: path, place: { path, line, files, movesCursor: true }, pane: 'code' });
  }

  notify(notice: string | undefined): void {
    this.store.set({ notice });
  }

  private showFiles(changes: Readonly<Record<string, string | undefined>>): void {
    const { file, unit, declarations } = this.state;
    const kept = Object.entries({ ...this.state.files, ...changes }).filter(
      (entry): entry is [string, string] => entry[1] !== undefined,
    );
    const files = { ...this.data.skeletons, ...Object.fromEntries(kept) };
    const isKept = file in files || file in declarations;
    this.results.show({ files, file: isKept ? file : unit.files[0]! });
  }

  private keepVersion(label: string, files: Files): boolean {
    const [newest] = this.work.history();
    const isKept = JSON.stringify(newest?.files) === JSON.stringify(files);
    return isKept || this.work.addVersion({ time: Date.now(), label, files });
  }
}
