import type { Operation } from '../history/operation.ts';
import type { Part } from '../history/partition.ts';
import { NEVER, type Timeline } from '../history/timeline.ts';
import { Ring } from './ring.ts';
import type { ValueEffect } from './unique-values.ts';

/**
 * The search gives up after examining this many in-progress operations per operation of the part.
 */
const MAX_VISITS = 2000;

/**
 * Searches for a linearization of a register history with repeated values, in roughly linear time.
 * Returns undefined if it finds none, which does not prove that none exists.
 */
export function orderRepeatedValues<I, O>(
  { operations, timeline }: Part<I, O>,
  initial: unknown,
  effectOf: (operation: Operation<I, O>) => ValueEffect,
): readonly number[] | undefined {
  const effects = operations.map(effectOf);
  if (effects.some(({ kind }) => kind === 'cas')) return undefined;
  return new BackwardScan(timeline, effects).order(initial);
}

/** Marks a state in which the register may hold any value, because a write comes next. */
const ANYTHING = Symbol('anything');

/** Where an operation is placed: at the current point of the scan, or at the last free point. */
type Way = 'now' | 'earlier';

/** A backtracking point: the untried alternative, and the state to restore before trying it. */
interface Choice {
  readonly at: number;
  readonly other: Way;
  readonly placed: number;
  readonly held: unknown;
  readonly freePlace: number;
  readonly freeAt: number;
}

/**
 * Builds a linearization by scanning the history backwards in time. An operation is placed at its
 * call at the latest. `held` is the value that the operations placed so far need to find in the
 * register.
 *
 * Placing a write of that value makes the point before it **free**, meaning that the register may
 * hold anything there. Further writes can be inserted at a free point, each with its reads, without
 * affecting other operations. An operation on a value other than `held` therefore either goes to
 * the last free point, or a write of `held` is placed now. If both are possible, the search
 * backtracks to the other option at a dead end, but never twice for the same remaining operations.
 */
class BackwardScan {
  private readonly timeline: Timeline;
  private readonly effects: readonly ValueEffect[];
  /** The placed operations, in linearization order. */
  private readonly sequence: Ring;
  /** The operations that are in progress at the current point of the scan. */
  private readonly open: Ring;
  private readonly isPlaced: Uint8Array;
  private readonly placed: number[] = [];
  private readonly choices: Choice[] = [];
  private readonly seen = new Set<string>();
  private held: unknown = ANYTHING;
  /** The operation that follows the last free point. `freeAt` is that point's timeline position. */
  private freePlace: number;
  private freeAt = NEVER - 1;
  private looks = 0;

  constructor(timeline: Timeline, effects: readonly ValueEffect[]) {
    const { operationCount, returnAt } = timeline;
    this.timeline = timeline;
    this.effects = effects;
    this.sequence = new Ring(operationCount);
    this.open = new Ring(operationCount);
    this.isPlaced = new Uint8Array(operationCount);
    this.freePlace = operationCount;
    const found = new Set<unknown>();
    for (const effect of effects) if (effect.kind === 'read') found.add(effect.value);
    for (const [operation, effect] of effects.entries()) {
      const isPending = returnAt[operation] === NEVER;
      if (isPending && effect.kind === 'write' && found.has(effect.value)) this.enter(operation);
    }
  }

  order(initial: unknown): number[] | undefined {
    const { entries, operationCount } = this.timeline;
    let at = entries.length - 1;
    let way: Way | undefined;
    while (at >= 0 || (this.held !== ANYTHING && this.held !== initial)) {
      if (this.looks > MAX_VISITS * operationCount) return undefined;
      if (at >= 0 && this.passes(at, way)) {
        at--;
        way = undefined;
        continue;
      }
      const choice = this.choices.pop();
      if (choice === undefined) return undefined;
      this.takeBack(at, choice);
      ({ at, other: way } = choice);
    }
    const order: number[] = [];
    const { sequence } = this;
    for (let each = sequence.first; each !== sequence.end; each = sequence.next(each)) {
      order.push(each);
    }
    return order;
  }

  /** Processes one call or return. Returns false if its operation cannot be placed. */
  private passes(at: number, way: Way | undefined): boolean {
    const { entries, operationCount } = this.timeline;
    const entry = entries[at]!;
    if (entry >= operationCount) {
      const operation = entry - operationCount;
      const effect = this.effects[operation]!;
      this.enter(operation);
      if (effect.kind === 'read' && effect.value === this.held) this.place(operation);
      return true;
    }
    if (this.held === ANYTHING) this.becomeFree(at);
    if (this.isPlaced[entry] === 0 && !this.findsPlace(entry, at, way)) return false;
    this.open.remove(entry);
    return true;
  }

