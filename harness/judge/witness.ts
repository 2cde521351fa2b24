import { ILLEGAL, type Model } from '../../porcupine-ts/index.ts';
import type { HistoryLine } from '../define/history.ts';
import type { Check } from './check.ts';
import type { Finding } from './verdict.ts';

/** What the servers say of an operation: which one it is, and where it stands in their order. */
export interface Witnessed {
  readonly client: string;
  /** The how-manieth of its client it is, from 0. */
  readonly number: number;
  /** A log position, a time stamp: lower ones come first, equal ones as they are given. */
  readonly at: number;
}

/**
 * The order that the servers themselves name explains every answer, and keeps to real time. Takes
 * time in proportion to the history, where a search for an order may take for ever.
 * @param orderOf what the servers have said by the end of the run
 */
export function witnessed<S, I, O, C>(
  model: Model<S, I, O>,
  orderOf: (cluster: C) => readonly Witnessed[],
): Check<C> {
  const text = ({ client, input, output }: HistoryLine): string =>
    `${client}: ${model.describeOperation?.(input as I, output as O) ?? JSON.stringify(input)}`;
  return {
    name: 'the order of the servers',
    description: 'carried out in the order that the servers name, all operations answer the same',
    judge({ history }, cluster) {
      const byClient = new Map<string, HistoryLine[]>();
      for (const line of history) {
        byClient.set(line.client, [...(byClient.get(line.client) ?? []), line]);
      }
      const seen = new Set<HistoryLine>();
      let state = model.init();
      /** Of those so far, the one that was called last. */
      let latest: HistoryLine | undefined;
      for (const { client, number } of orderOf(cluster).toSorted((a, b) => a.at - b.at)) {
        const line = byClient.get(client)?.[number];
        if (line === undefined) {
          const message = `the servers applied operation ${number} of ${client}, which it never sent`;
          return violation(message, `${client} never asked for its ${number}th`);
        }
        if (seen.has(line)) {
          const message = `the servers applied this operation twice: ${text(line)}`;
          return violation(message, `carried out twice: ${text(line)}`, line);
        }
        seen.add(line);
        if (latest !== undefined && (line.completed ?? Infinity) < latest.invoked) {
          const message =
            `[${text(line)}] returned before [${text(latest)}] was called, ` +
            'but the servers applied them in the opposite order';
          const kind = `${text(line)} ended before, but comes after ${text(latest)}`;
          return violation(message, kind, line);
        }
        if (latest === undefined || line.invoked > latest.invoked) latest = line;
        const output = line.status === 'ok' ? (line.output as O) : undefined;
        const next = model.step(state, line.input as I, output);
        if (next === ILLEGAL) {
          const before = JSON.stringify(state);
          const message = `${text(line)}, but in the servers' order the state was ${before}`;
          return violation(message, `${text(line)}, but by then there was ${before}`, line);
        }
        state = next;
      }
      const lost = history.find((line) => line.status === 'ok' && !seen.has(line));
      if (lost === undefined) return undefined;
      const message = `this operation returned, but the servers never applied it: ${text(lost)}`;
      return violation(message, `answered, but never carried out: ${text(lost)}`, lost);
    },
  };
}

/** @param kind determines the failure signature, which saved regressions contain; do not reword */
function violation(message: string, kind: string, line?: HistoryLine): Omit<Finding, 'check'> {
  return { verdict: 'violation', class: 'safety', message, kind, event: line?.event };
}
