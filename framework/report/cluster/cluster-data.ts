/** Evaluates a system's cluster view on a finished run, so that a page can store the results. */
import { Trace, type Subject, type TraceColumns } from '../../../sim/index.ts';
import type { ClusterState } from '../../pack/cluster-state.ts';
import type { ClientRequest, ClusterView, Layout, NodeLook } from '../../pack/cluster-view.ts';
import type { DataTable, LogGrid, Panel, PanelKind } from '../../pack/panels.ts';
import type { View } from '../../pack/view.ts';
import type { JobReport } from '../../harness/job/job.ts';
import { byName } from '../../common/lists.ts';
import { clusterViewOf, withoutOperations, withoutState } from './default-view.ts';
import { ReplayedState, type ViewedNode } from './replayed-state.ts';

/** A value that changes during a run. It becomes the JSON `values[i]` at event `events[i]`. */
export interface Track {
  readonly events: number[];
  readonly values: string[];
}

export interface ClusterNode {
  readonly id: string;
  readonly isClient: boolean;
  readonly group?: string | undefined;
  /** The node's appearance in the diagram (a {@link NodeLook}) over time. */
  readonly looks: Track;
}

export interface ClusterPanel {
  readonly kind: PanelKind;
  readonly title: string;
  readonly caption?: string | undefined;
  readonly isForLessons?: boolean | undefined;
  readonly contents: Track;
  /** For a log of a failed run, its last content around the index that the check names. */
  readonly atFailure?: string | undefined;
}

/** The data that the cluster view draws, precomputed for a whole run from the scenario's view. */
export interface ClusterData {
  readonly layout: Layout;
  readonly nodes: readonly ClusterNode[];
  readonly panels: readonly ClusterPanel[];
  /** The sentences that the view's `narrate` function returned. */
  readonly sentences: readonly (readonly [event: number, text: string])[];
  readonly background: readonly string[];
  /**
   * The requests that a user can send from the page. An entry without an `intent`, which is the
   * operation to perform, repeats the run's first operation.
   */
  readonly requests: readonly (Pick<ClientRequest, 'label'> & Partial<ClientRequest>)[];
  /** True if the run is so long that the panels skip some changes in its middle. */
  readonly isSampled: boolean;
  /** Errors in the view's functions, one sentence each. */
  readonly problems: readonly string[];
}

/** The maximum number of columns in a log grid, and of rows in a table. */
const MAX_LOG_COLUMNS = 10;
const MAX_TABLE_ROWS = 30;

/**
 * Limits how often a cluster view is evaluated: the number of evaluations times the number of trace
 * records should stay near this value. Each evaluation may read the whole trace so far.
 */
const MAX_WORK = 20_000_000;
const MIN_SAMPLES = 60;
/**
 * In a trace of at most this many records, a node's appearance and narration are computed after
 * every change. A longer trace is sampled.
 */
const MAX_EXACT_RECORDS = 100_000;

/** The node on which a scenario's own code runs. */
const TESTER = 'tester';

