import { checkOperations } from '../../check.ts';
import type { HistoryLineMetadata } from '../../formats/history-line.ts';
import { HistoryError, assertList } from '../../history/history-error.ts';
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
import { findCycleAnomalies, findForbiddenCycle, findLostUpdate } from './cycle-anomalies.ts';
import {
  buildDependencyGraph,
  splitTransactions,
  unorderedVersions,
  withOrderEdges,
} from './dependency-graph.ts';
import { elleNameOf } from './elle-names.ts';
import {
  allIsolationLevels,
  type AnyIsolationLevel,
  definitionOf,
  implies,
  type IsolationLevel,
  isolationLevels,
  type TransactionOperation,
} from './isolation-level.ts';
import { TransactionHistory } from './key-accesses.ts';
import { checkReadUncommitted } from './read-uncommitted.ts';
import { inferVersions, type KeyVersions, type Version, withTotalOrder } from './version-order.ts';
import { readHistory } from '../../reading/read-history.ts';
import { underBothReadings } from '../both-readings.ts';
import { failureIn } from '../../reading/reported-failure.ts';
import { withSureOrder } from '../unsure-order.ts';
import { withWarnings } from '../../check-result.ts';
import { isPending } from '../../history/operation.ts';

/** The variants of `read-uncommitted` are examined together with that level itself. */
type BaseOf<Level> = Level extends `${string}read-uncommitted` ? 'read-uncommitted' : never;

/** Options of {@link checkTransactions}. */
export interface TransactionOptions<
  Level extends AnyIsolationLevel = IsolationLevel,
