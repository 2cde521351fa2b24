/** Warns that a violation may come from the recorder's clock, and not from the system. */
import type {
  HistoryLineMetadata,
  HistoryWarning,
  Operation,
} from '../../../porcupine-ts/index.ts';

type AnyOperation = Operation<unknown, unknown>;

const lineOf = ({ metadata }: AnyOperation): number => (metadata as HistoryLineMetadata).line;

/**
 * Returns a warning for the first line of a file on which a client's timestamps go back. This is no
 * error, because a file need not be in the order of its recording.
 */
export function clockNotes(history: readonly AnyOperation[]): HistoryWarning[] {
  const latest = new Map<string | number, AnyOperation>();
  for (const operation of history.toSorted((a, b) => lineOf(a) - lineOf(b))) {
    const { clientId, call } = operation;
    const before = latest.get(clientId);
    latest.set(clientId, operation);
    if (before === undefined || call >= before.call) continue;
    const message =
      `the timestamps of client ${JSON.stringify(clientId)} go back from ${before.call} on line ` +
      `${lineOf(before)} to ${call}. If its operations ran in the order of these lines, the ` +
      'clock stepped back, which can cause a violation. Record them with a monotonic clock';
    return [{ line: lineOf(operation), message }];
  }
  return [];
}
