/** Thrown if a user's file cannot be loaded or lacks a required export. The exit code is 64. */
export class UserCodeError extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'UserCodeError';
  }
}
