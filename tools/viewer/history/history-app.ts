import { lowerBound } from '../../../framework/common/lists.ts';
import { App, FIRST_STATE, type AppState, type Head } from '../app/app.ts';
import { Store } from '../app/store.ts';
import { around, within, type TimeWindow } from '../time/time-window.ts';
import { axesOf, moved, unitAt, type Axes, type AxisKind, type HistoryAxis } from './axes.ts';
import type { HistoryData, Order } from './history-data.ts';
import { historyRows, type HistoryRow } from './history-rows.ts';
import { instantsOf, pointsOn } from './points.ts';
import { foundIn } from './search.ts';

/** The view state of a history page. */
export interface HistoryState extends AppState {
  readonly axis: AxisKind;
  /**
   * The partition (usually one key) whose linearization is shown, or -1 if the history has no
   * operations.
   */
  readonly part: number;
  /** True if only the operations of the selected partition are shown. */
  readonly isOnly: boolean;
  /**
   * The index of the displayed linearization among the linearizations of the selected partition.
   */
  readonly order: number;
  /**
   * The number of operations of the displayed linearization that the user has stepped through. The
   * page shows the model's state after those operations.
   */
  readonly step: number;
  /** The text in the filter box of the Keys tab. Only keys that contain it are listed. */
  readonly keyQuery: string;
}

/** The shown linearization, and the points at which its operations take effect. */
export interface Shown {
  readonly order: Order;
  /** Each operation's one-based position in the linearization, or 0 if it is not in it. */
  readonly placeOf: Uint32Array;
  /** The axis coordinate of each linearization point, in order. */
  readonly points: Float64Array;
}

/** The number of operations of the linearization that play per second at normal speed. */
const STEPS_PER_SECOND = 2;

/** The maximum number of operations to show around a violation. */
const AROUND = 40;

/** The state and the actions of a history page. */
export class HistoryApp extends App<HistoryRow> {
  readonly data: HistoryData;
  readonly axes: Axes;
  readonly store: Store<HistoryState>;
  readonly head: Head;
  /** The progress of playback toward the next operation of the linearization, from 0 to 1. */
  private played = 0;
  private rowsNow: { key: string; rows: readonly HistoryRow[] } | undefined = undefined;
  private shownNow: { key: string; shown: Shown } | undefined = undefined;

  constructor(data: HistoryData) {
    super();
    this.data = data;
    this.axes = axesOf(data);
    const { file, model, undecided, unchecked, verdict } = data.about;
    const [first] = data.violations;
    // Show only the file name here. The About tab has the full path.
    const name = file.split(/[/\\]/).at(-1) ?? file;
    const { requested = 'linearizable', anomalies = [] } = data.about.levels ?? {};
    // The violations are those of linearizability, which may not be the level of the verdict.
    const anomaly = verdict === 'violation' ? anomalies[0] : undefined;
    const violation = requested === 'linearizable' ? first : anomaly;
    const warned = data.about.hasWarnings === true ? `${model}, with warnings under About` : model;
    const note = unchecked === undefined ? warned : `${model}, with unchecked results`;
    this.head = { verdict, name, title: file, note, violation, undecided };
    this.store = new Store<HistoryState>({
      ...FIRST_STATE,
      axis: 'time',
      window: this.axes.time.bounds,
      part: first?.part ?? (data.keys.length > 0 ? 0 : -1),
      isOnly: first !== undefined && data.keys.length > 1,
      order: 0,
      step: 0,
      tab: 'Steps',
      keyQuery: '',
    });
    if (first !== undefined) this.toViolation(0);
    if (requested !== 'linearizable') this.store.set({ tab: 'Levels', isOnly: false });
  }

  override get state(): HistoryState {
    return this.store.get();
  }

  get axis(): HistoryAxis {
    return this.axes[this.state.axis];
  }

  get rows(): readonly HistoryRow[] {
    const { axis, isOnly, part } = this.state;
    const key = `${axis} ${isOnly ? part : ''}`;
    if (this.rowsNow?.key !== key) {
      const rows = historyRows(this.data, this.axes, this.axis, isOnly ? part : undefined);
      this.rowsNow = { key, rows };
    }
    return this.rowsNow.rows;
  }

