/** Scenario checks for the consistency levels below linearizability, and for isolation levels. */
import {
  type Anomaly,
  type AnyModel,
  checkConsistency,
  checkTransactions,
  type ConsistencyLevel,
  describeCall,
  describeLevel,
  hasConsistencyLevels,
  type AnyIsolationLevel,
  type LevelResult,
  type listAppendModel,
  type Model,
  type Operation,
  type TransactionOperation,
} from '../../../porcupine-ts/index.ts';
import type { HistoryLine } from '../define/history.ts';
import type { Check, FinishedRun } from '../define/check.ts';
import { linearizable, type LinearizableOptions, MAX_STEPS } from './linearizable.ts';
import { toOperation } from '../../../porcupine-ts/history/recorded.ts';
import { subjectOfOperations } from './subject.ts';
import { withoutValues, type Finding, type StoryLine } from '../define/verdict.ts';
import { doubtFinding, reportUnchecked, withOutputsOf } from './unchecked-results.ts';
import { readHistory } from '../../../porcupine-ts/reading/read-history.ts';

/** Maximum number of operations that a failure report shows. */
const MAX_STORY_LINES = 12;

/**
 * Returns a check that the run's history satisfies a consistency level. A failure names the broken
 * guarantee, the operations involved and the strongest level that still holds.
 *
 * The workload must write each value only once per key, or the verdict may be `unknown`. Each
 * incarnation of a client is one session.
 *
 * @param model - `registerModel`, `casRegisterModel`, `versionedKvModel` or `appendListModel`
 * @param options - the default name of the check is the level
 * @throws RangeError if the model has no consistency levels
 */
export function consistent<S, I, O>(
  model: Model<S, I, O>,
  level: ConsistencyLevel,
  options: LinearizableOptions<I, O> = {},
): Check {
  if (level === 'linearizable') return linearizable(model, options);
  // Reject an unsupported model or level when the scenario is defined, and not after its first run.
  checkConsistency(model, [], { level });
  const { maxSteps = MAX_STEPS, reading } = options;
  const operationsOf = (run: FinishedRun): Operation<I, O>[] => {
    const recorded = run.history.filter(({ status }) => status !== 'failed').map(toOperation<I, O>);
    return reading === undefined ? recorded : recorded.map(reading(run));
  };
  return {
    name: options.name ?? level,
    description: options.description ?? `the history is ${level} for the model "${model.name}"`,
    model: model.name,
    level,
    operations: operationsOf,
    judge(run) {
      const lines = run.history.filter((line) => line.status !== 'failed');
      const operations = operationsOf(run);
      const result = checkConsistency(model, operations, { level, maxSteps });
      reportUnchecked(run, lines, result);
      if (result.verdict !== 'illegal') return toFinding(model, lines, result);
      const checked = readHistory(model, operations, true).operations;
      return toFinding(model, withOutputsOf(checked, lines), result);
    },
  };
}

/**
 * Returns a check that the run's transactions satisfy an isolation level. Record each transaction
 * with the input `{op: 'txn', value: steps}` and the output `{value: steps}`, where a step is
 * `['r', key, value]`, `['w', key, value]` or `['append', key, value]`.
 *
 * @param model - `listAppendModel` or `rwRegisterModel`
 * @throws RangeError if the model is another one
 */
export function isolated(
  model: typeof listAppendModel,
  level: AnyIsolationLevel,
  options: Omit<LinearizableOptions<unknown, unknown>, 'reading'> = {},
): Check {
  checkTransactions(model, [], { level });
  const { maxSteps = MAX_STEPS } = options;
  return {
    name: options.name ?? level,
    description: options.description ?? `the transactions satisfy the isolation level ${level}`,
    model: model.name,
    level,
    judge(run) {
      const lines = run.history.filter((line) => line.status !== 'failed');
      const aborted = run.history.filter((line) => line.status === 'failed');
      const convert = (line: HistoryLine): TransactionOperation => toOperation(line);
      const failed = aborted.map(convert);
      const result = checkTransactions(model, lines.map(convert), { level, failed, maxSteps });
      reportUnchecked(run, lines, result);
      return toFinding(model, [...lines, ...aborted], result);
    },
  };
}

function toFinding(
  model: AnyModel,
  lines: readonly HistoryLine[],
  result: LevelResult,
): Omit<Finding, 'check'> | undefined {
  const { verdict, anomalies, duplicates, reason, steps } = result;
  if (verdict === 'ok') return undefined;
  if (verdict === 'unknown') {
    if (result.ambiguity !== undefined) return doubtFinding(lines, result);
    const repeated = duplicates[0]?.description ?? 'a version';
    const message =
      reason === 'duplicates'
        ? `the workload wrote ${repeated} twice; this check needs unique values`
        : `the search for an order gave up after ${steps} steps`;
    return { verdict, message, kind: withoutValues(`undecided: ${reason}`) };
  }
  const anomaly = anomalies[0]!;
  return {
    verdict: 'violation',
    class: 'safety',
    message: describeFailure(anomaly, hasConsistencyLevels(model)),
    note: describeLevel(result),
    kind: kindOf(anomaly),
    event: lines[anomaly.operations[0] ?? -1]?.event,
    subject: subjectOfOperations(lines, anomaly.operations),
    story: storyOf(model, lines, anomaly),
  };
}

/**
 * Formats an anomaly as a failure message.
 * @param isGuarantee - true if `kind` names a guarantee that was broken, such as monotonic reads.
 *   False if it names an anomaly that occurred, such as write skew
 */
function describeFailure({ kind, level, reason }: Anomaly, isGuarantee: boolean): string {
  return isGuarantee ? `not ${level} (${kind}): ${reason}` : `${kind}, ${reason}`;
}

/**
 * Returns the anomaly's kind with its digit spelled out, so that `G1c` becomes `G-one-c`. Failure
 * signatures omit numbers, and would otherwise not distinguish `G0` from `G2`.
 */
function kindOf({ kind }: Anomaly): string {
  return kind.replace(/\d/, (digit) => `-${['zero', 'one', 'two'][Number(digit)]}-`);
}

/** Returns the operations of an anomaly as the timeline of a failure report. */
export function storyOf(
  model: AnyModel,
  lines: readonly HistoryLine[],
  { operations }: Anomaly,
): StoryLine[] {
  return operations
    .slice(0, MAX_STORY_LINES)
    .map((index, place) => {
      const { client: who, input, output, invokedUs, completedUs } = lines[index]!;
      const text = describeCall(model, { input, output });
      return { timeUs: completedUs ?? invokedUs, who, text, isCulprit: place === 0 };
    })
    .sort((a, b) => a.timeUs - b.timeUs);
}
