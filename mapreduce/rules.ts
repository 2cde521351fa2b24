import type { Attempt, Job, TaskKind } from './contract.ts';

export interface Running extends Attempt {
  readonly worker: string;
  /** When the attempt was assigned, in ms on the coordinator's clock. */
  readonly sinceMs: number;
}

/** A task: idle, in progress, or completed (§3.2). */
export interface Task {
  readonly kind: TaskKind;
  readonly number: number;
  readonly running: number;
  /** The attempt whose output is used, and its worker. Undefined until the task completes. */
  readonly completed: { readonly attempt: number; readonly worker: string } | undefined;
}

/** The progress of the map phase or the reduce phase. */
export interface Progress {
  readonly total: number;
  readonly completed: number;
  /** Number of tasks that are waiting to be assigned. */
  readonly idle: number;
}

/** The inputs for deciding whether an idle worker should run a backup attempt. */
export interface BackupQuestion {
  /** The running attempt that may be a straggler. */
  readonly running: Running;
  readonly nowMs: number;
  /** Median duration of completed tasks of this kind. Undefined if none has completed. */
  readonly usualMs: number | undefined;
  readonly job: Job;
}

/** The coordinator's protocol decisions, as pure functions. */
export interface CoordinatorRules {
  /** Returns true if reduce tasks may start. They need every map task's output (§3.1, step 5). */
  mayReduce(maps: Progress): boolean;
  /**
   * Returns true if an attempt has run for too long. Its worker may be dead or just slow (§3.3).
   */
  hasExpired(running: Running, nowMs: number, expiryMs: number): boolean;
  /**
   * Returns true if the output of an attempt that has just finished should be used. Only the first
   * attempt to finish a task is used (§3.3).
   */
  counts(task: Task, attempt: number): boolean;
  /**
   * Returns true if a task with one running attempt should get a backup attempt (§3.6). The
   * coordinator checks the running attempts oldest first, and stops at the first false result.
   */
  wantsBackup(question: BackupQuestion): boolean;
  /** Returns true if the job is done, which is when every reduce task is (§3.1, step 7). */
  isDone(maps: Progress, reduces: Progress): boolean;
}

/** A task gets a backup attempt once it has run this many times as long as the median task. */
const STRAGGLER_FACTOR = 1.5;

export const coordinatorRules: CoordinatorRules = {
  mayReduce: ({ total, completed }) => completed === total,
  hasExpired: ({ sinceMs }, nowMs, expiryMs) => nowMs - sinceMs >= expiryMs,
  counts: ({ completed }) => completed === undefined,
  wantsBackup({ running, nowMs, usualMs, job }) {
    if (!job.backups || usualMs === undefined) return false;
    return nowMs - running.sinceMs > STRAGGLER_FACTOR * usualMs;
  },
  isDone: (_maps, { total, completed }) => completed === total,
};
