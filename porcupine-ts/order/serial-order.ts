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
  /** `cycle` is undefined if only an exhaustive search shows that there is no order. */
  | { readonly verdict: 'illegal'; readonly cycle: readonly Link[] | undefined }
  | { readonly verdict: 'unknown'; readonly reason: UnknownReason };

/**
 * Before it infers more edges, the solver tries a short search of at most this many steps per node.
 * That search decides most easy problems.
 */
const QUICK_STEPS_PER_NODE = 4;
/**
 * The maximum number of rounds in which the solver infers more edges from the existing ones.
 * Stopping early is safe, because inferred edges only speed up the search.
 */
const MAX_ROUNDS = 24;

/**
 * Solves an {@link OrderProblem}. If a short search fails, this infers further edges until they
 * form a cycle or no new one follows, and then searches again. The inferred edges stay in the
 * graph.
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

/** Adds inferred edges until no new one follows. Returns false if the graph has a cycle. */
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
