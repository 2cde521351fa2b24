import type { StepBudget } from './budget.ts';
import { NONE } from './graph.ts';
import { OrderPrefix } from './order-prefix.ts';
import type { OrderProblem } from './problem.ts';

/** Looking at this many nodes that could come next in the order costs one step of the budget. */
const SCANS_PER_STEP = 8;

/** A point at which the search chooses which node comes next. */
interface Choice {
  /** The length of the unfinished serial order when the search reached this choice. */
  readonly length: number;
  /**
   * The nodes that are not in the order yet but whose predecessors all are, sorted in the order in
   * which the search tries them.
   */
  readonly waiting: readonly number[];
  /** The index in `waiting` of the next node to try. */
  next: number;
}

/**
 * A depth-first search for a serial order of the operations or transactions in a graph.
 *
 * A node that cannot block any other, such as a read or a write whose value is never read, is added
 * to the order as soon as possible. The search branches only on the remaining writes. It remembers
 * the unfinished orders that failed, and after a failure it jumps back to the write that caused it.
 */
export class OrderSearch {
  private readonly problem: OrderProblem;
  private readonly budget: StepBudget;
  private readonly prefix: OrderPrefix;
  private readonly choices: Choice[] = [];
  /**
   * The unfinished orders that are known to be dead ends. The map key is an order's length, and
   * each order is encoded as a string by `keyOf`.
   */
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
   * Appends to the serial order every node that can be added without trying alternatives. Then
   * pushes a backtracking point for choosing among the nodes that could come next, unless this
   * unfinished order is already known to be a dead end.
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
   * Pops a backtracking point whose alternatives have all failed. If the failure was caused further
   * back in the order, also pops all backtracking points after that cause.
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
   * Returns a string that identifies the current search state, which consists of the set of nodes
   * in the order and the model's states. For brevity, the string lists the nodes that could come
   * next (`waiting`) instead of the nodes in the order, because the former determine the latter.
   */
  private keyOf(waiting: readonly number[]): string {
    const key = `${waiting.join(',')}\n${this.prefix.stateKey()}`;
    // The search stores this string in memory if the state turns out to be a dead end. Charge one
    // step per 64 characters, so that the step limit also limits memory use.
    this.budget.steps += key.length >>> 6;
    return key;
  }
}
