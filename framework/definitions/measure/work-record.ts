/** The record of a run's operations or tasks, from which all measurements and graphs derive. */
import type { HistoryLine } from '../define/history.ts';
import { operationName } from '../define/latency.ts';
import type { ClientPlan } from '../define/plan.ts';

/** An operation of a client, or a task of a job. Its times are in µs. */
export interface WorkItem {
  readonly client: string;
  /** The kind of operation, such as `get`. */
  readonly name: string;
  /** The time at which it should have started. Without a schedule, that is `startUs`. */
  readonly dueUs: number;
  /** Infinity if it never started. */
  readonly startUs: number;
  /** The time of its result, or at which its client gave up. Infinity if neither happened. */
  readonly endUs: number;
  readonly status: HistoryLine['status'];
  /** The result's error code, such as `ErrMaybe`. Undefined for `OK` or a result without one. */
  readonly error?: string | undefined;
  /** True if the client crashed during the call. `endUs` is then the time of its next call. */
  readonly isInterrupted?: boolean | undefined;
}

/** The work of a run, and the time in which it is measured. */
export interface WorkRecord {
  readonly unit: 'operation' | 'task';
  readonly items: readonly WorkItem[];
  /** The start of the measured time, in µs. */
  readonly fromUs: number;
  readonly untilUs: number;
  /** The planned operations per second. Undefined if operations have no due times. */
  readonly requestedRate?: number | undefined;
}

/**
 * Returns a test for the writes that a clerk has given up. Such a clerk returns `ErrMaybe` after
 * its `patienceMs`, even if no server is running.
 */
export function givenUpTest(clients: readonly ClientPlan[]): (line: HistoryLine) => boolean {
  const patienceMs = new Map(
    clients.map(({ id, settings }) => [id, Number(settings['patienceMs'] ?? Infinity)]),
  );
  return (line) => {
    const { completedUs = -Infinity, client, invokedUs } = line;
    const isOverdue = completedUs - invokedUs >= 1000 * (patienceMs.get(client) ?? Infinity);
    return isOverdue && errorOf(line) === 'ErrMaybe';
  };
}

/** Marks the writes that a clerk has given up as unanswered. */
export function withGivenUp(
  history: readonly HistoryLine[],
  clients: readonly ClientPlan[],
): readonly HistoryLine[] {
  if (!clients.some(({ settings }) => 'patienceMs' in settings)) return history;
  const hasGivenUp = givenUpTest(clients);
  return history.map((line) => {
    if (!hasGivenUp(line)) return line;
    const { completedUs, ...call } = line;
    return { ...call, status: 'pending', abandonedUs: completedUs! };
  });
}

function errorOf({ output }: HistoryLine): string | undefined {
  const { err } = (output ?? {}) as { readonly err?: unknown };
  return typeof err === 'string' && err !== 'OK' ? err : undefined;
}

/**
 * Returns the record of the operations that were due by `untilUs`, even if they never started.
 * @param warmUpUs the start of the measured time, unless all operations have ended by then
 */
export function recordOfOperations(
  history: readonly HistoryLine[],
  clients: readonly ClientPlan[],
  untilUs: number,
  warmUpUs: number = 0,
): WorkRecord {
  const lines = history.filter(({ invokedUs }) => invokedUs <= untilUs);
  const isPaced = lines.some(({ dueUs }) => dueUs !== undefined);
  const schedules = new Map(isPaced ? clients.map((one) => [one.id, scheduleOf(one)]) : []);
  const items = [...Map.groupBy(lines, ({ client }) => client)]
    .flatMap(([id, own]) => [
      ...own.map(itemOf),
      ...unstarted(schedules.get(id) ?? [], own, untilUs),
    ])
    .filter(({ dueUs }) => dueUs <= untilUs);
  const planned = [...schedules.values()].flat().filter(({ dueUs }) => dueUs <= untilUs).length;
  const requestedRate = isPaced ? (1e6 * planned) / untilUs : undefined;
  const fromUs = warmUpUs < untilUs && items.some(({ endUs }) => endUs > warmUpUs) ? warmUpUs : 0;
  return { unit: 'operation', items, fromUs, untilUs, requestedRate };
}

