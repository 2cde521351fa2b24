/** Thrown for invalid command-line input. The exit code is 64. */
export class UsageError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'UsageError';
  }
}

/**
 * The errors that are caused by the user's input. They are matched by name, because an error from a
 * worker thread loses its class.
 */
const USAGE: ReadonlySet<string> = new Set([
  'UsageError',
  'FileError',
  'HistoryError',
  'PackError',
  'ParamsError',
  'PlanError',
  'UnknownNameError',
  'UserCodeError',
]);

export function isUsage(error: unknown): error is Error {
  return error instanceof Error && USAGE.has(error.name);
}
