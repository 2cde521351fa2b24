/**
 * Decides a history of n operations on a FIFO queue with unique elements in O(n log n) time.
 *
 * Such a history has only four kinds of violation (Henzinger, Sezgin and Vafeiadis 2013): an
 * element is dequeued without being enqueued, is dequeued twice, or overtakes another, or a dequeue
 * reports an empty queue although the queue was never empty during that call. This module looks for
 * those violations while it builds an order.
 */
import type { Operation } from '../../history/operation.ts';
import type { Part } from '../../history/partition.ts';
import { NEVER } from '../../history/timeline.ts';
import type { Decision, Evidence } from '../../model/decision.ts';
import { formatValue, OperationPhrases, type OperationText } from '../operation-phrases.ts';

/** An operation on a queue. A dequeue's value is null for an empty queue, undefined if unknown. */
export interface QueueEffect {
  readonly kind: 'enqueue' | 'dequeue';
  readonly value: unknown;
}

/** Used in place of an operation index when there is no such operation. */
const NONE = -1;

/**
 * One element of the queue, with the earliest and latest times at which its enqueue and its dequeue
 * can take effect. A dequeue that found the queue empty is represented as an imaginary element that
 * has no enqueue, and that enters and leaves the queue at the same instant.
 */
interface Item {
  readonly enqueue: number;
  dequeue: number;
  readonly enterFrom: number;
  enterUntil: number;
  leaveFrom: number;
  leaveUntil: number;
}

/**
 * Decides whether a queue history is linearizable. Returns undefined if the general search is
 * needed, which happens in two cases:
 * - A completed dequeue has an unknown result.
 * - An element was enqueued twice. This function then guesses that the first dequeue of the element
 * matches the first enqueue, and cannot trust a violation that may be due to that guess.
 */
export function decideQueue<I, O>(
  part: Part<I, O>,
  effectOf: (operation: Operation<I, O>) => QueueEffect,
): Decision | undefined {
  const effects = part.operations.map(effectOf);
  const { byReturn } = part.timeline;
  if (byReturn.some((each) => effects[each]!.value === undefined)) return undefined;
  const queue = new QueueHistory(part, effects);
  const outcome = queue.matchDequeues() ?? queue.placeEmptyDequeues() ?? queue.sortItems();
  if (Array.isArray(outcome)) return { verdict: 'ok', order: linearize(outcome) };
  const isProof = !queue.hasRepeats || outcome.kind === NEVER_ENQUEUED;
  return isProof ? { verdict: 'illegal', ...outcome } : undefined;
}

const NEVER_ENQUEUED = 'element never enqueued';

class QueueHistory {
  /** True if an element is enqueued more than once. */
  hasRepeats = false;
  private readonly part: Part<unknown, unknown>;
  private readonly effects: readonly QueueEffect[];
  private readonly phrases: OperationPhrases;
  /** The operations in call order. */
  private readonly byCall: Int32Array;
  private items: Item[] = [];

  constructor(part: Part<unknown, unknown>, effects: readonly QueueEffect[]) {
    this.part = part;
    this.effects = effects;
    this.phrases = new OperationPhrases(part, (operation) => textOf(effects[operation]!));
    this.byCall = part.timeline.entries.filter((entry) => entry < effects.length);
  }

  /**
   * Pairs each enqueue with the dequeue of its element. Returns evidence of a violation if a
   * dequeue has no matching enqueue.
   */
  matchDequeues(): Evidence | undefined {
    const { effects, byCall, items } = this;
    const { callAt, returnAt } = this.part.timeline;
    const itemsOf = new Map<unknown, { items: Item[]; matched: number }>();
    for (const enqueue of byCall.filter((each) => effects[each]!.kind === 'enqueue')) {
      const [enterFrom, enterUntil] = [callAt[enqueue]!, returnAt[enqueue]! - 1];
      const item = {
        enqueue,
        dequeue: NONE,
        enterFrom,
        enterUntil,
        leaveFrom: NEVER,
        leaveUntil: NEVER,
      };
      items.push(item);
      const same = itemsOf.get(effects[enqueue]!.value);
      if (same === undefined) itemsOf.set(effects[enqueue]!.value, { items: [item], matched: 0 });
      else this.hasRepeats = same.items.push(item) > 1;
    }
    const pending: number[] = [];
    for (const dequeue of byCall.filter((each) => effects[each]!.kind === 'dequeue')) {
      const { value } = effects[dequeue]!;
      if (value === undefined) pending.push(dequeue);
      if (value === undefined || value === null) continue;
      const same = itemsOf.get(value);
      const item = same?.items[same.matched++];
      if (item === undefined) return this.unmatched(dequeue, same?.items[0]);
      if (returnAt[dequeue]! < item.enterFrom) return this.dequeuedEarly(dequeue, item);
      this.assign(item, dequeue);
    }
    // Drop each enqueue that never returned and whose element was never dequeued. It is safe to
    // assume that such an enqueue never took effect.
    this.items = items.filter((item) => item.dequeue !== NONE || returnAt[item.enqueue] !== NEVER);
    // Some elements were enqueued, but no dequeue returned them. A pending dequeue may have removed
    // such an element. Match the pending dequeues with those elements, oldest element first.
    const left = this.items
      .filter((item) => item.dequeue === NONE)
      .sort((a, b) => a.enterUntil - b.enterUntil);
    for (const [rank, item] of left.slice(0, pending.length).entries())
      this.assign(item, pending[rank]!);
    return undefined;
  }