  /** The shown linearization, or undefined if there is none. */
  get shown(): Shown | undefined {
    const { axis, order, part } = this.state;
    const key = `${axis} ${part} ${order}`;
    if (this.shownNow?.key !== key) {
      const found = this.data.ordersOf(part)[order];
      if (found === undefined) return undefined;
      const placeOf = new Uint32Array(this.data.length);
      for (const [i, operation] of found.operations.entries()) placeOf[operation] = i + 1;
      const points = pointsOn(this.axis, instantsOf(found.operations, this.axes));
      this.shownNow = { key, shown: { order: found, placeOf, points } };
    }
    return this.shownNow.shown;
  }

  get cursorUs(): number {
    return this.shown?.points[this.state.step - 1] ?? NaN;
  }

  get isAtEnd(): boolean {
    return this.state.step >= this.last;
  }

  get shades(): readonly TimeWindow[] {
    const place = (stamp: number): number => unitAt(this.axis, this.axes.positionOf(stamp));
    return this.data.annotations.map(({ start, end = start }) => {
      return { fromUs: place(start), untilUs: place(end) };
    });
  }

  get violations(): readonly number[] {
    return this.data.violations.map(({ culprit }) => this.momentOf(culprit));
  }

  /** The number of operations in the displayed linearization. */
  get last(): number {
    return this.shown?.order.operations.length ?? 0;
  }

  momentOf(operation: number): number {
    return this.axis.from[operation] as number;
  }

  cursorText(): string {
    return `step ${this.state.step}`;
  }

  /** The operation at the current step of the linearization, or -1 before the first step. */
  get current(): number {
    return this.shown?.order.operations[this.state.step - 1] ?? -1;
  }

  // --- steps ------------------------------------------------------------------------------------

  /** Shows the state after the first `step` operations of the linearization, and scrolls there. */
  goTo(step: number): void {
    const next = Math.min(Math.max(0, step), this.last);
    this.store.set({ step: next, selected: this.shown?.order.operations[next - 1] ?? -1 });
    this.follow();
    if (next === 0) this.reveal(this.shown?.points[0] ?? this.axis.bounds.fromUs);
    this.revealRow(this.current);
  }

  stepBy(by: number): void {
    this.goTo(this.state.step + by);
  }

  /** Moves to the last operation whose linearization point is before the axis coordinate `us`. */
  moveCursor(us: number): void {
    this.store.set({ step: lowerBound(this.shown?.points ?? [], us) });
  }

  protected playOn(seconds: number): void {
    this.played += seconds * this.state.speed * STEPS_PER_SECOND;
    const whole = Math.floor(this.played);
    if (whole > 0) this.stepBy(whole);
    this.played = this.isAtEnd ? 0 : this.played - whole;
  }

  /** Shows the linearization with index `order`, among those found for the selected key. */
  showOrder(order: number): void {
    if (this.data.ordersOf(this.state.part)[order] === undefined) return;
    this.store.set({ order });
    this.goTo(this.last);
  }

  /**
   * Selects an operation and switches to its partition of the history (usually its key). Also
   * switches to a linearization that contains the operation, if there is one.
   */
  select(operation: number): void {
    const part = this.data.partOf[operation];
    if (part === undefined) return;
    // If the diagram is filtered to a different key, change the filter to this operation's key.
    if (this.state.isOnly && part !== this.state.part) this.showPart(part, true);
    const orders = this.data.ordersOf(part);
    const isHere = part === this.state.part;
    const order = isHere ? this.state.order : 0;
    const has = (i: number): boolean => orders[i]?.operations.includes(operation) === true;
    const other = has(order) ? order : orders.findIndex((_, i) => has(i));
    this.store.set({ part, order: Math.max(0, other < 0 ? order : other), tab: 'Steps' });
    const place = this.shown?.placeOf[operation] ?? 0;
    // If no linearization contains the operation, show the end of the current linearization.
    this.store.set({ selected: operation, step: place > 0 ? place : this.last });
    this.revealOperation(operation);
  }

  /** Selects an operation and turns off the filter by key. The open tab does not change. */
  highlight(operation: number): void {
    this.store.set({ isOnly: false, selected: operation });
    this.revealOperation(operation);
  }

  clearSelection(): void {
    this.store.set({ selected: -1 });
  }

  // --- violations and parts ---------------------------------------------------------------------

  /**
   * Selects the operation at which a violation becomes visible, and moves to the end of the longest
   * linearization of that operation's partition.
   */
  toViolation(number: number = this.violationNow() + 1): void {
    const { violations } = this.data;
    if (violations.length === 0) return;
    const violation = violations[number % violations.length]!;
    const { part, culprit } = violation;
    const isOnly = this.data.keys.length > 1;
    this.store.set({ part, isOnly, order: 0, tab: 'Steps' });
    this.store.set({ step: this.last, selected: culprit });
    this.showOperations(this.aboutOf(part), culprit);
    this.revealOperation(culprit);
  }

