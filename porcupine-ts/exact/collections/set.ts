/**
 * Decides a set history in which each element is added and removed at most once.
 *
 * An operation that found an element must come between that element's add and its remove, and one
 * that did not find the element must come before the add or after the remove. Together with real
 * time, these constraints form an `OrderProblem` that needs almost no search. The time is about
 * linear in the size of the history.
 */
import type { Operation } from '../../history/operation.ts';
import type { Part } from '../../history/partition.ts';
import { NEVER } from '../../history/timeline.ts';
import type { Decision, Evidence } from '../../model/decision.ts';
import { StepBudget } from '../../order/budget.ts';
import { addRealTimeEdges } from '../../order/client-edges.ts';
import { DependencyGraph, Edge, NONE } from '../../order/graph.ts';
import { Versions } from '../../order/problem.ts';
import { findSerialOrder } from '../../order/serial-order.ts';
import { formatValue, OperationPhrases, type OperationText } from '../operation-phrases.ts';
import { type Lifetime, lifetimesOf, type SetEffect } from './set-elements.ts';

/** For n operations, the search gives up after `MIN_STEPS + n * STEPS_PER_OPERATION` steps. */
const STEPS_PER_OPERATION = 100;
const MIN_STEPS = 10_000;

/**
 * Decides a set history, or returns undefined if the general search is needed. That can happen if
 * an element is added or removed more than once, or if it is unknown whether a remove came after
 * the add.
 */
export function decideSet<I, O>(
  part: Part<I, O>,
  effectOf: (operation: Operation<I, O>) => SetEffect,
): Decision | undefined {
  const effects = part.operations.map(effectOf);
  const lifetimes = [...lifetimesOf(effects, part.timeline).values()];
  const exact = lifetimes.filter(({ certainty }) => certainty === 'exact');
  if (lifetimes.every(({ certainty }) => certainty !== 'none')) {
    const decision = new SetConstraints(part, effects, lifetimes).decide();
    if (decision?.verdict === 'ok' || exact.length === lifetimes.length) return decision;
  }
  // For some elements, it had to be guessed which operation added or removed them, and a wrong
  // guess can cause a false violation. Check again without those elements. A violation that remains
  // is real.
  const decision = new SetConstraints(part, effects, exact).decide();
  return decision?.verdict === 'illegal' ? decision : undefined;
}

/**
 * Collects the ordering constraints that the given elements of a set imply, such as "the add of x
 * precedes every read that contains x", and searches for an order that satisfies them.
 */
class SetConstraints {
  private readonly part: Part<unknown, unknown>;
  private readonly effects: readonly SetEffect[];
  private readonly lifetimes: readonly Lifetime[];
  private readonly graph: DependencyGraph;
  private readonly versions = new Versions();
  /**
   * Maps each element of the set to a key in `versions`, and is filled on demand. Keys are needed
   * because `findSerialOrder` only understands reads and writes of keys. Adding an element is
   * modelled as a write of its key, and removing the element as a read of that write.
   */
  private readonly keyOf = new Map<Lifetime, number>();
  /** The first violation found that involves only one element, such as a read before its add. */
  private evidence: Evidence | undefined;

  constructor(
    part: Part<unknown, unknown>,
    effects: readonly SetEffect[],
    lifetimes: readonly Lifetime[],
  ) {
    this.part = part;
    this.effects = effects;
    this.lifetimes = lifetimes;
    this.graph = new DependencyGraph(effects.length);
  }

  decide(): Decision | undefined {
    const { graph, versions, lifetimes } = this;
    const { timeline } = this.part;
    for (const lifetime of lifetimes) {
      if (lifetime.remove !== NONE) this.requirePresent(lifetime, lifetime.remove);
      for (const operation of lifetime.present) this.requirePresent(lifetime, operation);
      for (const operation of lifetime.absent) this.requireAbsent(lifetime, operation);
    }
    this.constrainReads();
    if (this.evidence !== undefined) return { verdict: 'illegal', ...this.evidence };
    addRealTimeEdges(graph, timeline);
    const budget = new StepBudget(MIN_STEPS + STEPS_PER_OPERATION * graph.operationCount);
    const priorityOf = (node: number): number => timeline.returnAt[node] ?? 0;
    const outcome = findSerialOrder({ graph, versions, priorityOf }, budget);
    if (outcome.verdict === 'ok') {
      const needed = new Set(lifetimes.flatMap(({ add, remove }) => [add, remove]));
      const order = outcome.order.filter(
        (each) => timeline.returnAt[each] !== NEVER || needed.has(each),
      );
      return { verdict: 'ok', order };
    }
    if (outcome.verdict === 'unknown' || outcome.cycle === undefined) return undefined;
    return { verdict: 'illegal', ...this.explainCycle(outcome.cycle.map(({ from }) => from)) };
  }

