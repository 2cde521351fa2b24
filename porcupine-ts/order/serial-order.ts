import type { UnknownReason } from '../check-result.ts';
import type { StepBudget } from './budget.ts';
import { findCycle, type Link } from './cycles.ts';
import { Edge } from './graph.ts';
import { inferEdges } from './infer-edges.ts';
import { OrderSearch } from './order-search.ts';
import type { OrderProblem } from './problem.ts';
import { Reachability } from './reachability.ts';

/** The outcome of {@link findSerialOrder}. */
export type OrderOutcome =
  | { readonly verdict: 'ok'; readonly order: readonly number[] }
  /**
   * No serial order exists. `cycle` is a dependency cycle that proves this, or undefined if the
   * proof was an exhaustive search.
   */
  | { readonly verdict: 'illegal'; readonly cycle: readonly Link[] | undefined }
  | { readonly verdict: 'unknown'; readonly reason: UnknownReason };

/**
 * The solver first tries a short search, limited to this many steps per graph node, which solves
 * most easy problems. It infers additional edges only if that search finds no order.
 */
const QUICK_STEPS_PER_NODE = 4;
/**
 * The maximum number of rounds in which the solver infers more edges from the existing ones.
 * Stopping early is safe, because inferred edges only speed up the search.
 */
const MAX_ROUNDS = 24;

/**
 * Finds a serial order for an {@link OrderProblem}, or proves that there is none. It first tries a
 * short search. If that finds no order, it adds the edges that follow from the existing ones,
 * until they form a cycle or no new edge follows, and then searches again. The added edges stay in
 * the graph.
 *
 * @param maxSteps - a limit for the second search, in addition to the budget's limit
 */
export function findSerialOrder(
  problem: OrderProblem,
  budget: StepBudget,
  maxSteps: number = Infinity,
): OrderOutcome {
  const { graph } = problem;
  let found = new OrderSearch(problem, budget).run(QUICK_STEPS_PER_NODE * graph.nodeCount);
  if (typeof found === 'string' && !inferUntilStable(problem, budget)) {
    return { verdict: 'illegal', cycle: findCycle(graph) };
  }
  if (found === 'unknown') found = new OrderSearch(problem, budget).run(maxSteps);
  if (found === 'illegal') return { verdict: 'illegal', cycle: undefined };
  if (found === 'unknown') return { verdict: 'unknown', reason: budget.stopReason() ?? 'steps' };
  return { verdict: 'ok', order: found.filter((node) => !graph.isRelay(node)) };
}

/**
 * Repeatedly adds the edges that follow from the existing ones, until no new edge follows. Returns
 * false if the graph has a cycle.
 */
function inferUntilStable({ graph, versions }: OrderProblem, budget: StepBudget): boolean {
  for (let round = 0; ; round++) {
    const order = graph.topologicalOrder();
    if (order === undefined) return false;
    if (round === MAX_ROUNDS || budget.pollNow() !== undefined) return true;
    const reachability = Reachability.of(graph, versions, order);
    if (reachability === undefined) return true;
    const { edgeCount } = graph;
    inferEdges(graph, versions, reachability, Edge.writeWrite | Edge.readWrite);
    if (graph.edgeCount === edgeCount) return true;
  }
}
