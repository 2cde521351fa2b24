import { ILLEGAL, type Model } from '../../../porcupine-ts/index.ts';
import { firstRequestNumber } from '../../../sim/index.ts';
import { type HistoryLine, sessionOf } from '../define/history.ts';
import type { Check, FinishedRun } from '../define/check.ts';
import { subjectOfOperations } from './subject.ts';
import type { Finding } from '../define/verdict.ts';
import { valueText } from '../../common/value-text.ts';
import { operationText } from './explain-violation.ts';
import { toOperation } from '../../../porcupine-ts/history/recorded.ts';
import { readHistory } from '../../../porcupine-ts/reading/read-history.ts';
import { doubtFinding, reportUnchecked, withOutputsOf } from './unchecked-results.ts';

/** The position of one client operation in the order in which the servers applied operations. */
export interface Witnessed {
  readonly client: string;
  /** The operation's number among its client's operations, counted from `firstRequestNumber`. */
  readonly number: number;
  /** A log position or timestamp. Lower values come first, and ties keep the given order. */
  readonly at: number;
}

/** Maps `<client> <number>` to each operation, where `number` is that of {@link Witnessed}. */
export function byRequest(history: readonly HistoryLine[]): Map<string, HistoryLine> {
  const counts = new Map<string, number>();
  return new Map(
    history.map((line) => {
      const { client, incarnation = 1 } = line;
      const index = counts.get(sessionOf(line)) ?? 0;
      counts.set(sessionOf(line), index + 1);
      return [`${client} ${firstRequestNumber({ incarnation }) + index}`, line];
    }),
  );
}

const NAME = 'the order that the servers report explains every result';

/**
 * Returns a check that the order reported by the servers is a valid linearization: it explains
 * every result and respects real time. This takes linear time, whereas a search for an order can
 * take exponential time.
 * @param orderOf returns the order that the servers reported by the end of the run, or undefined if
 *   they did not report it. The check is then skipped, and the result says so
 */
export function witnessed<S, I, O, C>(
  model: Model<S, I, O>,
  orderOf: (cluster: C) => readonly Witnessed[] | undefined,
): Check<C> {
  const text = (line: HistoryLine): string => `${line.client}: ${operationText(model, line)}`;
  const kindOf = ({ client, input, output }: HistoryLine): string =>
    `${client}: ${model.describeOperation?.(input as I, output as O) ?? JSON.stringify(input)}`;
  return {
    name: NAME,
    description: "applying the operations in the servers' order gives the results that clients saw",
    unchecked: (cluster) =>
      orderOf(cluster) === undefined ? `${NAME} (its events were not reported)` : undefined,
    judge(run, cluster) {
      const order = orderOf(cluster);
      if (order === undefined) return undefined;
      const [history, doubt] = readLines(model, run);
      const lines = byRequest(history);
      const seen = new Set<HistoryLine>();
      let state = model.init();
      /**
       * Of the operations that this loop has replayed so far, the one that its client called last.
       */
      let latest: HistoryLine | undefined;
      for (const { client, number } of order.toSorted((a, b) => a.at - b.at)) {
        const line = lines.get(`${client} ${number}`);
        if (line === undefined) {
          const message = `the servers applied operation ${number}, which ${client} never sent`;
          return violation(message, `${client} never asked for its ${number}th`);
        }
        if (seen.has(line)) {
          const message = `the servers applied this operation twice: ${text(line)}`;
          return violation(message, `carried out twice: ${kindOf(line)}`, line);
        }
        seen.add(line);
        if (latest !== undefined && (line.completed ?? Infinity) < latest.invoked) {
          const message =
            `[${text(line)}] returned before [${text(latest)}] was called, ` +
            'but the servers applied them in the opposite order';
          const kind = `${kindOf(line)} ended before, but comes after ${kindOf(latest)}`;
          return violation(message, kind, line);
        }
        if (latest === undefined || line.invoked > latest.invoked) latest = line;
        const output = line.status === 'ok' ? (line.output as O) : undefined;
        const next = model.step(state, line.input as I, output);
        if (next === ILLEGAL) {
          const before = JSON.stringify(state);
          const quoted = valueText(state);
          const message = `${text(line)}, but in the servers' order the state was ${quoted}`;
          return violation(message, `${kindOf(line)}, but by then there was ${before}`, line);
        }
        state = next;
      }
      const lost = history.find((line) => line.status === 'ok' && !seen.has(line));
      if (lost === undefined) return doubt;
      const message = `this operation returned, but the servers never applied it: ${text(lost)}`;
      return violation(message, `answered, but never carried out: ${kindOf(lost)}`, lost);
    },
  };
}

/** Returns the run's history with its results in the model's form, and any doubt about it. */
function readLines<S, I, O>(
  model: Model<S, I, O>,
  run: FinishedRun,
): [HistoryLine[], Omit<Finding, 'check'> | undefined] {
  const recorded = run.history.map((line) => {
    const operation = toOperation<I, O>(line);
    return line.status === 'failed' ? { ...operation, return: undefined } : operation;
  });
  const { operations, ...doubts } = readHistory(model, recorded);
  reportUnchecked(run, run.history, doubts);
  const { gap: ambiguity } = doubts;
  const gap = ambiguity && ({ verdict: 'unknown', reason: 'unreadable', ambiguity } as const);
  return [withOutputsOf(operations, run.history), gap && doubtFinding(run.history, gap)];
}

/** @param kind determines the failure signature, which saved regressions contain; do not reword */
function violation(message: string, kind: string, line?: HistoryLine): Omit<Finding, 'check'> {
  const subject = line && subjectOfOperations([line], [0]);
  return { verdict: 'violation', class: 'safety', message, kind, subject, event: line?.event };
}
