import { lowerBound } from '../../report/lists.ts';
import { QUIET } from '../model/run-data.ts';
import { App, FIRST_STATE, type Head } from '../app/app.ts';
import { Store } from '../app/store.ts';
import { FUTURE, PAST, type Cone } from '../model/causality.ts';
import type { Operation } from '../model/operations.ts';
import type { RunModel } from '../model/run-model.ts';
import { searched } from '../model/search.ts';
import { toldOf, type Told } from '../model/told.ts';
import type { Axis } from '../time/axis.ts';
import { momentText } from '../time/ticks.ts';
import { lengthOf, SHORTEST_US, within, type TimeWindow } from '../time/time-window.ts';
import { firstLook, lastOfEvent, READ_AT_ONCE, SPEEDS } from './first-look.ts';
import { firstKnown, firstPins } from './know-rows.ts';
import { rowsOf, type Row, type RowChoices } from './rows.ts';
import type { RunState, Tab } from './run-state.ts';
import { shownOf, type Shown } from './shown.ts';

/** With more messages in a picture one looks at the whole. */
const MOST_IN_SIGHT = 300;

/** What the rows of the diagram depend on. */
const ROWS_FOLLOW: readonly (keyof RowChoices | 'viewHeight' | 'model')[] = [
  'model',
  'folded',
  'hiddenNodes',
  'known',
  'pinned',
  'isByOwner',
  'viewHeight',
];

/** Sets of what is hidden, folded or chosen. */
type Choice =
  | 'folded'
  | 'hiddenTypes'
  | 'hiddenFates'
  | 'hiddenKinds'
  | 'hiddenNodes'
  | 'known'
  | 'pinned'
  | 'unfolded';

/** What is done to the page of a run. */
export class RunApp extends App<Row> {
  readonly store: Store<RunState>;
  protected readonly speeds: readonly number[] = SPEEDS;
  private shown: Shown;
  private rowsFor: RunState | undefined = undefined;
  private rowsNow: readonly Row[] = [];
  private coneFor = -1;
  private coneNow: Cone | undefined = undefined;

  constructor(model: RunModel) {
    super();
    this.shown = shownOf(model);
    this.store = new Store<RunState>({
      ...FIRST_STATE,
      ...firstLook(model, this.shown),
      hasCone: false,
      hasGraphs: false,
      tab: 'Story',
      hiddenTypes: new Set(),
      hiddenFates: new Set(),
      hiddenKinds: new Set(),
      unfolded: new Set(),
      hiddenNodes: new Set(['idle']),
      hasTimers: true,
      known: firstKnown(model),
      pinned: firstPins(model),
      isByOwner: false,
      folded: new Set(),
    });
  }

  /**
   * Show another run in the same picture.
   * @param sameUntilUs up to here it is the run that was shown: what somebody looks at stays
   */
  replace(model: RunModel, sameUntilUs?: number): void {
    this.shown = shownOf(model);
    this.coneFor = -1;
    if (sameUntilUs === undefined) {
      this.store.set({
        ...firstLook(model, this.shown),
        model,
        hasCone: false,
        unfolded: new Set(),
        found: [],
        query: '',
      });
      return;
    }
    const { selected, operation, window } = this.state;
    const isSame = selected >= 0 && this.momentOf(selected) < sameUntilUs;
    this.store.set({
      model,
      found: [],
      query: '',
      window: within(window, this.axis.bounds),
      selected: isSame ? selected : -1,
      hasCone: isSame && this.state.hasCone,
      operation: isSame ? operation : -1,
    });
    this.moveCursor(this.cursorUs);
  }

  get model(): RunModel {
    return this.state.model;
  }

  get axis(): Axis {
    const { even, short } = this.shown.axes;
    return this.state.isShort ? short : even;
  }

  get head(): Head {
    return this.shown.head;
  }

  get shades(): readonly TimeWindow[] {
    return this.shown.shades;
  }

