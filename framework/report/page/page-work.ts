import {
  latencyUs,
  recordOfOperations,
  withGivenUp,
  type WorkItem,
  type WorkRecord,
} from '../../harness/measure/work-record.ts';
import type { JobReport } from '../../harness/run/job.ts';

/** The operations or tasks of a whole run in the order in which they ended, for its graphs. */
export interface PageWork {
  readonly unit: WorkRecord['unit'];
  readonly endUs: readonly number[];
  /** `OK`, an error code such as `ErrMaybe`, `failed` or `given up`. */
  readonly outcomes: readonly string[];
  /** The time until which the start-up and its backlog have lasted. Default: 0. */
  readonly startUpUs?: number | undefined;
  /** Null for a call that did not succeed, or has waited for an experiment's start-up. */
  readonly callUs: readonly (number | null)[];
  /** Null for the backlog of the start-up. Undefined if operations have no due times. */
  readonly latencyUs?: readonly (number | null)[] | undefined;
}

export function pageWork({ history, picture, plan }: JobReport): PageWork {
  const lines = withGivenUp(history, plan?.clients ?? []);
  const record = picture?.tasks ?? recordOfOperations(lines, [], Infinity, picture?.hasStartUp);
  const ended = record.items
    .filter(({ endUs }) => endUs < Infinity)
    .toSorted((a, b) => a.endUs - b.endUs);
  const measured = (one: WorkItem): number | null =>
    one.dueUs < record.fromUs ? null : latencyUs(one, record);
  const fromUs = record.requestedRate === undefined ? 0 : record.fromUs;
  return {
    startUpUs: ended.findLast(({ dueUs }) => dueUs < fromUs)?.endUs,
    unit: record.unit,
    endUs: ended.map(({ endUs }) => endUs),
    outcomes: ended.map(
      ({ status, error = 'OK' }) => ({ ok: error, failed: 'failed', pending: 'given up' })[status],
    ),
    callUs: ended.map(({ status, startUs, endUs }) =>
      status === 'ok' && startUs >= fromUs ? endUs - startUs : null,
    ),
    latencyUs: record.requestedRate === undefined ? undefined : ended.map(measured),
  };
}