  /** Returns the index of the selected violation, or -1 if none is selected. */
  private violationNow(): number {
    const { part, selected } = this.state;
    return this.data.violations.findIndex((it) => it.part === part && it.culprit === selected);
  }

  /** Returns the operations that are involved in the violation of one partition of the history. */
  aboutOf(part: number): readonly number[] {
    const violation = this.data.violationOf(part);
    if (violation === undefined) return [];
    const core = this.coreOf(part)?.operations ?? [];
    return [...new Set([...violation.involved, violation.culprit, ...core])].toSorted(
      (a, b) => a - b,
    );
  }

  /**
   * Returns the smallest set of operations that the checker found to contradict each other, if that
   * set belongs to partition `part` of the history.
   */
  coreOf(part: number): HistoryData['about']['core'] {
    const { core } = this.data.about;
    return core?.operations.some((i) => this.data.partOf[i] === part) === true ? core : undefined;
  }

  showPart(part: number, isOnly: boolean): void {
    if (this.data.keys[part] === undefined) return;
    this.store.set({ part, isOnly, order: 0, selected: -1, step: 0, scroll: 0 });
    if (this.data.verdicts[part] !== 'ok') this.store.set({ step: this.last });
  }

  stepPart(by: number): void {
    const { length } = this.data.keys;
    if (length > 1) this.showPart((this.state.part + by + length) % length, this.state.isOnly);
  }

  // --- the window -------------------------------------------------------------------------------

  setAxis(axis: AxisKind): void {
    const [from, to] = [this.axis, this.axes[axis]];
    if (from === to) return;
    const { fromUs, untilUs } = this.state.window;
    const isAll = fromUs <= from.bounds.fromUs && untilUs >= from.bounds.untilUs;
    const window = isAll
      ? to.bounds
      : { fromUs: moved(fromUs, from, to), untilUs: moved(untilUs, from, to) };
    this.store.set({ axis, window: within(window, to.bounds) });
  }

  /**
   * Zooms to the selected operation and its neighbours. If none is selected, zooms to the operation
   * at the current step of the linearization.
   */
  showSelection(): void {
    const { selected } = this.state;
    const operation = selected >= 0 ? selected : this.current;
    if (operation >= 0) this.showOperations([operation], operation);
  }

  /**
   * Zooms to fit `operations`. If they are too far apart, it zooms to the operation `most` only.
   */
  private showOperations(operations: readonly number[], most: number): void {
    const { axis, data } = this;
    const endOf = (operation: number): number =>
      data.isPending(operation)
        ? (axis.from[operation] as number)
        : (axis.until[operation] as number);
    const { fromUs, untilUs } = axis.bounds;
    // Estimate the length of time that holds `AROUND` operations, at the history's average rate.
    const usual = Math.min(1, AROUND / Math.max(1, this.shownCount())) * (untilUs - fromUs);
    const from = Math.min(...operations.map((operation) => axis.from[operation] as number));
    const until = Math.max(...operations.map(endOf));
    const isFar = until - from > 3 * usual;
    const [first, last] = isFar ? [axis.from[most] as number, endOf(most)] : [from, until];
    const span = last - first;
    // Leave room for context, but keep the operations large enough to read.
    const length = span === 0 ? usual : Math.min(Math.max(1.8 * span, usual), 6 * span);
    this.setWindow(around((first + last) / 2, length, axis.bounds));
  }

  /** Returns the number of operations in the shown rows. */
  private shownCount(): number {
    return this.rows.reduce((sum, { operations }) => sum + operations.length, 0);
  }

  private revealOperation(operation: number): void {
    const from = this.momentOf(operation);
    const until = this.axis.until[operation] as number;
    this.reveal(from, Number.isNaN(until) ? from : until);
    this.revealRow(operation);
  }

  /** Scrolls to the row of an operation's client if it is not visible. */
  private revealRow(operation: number): void {
    const name = `client ${this.data.client[operation]}`;
    const row = this.rows.find(({ key }) => key === name);
    if (row === undefined) return;
    const { scroll, viewHeight } = this.state;
    const below = row.y + row.height - scroll - viewHeight;
    if (row.y < scroll) this.scrollBy(row.y - scroll);
    else if (below > 0) this.scrollBy(below);
  }

  protected find(query: string): readonly number[] {
    return foundIn(this.data, query);
  }

  showFound(operation: number): void {
    this.select(operation);
  }
}