  get violations(): readonly number[] {
    return this.shown.violations;
  }

  override get state(): RunState {
    return this.store.get();
  }

  get cursorUs(): number {
    return this.state.cursorUs;
  }

  get isAtEnd(): boolean {
    return this.cursorUs >= this.model.data.endUs;
  }

  /** The rows as they stand now. */
  get rows(): readonly Row[] {
    const { state, rowsFor: before } = this;
    if (before === undefined || ROWS_FOLLOW.some((key) => before[key] !== state[key])) {
      this.rowsFor = state;
      this.rowsNow = rowsOf(this.model, this.shown.parts, state, state.viewHeight);
    }
    return this.rowsNow;
  }

  /** The story, as far as it is told. */
  get story(): readonly Told[] {
    const { hiddenKinds, unfolded } = this.state;
    return toldOf(this.model.story, hiddenKinds, unfolded);
  }

  /** Past and future of the selected event, if they are to stand out. */
  get cone(): Cone | undefined {
    const { selected, hasCone } = this.state;
    if (!hasCone || selected < 0) return undefined;
    const event = this.model.data.event[selected] as number;
    if (this.coneFor !== event) {
      this.coneFor = event;
      this.coneNow = this.model.causality.coneOf(event);
    }
    return this.coneNow;
  }

  /** How many events could have led to the selected one, and be led to by it. */
  coneCounts(): { past: number; future: number } | undefined {
    const { cone } = this;
    if (cone === undefined) return undefined;
    let [past, future] = [0, 0];
    for (const mark of cone.of) {
      if (mark === PAST) past++;
      if (mark === FUTURE) future++;
    }
    return { past, future };
  }

  momentOf(record: number): number {
    return this.model.data.timeUs[record] as number;
  }

  cursorText(stepUs: number): string {
    return momentText(Math.round(this.cursorUs), stepUs);
  }

  speedText(): string {
    const { speed } = this.state;
    return speed >= 1_000_000 ? `${speed / 1_000_000} s/s` : `${speed / 1000} ms/s`;
  }

  /** Select a record, with the operation that it begins or ends. */
  select(record: number, tab?: Tab): void {
    const { data, operations } = this.model;
    if (record < 0 || record >= data.length) return;
    const event = data.event[record] as number;
    const node = data.string(data.node[record] as number);
    const operation = operations.ofEvent(event, node)?.id ?? -1;
    this.moveTo(record);
    this.store.set({ selected: record, operation, ...(tab === undefined ? {} : { tab }) });
  }

  /** Select an operation, and the event in which it ended, if it did. */
  selectOperation(operation: Operation, tab?: Tab): void {
    const { data } = this.model;
    const { event } = operation.line;
    const record = event === undefined ? data.firstAt(operation.fromUs) : data.firstOf(event);
    this.moveTo(Math.min(record, Math.max(0, data.length - 1)), operation.untilUs);
    this.store.set({
      operation: operation.id,
      selected: event === undefined ? -1 : record,
      ...(tab === undefined ? {} : { tab }),
    });
    this.reveal(operation.fromUs, operation.untilUs);
  }

  clearSelection(): void {
    this.store.set({ selected: -1, operation: -1, hasCone: false });
  }

  /** Put the cursor at a moment: what is shown is what was then. */
  moveCursor(us: number): void {
    const { data } = this.model;
    const cursorUs = Math.min(Math.max(us, 0), data.endUs);
    this.store.set({ cursorUs, at: Math.max(0, data.firstAt(cursorUs + 1) - 1) });
  }

  /** Moves the cursor to a time, and scrolls the window if that time is not visible. */
  showMoment(us: number): void {
    const { fromUs, untilUs } = this.state.window;
    this.moveCursor(us);
    if (us < fromUs || us > untilUs) this.showAround(this.cursorUs);
  }

  private moveTo(record: number, us?: number): void {
    const { data } = this.model;
    const cursorUs = us ?? data.timeUs[record] ?? 0;
    this.store.set({ at: lastOfEvent(this.model, record), cursorUs });
    if (us === undefined) this.reveal(cursorUs);
  }

