/** Thrown if a user's file cannot be loaded or lacks a required export. The exit code is 64. */
export class UserCodeError extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'UserCodeError';
  }
}

/** Thrown if a solution does not compile or load, as opposed to one that Faultlab cannot run. */
export class CompileError extends UserCodeError {
  readonly compilerOutput: string;
  constructor(
    folder: string,
    compilerOutput: string,
    message: string = `${folder} does not compile:\n${compilerOutput}`,
  ) {
    super(message);
    this.compilerOutput = compilerOutput;
  }
}

/** Thrown if user code has changed a JavaScript builtin, such as `Array.prototype.push`. */
export class BuiltinError extends UserCodeError {
  readonly builtin: string;
  constructor(builtin: string, message: string) {
    super(message);
    this.builtin = builtin;
  }
}

/**
 * Returns true for a {@link BuiltinError}, even if it comes from a worker. That error
 * replaces the result of its run, so skipping the run could hide a failure.
 */
export function isBuiltinChange(error: unknown): boolean {
  return error instanceof Error && 'builtin' in error && error.builtin !== undefined;
}

/** Returns true for a {@link CompileError}, even if it comes from a worker. */
export function isCompileError(error: unknown): boolean {
  return error instanceof Error && 'compilerOutput' in error && error.compilerOutput !== undefined;
}