  /**
   * Finds a time at which each dequeue that returned null can have seen an empty queue. Returns
   * evidence if the queue was never empty during one of them.
   */
  placeEmptyDequeues(): Evidence | undefined {
    const { entries, callAt, returnAt, byReturn } = this.part.timeline;
    /**
     * For each point in time t, the element that is certain to stay in the queue longest after t.
     * Among the elements that must have been enqueued by t, it is the one whose dequeue was called
     * last.
     */
    const occupant: (Item | undefined)[] = Array.from(entries, () => undefined);
    const later = (a: Item | undefined, b: Item | undefined): Item | undefined =>
      (b?.leaveFrom ?? -1) > (a?.leaveFrom ?? -1) ? b : a;
    for (const item of this.items) {
      const gap = item.enterUntil + 1;
      if (gap < occupant.length) occupant[gap] = later(occupant[gap], item);
    }
    for (let gap = 1; gap < occupant.length; gap++)
      occupant[gap] = later(occupant[gap - 1], occupant[gap]);
    for (const dequeue of byReturn) {
      if (this.effects[dequeue]!.value !== null) continue;
      const blockers: Item[] = [];
      let gap = callAt[dequeue]!;
      while (gap < returnAt[dequeue]! && gap < (occupant[gap]?.leaveFrom ?? -1)) {
        blockers.push(occupant[gap]!);
        gap = occupant[gap]!.leaveFrom;
      }
      if (gap >= returnAt[dequeue]!) return this.neverEmpty(dequeue, blockers);
      this.items.push({
        enqueue: NONE,
        dequeue,
        enterFrom: gap,
        enterUntil: gap,
        leaveFrom: gap,
        leaveUntil: gap,
      });
    }
    return undefined;
  }

  /**
   * Returns the elements in the order in which they pass through the queue, or evidence that there
   * is no such order. An element can be next if no remaining element must enter or leave before it.
   */
  sortItems(): Item[] | Evidence {
    const sortedBy = (key: (item: Item) => number): Item[] =>
      this.items.toSorted((a, b) => key(a) - key(b));
    const [byEnterFrom, byEnterUntil] = [
      sortedBy((i) => i.enterFrom),
      sortedBy((i) => i.enterUntil),
    ];
    const [byLeaveFrom, byLeaveUntil] = [
      sortedBy((i) => i.leaveFrom),
      sortedBy((i) => i.leaveUntil),
    ];
    const halfReady = new Set<Item>();
    const sorted = new Set<Item>();
    const allow = (item: Item): unknown => (halfReady.has(item) ? sorted : halfReady).add(item);
    let [mayEnter, mayLeave, mustEnter, mustLeave] = [0, 0, 0, 0];
    while (sorted.size < this.items.length) {
      const { size } = sorted;
      while (sorted.has(byEnterUntil[mustEnter]!)) mustEnter++;
      while (sorted.has(byLeaveUntil[mustLeave]!)) mustLeave++;
      const [older, newer] = [byEnterUntil[mustEnter]!, byLeaveUntil[mustLeave]!];
      while ((byEnterFrom[mayEnter]?.enterFrom ?? Infinity) <= older.enterUntil)
        allow(byEnterFrom[mayEnter++]!);
      while ((byLeaveFrom[mayLeave]?.leaveFrom ?? Infinity) <= newer.leaveUntil)
        allow(byLeaveFrom[mayLeave++]!);
      if (sorted.size === size) return this.overtaken(older, newer);
    }
    return [...sorted];
  }

