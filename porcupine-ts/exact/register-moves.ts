/**
 * The beam search in `repeated-values.ts` builds a linearization of a register history step by
 * step. This module defines an unfinished linearization (a candidate) and the ways to extend one.
 */
import { NEVER, type Timeline } from '../history/timeline.ts';
import type { ValueEffect } from './unique-values.ts';

/**
 * A segment of a linearization that consists of one write and all operations up to the next write.
 * Each time in this type is an index into the time-ordered list of all calls and returns.
 */
interface Block {
  /**
   * The sort key that orders this segment of the linearization relative to the others. The key is
   * 2t + 1 if the segment's write takes effect at time t. A segment that is inserted later, just
   * before that write, gets the key 2t.
   */
  readonly rank: number;
  /**
   * The index of the write that starts this segment of the linearization, or -1 for the segment in
   * which the register still has its initial value.
   */
  readonly write: number;
  readonly start: number;
  /**
   * The time at which the next write overwrites the register, or {@link NEVER} if no later write
   * has been added to the linearization yet.
   */
  readonly end: number;
  /** The register's value at the end of this segment of the linearization. */
  readonly value: unknown;
}

/**
 * A linked list of the operations that have been ordered so far, newest first. Candidate orders
 * share the older part of the list.
 */
interface Placement {
  readonly operation: number;
  readonly block: Block;
  readonly previous: Placement | undefined;
}

/**
 * An unfinished linearization that the beam search may extend. It contains every operation that has
 * returned so far, and some of the operations that are still in progress.
 */
export interface Candidate {
  /** The operations that have been called, but are not in this unfinished linearization yet. */
  readonly unplaced: readonly number[];
  readonly current: Block;
  /**
   * The most recent segments of this unfinished linearization, each a write and the operations up
   * to the next write. A compare-and-set that is not linearized yet may still be inserted into one
   * of these segments.
   */
  readonly recent: readonly Block[];
  readonly placed: Placement | undefined;
  /**
   * Estimates how easy this unfinished linearization is to extend, where higher is better. Each
   * write that is not linearized yet raises the score, because it can still supply a value. Each
   * read that is not linearized yet lowers the score, because it still needs a value.
   */
  readonly score: number;
  /**
   * Breaks ties between unfinished linearizations with the same `score`, where higher is better.
   * Each compare-and-set that is not linearized yet has a latest time at which it could still be
   * inserted among the linearized operations. This field is the sum of those times.
   */
  readonly lateness: number;
  /**
   * A hash for detecting equivalent unfinished linearizations. It covers the register's value, the
   * operations that are not linearized yet, and whether each of those operations can still be
   * inserted among the linearized ones.
   */
  readonly hash: number;
}

/**
 * The maximum number of consecutive compare-and-sets that the search uses to produce a value that
 * another operation needs.
 */
const MAX_CHAIN = 3;

/**
 * The search can insert an operation after one of the earlier writes in an unfinished
 * linearization. To limit the cost, it remembers only this many of the most recent writes.
 */
const MAX_RECENT = 128;

/** Generates the ways in which a {@link Candidate} can be extended. */
export class RegisterMoves {
  private readonly timeline: Timeline;
  private readonly effects: readonly ValueEffect[];
  private readonly valueNumbers = new Map<unknown, number>();

  constructor(timeline: Timeline, effects: readonly ValueEffect[]) {
    this.timeline = timeline;
    this.effects = effects;
  }

  start(value: unknown): Candidate {
    return this.create([], { rank: -1, write: -1, start: -1, end: NEVER, value }, [], undefined);
  }

  /**
   * Advances an unfinished linearization (`before`) to the next return in the history. `calls` are
   * the operations that were called since the previous return, and `due` is the operation that
   * returns now. Returns the possible extensions of `before` that include `due`.
   */
  pass(before: Candidate, calls: readonly number[], due: number): Candidate[] {
    const candidate =
      calls.length === 0
        ? before
        : this.extend({ ...before, unplaced: [...before.unplaced, ...calls] }, before.current, []);
    if (!candidate.unplaced.includes(due)) return [candidate];
    const effect = this.effects[due]!;
    const now = this.timeline.returnAt[due]!;
    if (effect.kind === 'write') return this.startBlock(candidate, [due], now);
    if (effect.kind === 'read') return this.supply(candidate, effect.value, [due], now);
    if (effect.kind === 'cas' && effect.held === true)
      return this.supply(candidate, effect.from, [due], now);
    // The returning operation is a failed compare-and-set, but the register currently holds the
    // value that it expected. To make the failure legal, first linearize any operation that changes
    // the value.
    const changes = candidate.unplaced.flatMap((operation) => {
      const other = this.effects[operation]!;
      if (other.kind === 'write') return this.startBlock(candidate, [operation], now);
      if (other.kind !== 'cas' || other.held === false) return [];
      return this.supply(candidate, other.from, [operation], now);
    });
    return changes.filter(({ unplaced }) => !unplaced.includes(due));
  }

  /** Returns the operations in an unfinished linearization, from first to last. */
  linearizationOf({ placed }: Candidate): number[] {
    const all: Placement[] = [];
    for (let each = placed; each !== undefined; each = each.previous) all.push(each);
    return all
      .reverse()
      .sort((a, b) => a.block.rank - b.block.rank || a.block.write - b.block.write)
      .map(({ operation }) => operation);
  }

