import type { StepBudget } from './budget.ts';
import { NONE } from './graph.ts';
import { OrderPrefix } from './order-prefix.ts';
import type { OrderProblem } from './problem.ts';

/** Examining this many nodes that are ready to be placed counts as one step of the budget. */
const SCANS_PER_STEP = 8;

/** A point at which the search chooses which node comes next. */
interface Choice {
  /** The number of nodes that were in the order when the choice was made. */
  readonly length: number;
  /** The unplaced nodes whose predecessors are all placed, by priority. */
  readonly waiting: readonly number[];
  /** The index in `waiting` of the next node to try. */
  next: number;
}

/**
 * A depth-first search for a serial order.
 *
 * A node that constrains nothing, such as a read or a write that no node reads, is placed as soon
 * as possible. The search branches only on the other writes. It remembers the partial orders
 * (prefixes) that failed, and after a failure it jumps back to the write that caused it.
 */
export class OrderSearch {
  private readonly problem: OrderProblem;
  private readonly budget: StepBudget;
  private readonly prefix: OrderPrefix;
  private readonly choices: Choice[] = [];
  /** The keys of the prefixes that cannot be completed, by prefix length. */
  private readonly failed = new Map<number, Set<string>>();

  constructor(problem: OrderProblem, budget: StepBudget) {
    this.problem = problem;
    this.budget = budget;
    this.prefix = new OrderPrefix(problem);
  }

  /**
   * Returns a serial order, `illegal` if there is none, or `unknown` if the search has to stop.
   * @param maxSteps - a limit for this search, in addition to the budget's limit
   */
  run(maxSteps: number): readonly number[] | 'illegal' | 'unknown' {
    const { prefix, choices, budget } = this;
    const limit = budget.steps + maxSteps;
    const { firstIn } = this.problem.graph;
    this.extend([...firstIn.keys()].filter((node) => firstIn[node] === NONE));
    while (prefix.requiredLeft > 0) {
      const choice = choices.at(-1);
      if (choice === undefined) return 'illegal';
      if (budget.steps >= limit || budget.stopReason() !== undefined) return 'unknown';
      prefix.truncate(choice.length);
      const { waiting } = choice;
      while (choice.next < waiting.length && !prefix.canPlace(waiting[choice.next]!)) choice.next++;
      const node = waiting[choice.next++];
      if (node === undefined) this.backtrack(choice);
      else {
        const ready = waiting.filter((each) => each !== node);
        prefix.place(node, ready);
        this.extend(ready);
      }
    }
    return prefix.nodes;
  }

  /**
   * Adds to the order all nodes that can be placed without trying alternatives. Then pushes a
   * choice among the remaining ready nodes, unless the search has already failed from this point.
   */
  private extend(nodes: number[]): void {
    const { prefix, problem, budget } = this;
    const start = prefix.nodes.length;
    let waiting = nodes;
    for (let length = NONE; length < prefix.nodes.length;) {
      length = prefix.nodes.length;
      const ready = waiting;
      waiting = [];
      // The loop also visits the nodes that `place` appends to `ready`.
      for (const node of ready) {
        if (!prefix.isConstraining(node) && prefix.canPlace(node)) prefix.place(node, ready);
        else waiting.push(node);
      }
      budget.steps += Math.floor(waiting.length / SCANS_PER_STEP);
    }
    const { length } = prefix.nodes;
    budget.steps += 1 + length - start;
    waiting.sort((a, b) => problem.priorityOf(a) - problem.priorityOf(b) || a - b);
    if (this.failed.get(length)?.has(this.keyOf(waiting)) === true) return;
    this.choices.push({ length, waiting, next: 0 });
  }

  /**
   * Discards a choice whose alternatives have all failed. Also discards the earlier choices that
   * were made after the cause of the failure.
   */
  private backtrack({ length, waiting }: Choice): void {
    const { prefix, choices, failed } = this;
    failed.set(length, (failed.get(length) ?? new Set<string>()).add(this.keyOf(waiting)));
    let hopeless = prefix.lengthWithoutHarmlessEnd();
    for (const node of waiting) {
      if (prefix.isOptional(node)) continue;
      hopeless = Math.min(hopeless, prefix.lengthAtDeadlock(node) ?? hopeless);
      this.budget.steps += Math.ceil(prefix.nodesVisited / 2);
    }
    while (choices.length > 0 && choices.at(-1)!.length >= hopeless) choices.pop();
  }

  /**
   * Returns a string that identifies the current point of the search: which nodes are in the order,
   * and the model's states. The nodes that could be placed next (`waiting`) determine which nodes
   * are in the order, so the string lists only those.
   */
  private keyOf(waiting: readonly number[]): string {
    const key = `${waiting.join(',')}\n${this.prefix.stateKey()}`;
    // Keys of failed search states stay in memory. Count one step per 64 characters of the key, so
    // that the step limit also limits the memory.
    this.budget.steps += key.length >>> 6;
    return key;
  }
}
