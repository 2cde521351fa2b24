/** Checks a history file's operations. The `check` command and the check page share this code. */
import {
  allIsolationLevels,
  type AnyIsolationLevel,
  type AnyModel,
  checkConsistency,
  checkOperations,
  type CheckResult,
  checkTransactions,
  type CheckVerdict,
  type ConsistencyLevel,
  consistencyLevels,
  describeCall,
  effectOfFailed,
  hasConsistencyLevels,
  HistoryError,
  type HistoryLineMetadata,
  isPending,
  type LevelLimits,
  type LevelResult,
  listAppendModel,
  type MinimalHistory,
  minimise,
  type Operation,
  rwRegisterModel,
  type TransactionOperation,
  type TransactionOptions,
} from '../../../porcupine-ts/index.ts';
import type { Verdict } from '../define/verdict.ts';
import { withoutStaleShortcuts } from '../../../porcupine-ts/model/built-in.ts';
import { readHistory } from '../../../porcupine-ts/reading/read-history.ts';
import { INITIAL_CLIENT } from '../../../porcupine-ts/history/operation.ts';
import { withoutLevels } from '../../../porcupine-ts/levels/level-result.ts';
import { tiesOf } from '../../../porcupine-ts/history/client-ties.ts';

type History = readonly Operation<unknown, unknown>[];

/** A history to check, and how to check it. */
export interface HistoryRequest extends Pick<TransactionOptions, 'initialValueOf'> {
  readonly model: AnyModel;
  readonly history: History;
  /** The operations that are recorded as having had no effect. */
  readonly failed: History;
  /** True if the file names no clients, so that the order of each is unknown. Default: false. */
  readonly lacksClients?: boolean | undefined;
  /**
   * The size of the complete history, and a function that builds it. Set only if `history` omits
   * the keys that are already known to be linearizable.
   */
  readonly whole?:
    | (Readonly<Record<'operations' | 'partitions' | 'pending', number>> & { build(): History })
    | undefined;
  /** The consistency level to check (see {@link levelsOf}). Default: the model's strongest. */
  readonly level?: string | undefined;
  readonly algorithm: 'auto' | 'search';
  /** True if the model is too slow for the search for a minimal violation. Default: false. */
  readonly isCostly?: boolean | undefined;
  /**
   * Returns the search limits, such as the maximum number of steps. It is called again before each
   * search.
   */
  limits(): LevelLimits;
}

/** The result for the consistency or isolation levels of a history. */
export interface HistoryLevels extends LevelResult {
  /** The checked operations. The operation indexes in this result refer to this list. */
  readonly operations: History;
}

/** A history together with the result of checking it. */
export interface HistoryOutcome {
  readonly model: AnyModel;
  readonly history: History;
  /** The consistency or isolation level that the user asked for. `verdict` refers to this level. */
  readonly requested: string;
  readonly verdict: Verdict;
  /** The number of operations whose outcome is unknown. They are part of `result.operations`. */
  readonly pending: number;
  /** The number of operations that had no effect. They are not part of `result.operations`. */
  readonly failed: number;
  /** The result for linearizability, or for the requested level if the history has transactions. */
  readonly result: CheckResult<unknown, unknown>;
  /** The smallest set of results that contradict linearizability, if there is such a set. */
  readonly minimal: MinimalHistory<unknown, unknown> | undefined;
  /**
   * The results for all consistency or isolation levels. Undefined if the model has only one level,
   * or if only the requested level was checked.
   */
  readonly levels: HistoryLevels | undefined;
}

/**
 * The maximum number of operations for which all consistency levels are checked. A longer history
 * is checked only for the requested level.
 */
export const MAX_OPERATIONS_FOR_LEVELS = 200_000;

const VERDICTS = { ok: 'pass', illegal: 'violation', unknown: 'unknown' } as const;

/** Returns the levels that a model's histories can be checked for, starting with the strongest. */
export function levelsOf(model: AnyModel): readonly string[] {
  if (isTransactional(model)) return allIsolationLevels;
  return hasConsistencyLevels(model) ? consistencyLevels : ['linearizable'];
}

/** Returns true if the model's operations are transactions. */
export function isTransactional(model: AnyModel): boolean {
  return model === listAppendModel || model === rwRegisterModel;
}

/**
 * Checks the requested level, and determines the strongest level that holds.
 * @throws HistoryError with the line of an operation whose form has made the check fail
 */
export function checkHistory(request: HistoryRequest): HistoryOutcome {
  try {
    return outcomeOf(request);
  } catch (error) {
    // The lines of a history that a run has saved were not validated when they were read.
    const { model, history } = request;
    for (const operation of history) {
      const problem = model.validate?.(operation.input, operation.output);
      const isAtFault =
        error instanceof HistoryError ? history[error.operation ?? -1] === operation : true;
      if (problem !== undefined && isAtFault)
        throw new HistoryError(problem, { line: lineOf(operation) });
    }
    throw error;
  }
}

function outcomeOf(request: HistoryRequest): HistoryOutcome {
  const { model, history, whole, level: requested = levelsOf(model)[0]! } = request;
  const checked = isTransactional(model)
    ? checkIsolation(request, requested as AnyIsolationLevel)
    : checkLevels(request, requested as ConsistencyLevel);
  const needsClients = request.lacksClients === true && !holdsForAnyClients(request, checked);
  const { result, levels } = needsClients ? withoutClientOrder(checked, requested) : checked;
  const decided: CheckVerdict = levels?.verdicts[requested] ?? result.verdict;
  const { violation } = result;
  const isMinimised = !isTransactional(model) && request.isCostly !== true;
  const minimal = violation && isMinimised ? minimise(model, history, violation) : undefined;
  const { partitions } = whole ?? result;
  const explained = minimal === undefined ? result : withPossibleCause(request, result, minimal);
  // The keys that `history` omits have results, all of which were checked.
  const isVacuous =
    decided === 'ok' && whole === undefined && (levels ?? result).isVacuous === true;
  const recorded = history.filter(({ clientId }) => clientId !== INITIAL_CLIENT);
  return {
    model: withoutStaleShortcuts(model),
    history,
    requested,
    verdict: isVacuous ? 'vacuous' : VERDICTS[decided],
    pending: whole?.pending ?? readHistory(model, history).operations.filter(isPending).length,
    failed: request.failed.length,
    result: { ...explained, operations: whole?.operations ?? recorded.length, partitions },
    minimal,
    levels,
  };
}