  /**
   * Returns the ways to extend an unfinished linearization with the consecutive operations in
   * `chain`. The first operation in `chain` is legal only if the register holds `value`, so a write
   * of `value` may have to be linearized before it.
   */
  private supply(
    candidate: Candidate,
    value: unknown,
    chain: readonly number[],
    now: number,
  ): Candidate[] {
    const { callAt, returnAt } = this.timeline;
    const { current, recent, unplaced } = candidate;
    const found = [current, ...recent]
      .filter((block) => block.value === value && chain.every((each) => callAt[each]! < block.end))
      .map((block) => this.extend(candidate, block, chain));
    // Choose an unused write of the required value, preferring the write that returns first.
    // `write` is the best choice overall. `earlyWrite` is the best choice among the writes that
    // were called early enough to be inserted before the most recently linearized write.
    let [write, earlyWrite]: (number | undefined)[] = [];
    const sooner = (a: number | undefined, b: number): number =>
      a === undefined || returnAt[b]! < returnAt[a]! ? b : a;
    for (const operation of unplaced) {
      const effect = this.effects[operation]!;
      if (effect.kind === 'write' && effect.value === value) {
        write = sooner(write, operation);
        if (callAt[operation]! < current.start) earlyWrite = sooner(earlyWrite, operation);
      } else if (effect.kind === 'cas' && effect.held !== false && effect.to === value) {
        if (chain.length > MAX_CHAIN || chain.includes(operation)) continue;
        found.push(...this.supply(candidate, effect.from, [operation, ...chain], now));
      }
    }
    for (const each of new Set([write, earlyWrite])) {
      if (each !== undefined) found.push(...this.startBlock(candidate, [each, ...chain], now));
    }
    return found;
  }

  /**
   * Returns the ways to extend an unfinished linearization with the operations in `chain`, the
   * first of which is a write. They can take effect at the time `now`. If they were all called
   * early enough, they can also take effect just before the most recently linearized write.
   */
  private startBlock(candidate: Candidate, chain: readonly number[], now: number): Candidate[] {
    const { current, recent } = candidate;
    const write = chain[0]!;
    const next = { rank: 2 * now + 1, write, start: now, end: NEVER, value: undefined };
    const ended = [...recent, { ...current, end: now }];
    const found = [this.extend({ ...candidate, current: next, recent: ended }, next, chain)];
    const { start } = current;
    if (chain.every((each) => this.timeline.callAt[each]! < start)) {
      const hidden = { rank: 2 * start, write, start, end: start, value: undefined };
      found.push(this.extend({ ...candidate, recent: [...recent, hidden] }, hidden, chain));
    }
    return found;
  }

  /**
   * Linearizes the operations in `chain` at the end of `block`, which is a write and the operations
   * that follow it. After each operation, also linearizes the in-progress reads that returned the
   * register's new value.
   */
  private extend(candidate: Candidate, block: Block, chain: readonly number[]): Candidate {
    const { callAt } = this.timeline;
    let { placed, unplaced } = candidate;
    let { value } = block;
    for (const operation of chain.length === 0 ? [-1] : chain) {
      const effect = this.effects[operation];
      if (effect?.kind === 'read') continue;
      if (effect?.kind === 'write' || effect?.kind === 'cas') {
        value = effect.kind === 'cas' ? effect.to : effect.value;
        placed = { operation, block, previous: placed };
      }
      const left: number[] = [];
      for (const other of unplaced) {
        if (callAt[other]! < block.end && this.isSatisfied(other, value)) {
          placed = { operation: other, block, previous: placed };
        } else if (other !== operation) left.push(other);
      }
      unplaced = left;
    }
    const replace = (each: Block): Block => (each === block ? { ...block, value } : each);
    return this.create(unplaced, replace(candidate.current), candidate.recent.map(replace), placed);
  }

  /** Returns true if the operation is read-only and is legal while the register holds `value`. */
  private isSatisfied(operation: number, value: unknown): boolean {
    const effect = this.effects[operation]!;
    if (effect.kind === 'cas') return effect.held === false && effect.from !== value;
    return effect.kind === 'nothing' || (effect.kind === 'read' && effect.value === value);
  }

  private create(
    unplaced: readonly number[],
    current: Block,
    blocks: readonly Block[],
    placed: Placement | undefined,
  ): Candidate {
    const { valueNumbers, timeline } = this;
    if (!valueNumbers.has(current.value)) valueNumbers.set(current.value, valueNumbers.size);
    let lateness = 0;
    let [score, hash, firstCall] = [0, mix(~valueNumbers.get(current.value)!), NEVER];
    for (const operation of unplaced) {
      const effect = this.effects[operation]!;
      const call = timeline.callAt[operation]!;
      let fitsEarlier = false;
      if (effect.kind === 'cas' && effect.held !== false) {
        firstCall = Math.min(firstCall, call);
        const block = blocks.findLast(({ value, end }) => value === effect.from && end > call);
        fitsEarlier = block !== undefined;
        lateness += block?.end ?? 0;
      }
      const isOptional = timeline.returnAt[operation] === NEVER;
      score += effect.kind === 'write' || isOptional || fitsEarlier ? 1 : -1;
      hash = (hash + mix(2 * operation + Number(fitsEarlier))) | 0;
    }
    const recent = blocks.filter(({ end }) => end > firstCall).slice(-MAX_RECENT);
    return { unplaced, current, recent, placed, score, lateness, hash };
  }
}

/** Scrambles the bits of an integer, so that sums of different integers rarely collide. */
function mix(integer: number): number {
  const product = Math.imul(integer + 0x632be5ab, 0x9e3779b1);
  return Math.imul(product ^ (product >>> 15), 0x85ebca6b) ^ (product >>> 13);
}
