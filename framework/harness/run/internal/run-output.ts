import { hashString, type World } from '../../../../sim/index.ts';
import type { Span } from '../../../definitions/define/span.ts';
import { CHECKED_FIELDS, type Revealed } from '../../../definitions/define/revealed.ts';
import type { RunResult } from '../../../definitions/judge/result.ts';
import type { TableRow } from '../../../definitions/define/tester.ts';
import { PassEvidence } from './pass-evidence.ts';
import type { WindowedTrace } from '../trace-window.ts';

/** The maximum number of warnings in a result, so that a crash loop does not fill the report. */
const MAX_WARNINGS = 3;

/** Collects what a scenario and its programs report during a run. None of it affects the run. */
export class RunOutput {
  readonly world: World;
  readonly activity: Map<string, number> = new Map();
  readonly warnings: Set<string> = new Set();
  readonly evidence: PassEvidence = new PassEvidence();
  /** A hash of the lines that Node.js programs have printed. Undefined if there were none. */
  outputHash: number | undefined = undefined;
  /** The hashes of the Node.js code and the copied files that nodes have loaded, by source. */
  readonly loadedHashes: Map<string, string> = new Map();
  readonly table: TableRow[] = [];
  /** The run's timeline. A span that is still open has no `toMs`. */
  private readonly spans: (Omit<Span, 'toMs'> & { toMs: number | undefined })[] = [];
  /** The node state that the scenario revealed. Empty unless the run is recorded for the viewer. */
  readonly revealed: Revealed[] = [];
  /** The scenario's revealed {@link CHECKED_FIELDS}. Empty unless the run is traced. */
  readonly checkedFields: Revealed[] = [];
  /** The run's trace, if it may cover only a window, which then also limits revealed state. */
  windowedTrace: WindowedTrace | undefined = undefined;
  private readonly recordsViews: boolean;
  /** The content of each output file, by name. */
  readonly outputs: Map<string, string> = new Map();
  /** Describes the checks that could not see their input in this run. */
  readonly skippedChecks: Set<string> = new Set();

  constructor(world: World, recordsViews: boolean) {
    this.world = world;
    this.recordsViews = recordsViews;
  }

  count(name: string, by: number = 1): void {
    this.activity.set(name, (this.activity.get(name) ?? 0) + by);
  }

  warn(text: string): void {
    if (this.warnings.size < MAX_WARNINGS) this.warnings.add(text);
  }

  printed(line: string): void {
    this.outputHash = hashString(`${this.outputHash} ${line}`);
  }

  /** Returns the fields of the run's result that identify the files that nodes have loaded. */
  programFields(): Pick<RunResult, 'programs' | 'programsHash'> {
    const { loadedHashes } = this;
    if (loadedHashes.size === 0) return {};
    const all = [...new Set(loadedHashes.values())].toSorted().join();
    const programs = Array.from(
      loadedHashes,
      ([source, hash]) => [source, hash.slice(0, 12)] as const,
    );
    return {
      programs: Object.fromEntries(programs),
      programsHash: (hashString(all) >>> 0).toString(16),
    };
  }

  loaded(hash: string, source: string): void {
    this.loadedHashes.set(source, hash);
  }

  row(cells: TableRow): void {
    // A scenario that measures something needs no assertion.
    this.evidence.hasAsserted = true;
    // Scenario files are not type-checked, so a cell may be a number.
    const entries = Object.entries<unknown>(cells).map(([name, cell]) => [name, String(cell)]);
    this.table.push(Object.fromEntries(entries) as TableRow);
  }

  probe(name: string): void {
    this.world.probe(name);
  }

  skipCheck(check: string, reason: string): void {
    this.skippedChecks.add(`${check} (${reason})`);
  }

  listInvariants(evaluated: () => readonly string[]): void {
    this.evidence.observers.push(evaluated);
  }

  span(span: Span): void {
    this.spans.push(span);
  }

  beginSpan(span: Omit<Span, 'fromMs' | 'toMs'>): () => void {
    const open: (typeof this.spans)[number] = {
      ...span,
      fromMs: this.world.now(),
      toMs: undefined,
    };
    this.spans.push(open);
    return () => (open.toMs ??= this.world.now());
  }

  /** Returns the timeline of a finished run. Open spans end at the current time. */
  timeline(): Span[] {
    const now = this.world.now();
    return this.spans.map((span) => ({ ...span, toMs: span.toMs ?? now }));
  }

  reveal(view: string, node: string, change: () => unknown): void {
    const { event, now: timeUs, isTraced } = this.world.kernel;
    const isChecked = view === CHECKED_FIELDS;
    if (!(isChecked ? isTraced : this.recordsViews)) return;
    if (this.windowedTrace?.admitsChange() === false) return;
    const changes = isChecked ? this.checkedFields : this.revealed;
    changes.push({ event, timeUs, view, node, change: change() });
  }

  output(file: string, content: string): void {
    this.outputs.set(file, content);
  }
}
