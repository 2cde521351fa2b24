/**
 * The beam search in `repeated-values.ts` builds a linearization of a register history step by
 * step. This module defines an unfinished linearization (a candidate) and the ways to extend one.
 */
import { NEVER, type Timeline } from '../history/timeline.ts';
import type { ValueEffect } from './unique-values.ts';

/**
 * A write, followed by the operations up to the next write. Each time is an index into the
 * history's list of calls and returns.
 */
interface Block {
  /**
   * The sort key of this group of operations. It is 2t + 1 if the group's write takes effect at
   * time t. If the search inserts a group just before an existing write at time t, the new group
   * gets the key 2t, so that it sorts first.
   */
  readonly rank: number;
  /** Index of the write that comes first in this group, or -1 for the register's initial value. */
  readonly write: number;
  readonly start: number;
  /** The time at which the next write takes effect, or {@link NEVER} if there is none yet. */
  readonly end: number;
  /** The register's value just before the next write. */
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

/** A legal order of all operations that have returned, and of some that are in progress. */
export interface Candidate {
  /** The operations that have been called but are not in the order yet. */
  readonly unplaced: readonly number[];
  readonly current: Block;
  /**
   * Earlier blocks (a write and the operations up to the next write) into which an unordered
   * compare-and-set may still be inserted.
   */
  readonly recent: readonly Block[];
  readonly placed: Placement | undefined;
  /**
   * An estimate of how easy this order is to extend. Each write that is not in the order yet raises
   * the score, because it can supply a value. Each read that is not in the order yet lowers the
   * score, because it needs a value.
   */
  readonly score: number;
  /**
   * A tie-breaker between candidate orders, where higher is better. It measures how much freedom
   * the search has left: for each compare-and-set that is not in the order yet, it adds the latest
   * time at which that operation could still be inserted into the existing order.
   */
  readonly lateness: number;
  /**
   * A hash for finding equivalent candidates. It covers the register's value, the operations that
   * are not in the order yet, and whether each of those can be inserted at an earlier point.
   */
  readonly hash: number;
}

/**
 * The maximum number of consecutive compare-and-sets that the search uses to produce a value that
 * another operation needs.
 */
const MAX_CHAIN = 3;

/**
 * The maximum number of earlier writes after which the search may still insert an operation. A
 * candidate order forgets older writes.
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
   * Adds the newly called operations to a candidate order, and returns the ways to extend that
   * order so that it includes `due`, the operation that returns next.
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
    // The operation is a failed compare-and-set that expected the current value. It becomes legal
    // after any operation that changes the value.
    const changes = candidate.unplaced.flatMap((operation) => {
      const other = this.effects[operation]!;
      if (other.kind === 'write') return this.startBlock(candidate, [operation], now);
      if (other.kind !== 'cas' || other.held === false) return [];
      return this.supply(candidate, other.from, [operation], now);
    });
    return changes.filter(({ unplaced }) => !unplaced.includes(due));
  }

  /** Returns the operations that a candidate has ordered so far, from first to last. */
  linearizationOf({ placed }: Candidate): number[] {
    const all: Placement[] = [];
    for (let each = placed; each !== undefined; each = each.previous) all.push(each);
    return all
      .reverse()
      .sort((a, b) => a.block.rank - b.block.rank || a.block.write - b.block.write)
      .map(({ operation }) => operation);
  }

  /**
   * Returns the ways to add the operations in `chain` to the order, one directly after another. The
   * first of them needs the register to hold `value`, so a write of `value` may have to be added
   * too.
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
    // Choose a write that supplies the needed value. If several do, prefer the one that returns
    // first. `write` is chosen among all of them. `earlyWrite` is chosen among those that were
    // called early enough to be inserted before the latest write in the order.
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
   * Returns the ways to add the operations in `chain`, the first of which is a write. They can take
   * effect now or, if they were all called early enough, just before the latest write in the order.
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
   * Adds the operations in `chain` to the end of `block`, which is a write and the operations that
   * follow it. After each one, also adds the waiting reads that the register's new value satisfies.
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