  /** The next event that says something, or the one before; of those that are shown. */
  step(by: 1 | -1): void {
    const { data } = this.model;
    const { at, selected, hiddenNodes } = this.state;
    const from = selected >= 0 ? (data.event[selected] as number) : (data.event[at] as number);
    let i = by > 0 ? data.firstOf(from + 1) : data.firstOf(from) - 1;
    for (; i >= 0 && i < data.length; i += by) {
      const first = data.firstOf(data.event[i] as number);
      const node = data.string(data.node[first] as number);
      if (!QUIET.has(data.kindAt(first)) && !hiddenNodes.has(node)) return this.select(first);
    }
  }

  /** The next line of the story, or the one before; of those that are shown. */
  stepStory(by: 1 | -1): void {
    const { at, selected } = this.state;
    const { story } = this;
    const here = selected >= 0 ? selected : at;
    const next =
      by > 0
        ? story.find(({ record }) => record > here)
        : story.findLast(({ record }) => record < here);
    if (next !== undefined) this.visit(next.record);
  }

  /** Select a record, and come so near to it that messages can be read. */
  visit(record: number): void {
    const { flights, data } = this.model;
    const { window } = this.state;
    const [first, end] = flights.during(window.fromUs, window.untilUs);
    if (end - first > MOST_IN_SIGHT) {
      const sent = lowerBound(flights.sent, record);
      const at = (i: number): number =>
        flights.fromUs[Math.min(Math.max(i, 0), flights.length - 1)] ?? 0;
      const us = data.timeUs[record] ?? 0;
      const near = { fromUs: at(sent - READ_AT_ONCE), untilUs: at(sent + READ_AT_ONCE) };
      this.setWindow({
        fromUs: Math.min(near.fromUs, us) - SHORTEST_US,
        untilUs: Math.max(near.untilUs, us) + SHORTEST_US,
      });
    }
    this.select(record);
  }

  /** To what went wrong, if anything did. */
  toViolation(): void {
    const { violation } = this.model;
    if (violation !== undefined) this.select(violation, 'Story');
  }

  showSelection(): void {
    const { selected, operation, window } = this.state;
    const chosen = this.model.operations.get(operation);
    if (chosen !== undefined) {
      const { fromUs, untilUs } = chosen;
      return this.showAround((fromUs + untilUs) / 2, Math.max(10, (untilUs - fromUs) * 1.6));
    }
    const us = selected < 0 ? this.cursorUs : this.momentOf(selected);
    this.showAround(us, Math.max(10, (window.untilUs - window.fromUs) / 10));
  }

  protected find(query: string): readonly number[] {
    return searched(this.model.data, query);
  }

  protected showFound(record: number): void {
    this.select(record, 'Event');
  }

  protected playOn(seconds: number): void {
    this.moveCursor(this.cursorUs + seconds * this.state.speed);
    this.follow();
  }

  toggle(which: Choice, key: string): void {
    const next = new Set(this.state[which]);
    if (!next.delete(key)) next.add(key);
    this.store.set({ [which]: next });
    this.scrollBy(0);
  }

  /** Show all that all nodes know over time; or of none, if it is shown. */
  toggleKnown(): void {
    const { knowledge, lanes } = this.model;
    const more = lanes.map(({ id }) => id).filter((id) => knowledge.hasMore(id));
    const isAll = more.every((id) => this.state.known.has(id));
    this.store.set({ known: new Set(isAll ? [] : more) });
    this.scrollBy(0);
  }

  /** Show idle time as long as it was, or cut it short. */
  toggleShort(): void {
    const isAll = lengthOf(this.state.window) > lengthOf(this.axis.bounds) * 0.999;
    this.store.set({ isShort: !this.state.isShort });
    this.setWindow(isAll ? this.axis.bounds : this.state.window);
  }
}