type Results = Pick<HistoryOutcome, 'result' | 'levels'>;

const NO_CLIENTS = {
  message: 'the file names no clients, so each client\'s order is unknown. Add a field "client"',
};

/**
 * Returns true if the history meets its model's strongest level, and real time contains the order
 * of every client. That order is open if an operation is called at the time at which one returns.
 */
function holdsForAnyClients({ model }: HistoryRequest, { levels }: Results): boolean {
  if (levels?.verdicts[levelsOf(model)[0]!] !== 'ok') return false;
  const { operations } = levels;
  const returning = Map.groupBy(operations, (one) => one.return);
  return operations.every((one) => (returning.get(one.call) ?? []).every((other) => other === one));
}

/**
 * Withdraws the levels that held only because each line counted as a client. A violation of such
 * a level stands, because more order cannot repair it.
 */
function withoutClientOrder({ result, levels }: Results, requested: string): Results {
  const followsClients = (level: string): boolean =>
    level !== 'linearizable' &&
    (level.startsWith('strong-session-') || consistencyLevels.some((one) => one === level));
  const cause = { reason: 'ambiguous', ambiguity: NO_CLIENTS } as const;
  return { result, levels: levels && withoutLevels(levels, requested, followsClients, cause) };
}

function checkLevels(request: HistoryRequest, level: ConsistencyLevel): Results {
  const { model, history, whole, algorithm, limits } = request;
  const size = whole?.operations ?? history.length;
  // The verdict depends only on the requested consistency level. The other levels are checked just
  // for the report, so their searches get a low step limit.
  const smallBudget = (): LevelLimits => {
    const { maxSteps = Infinity, ...others } = limits();
    return { ...others, maxSteps: Math.min(maxSteps, 1_000_000 + 20 * size) };
  };
  const isStrongest = level === 'linearizable';
  const result = checkOperations(model, history, {
    closedMaybe: true,
    ...(isStrongest ? limits() : smallBudget()),
    algorithm,
  });
  const isSmall = size <= MAX_OPERATIONS_FOR_LEVELS;
  if (isStrongest && !(result.verdict === 'illegal' && isSmall && hasConsistencyLevels(model))) {
    return { result, levels: undefined };
  }
  const operations = whole?.build() ?? history;
  // With tied timestamps, even a linearizable history needs a search for the requested level.
  const isTied = result.verdict === 'ok' && tiesOf(operations).length > 0;
  let levels =
    isSmall && !isTied
      ? checkConsistency(model, operations, { ...smallBudget(), linearizability: result })
      : undefined;
  if (levels === undefined || (levels.verdicts[level] === 'unknown' && levels.steps > 0)) {
    const linearizability = result.verdict === 'unknown' ? undefined : result;
    levels = checkConsistency(model, operations, { ...limits(), level, linearizability });
  }
  return {
    result,
    levels: { ...levels, verdict: levels.verdicts[level] ?? 'unknown', operations },
  };
}

function checkIsolation(request: HistoryRequest, level: AnyIsolationLevel): Results {
  const { model, initialValueOf, limits } = request;
  const history = request.history as readonly TransactionOperation[];
  const failed = request.failed as readonly TransactionOperation[];
  const options = { ...limits(), level, failed, initialValueOf };
  const levels = checkTransactions(model as typeof listAppendModel, history, options);
  const { verdict, steps, anomalies, unchecked } = levels;
  const result = {
    verdict,
    steps,
    partitions: 1,
    operations: history.length,
    ...(unchecked && { unchecked }),
  };
  const all = { ...levels, operations: [...history, ...failed] };
  if (verdict !== 'illegal') return { result, levels: all };
  const { kind, reason, operations: involved } = anomalies[0]!;
  const operations = involved.filter((index) => index < history.length);
  const index = operations[0]!;
  const partition = { partition: undefined, partitionOperations: history.length };
  const violation = { ...partition, index, operation: history[index]!, operations, kind, reason };
  return { result: { ...result, violation }, levels: all };
}

/**
 * Adds to the reason for a violation that an operation that is recorded as failed would explain it,
 * if there is exactly one. The history cannot show whether that is the real cause.
 */
function withPossibleCause(
  { model, failed }: HistoryRequest,
  result: CheckResult<unknown, unknown>,
  minimal: MinimalHistory<unknown, unknown>,
): CheckResult<unknown, unknown> {
  const { violation } = result;
  const culprit = effectOfFailed(model, minimal, failed);
  if (violation === undefined || culprit === undefined) return result;
  const reason =
    `${violation.reason}. One possible cause is that an operation took effect although it is ` +
    `recorded as failed: client ${String(culprit.clientId)}: ${describeCall(model, culprit)} ` +
    `(line ${lineOf(culprit)})`;
  return { ...result, violation: { ...violation, kind: 'effect of a failed operation', reason } };
}

/** Returns the line of the file that an operation was read from. */
export function lineOf({ metadata }: Operation<unknown, unknown>): number {
  return (metadata as HistoryLineMetadata).line;
}
