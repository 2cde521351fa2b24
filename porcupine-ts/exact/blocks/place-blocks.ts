// Orders blocks of operations in time. A block is a set of operations that must be contiguous in
// any linearization, such as a write and the reads of its value. Each operation has a rank, which
// is its position within its block. A time is a gap between two consecutive events (calls or
// returns), and gaps are numbered in order.

import type { Timeline } from '../../history/timeline.ts';
import { type Blocks, inOrder, NONE, NOT_LEFT, REACHED } from './blocks.ts';
import { Zones } from './zones.ts';

/** The reason why the blocks (groups of operations that must be adjacent) cannot be ordered. */
export type Conflict =
  /**
   * The results require `earlier` to take effect before `later`, but `later` returned before
   * `earlier` was called.
   */
  | {
      readonly kind: 'order';
      readonly block: number;
      readonly earlier: number;
      readonly later: number;
    }
  /**
   * `held` and `other` identify two groups of operations, such as two writes with their reads. They
   * require the object to be in two different states during overlapping intervals.
   */
  | { readonly kind: 'overlap'; readonly held: number; readonly other: number }
  /**
   * `held` and `other` identify two groups of operations, such as two writes with their reads.
   * `held` requires the object to keep one state throughout an interval, but `other` must change
   * the state within that interval.
   */
  | { readonly kind: 'inside'; readonly held: number; readonly other: number };

/** Either a linearization, or the conflict that proves that there is none. */
export type Placement =
  | { readonly order: Int32Array }
  | { readonly conflict: Conflict; readonly zones: Zones };

/**
 * Finds a linearization, given operations that are grouped into blocks, such as a write and the
 * reads of its value. Each block must be contiguous and sorted by rank (the position assigned to an
 * operation within its block), and the block of the initial state must come first. This generalises
 * the algorithm of Gibbons & Korach ("Testing shared memories", 1997, §4.2) for registers with
 * unique values.
 *
 * **Condition 1.** Within a block, an operation takes effect after those of lower rank, so it must
 * not return before any of them is called. This is sufficient within a block: each operation can
 * take effect as soon as it and all lower ranks have been called.
 *
 * **Zones.** A block's zone lies between the first return f and the last call s of its operations.
 * If f < s, it is a *forward* zone: one operation takes effect before f and one after s, so the
 * block spans all of f to s. Otherwise it is a *backward* zone: all its operations are in progress
 * from s to f, and can take effect together at any instant in that range. The initial block has f =
 * -1.
 *
 * **Necessary conditions.** Condition 1 must hold. Forward zones must be disjoint, because two
 * blocks cannot be active at once. No backward zone may lie inside a forward zone, because it would
 * split the forward block in two.
 *
 * **These are sufficient.** The operations of a forward block take effect as in condition 1, but no
 * earlier than just before f, so the last one takes effect just after s. Those of a backward block
 * take effect together, at an instant of its zone that is outside all forward zones: either its
 * start, or the end of the forward zone that covers its start. No two blocks then interleave.
 *
 * For n operations, sorting takes O(n log n) time, and the rest takes O(n).
 */
export function placeBlocks(timeline: Timeline, blocks: Blocks): Placement {
  const chains = inOrder(blocks);
  const zones = new Zones(timeline, blocks);
  const gaps = new Int32Array(timeline.operationCount);
  const conflict = actInRankOrder(timeline, blocks, chains, gaps);
  if (conflict !== undefined) return { conflict, zones };
  const turns = takeTurns(timeline, zones);
  if ('kind' in turns) return { conflict: turns, zones };
  return { order: orderOf(timeline, blocks, { chains, zones, gaps, turns }) };
}

/**
 * Computes the earliest time at which each operation can take effect, and stores it in `gaps`. An
 * operation cannot take effect before its own call, or before the call of any operation that must
 * precede it (as a write precedes its reads). Returns a conflict if an operation had already
 * returned by that earliest time.
 */
function actInRankOrder(
  { callAt, returnAt }: Timeline,
  { of, ranks, tells }: Blocks,
  chains: Int32Array,
  gaps: Int32Array,
): Conflict | undefined {
  let conflict: Extract<Conflict, { kind: 'order' }> | undefined;
  let block = NONE;
  let rank = NONE;
  /**
   * `below` is the latest-called operation among those that must take effect before the current
   * operation. `latest` is the latest-called operation visited so far in the current group. It
   * becomes `below` when the loop reaches an operation that must come after it.
   */
  let below = NONE;
  let latest = NONE;
  for (const operation of chains) {
    if (of[operation] !== block) {
      block = of[operation]!;
      latest = NONE;
      below = NONE;
    } else if (ranks[operation] !== rank) {
      below = latest;
    }
    rank = ranks[operation]!;
    const call = callAt[operation]!;
    const binding = below === NONE || tells[operation] === NOT_LEFT ? NONE : callAt[below]!;
    gaps[operation] = Math.max(call, binding);
    // An operation that must precede this one was called at the time `binding`. If this operation
    // had already returned by then, no linearization exists. If there are several such conflicts,
    // report the one with the earliest `binding`.
    if (returnAt[operation]! < binding) {
      if (conflict === undefined || binding < callAt[conflict.earlier]!) {
        conflict = { kind: 'order', block, earlier: below, later: operation };
      }
    }
    if (tells[operation] !== REACHED && (latest === NONE || call > callAt[latest]!)) {
      latest = operation;
    }
  }
  return conflict;
}

