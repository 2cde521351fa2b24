/** Thrown if a user's file cannot be loaded or lacks a required export. The exit code is 64. */
export class UserCodeError extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'UserCodeError';
  }
}

/** Thrown if a solution in Go does not compile, as opposed to one that Faultlab cannot run. */
export class CompileError extends UserCodeError {
  readonly compilerOutput: string;
  constructor(folder: string, compilerOutput: string) {
    super(`${folder} does not compile:\n${compilerOutput}`);
    this.compilerOutput = compilerOutput;
  }
}
