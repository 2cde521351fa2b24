/** Thrown for an invalid plan. The message names the offending entry and field. */
export class PlanError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'PlanError';
  }
}
