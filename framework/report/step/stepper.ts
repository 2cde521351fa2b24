import type { MessageOverride, Trace, TraceRecord } from '../../../sim/index.ts';
import type { Plan } from '../../definitions/define/plan.ts';
import type { Recording } from '../../definitions/recording/recording.ts';
import type { StateRequest } from '../../definitions/recording/state-log.ts';
import { HeldState } from '../trace/held-state.ts';
import { compareRuns, type ComparedRun } from '../diff/compare-runs.ts';
import { comparisonLines } from '../diff/text-diff.ts';
import { milliseconds } from '../text/gutter.ts';
import { Messages } from '../../explain/trace/messages.ts';
import { eventLines } from '../text/event.ts';
import { fold } from '../fold.ts';
import { LineForm } from '../text/lines.ts';
import { whyLines } from '../text/why.ts';
import { wordsOf } from '../../explain/trace/words.ts';
import { requireKnown, parseBreakpoint, type Breakpoint, StepError } from './breakpoint.ts';
import { forkedPlan, messagesOf, type Change } from './fork.ts';
import { inspectLines } from './inspect.ts';
import { durationUs } from '../../harness/experiment/amounts.ts';
import { lastEventAt, RunEvents } from './run-events.ts';

/** A run to step through. */
export interface SteppedRun extends ComparedRun {
  readonly plan: Plan;
  /** The delay, loss or duplication of each message; see {@link RunOptions.recordFates}. */
  readonly fates: readonly MessageOverride[];
}

export interface StepperOptions {
  /** Maximum line width in columns, at least 60. */
  readonly width: number;
  /** Selects the events at which stepping stops. */
  readonly isShown: (record: TraceRecord) => boolean;
  /** Runs another plan with the same code. */
  readonly rerun: (plan: Plan, name: string) => Promise<SteppedRun>;
  /** Repeats a run, and returns its code with some state. Default: nothing is recorded. */
  readonly recordState?: (run: SteppedRun, request: StateRequest) => Promise<Recording | undefined>;
  /** Writes a plan to a file. */
  readonly save: (file: string, plan: Plan) => void;
}

/** If one step passes more events than this, only the last ones are printed. */
const MAX_SHOWN_EVENTS = 20;

/**
 * Steps forwards and backwards through a recorded run. `fork` runs a modified plan, and the first
 * question about some state repeats the run to record that state.
 */
export class Stepper {
  private readonly options: StepperOptions;
  private run: SteppedRun;
  private events: RunEvents;
  private form: LineForm;
  /** Number of the current event, or 0 at the start of the run. */
  private current = 0;
  /** The number of the event that was current before the last command moved to another one. */
  private previous = 0;
  private readonly breakpoints: Breakpoint[] = [];
  /** The recordings of the current run, by the name that each one follows. */
  private readonly recordings = new Map<string | undefined, Recording | undefined>();
  private forked: SteppedRun | undefined;

  constructor(run: SteppedRun, options: StepperOptions) {
    this.options = options;
    this.run = run;
    this.events = new RunEvents(run.trace, options.isShown);
    this.form = this.formOf(run.trace);
  }

  get prompt(): string {
    return `${this.current}/${this.events.last}> `;
  }

  /** The node names and message types, for tab completion. */
  get names(): string[] {
    return [...this.events.nodes, ...this.events.types];
  }

  /** Formats the current event under a header. */
  here(): string[] {
    return [this.form.header(), ...this.rowsOf(this.current)];
  }

  next(count: number): string[] {
    const passed: number[] = [];
    for (const event of this.events.after(this.current)) {
      if (passed.push(event) === count) break;
    }
    const last = passed.at(-1);
    if (last === undefined) return ['This is the end of the run.'];
    this.moveTo(last);
    const shown = passed.slice(-MAX_SHOWN_EVENTS);
    const left = passed.length - shown.length;
    const more = left === 0 ? [] : this.form.remark(`... ${left} events, and then:`);
    return [...more, ...shown.flatMap((event) => this.rowsOf(event))];
  }

  back(count: number): string[] {
    if (this.current === 0) return ['This is the start of the run.'];
    this.moveTo(this.events.before(this.current, count));
    return this.rowsOf(this.current);
  }

  /** Jumps to an event number, a time such as `1.2s`, `start`, `end` or `failure`. */
  goto(where: string): string[] {
    this.moveTo(this.placeOf(where));
    return this.here();
  }

  /** Moves to the next event that matches a breakpoint. */
  continue(): string[] {
    const { trace, last } = this.events;
    if (this.breakpoints.length === 0)
      throw new StepError('there are no breakpoints; set one with "break"');
    for (const record of trace) {
      if (record.event <= this.current) continue;
      const hit = this.breakpoints.find(({ matches }) => matches(record));
      if (hit === undefined) continue;
      this.moveTo(record.event);
      const details = hit.describe?.(record.event).flatMap((one) => fold(one, this.options.width));
      return [...this.here(), `stopped by: break ${hit.text}`, ...(details ?? [])];
    }
    this.moveTo(last);
    return [...this.here(), 'Reached the end of the run without hitting a breakpoint.'];
  }

  /**
   * Adds a breakpoint, if one is given, and lists all breakpoints.
   * @throws StepError if it is invalid
   */
  async break(words: readonly string[]): Promise<string[]> {
    if (words.length > 0)
      this.breakpoints.push(await parseBreakpoint(words, this.events, (one) => this.recorded(one)));
    if (this.breakpoints.length === 0) return ['There are no breakpoints.'];
    return this.breakpoints.map(({ text }, i) => `${i + 1}: break ${text}`);
  }