/** Evaluates the pack's cluster view, or the default view, after each change of state. */
export function clusterData(report: JobReport, views: readonly View[]): ClusterData {
  const { plan, result } = report;
  const trace = Trace.from(report.trace);
  const showsFields = hasFields(report, trace);
  const usual = clusterViewOf(views, result.scenario, showsFields);
  const own = report.history.length > 0 ? usual : withoutOperations(usual);
  const hasObservations = (report.picture?.revealed.length ?? 0) > 0;
  const view =
    showsFields || plan?.code?.impl === undefined ? own : withoutState(own, hasObservations);
  const state = initialState(report, view, trace);
  const recorder = new Recorder(view, state);
  const isDue = sampler(trace.length);
  let isSampled = false;
  recorder.recordAll(0);
  for (let i = 0; i < trace.length;) {
    const event = report.trace.numbers.event[i]!;
    if (event > (result.event ?? Infinity)) recorder.recordFailure(result.subject);
    const records = trace.of(event);
    i += records.length;
    const changed = state.advance(records);
    if (changed === undefined) continue;
    const isSample = isDue(i);
    if (isSample || trace.length <= MAX_EXACT_RECORDS) recorder.recordChanges(event, changed);
    if (isSample) recorder.recordAll(event);
    else isSampled = true;
  }
  recorder.recordFailure(result.subject);
  const hasClients = (plan?.clients[0]?.intents.length ?? 0) > 0;
  return {
    layout: view.layout ?? 'ring',
    nodes: [...recorder.looks].map(([{ id, isClient }, looks]) => {
      return { id, isClient, group: isClient ? undefined : view.groupOf?.(id), looks };
    }),
    panels: [...recorder.contents].map(([panel, contents]) => {
      const { kind, title, caption, isForLessons } = panel;
      const atFailure = recorder.atFailure.get(panel);
      return { kind, title, caption, isForLessons, contents, atFailure };
    }),
    sentences: recorder.sentences,
    background: view.background ?? [],
    requests: view.requests ?? (hasClients ? [{ label: 'Send request' }] : []),
    isSampled,
    problems: [...recorder.problems.values()],
  };
}

/** Returns the state that a cluster view sees at the end of a run. */
export function finalState(report: JobReport, views: readonly View[]): ClusterState {
  const trace = Trace.from(report.trace);
  const state = initialState(report, clusterViewOf(views, report.result.scenario), trace);
  for (let i = 0; i < trace.length;) {
    const records = trace.of(report.trace.numbers.event[i]!);
    i += records.length;
    state.advance(records);
  }
  return state;
}

/** Returns true if any node of the run shows a field. */
function hasFields({ picture }: JobReport, trace: Trace): boolean {
  for (const { kind } of trace) if (kind === 'state') return true;
  return picture?.revealed.some(({ view }) => view === 'fields') === true;
}

function initialState(report: JobReport, view: ClusterView, trace: Trace): ReplayedState {
  const { plan, history, picture } = report;
  const clients = new Set(history.map(({ client }) => client));
  for (const { id } of plan?.clients ?? []) clients.add(id);
  // A client that the failure is about is drawn, even if the view hides it otherwise.
  const blamed = new Set(Object.values(report.result.subject ?? {}).flat());
  const isDrawn = (id: string): boolean =>
    view.isHidden?.(id) !== true || (clients.has(id) && blamed.has(id));
  const ids = nodeIds(report.trace).filter((id) => id !== TESTER && isDrawn(id));
  const isClient = (id: string): boolean => view.isClient?.(id) ?? clients.has(id);
  return new ReplayedState(
    { trace, history, revealed: picture?.revealed ?? [], params: plan?.params ?? {} },
    ids.filter((id) => !isClient(id)),
    ids.filter(isClient),
  );
}

function nodeIds({ numbers, strings }: TraceColumns): string[] {
  return [...new Set(numbers.node)].flatMap((id) => strings[id - 1] ?? []).toSorted(byName);
}

/**
 * Returns a function that takes the number of records replayed so far, and returns true if the view
 * should be evaluated now. In a long run, it selects every change near the start and near the end,
 * where a failure would be, but only a sample of the changes in between.
 */
function sampler(length: number): (records: number) => boolean {
  const samples = Math.max(MIN_SAMPLES, MAX_WORK / length);
  let last = 0;
  return (records) => {
    const isNearEdge = records <= 2 * samples || records >= length - 2 * samples;
    if (!isNearEdge && records - last < length / samples) return false;
    last = records;
    return true;
  };
}

/** Calls the functions of a view, and keeps their results and errors. */
class Recorder {
  readonly looks: ReadonlyMap<ViewedNode, Track>;
  readonly contents: ReadonlyMap<Panel, Track>;
  readonly atFailure = new Map<Panel, string | undefined>();
  readonly sentences: [number, string][] = [];
  /** The first error that each function of the cluster view threw, by the function's name. */
  readonly problems = new Map<string, string>();
  private readonly view: ClusterView;
  private readonly state: ReplayedState;

