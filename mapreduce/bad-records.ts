import type { BadRecord, GaspArgs, TaskKind } from './contract.ts';

/** Number of attempts that must fail on a record before it is skipped: "more than one" (§4.6). */
const FAILURES_BEFORE_SKIP = 2;

/** Tracks the input records that made map or reduce throw, so that retries skip them (§4.6). */
export class BadRecords {
  /**
   * For each task and record, the ids of the task attempts that failed on that record. The ids are
   * stored in a set, so that a duplicate report does not count as a second failure.
   */
  private readonly failed = new Map<string, Map<BadRecord, Set<number>>>();

  report({ kind, task, attempt, records: reported }: GaspArgs): void {
    const name = `${kind} ${task}`;
    const records = this.failed.get(name) ?? new Map<BadRecord, Set<number>>();
    this.failed.set(name, records);
    for (const record of reported) {
      records.set(record, (records.get(record) ?? new Set<number>()).add(attempt));
    }
  }

  /** Returns the records that the next attempt at a task must skip. */
  of(kind: TaskKind, task: number): BadRecord[] {
    const records = this.failed.get(`${kind} ${task}`) ?? [];
    return [...records].flatMap(([record, { size }]) =>
      size >= FAILURES_BEFORE_SKIP ? [record] : [],
    );
  }

  get skipped(): number {
    const all = [...this.failed.values()].flatMap((records) => [...records.values()]);
    return all.filter(({ size }) => size >= FAILURES_BEFORE_SKIP).length;
  }
}
