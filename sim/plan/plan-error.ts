/** Thrown for an invalid plan. The message names the offending entry and field. */
export class PlanError extends Error {
  /** The path of the offending field, such as `faults[2].node`, if it is known. */
  declare readonly field?: string | undefined;
  constructor(message: string, field?: string) {
    super(message);
    this.name = 'PlanError';
    // Not enumerable, so that a test can compare this error with one that has only the message.
    Object.defineProperty(this, 'field', { value: field });
  }
}