  constructor(view: ClusterView, state: ReplayedState) {
    this.view = view;
    this.state = state;
    const nodes = [...state.servers, ...state.clients];
    this.looks = new Map(nodes.map((node) => [node, { events: [], values: [] }]));
    this.contents = new Map(view.panels?.map((panel) => [panel, { events: [], values: [] }]));
  }

  /** Records the appearance and the narration of each node that an event changed. */
  recordChanges(event: number, changed: ReadonlyMap<ViewedNode, ViewedNode['fields']>): void {
    for (const [node, before] of changed) {
      if (!this.looks.has(node)) continue;
      this.recordLook(event, node);
      if (node.fields === before) continue;
      const text = this.attempt('narrate()', () => this.view.narrate?.(node, before, this.state));
      if (text !== undefined) this.sentences.push([event, JSON.parse(text) as string]);
    }
  }

  /** Records the current appearance of every node and the content of every panel. */
  recordAll(event: number): void {
    for (const node of this.looks.keys()) this.recordLook(event, node);
    for (const [panel, track] of this.contents) {
      const read = (): unknown => trimmed(panel.kind, panel.read(this.state));
      append(track, event, this.attempt(`the panel "${panel.title}"`, read));
    }
  }

  /** Records the logs around the index that a failure names. Only the first call has an effect. */
  recordFailure(subject: Subject | undefined): void {
    for (const panel of this.contents.keys()) {
      if (subject === undefined || panel.kind !== 'log' || this.atFailure.has(panel)) continue;
      const read = (): LogGrid | undefined => {
        const grid = panel.read(this.state);
        const [index] = [subject[grid.indexLabel ?? ''] ?? []].flat();
        return typeof index === 'number'
          ? trimmedLog(grid, index + MAX_LOG_COLUMNS / 2)
          : undefined;
      };
      this.atFailure.set(panel, this.attempt(`the panel "${panel.title}"`, read));
    }
  }

  private recordLook(event: number, node: ViewedNode): void {
    const look = (): NodeLook => this.view.node?.(node, this.state) ?? {};
    append(this.looks.get(node)!, event, this.attempt('node()', look));
  }

  /** Returns the result of a view's function as JSON, or undefined if it has none or throws. */
  private attempt(name: string, compute: () => unknown): string | undefined {
    try {
      return JSON.stringify(compute());
    } catch (error) {
      const problem = `In the cluster view, ${name} failed at ${this.state.nowMs} ms`;
      if (!this.problems.has(name)) this.problems.set(name, `${problem}: ${String(error)}.`);
      return undefined;
    }
  }
}

function append({ events, values }: Track, event: number, value: string | undefined): void {
  if (value === undefined || value === values.at(-1)) return;
  events.push(event);
  values.push(value);
}

/** Removes the parts of a panel's content that do not fit on the screen. */
function trimmed(kind: PanelKind, content: unknown): unknown {
  if (kind === 'table') {
    const { columns, rows } = content as DataTable;
    const omitted = Math.max(0, rows.length - MAX_TABLE_ROWS);
    return { columns, rows: rows.slice(0, MAX_TABLE_ROWS), omitted };
  }
  return kind === 'log' ? trimmedLog(content as LogGrid) : content;
}

/** Keeps the last columns of a log grid up to an index. */
function trimmedLog({ rows, ...others }: LogGrid, maxIndex: number = Infinity): LogGrid {
  let last = -Infinity;
  for (const { cells } of rows) for (const { index } of cells) last = Math.max(last, index);
  last = Math.min(last, maxIndex);
  const isShown = ({ index }: { readonly index: number }): boolean =>
    index > last - MAX_LOG_COLUMNS && index <= last;
  return { rows: rows.map((row) => ({ ...row, cells: row.cells.filter(isShown) })), ...others };
}
