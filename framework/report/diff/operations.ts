import type { HistoryLine } from '../../definitions/define/history.ts';
import { toJson } from '../json.ts';

/** A client operation that differs between two runs. */
export interface OperationChange {
  readonly client: string;
  /** The 1-based position of the operation among the client's operations. */
  readonly number: number;
  /** Undefined if the client had no such operation in that run. */
  readonly a: HistoryLine | undefined;
  readonly b: HistoryLine | undefined;
}

/** The result of comparing each client's operations by position. */
export interface Operations {
  readonly same: number;
  /** The operation whose difference became visible first. */
  readonly first: OperationChange | undefined;
  readonly changed: number;
}

/** Compares the inputs and outputs of the client operations of two runs, ignoring their times. */
export function compareOperations(
  a: readonly HistoryLine[],
  b: readonly HistoryLine[],
): Operations {
  const byClient = (lines: readonly HistoryLine[]): ReadonlyMap<string, HistoryLine[]> =>
    Map.groupBy(lines, ({ client }) => client);
  const [byA, byB] = [byClient(a), byClient(b)];
  const changes: OperationChange[] = [];
  let same = 0;
  for (const client of new Set([...byA.keys(), ...byB.keys()])) {
    const [ofA, ofB] = [byA.get(client) ?? [], byB.get(client) ?? []];
    for (let i = 0; i < Math.max(ofA.length, ofB.length); i++) {
      const change = { client, number: i + 1, a: ofA[i], b: ofB[i] };
      if (formatOperation(change.a) === formatOperation(change.b)) same++;
      else changes.push(change);
    }
  }
  const [first] = changes.toSorted((one, other) => seenUs(one) - seenUs(other));
  return { same, first, changed: changes.length };
}

function formatOperation(line: HistoryLine | undefined): string {
  return line === undefined ? '' : toJson([line.input, line.status, line.output]);
}

/**
 * Returns when a difference became visible: at the call if the inputs differ, else at the return.
 */
function seenUs({ a, b }: OperationChange): number {
  const isOtherQuestion = toJson(a?.input) !== toJson(b?.input);
  const moment = (line: HistoryLine | undefined): number =>
    (isOtherQuestion ? line?.invokedUs : line?.completedUs) ?? Infinity;
  return Math.min(moment(a), moment(b));
}