  private assign(item: Item, dequeue: number): void {
    const { callAt, returnAt } = this.part.timeline;
    item.dequeue = dequeue;
    item.leaveFrom = Math.max(callAt[dequeue]!, item.enterFrom);
    item.leaveUntil = returnAt[dequeue]! - 1;
    item.enterUntil = Math.min(item.enterUntil, item.leaveUntil);
  }

  private unmatched(dequeue: number, item: Item | undefined): Evidence {
    const { phrases } = this;
    const clientDequeuedElement = phrases.did(dequeue);
    if (item === undefined) {
      const reason = `${clientDequeuedElement}, which no client enqueued`;
      return this.evidence(NEVER_ENQUEUED, reason, dequeue, []);
    }
    const clientDequeuedSameElement = phrases.did(item.dequeue);
    const reason =
      `${clientDequeuedSameElement}, and ${clientDequeuedElement}, ` +
      'but it was enqueued only once';
    return this.evidence('element dequeued twice', reason, dequeue, [item]);
  }

  private dequeuedEarly(dequeue: number, item: Item): Evidence {
    const { phrases } = this;
    const reason =
      `${phrases.did(dequeue)} (${phrases.returnedAt(dequeue)}) before ` +
      `${phrases.did(item.enqueue)} (${phrases.calledAt(item.enqueue)})`;
    return this.evidence('element dequeued before it was enqueued', reason, dequeue, [item]);
  }

  private neverEmpty(dequeue: number, blockers: readonly Item[]): Evidence {
    const { phrases } = this;
    const elements = blockers.map(({ enqueue }) => phrases.what(enqueue)).join(' or ');
    const clientFoundQueueEmpty = phrases.did(dequeue);
    const callAndReturnTimes = `${phrases.calledAt(dequeue)}, ${phrases.returnedAt(dequeue)}`;
    const reason =
      `${clientFoundQueueEmpty} (${callAndReturnTimes}), ` +
      `but the queue contained ${elements} during all that time`;
    return this.evidence('empty result from a non-empty queue', reason, dequeue, blockers);
  }

  private overtaken(older: Item, newer: Item): Evidence {
    const { phrases } = this;
    const olderElement = phrases.what(older.enqueue);
    const newerElement = phrases.what(newer.enqueue);
    const isLost = older.dequeue === NONE || this.effects[older.dequeue]!.value === undefined;
    const olderElementLeftLaterOrNever = isLost
      ? `no dequeue returned ${olderElement}`
      : `${olderElement} was dequeued only later (${phrases.calledAt(older.dequeue)})`;
    const returnTime = phrases.returnedAt(newer.dequeue);
    const clientDequeuedNewerElement = `${phrases.did(newer.dequeue)} (${returnTime})`;
    const reason =
      `${clientDequeuedNewerElement}, although ${olderElement} was enqueued before ` +
      `${newerElement} and ${olderElementLeftLaterOrNever}`;
    return this.evidence(isLost ? 'element lost' : 'elements out of order', reason, newer.dequeue, [
      older,
      newer,
    ]);
  }

  private evidence(
    kind: string,
    reason: string,
    culprit: number,
    items: readonly Item[],
  ): Evidence {
    const operations = new Set([
      ...items.flatMap(({ enqueue, dequeue }) => [enqueue, dequeue]),
      culprit,
    ]);
    operations.delete(NONE);
    return { kind, reason: this.phrases.keyPrefix + reason, culprit, operations: [...operations] };
  }
}

/**
 * Builds a linearization from the order in which the elements pass through the queue. Each
 * operation takes effect at the earliest time that this order allows.
 */
function linearize(items: readonly Item[]): number[] {
  const steps: { operation: number; gap: number }[] = [];
  let [entered, left] = [0, 0];
  for (const { enqueue, dequeue, enterFrom, leaveFrom } of items) {
    entered = Math.max(entered, enterFrom);
    left = Math.max(left, entered, leaveFrom);
    if (enqueue !== NONE) steps.push({ operation: enqueue, gap: entered });
    if (dequeue !== NONE) steps.push({ operation: dequeue, gap: left });
  }
  // The sort is stable, so operations that take effect at the same time stay in the order in which
  // their elements pass through the queue.
  return steps.sort((a, b) => a.gap - b.gap).map(({ operation }) => operation);
}

function textOf({ kind, value }: QueueEffect): OperationText {
  if (value === null)
    return { did: 'found', done: 'found', what: 'the queue empty', changes: false };
  return { did: `${kind}d`, done: `${kind}d`, what: formatValue(value), changes: true };
}