  /**
   * Orders each read of the whole set relative to the add and remove of every element, depending on
   * whether the read contains that element.
   */
  private constrainReads(): void {
    const { entries, callAt, returnAt } = this.part.timeline;
    const lifetimeOf = new Map(this.lifetimes.map((each) => [each.value, each]));
    const byAdd = this.lifetimes
      .filter(({ add }) => add !== NONE)
      .sort((a, b) => callAt[a.add]! - callAt[b.add]!);
    /** The elements that may be present during the current read. */
    let alive: Lifetime[] = [];
    let added = 0;
    for (const read of entries) {
      const effect = this.effects[read];
      if (effect?.kind !== 'read' || effect.values === undefined) continue;
      if (this.evidence !== undefined) return;
      while (added < byAdd.length && callAt[byAdd[added]!.add]! < returnAt[read]!)
        alive.push(byAdd[added++]!);
      alive = alive.filter(({ remove }) => remove === NONE || returnAt[remove]! > callAt[read]!);
      const found = new Set<unknown>();
      for (const value of effect.values) {
        if (found.has(value)) {
          this.reject(
            'element read twice',
            value,
            read,
            (clientFoundElement) => `${clientFoundElement} twice in one read`,
          );
        }
        found.add(value);
        const lifetime = lifetimeOf.get(value);
        if (lifetime !== undefined) this.requirePresent(lifetime, read);
      }
      for (const lifetime of alive)
        if (!found.has(lifetime.value)) this.requireAbsent(lifetime, read);
    }
  }

  private requirePresent(lifetime: Lifetime, operation: number): void {
    const { value, add, remove } = lifetime;
    if (add === NONE) {
      return this.reject(
        'element never added',
        value,
        operation,
        (clientFoundElement) => `${clientFoundElement}, which no client added`,
      );
    }
    this.requireOrder(lifetime, add, operation, 'element found before it was added');
    if (remove === NONE || remove === operation) return;
    this.requireOrder(lifetime, operation, remove, 'element found after it was removed');
  }

  private requireAbsent(lifetime: Lifetime, operation: number): void {
    const { add, remove } = lifetime;
    const { callAt, returnAt } = this.part.timeline;
    if (add === NONE || returnAt[operation]! < callAt[add]!) return;
    if (remove === NONE || returnAt[operation]! < callAt[remove]!) {
      this.requireOrder(lifetime, operation, add, 'element missing');
    } else if (returnAt[add]! < callAt[operation]!) {
      this.requireOrder(lifetime, remove, operation, 'element missing');
    } else {
      // This operation did not find the element, so it must not be ordered between the element's
      // add and remove. `findSerialOrder` never puts a write between another write and a read of
      // that write. To use this, model the add as a write of a key, the remove as a read of that
      // write, and this operation as a second write of the key.
      const { versions, keyOf } = this;
      if (!keyOf.has(lifetime)) {
        keyOf.set(lifetime, versions.addKey());
        versions.addRead(remove, versions.addWrite(add, keyOf.get(lifetime)!));
      }
      versions.addWrite(operation, keyOf.get(lifetime)!);
    }
  }

  /**
   * Requires `first` to take effect before `second`.
   * @param kind - the kind of violation if `second` returned before `first` was called
   */
  private requireOrder(
    { value, add }: Lifetime,
    first: number,
    second: number,
    kind: string,
  ): void {
    const { callAt, returnAt } = this.part.timeline;
    if (returnAt[first]! < callAt[second]! || this.evidence !== undefined) return;
    if (callAt[first]! < returnAt[second]!)
      return this.graph.addEdge(first, second, Edge.writeRead);
    const phrases = this.phrasesAbout(value);
    const reason =
      `${phrases.keyPrefix}${phrases.did(first)} (${phrases.calledAt(first)}) after ` +
      `${phrases.hadDone(second)} (${phrases.returnedAt(second)})`;
    const culprit = first === add ? second : first;
    this.evidence = { kind, reason, culprit, operations: [...new Set([add, first, second])] };
  }

  private reject(
    kind: string,
    value: unknown,
    culprit: number,
    describe: (clientFoundElement: string) => string,
  ): void {
    const phrases = this.phrasesAbout(value);
    const reason = phrases.keyPrefix + describe(phrases.did(culprit));
    this.evidence ??= { kind, reason, culprit, operations: [culprit] };
  }

  private explainCycle(operations: readonly number[]): Evidence {
    const { returnAt } = this.part.timeline;
    const phrases = new OperationPhrases(this.part, (each) => textOf(this.effects[each]!));
    const operationsInCycle = operations.map(
      (each) => `${phrases.did(each)} (${phrases.calledAt(each)})`,
    );
    const reason =
      `${phrases.keyPrefix}the results and real time require each of these operations to come ` +
      `before the next, and the last before the first: ${operationsInCycle.join('; ')}`;
    const completed = operations.filter((each) => returnAt[each] !== NEVER);
    const culprit = completed.reduce((a, b) => (returnAt[b]! > returnAt[a]! ? b : a));
    return { kind: 'elements found in contradictory orders', reason, culprit, operations };
  }

  /**
   * Returns a formatter for error messages about the element `value`. It describes a read of the
   * whole set only by whether the read contained that element.
   */
  private phrasesAbout(value: unknown): OperationPhrases {
    return new OperationPhrases(this.part, (operation) => {
      const effect = this.effects[operation]!;
      if (effect.kind !== 'read') return textOf(effect);
      return textOf({ kind: 'contains', value, present: effect.values?.includes(value) });
    });
  }
}

function textOf(effect: SetEffect): OperationText {
  if (effect.kind === 'read')
    return { did: 'read', done: 'read', what: formatValue(effect.values), changes: false };
  const what = formatValue(effect.value);
  if (effect.kind !== 'contains' && effect.changed !== false) {
    const verb = effect.kind === 'add' ? 'added' : 'removed';
    return { did: verb, done: verb, what, changes: true };
  }
  const isPresent = effect.kind === 'contains' ? effect.present === true : effect.kind === 'add';
  const [did, done] = isPresent ? ['found', 'found'] : ['did not find', 'not found'];
  return { did, done, what, changes: false };
}