/**
 * The order in which the blocks take effect. A block is a group of operations that must be adjacent
 * in a linearization. `blocks` lists the block indices in that order. For a block whose operations
 * can all take effect at one instant, `gaps[block]` is the chosen instant.
 */
interface Turns {
  readonly blocks: Int32Array;
  readonly gaps: Int32Array;
}

function takeTurns({ entries }: Timeline, zones: Zones): Turns | Conflict {
  const { count } = zones;
  const cover = coverOf(entries.length, zones);
  if ('kind' in cover) return cover;
  const gaps = new Int32Array(count);
  const keys = new Float64Array(count);
  let used = 0;
  for (let block = 0; block < count; block++) {
    if (zones.isEmpty(block)) continue;
    let turn = 2 * zones.lastCall(block);
    if (!zones.isForward(block)) {
      const held = cover[zones.lastCall(block)]!;
      if (held !== NONE && zones.firstReturn(block) < zones.lastCall(held)) {
        return { kind: 'inside', held, other: block };
      }
      gaps[block] = zones.lastCall(held === NONE ? block : held);
      // Compute the sort key of a group whose operations all take effect at one instant t. The key
      // is 2t + 1, so that the group sorts after a longer group that ends at t, whose key is 2t.
      turn = 2 * gaps[block]! + 1;
    }
    keys[used++] = turn * count + block;
  }
  const sorted = keys.subarray(0, used).sort();
  return { blocks: Int32Array.from(sorted, (key) => key % count), gaps };
}

/**
 * Returns, for each point in time, the block that determines the object's state at that time, or
 * NONE. A block is a group of operations such as a write and its reads, and it determines the state
 * from its first return to its last call. Returns a conflict if two such intervals overlap.
 */
function coverOf(gapCount: number, zones: Zones): Int32Array | Conflict {
  const starts = new Int32Array(gapCount + 1).fill(NONE);
  for (let block = 0; block < zones.count; block++) {
    if (zones.isForward(block)) starts[zones.firstReturn(block) + 1] = block;
  }
  const cover = new Int32Array(gapCount).fill(NONE);
  let held = starts[0]!;
  for (let position = 0; position < gapCount; position++) {
    if (held !== NONE && zones.lastCall(held) === position) held = NONE;
    const other = starts[position + 1]!;
    if (other !== NONE) {
      if (held !== NONE) return { kind: 'overlap', held, other };
      held = other;
    }
    cover[position] = held;
  }
  return cover;
}

/**
 * The inputs from which `orderOf` builds the linearization: the order of the groups of operations,
 * the order within each group, and the earliest time at which each operation can take effect.
 */
interface Plan {
  readonly chains: Int32Array;
  readonly zones: Zones;
  readonly gaps: Int32Array;
  readonly turns: Turns;
}

/**
 * Builds the linearization by sorting the operations by the time at which they take effect. Among
 * operations with the same time, those that are also legal in earlier states (marked NOT_LEFT) come
 * first, and those that are also legal in later states (marked REACHED) come last.
 */
function orderOf({ callAt }: Timeline, blocks: Blocks, plan: Plan): Int32Array {
  const { chains, zones, gaps, turns } = plan;
  const starts = new Int32Array(blocks.count);
  for (let place = chains.length - 1; place >= 0; place--) {
    starts[blocks.of[chains[place]!]!] = place;
  }
  const acting = new Int32Array(chains.length + blocks.free.length);
  const keys = new Float64Array(acting.length);
  let size = 0;
  const act = (operation: number, gap: number, phase: 0 | 1 | 2): void => {
    acting[size] = operation;
    keys[size] = (3 * gap + phase) * acting.length + size;
    size++;
  };
  for (const block of turns.blocks) {
    const forward = zones.isForward(block);
    const earliest = zones.firstReturn(block) - 1;
    for (let place = starts[block]!; blocks.of[chains[place]!] === block; place++) {
      const operation = chains[place]!;
      const gap = gaps[operation]!;
      const tells = blocks.tells[operation]!;
      if (tells === NOT_LEFT) act(operation, callAt[operation]!, 0);
      else if (tells === REACHED) act(operation, gap, 2);
      else act(operation, forward ? Math.max(earliest, gap) : turns.gaps[block]!, 1);
    }
  }
  for (const operation of blocks.free) act(operation, callAt[operation]!, 0);
  return Int32Array.from(keys.sort(), (key) => acting[key % acting.length]!);
}
