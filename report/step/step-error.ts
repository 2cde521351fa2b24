/** Thrown for an invalid stepper command. The message is printed and the session continues. */
export class StepError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'StepError';
  }
}