  private findsPlace(operation: number, at: number, given: Way | undefined): boolean {
    const { timeline, freeAt, held } = this;
    const effect = this.effects[operation]!;
    const isPending = timeline.returnAt[operation] === NEVER;
    if (effect.kind === 'nothing' || effect.kind === 'cas') {
      if (!isPending) this.place(operation);
      return true;
    }
    const { kind, value } = effect;
    const isWrite = kind === 'write';
    if (isWrite && value === held) {
      this.place(operation);
      this.held = ANYTHING;
      return true;
    }
    const readers = isWrite ? this.openOnes('read', value) : [];
    if (isPending && readers.length === 0) return true;
    // `ending` is a write of the held value, and `writer` is a write to put at the last free point.
    const ending = held === ANYTHING ? undefined : this.soonest(this.openOnes('write', held));
    const wasOpen = (one: number): boolean => timeline.returnAt[one]! > freeAt;
    const writers = isWrite ? [operation] : this.openOnes('write', value);
    const writer = wasOpen(operation) ? this.soonest(writers.filter(wasOpen)) : undefined;
    const canBeNow = held === ANYTHING ? !isWrite : ending !== undefined;
    if (!canBeNow && writer === undefined) return isPending;
    const isBetterNow = isWrite
      ? readers.some((reader) => !wasOpen(reader))
      : held === ANYTHING || this.callOf(writer) >= this.callOf(ending);
    const best: Way = canBeNow && (writer === undefined || isBetterNow) ? 'now' : 'earlier';
    const hasOther = canBeNow && writer !== undefined && (!isWrite || isBetterNow);
    if (given === undefined && hasOther && !this.isNew(at, best)) return false;
    if ((given ?? best) === 'earlier') this.placeWithReaders(writer!);
    else {
      if (ending !== undefined) this.place(ending);
      this.becomeFree(at);
      if (isWrite) this.placeWithReaders(operation);
      else {
        for (const reader of this.openOnes('read', value)) this.place(reader);
        this.held = value;
      }
    }
    return true;
  }

  /** Records a backtracking point. Returns false if the same situation was already explored. */
  private isNew(at: number, best: Way): boolean {
    const { held, freePlace, freeAt, open, seen } = this;
    const left: number[] = [];
    for (let one = open.first; one !== open.end; one = open.next(one)) {
      if (this.isPlaced[one] === 0) left.push(this.timeline.returnAt[one]! > freeAt ? ~one : one);
    }
    this.looks += left.length;
    const key = `${at} ${String(held)} ${left.toSorted((a, b) => a - b).join(' ')}`;
    if (seen.has(key)) return false;
    seen.add(key);
    const other = best === 'now' ? 'earlier' : 'now';
    this.choices.push({ at, other, placed: this.placed.length, held, freePlace, freeAt });
    return true;
  }

  /** Restores the state of an earlier backtracking point. */
  private takeBack(at: number, { at: before, placed, held, freePlace, freeAt }: Choice): void {
    const { entries, operationCount } = this.timeline;
    for (let passed = Math.max(at, -1) + 1; passed <= before; passed++) {
      const entry = entries[passed]!;
      if (entry < operationCount) this.open.putBack(entry);
      else this.open.remove(entry - operationCount);
    }
    while (this.placed.length > placed) {
      const operation = this.placed.pop()!;
      this.sequence.remove(operation);
      this.isPlaced[operation] = 0;
    }
    Object.assign(this, { held, freePlace, freeAt });
  }

  private enter(operation: number): void {
    this.open.insert(operation, this.open.end);
  }

  private becomeFree(at: number): void {
    this.held = ANYTHING;
    this.freePlace = this.sequence.first;
    this.freeAt = at;
  }

  /** Inserts an operation into the linearization, by default at the front. */
  private place(operation: number, place: number = this.sequence.first): void {
    this.sequence.insert(operation, place);
    this.isPlaced[operation] = 1;
    this.placed.push(operation);
  }

  /**
   * Places a write at the last free point, followed by the reads of its value that were in progress
   * then.
   */
  private placeWithReaders(writer: number): void {
    const { freePlace, freeAt, timeline } = this;
    const { value } = this.effects[writer] as { readonly value: unknown };
    this.place(writer, freePlace);
    for (const reader of this.openOnes('read', value)) {
      if (timeline.returnAt[reader]! > freeAt) this.place(reader, freePlace);
    }
  }

  /** Returns the unplaced in-progress operations with the given kind and value. */
  private openOnes(kind: 'read' | 'write', value: unknown): number[] {
    const { open, effects, isPlaced } = this;
    const found: number[] = [];
    for (let one = open.first; one !== open.end; one = open.next(one)) {
      this.looks++;
      const effect = effects[one]!;
      if (effect.kind === kind && effect.value === value && isPlaced[one] === 0) found.push(one);
    }
    return found;
  }

  /** Returns the latest-called operation, which the backward scan must place soonest. */
  private soonest(operations: readonly number[]): number | undefined {
    let found: number | undefined;
    for (const each of operations) if (this.callOf(each) > this.callOf(found)) found = each;
    return found;
  }

  private callOf(operation: number | undefined): number {
    return operation === undefined ? -1 : this.timeline.callAt[operation]!;
  }
}