> extends LevelLimits {
  /** The level that the result's `verdict` refers to. Default: `strict-serializable`. */
  readonly level?: Level | undefined;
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
 * Checks a history of transactions against the four {@link isolationLevels} and the requested
 * level, and names its anomalies.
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
export function checkTransactions<Level extends AnyIsolationLevel = IsolationLevel>(
  model: TransactionModel,
  history: readonly TransactionOperation[],
  options: TransactionOptions<Level> = {},
): LevelResult<IsolationLevel | Level | BaseOf<Level>> {
  const check = (all: readonly TransactionOperation[]) => checkIsolation(model, all, options);
  const { level = 'strict-serializable' } = options;
  assertLevel(level, allIsolationLevels);
  const hasSessions = level.startsWith('strong-session-');
  assertList(history);
  return underBothReadings(model, history, { level, isLenient: false }, (reading) =>
    hasSessions ? withSureOrder(reading, level, check) : check(reading),
  );
}

function checkIsolation<Level extends AnyIsolationLevel>(
  model: TransactionModel,
  recorded: readonly TransactionOperation[],
  options: TransactionOptions<Level>,
): LevelResult<IsolationLevel | Level | BaseOf<Level>> {
  const { level = 'strict-serializable', failed = [], initialValueOf = () => null } = options;
  if (model !== listAppendModel && model !== rwRegisterModel) {
    throw new RangeError(`model must be list-append or rw-register, not "${model.name}"`);
  }
  for (const [operation, { input, output }] of [...recorded, ...failed].entries()) {
    // The reader decides what a result means that reports a failure.
    const problem = model.validate!(input, failureIn(output, {}) ? undefined : output);
    if (problem !== undefined) throw new HistoryError(problem, { operation });
  }
  const asRecorded = validateHistory(recorded);
  const { operations, unchecked, warnings } = readHistory(model, recorded);
  // Reading turns a transaction that reports a failure into a pending one.
  const history = recorded.map((one, i) => (isPending(operations[i]!) ? operations[i]! : one));
  const timeline = operations === recorded ? asRecorded : validateHistory(history);
  const budget = budgetOf(options, history.length);
  const transactions = new TransactionHistory(history, failed, model === listAppendModel);
  const keys = inferVersions(transactions, initialValueOf);
  const check = new IsolationCheck(transactions, keys, timeline, budget, level);
  const { verdicts } = check;
  check.findAnomalies(initialValueOf);
  check.searchForOrders();
  const isOpen =
    transactions.isAmbiguous && check.isTimed && !verdicts.isDecided('strict-serializable');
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
  const result = verdicts.toResult(level, transactions.duplicates, budget.steps, unchecked);
  const anomalies = result.anomalies.map((each) => ({
    ...each,
    elle: each.elle ?? elleNameOf(each.kind),
  }));
  return withWarnings({ ...result, anomalies }, warnings) as LevelResult<
    IsolationLevel | Level | BaseOf<Level>
  >;
}

/**
 * Determines which isolation levels a history satisfies, given which transactions wrote and read
 * each version of each key.
 */
class IsolationCheck {
  readonly verdicts: LevelVerdicts<AnyIsolationLevel>;
  /** False if the history does not say when its transactions were called. */
  readonly isTimed: boolean;
  private readonly requested: AnyIsolationLevel;
  private readonly versions: readonly Version[];
  private readonly history: TransactionHistory;
  private readonly keys: readonly KeyVersions[];
  private readonly timeline: Timeline;
  private readonly budget: StepBudget;
  /**
   * The dependencies between transactions that hold regardless of how the writes whose order is
   * unknown are ordered.
   */
  private readonly graph: DependencyGraph;

  constructor(
    history: TransactionHistory,
    keys: readonly KeyVersions[],
    timeline: Timeline,
    budget: StepBudget,
    requested: AnyIsolationLevel,
  ) {
    this.history = history;
    this.keys = keys;
    this.timeline = timeline;
    this.budget = budget;
    this.requested = requested;
    this.isTimed = !history.all.some(
      ({ metadata }) => (metadata as HistoryLineMetadata | undefined)?.isUntimed === true,
    );
    const examined = new Set([...isolationLevels, requested, definitionOf(requested)[0]]);
    const levels = allIsolationLevels.filter((level) => examined.has(level));
    this.verdicts = new LevelVerdicts(levels, implies);
    this.versions = keys.flatMap(({ ordered, unordered }) => [...ordered, ...unordered]);
    this.graph = buildDependencyGraph(history.count, this.versions, history.isList);
  }

  /** Records the anomalies that can be found without searching for a commit order. */
  findAnomalies(initialValueOf: (key: Element) => Element | null): void {
    const { history, versions, graph, timeline, verdicts, requested } = this;
    const [base, order] = definitionOf(requested);
    const level = this.canDecide(requested) ? requested : base;
    const anomalies = [
      ...history.anomalies.values(),
      findLostUpdate(history, versions),
      ...findCycleAnomalies(history, versions, graph, this.isTimed ? timeline : undefined),
    ].filter((anomaly) => anomaly !== undefined);
    // Only one anomaly of each kind is kept, so those of the requested level are added first.
    if (base === 'read-uncommitted') {
      const found = checkReadUncommitted(history, timeline, level, initialValueOf);
      for (const anomaly of found.anomalies) verdicts.addAnomaly(anomaly);
      for (const each of [base, level]) {
        if (found.isAmbiguous) verdicts.leaveUnknown(each, 'duplicates');
        else if (!verdicts.isDecided(each)) verdicts.confirm(each);
      }
    } else if (order !== undefined && !anomalies.some((each) => implies(level, each.level))) {
      const cycle = findForbiddenCycle(history, versions, graph, timeline, level);
      if (cycle !== undefined) verdicts.addAnomaly(cycle);
    }
    for (const anomaly of anomalies) verdicts.addAnomaly(anomaly);
  }

  /**
   * For each isolation level that no anomaly has ruled out, searches for a commit order that
   * satisfies the level. Stops at the first of the four main levels for which it finds one.
   */
  searchForOrders(): void {
    const { verdicts, requested } = this;
    let refuted: IsolationLevel | undefined;
    let order: readonly number[] | undefined;
    for (const level of isolationLevels) {
      if (verdicts.isDecided(level)) continue;
      const outcome = this.decide(level, order);
      if (outcome?.verdict === 'illegal') refuted = level;
      else if (outcome?.verdict === 'ok') ({ order } = outcome);
    }
    if (refuted !== undefined) this.addExample(refuted, order!);
    const isExamined = isolationLevels.some((level) => level === requested);
    if (isExamined || verdicts.isDecided(requested)) return;
    if (definitionOf(requested)[0] === 'read-uncommitted') {
      verdicts.leaveUnknown(requested, 'untimed');
    } else if (this.decide(requested)?.verdict === 'illegal') this.addExample(requested, order!);
  }

  private canDecide(level: AnyIsolationLevel): boolean {
    return this.isTimed || definitionOf(level)[1] !== 'realtime';
  }

  /**
   * Searches for a commit order, and records the verdict unless it is `illegal`.
   * @param known - a commit order that is already known to satisfy the level
   */
  private decide(level: AnyIsolationLevel, known?: readonly number[]): OrderOutcome | undefined {
    const { verdicts } = this;
    if (!this.canDecide(level)) {
      verdicts.leaveUnknown(level, 'untimed');
      return undefined;
    }
    const outcome: OrderOutcome =
      known === undefined ? this.findOrder(level) : { verdict: 'ok', order: known };
    if (outcome.verdict === 'unknown') verdicts.leaveUnknown(level, outcome.reason);
    if (outcome.verdict !== 'ok') return outcome;
    if (this.history.isAmbiguous) verdicts.leaveUnknown(level, 'duplicates');
    else verdicts.confirm(level);
    return outcome;
  }

  /** Searches for a commit order that satisfies a level. */
  private findOrder(level: AnyIsolationLevel): OrderOutcome {
    const { graph, timeline, history, budget } = this;
    const [base, required] = definitionOf(level);
    if (base === 'read-committed') {
      // `findAnomalies` has already looked for every cycle that this level forbids.
      const order = graph.topologicalOrder(Edge.writeWrite | Edge.writeRead, timeline.byReturn)!;
      return { verdict: 'ok', order };
    }
    const isSplit = base === 'snapshot-isolation';
    const versions = unorderedVersions(this.keys, isSplit);
    const priorityOf = (node: number): number => timeline.callAt[isSplit ? node >> 1 : node] ?? 0;
    const search = (share: number, constrain?: (copy: DependencyGraph) => void): OrderOutcome => {
      const copy = withOrderEdges(graph, required, history, timeline);
      constrain?.(copy);
      const problem = { graph: isSplit ? splitTransactions(copy) : copy, versions, priorityOf };
      const outcome = findSerialOrder(problem, budget, share * budget.stepsLeft);
      if (outcome.verdict !== 'ok' || !isSplit) return outcome;
      const commits = outcome.order.filter((node) => node % 2 === 1);
      return { verdict: 'ok', order: commits.map((node) => node >> 1) };
    };
    if (required === 'realtime') return search(1 / 3);
    // First search for a commit order that also respects each client's own order, or real-time
    // order with some delay. Most databases respect these extra constraints, and they make the
    // search much smaller. The isolation level may not require them, so if no such order is found,
    // a final search runs without them.
    const delays = DELAYS.filter(
      (delay) =>
        delay < timeline.entries.length && (isSplit || delay > 0 || required === 'session'),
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
  private addExample(level: AnyIsolationLevel, commitOrder: readonly number[]): void {
    const { history, timeline } = this;
    const rankOf = new Map(commitOrder.map((transaction, rank) => [transaction, rank]));
    const versions = this.keys.flatMap((key) => withTotalOrder(key, (each) => rankOf.get(each)!));
    const graph = buildDependencyGraph(history.count, versions, history.isList);
    const anomalies = findCycleAnomalies(
      history,
      versions,
      graph,
      this.isTimed ? timeline : undefined,
    );
    const example =
      anomalies.find((anomaly) => anomaly.level === level) ??
      findForbiddenCycle(history, versions, graph, timeline, level)!;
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
