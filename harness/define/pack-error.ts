/** Thrown if a pack's definition is invalid. */
export class PackError extends Error {
  override readonly name = 'PackError';
  /** The message without the file name: the entry, the field and what is wrong with it. */
  readonly problem: string;

  constructor(file: string, problem: string) {
    super(`${file}: ${problem}`);
    this.problem = problem;
  }
}
