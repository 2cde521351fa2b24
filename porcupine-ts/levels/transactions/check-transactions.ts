import { checkOperations } from '../../check.ts';
import { HistoryError } from '../../history/history-error.ts';
import { NEVER, type Timeline, timelineOfStamps } from '../../history/timeline.ts';
import { validateHistory } from '../../history/validate-history.ts';
import type { Element } from '../../models/sequence.ts';
import {
  listAppendModel,
  rwRegisterModel,
  type TransactionModel,
} from '../../models/transactions.ts';
import type { StepBudget } from '../../order/budget.ts';
import { addRealTimeEdges, addSessionEdges } from '../../order/client-edges.ts';
import { type DependencyGraph, Edge } from '../../order/graph.ts';
import { findSerialOrder, type OrderOutcome } from '../../order/serial-order.ts';
import {
  assertLevel,
  budgetOf,
  type LevelLimits,
  type LevelResult,
  LevelVerdicts,
} from '../level-result.ts';
import { findCycleAnomalies, findLostUpdate } from './cycle-anomalies.ts';
import { buildDependencyGraph, splitTransactions, unorderedVersions } from './dependency-graph.ts';
import {
  type IsolationLevel,
  isolationLevels,
  type TransactionOperation,
} from './isolation-level.ts';
import { TransactionHistory } from './key-accesses.ts';
import { inferVersions, type KeyVersions, withTotalOrder } from './version-order.ts';

/** Options of {@link checkTransactions}. */
export interface TransactionOptions extends LevelLimits {
  /** The level that the result's `verdict` refers to. Default: `strict-serializable`. */
  readonly level?: IsolationLevel | undefined;
  /**
   * The transactions that aborted. A read of a value that one of them wrote is reported as an
   * aborted read (G1a). In the result, `failed[i]` has the index `history.length + i`.
   */
  readonly failed?: readonly TransactionOperation[] | undefined;
  /** Returns the value of a register before its first write. Default: null. Lists start empty. */
  readonly initialValueOf?: ((key: Element) => Element | null) | undefined;
}

/**
 * If a value was written twice, the dependency graph may leave some isolation levels undecided. The
 * checker then falls back to a linearizability search, but only for histories with at most this
 * many transactions.
 */
const MAX_GENERAL_SEARCH = 10_000;

/**
 * The search for a commit order has far fewer orders to try if it assumes that every commit becomes
 * visible to all transactions within a fixed delay. It tries each of these delays in turn. A delay
 * is measured as a number of events (calls and returns).
 */
const DELAYS = [0, 32, 256, 2048];

/**
 * Checks a history of transactions against all isolation levels, and names its anomalies.
 *
 * A pending transaction counts as committed if another transaction read one of its writes. Each
 * value should be written only once per key. If a read returned a value that was written twice, a
 * level is `unknown` unless the other reads violate it or the history is strictly serializable.
 *
 * Lists reveal the order of their writes, so they are checked in about linear time. For registers,
 * the levels above read committed need a search for that order, which `maxSteps` limits.
 *
 * @param model - `listAppendModel` or `rwRegisterModel`
 * @throws HistoryError if the history is malformed
 * @throws RangeError if the model or the level is not supported
 */
export function checkTransactions(
  model: TransactionModel,
  history: readonly TransactionOperation[],
  options: TransactionOptions = {},
): LevelResult<IsolationLevel> {
  const { level = 'strict-serializable', failed = [], initialValueOf = () => null } = options;
  assertLevel(level, isolationLevels);
  if (model !== listAppendModel && model !== rwRegisterModel) {
    throw new RangeError(`model must be list-append or rw-register, not "${model.name}"`);
  }
  for (const [operation, { input, output }] of [...history, ...failed].entries()) {
    const problem = model.validate!(input, output);
    if (problem !== undefined) throw new HistoryError(problem, { operation });
  }
  const timeline = validateHistory(history);
  const budget = budgetOf(options, history.length);
  const transactions = new TransactionHistory(history, failed, model === listAppendModel);
  const keys = inferVersions(transactions, initialValueOf);
  const check = new IsolationCheck(transactions, keys, timeline, budget);
  const { verdicts } = check;
  check.searchForOrders();
  const isOpen = transactions.isAmbiguous && !verdicts.isDecided('strict-serializable');
  if (isOpen && history.length <= MAX_GENERAL_SEARCH) {
    const initial = [...transactions.keys.keys()].map((key) => [
      JSON.stringify(key),
      initialValueOf(key),
    ]);
    const init = transactions.isList ? model.init : () => Object.fromEntries(initial) as never;
    const limits = { ...options, maxSteps: Math.max(budget.stepsLeft, 0) };
    const { verdict, violation, steps } = checkOperations({ ...model, init }, history, limits);
    budget.steps += steps;
    if (verdict === 'ok') verdicts.confirm('strict-serializable');
    if (violation !== undefined) {
      const { reason, operations } = violation;
      const kind = 'no serial order';
      verdicts.addAnomaly({ kind, level: 'strict-serializable', reason, operations, cycle: [] });
    }
  }
  return verdicts.toResult(level, transactions.duplicates, budget.steps);
}

/**
 * Determines which isolation levels a history satisfies, given which transactions wrote and read
 * each version of each key.
 */
class IsolationCheck {
  readonly verdicts = new LevelVerdicts(isolationLevels);
  private readonly history: TransactionHistory;
  private readonly keys: readonly KeyVersions[];
  private readonly timeline: Timeline;
  private readonly budget: StepBudget;
  /**
   * The dependencies between transactions that hold regardless of how the writes whose order is
   * unknown are ordered.
   */
  private readonly graph: DependencyGraph;

