import { InvariantViolation, type Problem, type Subject } from '../kernel/failure.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { usToMs } from '../kernel/time.ts';
import { pack } from '../network/payload.ts';
import { plainJson } from '../network/canonical-json.ts';
import { isPromise } from '../node/incarnation.ts';

/**
 * The state that nodes have published with {@link Env.show}, by node and field, as in
 * `state.get('s0')?.get('role')`. A node that is down has no entry.
 */
export type ShownState = ReadonlyMap<string, ReadonlyMap<string, unknown>>;

/** A change in one node's published state. */
export interface StateChange {
  readonly node: string;
  readonly incarnation: number;
  /** The true virtual time of the change in ms, which clock faults do not affect. */
  readonly timeMs: number;
  /** The fields that changed, with their new values. */
  readonly fields: Readonly<Record<string, unknown>>;
}

/**
 * A property of the global state. It is checked exactly when a field that it watches changes on any
 * node.
 */
export interface Invariant {
  readonly name: string;
  /** The fields to watch. Default: all. Listing them saves time if nodes publish many fields. */
  readonly watches?: readonly string[] | undefined;
  /** Returns a description of the violation, or undefined if the invariant holds. */
  check(state: ShownState, change: StateChange): Problem | undefined;
}

/** One node's published fields. It notes the names that are looked up and have no value. */
class ShownFields extends Map<string, unknown> {
  readonly #missed: Set<string>;

  constructor(missed: Set<string>) {
    super();
    this.#missed = missed;
  }

  override get(field: string): unknown {
    const value = super.get(field);
    if (value === undefined) this.#missed.add(field);
    return value;
  }
}

/** Stores the state that nodes publish, and runs the invariants that watch it. */
export class StateBoard {
  readonly shown: Map<string, Map<string, unknown>> = new Map();
  private readonly kernel: Kernel;
  /** Invariants by watched field. The key `undefined` holds those that watch every field. */
  private readonly watching = new Map<string | undefined, Invariant[]>();
  private readonly missed = new Set<string>();
  private readonly published = new Set<string>();
  private readonly listeners = new Set<(state: ShownState) => void>();

  constructor(kernel: Kernel) {
    this.kernel = kernel;
  }

  add(invariant: Invariant): void {
    for (const field of invariant.watches ?? [undefined]) {
      this.watching.set(field, [...(this.watching.get(field) ?? []), invariant]);
    }
  }

  /** Calls `listener` with a copy of the state after each change, until the result is called. */
  watch(listener: (state: ShownState) => void): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  /** Updates a node's published fields. An unchanged field costs only one comparison. */
  show(node: string, incarnation: number, fields: object): void {
    let shown = this.shown.get(node);
    if (shown === undefined) this.shown.set(node, (shown = new ShownFields(this.missed)));
    const isObserved = this.kernel.isTraced || this.watching.size + this.listeners.size > 0;
    let changed: Record<string, unknown> | undefined;
    for (const field in fields) {
      const value: unknown = fields[field as never];
      const before = shown.get(field);
      if (before === undefined) this.published.add(field);
      if (isSame(before, value)) continue;
      const kept = typeof value === 'object' ? pack(value).value : value;
      shown.set(field, kept);
      if (isObserved) (changed ??= {})[field] = kept;
    }
    if (changed === undefined) return;
    this.kernel.addTraceRecord({
      kind: 'state',
      node,
      incarnation,
      label: 'state',
      payload: changed,
    });
    this.notifyListeners();
    if (this.watching.size === 0) return;
    this.checkInvariants({ node, incarnation, timeMs: usToMs(this.kernel.now), fields: changed });
  }

  /** Returns the fields that were looked up, but that no node has ever published. */
  unpublishedFields(): string[] {
    return [...this.missed].filter((field) => !this.published.has(field));
  }

  publishedFields(): string[] {
    return [...this.published];
  }

  /** Removes the published state of a node that crashed. */
  forget(node: string): void {
    if (this.shown.delete(node)) this.notifyListeners();
  }

  private notifyListeners(): void {
    if (this.listeners.size === 0) return;
    const state = new Map<string, ShownFields>();
    for (const [node, fields] of this.shown) {
      const copy = new ShownFields(this.missed);
      for (const [field, value] of fields) copy.set(field, value);
      state.set(node, copy);
    }
    for (const listener of this.listeners) listener(state);
  }

  private checkInvariants(change: StateChange): void {
    const called = new Set(this.watching.get(undefined));
    for (const field of Object.keys(change.fields)) {
      for (const invariant of this.watching.get(field) ?? []) called.add(invariant);
    }
    for (const invariant of called) {
      const problem = this.problemOf(invariant, change);
      if (problem === undefined) continue;
      // Fail the run directly instead of throwing, because node code could catch the error.
      const { name, watches } = invariant;
      const field = Object.keys(change.fields).filter((one) => watches?.includes(one) !== false);
      const named = withSubject(problem, { node: change.node, field });
      this.kernel.fail('violation', name, new InvariantViolation(name, named));
    }
  }

  /** Calls an invariant. Its error fails the run, whatever the node does with that error. */
  private problemOf(invariant: Invariant, change: StateChange): Problem | undefined {
    try {
      const problem = invariant.check(this.shown, change);
      if (!isPromise(problem)) return problem;
      problem.then(undefined, () => {});
      throw new TypeError(
        `the invariant "${invariant.name}" returned a promise; it cannot be async`,
      );
    } catch (error) {
      this.kernel.thrown(this.kernel.current, error, false);
      throw error;
    }
  }
}

/** Compares objects by content, because a node may mutate an object and publish it again. */
function isSame(before: unknown, value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return Object.is(before, value);
  if (typeof before !== 'object' || before === null) return false;
  return pack(before).hash === pack(value).hash;
}

/** Completes a problem's subject with the change that revealed it. */
function withSubject(problem: Problem, change: Subject): Problem {
  const named = typeof problem === 'string' ? { message: problem } : problem;
  // The types forbid other results, such as a boolean, but JavaScript allows them.
  if (typeof named?.message !== 'string') {
    const advice = 'return undefined if it holds, and otherwise a message';
    return `the invariant returned ${plainJson(problem)}; ${advice}`;
  }
  return { ...named, subject: { ...change, ...named.subject } };
}
