/** Names the anomaly behind a failed check of transactions whose written values are not unique. */
import {
  type AnyModel,
  checkTransactions,
  describeLevel,
  type MicroOperation,
  rwRegisterModel,
  type TransactionOperation,
} from '../../../porcupine-ts/index.ts';
import type { HistoryLine } from '../define/history.ts';
import type { Check } from '../define/check.ts';
import { storyOf } from './levels.ts';
import { toOperation } from '../../../porcupine-ts/history/recorded.ts';
import { subjectOfOperations } from './subject.ts';
import { withoutValues } from '../define/verdict.ts';

/**
 * The maximum number of search steps for identifying an anomaly. The limit is low because shrinking
 * a failure repeats the search many times.
 */
const MAX_STEPS = 200_000;

/** How to read a workload's transactions as reads and writes of registers. */
export interface RegisterView {
  /** Formats the transactions in a failure report. */
  readonly model: AnyModel;
  /** The value of every key before its first write. */
  readonly initialValue: string | number | null;
  /**
   * Returns the reads and writes of each transaction. The result may omit any read, and any write
   * whose value none of the included reads returned. Such omissions can hide an anomaly, but cannot
   * create a false one.
   */
  stepsOf(lines: readonly HistoryLine[]): MicroOperation[][];
}

/**
 * Wraps a check of strict serializability, so that its violations start with the name of the
 * anomaly, such as write skew, and show the transactions involved. The verdict and the failure
 * signature stay the same. If no anomaly can be identified, the violation is returned unchanged.
 */
export function namingAnomalies<C>(check: Check<C>, view: RegisterView): Check<C> {
  return {
    ...check,
    judge(run, cluster) {
      const finding = check.judge(run, cluster);
      if (finding?.verdict !== 'violation') return finding;
      const lines = run.history.filter((line) => line.status !== 'failed');
      const steps = view.stepsOf(lines);
      const history = lines.map((line, index): TransactionOperation => {
        const value = steps[index]!;
        const output = line.completed === undefined ? undefined : { value };
        return { ...toOperation(line), input: { op: 'txn', value }, output };
      });
      const initialValueOf = (): RegisterView['initialValue'] => view.initialValue;
      const result = checkTransactions(rwRegisterModel, history, {
        initialValueOf,
        maxSteps: MAX_STEPS,
      });
      const anomaly = result.anomalies.find(({ kind }) => kind !== 'no serial order');
      if (anomaly === undefined) return finding;
      const cycle = anomaly.cycle.map(({ from, kind, reason }) => {
        return `  ${lines[from]!.client}, ${kind}: ${reason}`;
      });
      // `stepsOf` may have omitted reads, so an isolation level that seems to hold might not.
      // Report only the violated level, unless the history satisfies no level at all.
      const isComplete = result.level === 'none';
      const level = isComplete ? describeLevel(result) : `The history violates ${anomaly.level}.`;
      return {
        ...finding,
        message: `${anomaly.kind}, ${anomaly.reason}`,
        kind: finding.kind ?? withoutValues(finding.message),
        note: [level, ...(cycle.length === 0 ? [] : ['The dependency cycle is:', ...cycle])].join(
          '\n',
        ),
        subject: subjectOfOperations(lines, anomaly.operations),
        story: storyOf(view.model, lines, anomaly),
      };
    },
  };
}