  /**
   * Builds the dependency graph of the transactions, and records the anomalies that can be found
   * without searching for a commit order.
   */
  constructor(
    history: TransactionHistory,
    keys: readonly KeyVersions[],
    timeline: Timeline,
    budget: StepBudget,
  ) {
    this.history = history;
    this.keys = keys;
    this.timeline = timeline;
    this.budget = budget;
    const versions = keys.flatMap(({ ordered, unordered }) => [...ordered, ...unordered]);
    this.graph = buildDependencyGraph(history.count, versions, history.isList);
    const anomalies = [
      ...history.anomalies.values(),
      findLostUpdate(history, versions),
      ...findCycleAnomalies(history, versions, this.graph, timeline),
    ];
    for (const anomaly of anomalies) if (anomaly !== undefined) this.verdicts.addAnomaly(anomaly);
  }

  /**
   * For each isolation level that no anomaly has ruled out, searches for a commit order that
   * satisfies the level. Stops at the first level for which it finds one.
   */
  searchForOrders(): void {
    const { verdicts, history } = this;
    let refuted: IsolationLevel | undefined;
    let order: readonly number[] | undefined;
    for (const level of isolationLevels) {
      if (verdicts.isDecided(level)) continue;
      const outcome = order === undefined ? this.findOrder(level) : undefined;
      if (outcome?.verdict === 'illegal') refuted = level;
      else if (outcome?.verdict === 'unknown') verdicts.leaveUnknown(level, outcome.reason);
      else {
        order ??= outcome!.order;
        if (history.isAmbiguous) verdicts.leaveUnknown(level, 'duplicates');
        else verdicts.confirm(level);
      }
    }
    if (refuted !== undefined) this.addExample(refuted, order!);
  }

  /** Searches for a commit order that satisfies a level. */
  private findOrder(level: IsolationLevel): OrderOutcome {
    const { graph, timeline, history, budget } = this;
    if (level === 'read-committed') {
      const order = graph.topologicalOrder(Edge.writeWrite | Edge.writeRead, timeline.byReturn)!;
      return { verdict: 'ok', order };
    }
    const isSplit = level === 'snapshot-isolation';
    const versions = unorderedVersions(this.keys, isSplit);
    const priorityOf = (node: number): number => timeline.callAt[isSplit ? node >> 1 : node] ?? 0;
    const search = (share: number, constrain?: (copy: DependencyGraph) => void): OrderOutcome => {
      const copy = graph.clone();
      constrain?.(copy);
      const problem = { graph: isSplit ? splitTransactions(copy) : copy, versions, priorityOf };
      const outcome = findSerialOrder(problem, budget, share * budget.stepsLeft);
      if (outcome.verdict !== 'ok' || !isSplit) return outcome;
      const commits = outcome.order.filter((node) => node % 2 === 1);
      return { verdict: 'ok', order: commits.map((node) => node >> 1) };
    };
    if (level === 'strict-serializable')
      return search(1 / 3, (copy) => addRealTimeEdges(copy, timeline));
    // First search for a commit order that also respects each client's own order, or real-time
    // order with some delay. Most databases respect these extra constraints, and they make the
    // search much smaller. The isolation level may not require them, so if no such order is found,
    // a final search runs without them.
    const delays = DELAYS.filter(
      (delay) => delay < timeline.entries.length && (isSplit || delay > 0),
    );
    const hints = [
      ...delays.map(
        (delay) => (copy: DependencyGraph) =>
          addRealTimeEdges(copy, withLateReturns(timeline, delay)),
      ),
      (copy: DependencyGraph) => addSessionEdges(copy, history.all.slice(0, history.count)),
    ];
    for (const hint of history.isList && !isSplit ? [] : hints) {
      const outcome = search(1 / 6, hint);
      if (outcome.verdict === 'ok') return outcome;
    }
    return search(isSplit ? 1 : 1 / 2);
  }

  /**
   * Adds an example anomaly for an isolation level that an exhaustive search showed to be violated.
   * Such a search yields no dependency cycle to show to the user. However, every order of the
   * writes then has a forbidden cycle, so this method picks one plausible order and reports the
   * cycle in it.
   */
  private addExample(level: IsolationLevel, commitOrder: readonly number[]): void {
    const { history, timeline } = this;
    const rankOf = new Map(commitOrder.map((transaction, rank) => [transaction, rank]));
    const versions = this.keys.flatMap((key) => withTotalOrder(key, (each) => rankOf.get(each)!));
    const graph = buildDependencyGraph(history.count, versions, history.isList);
    const anomalies = findCycleAnomalies(history, versions, graph, timeline);
    const example = anomalies.find((anomaly) => anomaly.level === level) ?? anomalies[0]!;
    const reason =
      `${example.reason}. The reads do not reveal the order of all writes, so this cycle assumes ` +
      `one order; every other order also violates ${level}`;
    this.verdicts.addAnomaly({ ...example, level, reason });
  }
}

/**
 * Returns a copy of the timeline in which every transaction returns `delay` events later. An event
 * is a call or a return.
 */
function withLateReturns({ callAt, returnAt, returnedCount }: Timeline, delay: number): Timeline {
  const returns = Array.from(returnAt, (position) =>
    position === NEVER ? Infinity : position + delay,
  );
  return timelineOfStamps(Float64Array.from([...callAt, ...returns]), returnedCount);
}
