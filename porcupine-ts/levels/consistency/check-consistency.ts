import { checkOperations } from '../../check.ts';
import type { CheckResult } from '../../check-result.ts';
import { operationsOf, type AnyHistory } from '../../history/recorded.ts';
import { validateHistory } from '../../history/validate-history.ts';
import type { AnyModel, Model } from '../../model/model.ts';
import { findCycle } from '../../order/cycles.ts';
import type { DependencyGraph } from '../../order/graph.ts';
import { Reachability } from '../../order/reachability.ts';
import {
  assertLevel,
  budgetOf,
  type LevelLimits,
  type LevelResult,
  LevelVerdicts,
} from '../level-result.ts';
import {
  type ConsistencyLevel,
  consistencyLevels,
  cycleAnomaly,
  unwrittenValueAnomaly,
} from './anomalies.ts';
import { findCausalAnomaly, findConvergenceAnomaly, withWriteOrder } from './causal.ts';
import { interpretationOf, MODELS_WITH_LEVELS } from './effects.ts';
import { ReadsFrom } from './reads-from.ts';
import { checkSequential } from './sequential.ts';
import { readHistory } from '../../reading/read-history.ts';

/** Options of {@link checkConsistency}. */
export interface ConsistencyOptions extends LevelLimits {
  /**
   * The consistency level to check the history against. The check may skip levels that are
   * stronger than this one. Default: `linearizable`.
   */
  readonly level?: ConsistencyLevel | undefined;
  /**
   * The result of an earlier `checkOperations` call on the same history. If it is given,
   * `checkConsistency` reuses it instead of checking linearizability again.
   */
  readonly linearizability?: Pick<CheckResult<unknown, unknown>, 'verdict' | 'reason'> | undefined;
}

/** Returns true if {@link checkConsistency} supports the model. */
export function hasConsistencyLevels(model: AnyModel): boolean {
  return interpretationOf(model) !== undefined;
}

/**
 * Checks a history against a consistency level. If the level is violated, the result also names the
 * strongest level that still holds, and explains why the next stronger one does not.
 *
 * Checking causal and causal+ consistency takes polynomial time, but requires that each value is
 * written only once per key. If a read returned a value that was written twice, the verdict for
 * those two levels is `unknown`, unless other reads violate them or a stronger level holds.
 * Checking sequential consistency needs a search, which `maxSteps` limits.
 *
 * @param model - `registerModel`, `casRegisterModel`, `versionedKvModel` or `appendListModel`
 * @throws HistoryError if the history is malformed
 * @throws RangeError if the model or the level is not supported
 */
export function checkConsistency<S, I, O>(
  model: Model<S, I, O>,
  given: AnyHistory<I, O>,
  options: ConsistencyOptions = {},
): LevelResult<ConsistencyLevel> {
  const { level = 'linearizable' } = options;
  assertLevel(level, consistencyLevels);
  const interpretation = interpretationOf(model);
  if (interpretation === undefined) {
    throw new RangeError(
      `the model "${model.name}" has no consistency levels; ` +
        `they are defined for ${MODELS_WITH_LEVELS}`,
    );
  }
  const recorded = operationsOf(given, model.name);
  validateHistory(recorded);
  const { operations: history, unchecked } = readHistory(model, recorded, true);
  const budget = budgetOf(options, history.length);
  const verdicts = new LevelVerdicts(consistencyLevels);
  const checkLinearizable = (): void => {
    if (verdicts.isDecided('linearizable')) return;
    const { verdict, reason } =
      options.linearizability ??
      checkOperations(model, level === 'linearizable' ? recorded : history, {
        ...options,
        maxSteps: budget.stepsLeft,
      });
    if (verdict === 'ok') verdicts.confirm('linearizable');
    else if (verdict === 'illegal') verdicts.refute('linearizable');
    else if (level === 'linearizable') verdicts.leaveUnknown(level, reason);
  };
  if (level === 'linearizable') checkLinearizable();
  if (verdicts.isDecided('causal')) return verdicts.toResult(level, [], 0, unchecked);

  const readsFrom = new ReadsFrom(model, history, interpretation);
  const graph = checkCausalLevels(readsFrom, verdicts);
  // Checking linearizability and sequential consistency is expensive. Do it only if the caller
  // asked for linearizability, or if the requested level is still undecided. In the second case
  // these checks can help, because a history that satisfies a stronger level also satisfies the
  // requested one.
  const isNeeded = (): boolean => level === 'linearizable' || !verdicts.isDecided(level);
  if (isNeeded()) checkLinearizable();
  if (isNeeded() && !verdicts.isDecided('sequential')) {
    const outcome = checkSequential(readsFrom, graph, budget);
    if (outcome === 'ok') verdicts.confirm('sequential');
    else if (typeof outcome === 'string') verdicts.leaveUnknown('sequential', outcome);
    else verdicts.addAnomaly(outcome);
  }
  return verdicts.toResult(level, readsFrom.duplicates, budget.steps, unchecked);
}

/**
 * Checks causal and causal+ consistency, and records the outcome in `verdicts`. Returns the
 * dependency graph that it built, whose edges any sequentially consistent order must respect.
 */
function checkCausalLevels(
  readsFrom: ReadsFrom,
  verdicts: LevelVerdicts<ConsistencyLevel>,
): DependencyGraph {
  const { graph, unwrittenReads, isAmbiguous } = readsFrom;
  if (unwrittenReads.length > 0) {
    verdicts.addAnomaly(unwrittenValueAnomaly(readsFrom, unwrittenReads[0]!));
    return graph;
  }
  const order = graph.topologicalOrder();
  if (order === undefined) {
    const reason = 'a value was read before the operation that wrote it can have started';
    verdicts.addAnomaly(cycleAnomaly('causal', 'read before written', reason, findCycle(graph)!));
    return graph;
  }
  const reachability = Reachability.of(graph, readsFrom.versions, order);
  if (reachability === undefined) {
    for (const level of ['causal', 'causal+'] as const) verdicts.leaveUnknown(level, 'memory');
    return graph;
  }
  const extended = withWriteOrder(readsFrom, reachability);
  const checks = [
    ['causal', () => findCausalAnomaly(readsFrom, reachability)],
    ['causal+', () => findConvergenceAnomaly(extended)],
  ] as const;
  for (const [level, findAnomaly] of checks) {
    if (verdicts.isDecided(level)) continue;
    const anomaly = findAnomaly();
    if (anomaly !== undefined) verdicts.addAnomaly(anomaly);
    else if (isAmbiguous) verdicts.leaveUnknown(level, 'duplicates');
    else verdicts.confirm(level);
  }
  return extended;
}
