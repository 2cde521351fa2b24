/**
 * The partial orders that the beam search in `repeated-values.ts` keeps, and the ways in which it
 * extends them.
 */
import { NEVER, type Timeline } from '../history/timeline.ts';
import type { ValueEffect } from './unique-values.ts';

/** A write, followed by the operations up to the next write. Times are timeline positions. */
interface Block {
  /**
   * The key by which blocks are sorted. It is twice the time of the write, plus 1 unless the write
   * was inserted before an already placed one, so that an inserted write sorts first.
   */
  readonly rank: number;
  /** Index of the write that starts this block, or -1 if the block holds the initial value. */
  readonly write: number;
  readonly start: number;
  /** The time of the next block's write, or {@link NEVER} for the current block. */
  readonly end: number;
  /** The register's value at the end of the block. */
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
   * The earlier blocks to which a compare-and-set that is not in the order yet may still be added.
   */
  readonly recent: readonly Block[];
  readonly placed: Placement | undefined;
  /**
   * An estimate of how easy this order is to extend. Writes that are not in the order yet raise it,
   * because they can supply values, and such reads lower it.
   */
  readonly score: number;
  /**
   * A measure of the remaining freedom, used to break ties. For each compare-and-set that is not in
   * the order yet, it adds the latest time at which that operation can still join an earlier block.
   */
  readonly lateness: number;
  /**
   * A hash for finding equivalent candidates. It covers the register's value, the unplaced
   * operations and the ways to place them.
   */
  readonly hash: number;
}

/**
 * The maximum number of consecutive compare-and-sets that the search uses to produce a value that
 * another operation needs.
 */
const MAX_CHAIN = 3;

/** The maximum number of earlier writes that a candidate remembers for later insertions. */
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

  /** Returns the placed operations in linearization order. */
  linearizationOf({ placed }: Candidate): number[] {
    const all: Placement[] = [];
    for (let each = placed; each !== undefined; each = each.previous) all.push(each);
    return all
      .reverse()
      .sort((a, b) => a.block.rank - b.block.rank || a.block.write - b.block.write)
      .map(({ operation }) => operation);
  }

  /**
   * Returns the ways to add `chain` to the order. The chain's first operation needs the register to
   * hold the given value, so a write of that value may have to be added first.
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
    // If several writes have this value, use the one that returns first. `write` is the choice for
    // the current time, and `earlyWrite` the choice for an insertion into the past.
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
   * Starts a new block with `chain`, whose first operation is a write. The block is tried at the
   * current time and, if possible, just before the current block.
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
   * Appends `chain` to a block. After each operation, also places the reads that have become legal.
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

  /**
   * Returns true if the operation changes nothing and is legal while the register has the value.
   */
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
