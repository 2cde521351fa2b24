/**
 * Keeps each finished result under the hash of the code and the options that produced it. Results
 * of the same hash are merged, so a shorter test, an undo or another tab cannot lose one.
 */
import type { Store } from '../../../viewer/app/store.ts';
import type { PageData } from '../../page-data.ts';
import { hasVerdict, mergeVerdicts } from '../verdicts.ts';
import { MAX_RESULTS, type SavedResult, type SavedWork } from './saved-work.ts';
import { hashOfInputs, type IdeState, type UnitResult } from './state.ts';

/** A change to the result of one version. Its report replaces all but the known verdicts. */
export type ResultUpdate = Omit<UnitResult, 'report'> & {
  readonly report: Omit<UnitResult['report'], 'parts'>;
};

export class Results {
  private readonly data: PageData;
  private readonly store: Store<IdeState>;
  private readonly work: SavedWork;
  /** The results of each unit's last versions, newest first. The storage may have had no room. */
  private readonly versions: Map<string, readonly UnitResult[]>;

  constructor(data: PageData, store: Store<IdeState>, work: SavedWork) {
    this.data = data;
    this.store = store;
    this.work = work;
    this.versions = Map.groupBy(work.results(), ({ unit }) => unit);
  }

  find({ unit, inputs }: Pick<SavedResult, 'unit' | 'inputs'>): UnitResult | undefined {
    return this.versions.get(unit)?.find((result) => result.inputs === inputs);
  }

  /** Adds a report of this tab's tests, and stores its verdicts. */
  add(update: ResultUpdate): void {
    const { unit, inputs, release, time } = update;
    const stored = this.work.result(unit, inputs);
    const reports = [stored?.report, this.find(update)?.report, update.report];
    const report = mergeVerdicts(
      this.data.units.find(({ id }) => id === unit)!,
      reports,
    );
    if (hasVerdict(report)) this.work.saveResult({ unit, inputs, release, time, report });
    this.show({}, this.keep({ ...update, report: { ...update.report, ...report } }));
  }

  /** Adds the verdicts that another tab has stored. */
  follow(saved: SavedResult): void {
    const unit = this.data.units.find(({ id }) => id === saved.unit);
    if (unit === undefined) return;
    const known = this.find(saved);
    const report = { ...known?.report, ...mergeVerdicts(unit, [saved.report, known?.report]) };
    this.keep({ ...known, ...saved, report });
    this.show({});
  }

  /**
   * Changes the files or the options, and shows the results of the code that is then current. If a
   * unit has none, it shows `latest`, or else keeps the result that it has.
   */
  show(
    change: Partial<Pick<IdeState, 'files' | 'file' | 'onReference'>>,
    latest?: UnitResult,
  ): void {
    const state = { ...this.store.get(), ...change };
    const shown = this.data.units.flatMap((unit) => {
      const { id } = unit;
      const [newest] = this.versions.get(id) ?? [];
      if (newest === undefined) return [];
      const outdated = (latest?.unit === id ? latest : state.results[id]) ?? newest;
      const current = this.find({ unit: id, inputs: hashOfInputs(this.data, state, unit) });
      return [[id, current ?? this.find(outdated) ?? outdated] as const];
    });
    if (shown.every(([id, result]) => result === state.results[id])) return this.store.set(change);
    this.store.set({ ...change, results: Object.fromEntries(shown) });
  }

  private keep(result: UnitResult): UnitResult {
    const others = (this.versions.get(result.unit) ?? []).filter(
      ({ inputs, report }) => inputs !== result.inputs && hasVerdict(report),
    );
    this.versions.set(result.unit, [result, ...others.slice(0, MAX_RESULTS)]);
    return result;
  }
}