  /** Deletes the breakpoint with this number, or all breakpoints if `number` is undefined. */
  delete(number: number | undefined): Promise<string[]> {
    if (number === undefined) this.breakpoints.length = 0;
    else if (this.breakpoints.splice(number - 1, 1).length === 0) {
      throw new StepError(`no breakpoint ${number}`);
    }
    return this.break([]);
  }

  /** Formats the state of one node, or of all nodes, and marks what the last step changed. */
  async inspect(node: string | undefined): Promise<string[]> {
    if (node !== undefined) requireKnown('node', node, this.events.nodes);
    const { current, previous, run, options } = this;
    const since = `since event ${previous}`;
    const title = `After event ${current}, at ${this.momentOf(current)} ms (* changed ${since})`;
    const held = new HeldState(run.trace, await this.recorded({}));
    const lines = inspectLines(run, held, current, previous, node, options.width);
    return [title, ...lines, ...held.notesAfter(current)];
  }

  why(event: number = this.current, isComplete: boolean = false): string[] {
    if (!this.events.has(event)) throw new StepError(`no event ${event}`);
    const { width } = this.options;
    return whyLines(this.run.trace, event, { width, isComplete, toComplete: `why ${event} all` });
  }

  /** Formats the current event with its full payloads. */
  details(): string[] {
    return eventLines(this.run.trace, this.current, this.current, this.options.width);
  }

  /**
   * Reruns the plan with one message changed, and compares the two runs.
   * @param which the 1-based number of the message, required if the event has several
   */
  async fork(change: Change, which: number | undefined): Promise<string[]> {
    const { event, message } = this.messageFor(which);
    const plan = forkedPlan(this.run.plan, message, change, this.run.fates);
    const { from = '', to = '', label, n } = message;
    const name = `with ${label} #${n} from ${from} to ${to} ${changeWords(change)}`;
    const forked = await this.options.rerun(plan, name);
    this.forked = forked;
    const comparison = compareRuns({ ...this.run, name: 'original' }, forked);
    return [
      ...fold(`Event ${event}, ${name}:`, this.options.width),
      ...comparisonLines(comparison, this.options.width),
      'Type "take" to continue in run B, or "save FILE" to save its plan.',
    ];
  }

  /** Switches to the last fork, at the event closest to the current time. */
  async take(): Promise<string[]> {
    const run = this.theFork();
    const timeUs = this.events.timeUs(this.current);
    this.run = run;
    this.events = new RunEvents(run.trace, this.options.isShown);
    this.form = this.formOf(run.trace);
    this.current = lastEventAt(run.trace, timeUs);
    this.previous = this.current;
    this.forked = undefined;
    this.recordings.clear();
    const notes: string[] = [];
    // A breakpoint on state knows the events of one run.
    for (const { text } of this.breakpoints.splice(0)) {
      await this.break(text.split(' ')).catch((error: unknown) => {
        if (!(error instanceof StepError)) throw error;
        notes.push(`Deleted "break ${text}": ${error.message}`);
      });
    }
    return [`Now stepping through the run ${run.name}.`, ...notes, ...this.here()];
  }

  save(file: string): string[] {
    this.options.save(file, this.theFork().plan);
    return [`Saved the plan of the fork in ${file}.`];
  }

  private async recorded(request: StateRequest): Promise<Recording | undefined> {
    if (!this.recordings.has(request.name))
      this.recordings.set(request.name, await this.options.recordState?.(this.run, request));
    return this.recordings.get(request.name);
  }

  private theFork(): SteppedRun {
    if (this.forked === undefined)
      throw new StepError('there is no fork yet; create one with "fork"');
    return this.forked;
  }

  private moveTo(event: number): void {
    this.previous = this.current;
    this.current = event;
  }

  private placeOf(where: string): number {
    const { events, run } = this;
    if (where === 'end') return events.last;
    if (where === 'start') return 0;
    if (where === 'failure') {
      if (run.result.event === undefined) throw new StepError('this run has no failing event');
      return run.result.event;
    }
    const us = durationUs(where);
    if (us !== undefined) return lastEventAt(run.trace, us);
    if (!/^\d+$/.test(where)) {
      throw new StepError(
        `expected an event (120), a time (1.2s), start, end or failure, not "${where}"`,
      );
    }
    const event = Number(where);
    if (event === 0 || events.has(event)) return event;
    throw new StepError(`no event ${event}; the last one is ${events.last}`);
  }

  /** Selects a message of the current event, or of the next event that has messages. */
  private messageFor(which: number | undefined): { event: number; message: TraceRecord } {
    for (const event of [this.current, ...this.events.after(this.current)]) {
      const messages = messagesOf(this.run.trace.of(event));
      if (messages.length === 0) continue;
      const message = messages.length === 1 && which === undefined ? messages[0] : undefined;
      const chosen = message ?? messages[(which ?? 0) - 1];
      if (chosen !== undefined) return { event, message: chosen };
      const list = messages.map((one, i) => `  ${i + 1}: ${one.node} ${wordsOf(one)}`);
      throw new StepError(
        `event ${event} has these messages; add the number of one to the ` +
          `command:\n${list.join('\n')}`,
      );
    }
    throw new StepError('there are no more messages in this run');
  }

  private rowsOf(event: number): string[] {
    const records = this.run.trace.of(event);
    if (records.length === 0) return this.form.remark('the run starts here');
    return records.flatMap((record) => this.form.rows(record));
  }

  private momentOf(event: number): string {
    return milliseconds(this.events.timeUs(event));
  }

  private formOf(trace: Trace): LineForm {
    return new LineForm(trace, this.options.width, new Messages(trace));
  }
}

function changeWords(change: Change): string {
  switch (change.kind) {
    case 'drop':
      return 'dropped';
    case 'delay':
      return `delayed by ${milliseconds(change.byUs)} ms`;
    case 'deliver':
      return 'delivered';
  }
}
