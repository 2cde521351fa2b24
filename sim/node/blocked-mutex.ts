export interface LockCall {
  /** The time at which the task started to wait or, for the holder, got the lock, in µs. */
  readonly sinceUs: number;
  /** The caller's stack. Undefined unless the kernel's `recordsLockStacks` is set. */
  readonly stack: string | undefined;
}

/** The state of a mutex that tasks are waiting for. */
export interface BlockedMutex {
  readonly node: string;
  readonly holder: LockCall;
  /** The waiting tasks, starting with the one that has waited longest. */
  readonly waiters: readonly LockCall[];
}