/** Returns the time of the first success, or Infinity if there is none. */
export function firstAnswerUs({ items }: WorkRecord): number {
  return items.reduce((us, one) => (one.status === 'ok' ? Math.min(us, one.endUs) : us), Infinity);
}

function itemOf(line: HistoryLine, index: number, ofClient: readonly HistoryLine[]): WorkItem {
  const { client, status, invokedUs: startUs, dueUs = startUs } = line;
  const next = ofClient[index + 1];
  // A client that has restarted no longer waits for the call that its crash interrupted.
  const restartUs = next?.incarnation === line.incarnation ? undefined : next?.invokedUs;
  const endUs = line.completedUs ?? line.abandonedUs ?? restartUs ?? Infinity;
  const [name, error] = [operationName(line.input), errorOf(line)];
  return { client, name, dueUs, startUs, endUs, status, error, isInterrupted: endUs === restartUs };
}

function scheduleOf({ id: client, intents }: ClientPlan): WorkItem[] {
  const [startUs, endUs] = [Infinity, Infinity];
  return intents
    .filter(({ atMs }) => typeof atMs === 'number')
    .map(({ op: name, atMs }) => {
      const dueUs = 1000 * Number(atMs);
      return { client, name, dueUs, startUs, endUs, status: 'pending' };
    });
}

/** Returns the planned operations that a client which is behind at `untilUs` has not started. */
function unstarted(
  schedule: readonly WorkItem[],
  lines: readonly HistoryLine[],
  untilUs: number,
): WorkItem[] {
  const last = lines.at(-1)!;
  const endUs = last.completedUs ?? last.abandonedUs ?? Infinity;
  // The time can end between two calls. A client that is idle for longer than it lags has stopped.
  if (untilUs - endUs > endUs - (last.dueUs ?? last.invokedUs)) return [];
  const duesMs = lines.flatMap(({ dueUs }) =>
    dueUs === undefined ? [] : Math.round(dueUs / 1000),
  );
  const lastMs = duesMs.at(-1) ?? 0;
  // At a high rate, several operations are due in the same ms.
  const started = duesMs.filter((ms) => ms === lastMs).length;
  return schedule.filter(({ dueUs }) => dueUs >= 1000 * lastMs).slice(started);
}

/**
 * Returns a client's items that end after the warm-up. If the client is behind its schedule then,
 * their due times are postponed by what is left of that lag, so that the first election does not
 * appear as latency. Any further lag counts, and so does all of it if the client is never served.
 */
export function afterWarmUp(ofClient: readonly WorkItem[], record: WorkRecord): WorkItem[] {
  const { fromUs } = record;
  const open = ofClient.filter(({ endUs }) => endUs >= fromUs);
  if (!open.some((item) => isCompleted(item, record))) return open;
  let lagUs = Math.max(0, fromUs - (open[0]?.dueUs ?? 0));
  return open.map((item) => {
    lagUs = Math.min(lagUs, Math.max(fromUs, item.startUs) - item.dueUs);
    return lagUs === 0 ? item : { ...item, dueUs: item.dueUs + lagUs };
  });
}

/** Returns true if an item has completed by the end of the measured time. */
export function isCompleted({ status, endUs }: WorkItem, { untilUs }: WorkRecord): boolean {
  return status === 'ok' && endUs <= untilUs;
}

/** Returns an item's latency in µs, or its wait so far if it is unfinished at the end. */
export function latencyUs({ dueUs, endUs }: WorkItem, { untilUs }: WorkRecord): number {
  return Math.min(endUs, untilUs) - dueUs;
}
