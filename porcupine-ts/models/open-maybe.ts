import type { VersionedKvOperation } from '../exact/versioned-kv/operation.ts';
import { assertList } from '../history/history-error.ts';
import type { Advice } from '../model/model.ts';
import { inEveryReading } from '../reading/weak-guess.ts';

/**
 * Returns the history with every put that returned ErrMaybe turned into a pending operation.
 *
 * A clerk returns ErrMaybe as soon as *one* attempt is rejected, while earlier attempts may still
 * be in flight. The put can therefore take effect after the clerk has returned, and treating it as
 * completed would make a correct history illegal. Skip this step only if the network never delivers
 * late.
 */
export function openMaybe(history: readonly VersionedKvOperation[]): VersionedKvOperation[] {
  assertList(history);
  return inEveryReading(history, (reading) => reading.map(openedIfMaybe));
}

function openedIfMaybe(operation: VersionedKvOperation): VersionedKvOperation {
  if ((operation.output?.err ?? operation.output) !== 'ErrMaybe') return operation;
  const { output: _output, return: _return, ...pending } = operation;
  return pending;
}

/** Suggests {@link openMaybe} for an illegal partition in which a put returned ErrMaybe. */
export function adviseOpenMaybe(
  operations: readonly VersionedKvOperation[],
  closedMaybe: boolean,
): Advice | undefined {
  const history = operations.map(openedIfMaybe);
  if (closedMaybe || history.every((one, i) => one === operations[i])) return undefined;
  const assumption = 'This assumes that a put cannot take effect after it has returned ErrMaybe';
  return { history, text: `${assumption}. If it can, check openMaybe(history) instead` };
}
