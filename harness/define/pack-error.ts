/** A pack that does not fit: whoever wrote it has to mend it. */
export class PackError extends Error {
  override readonly name = 'PackError';
  /** The entry, the field, and what is wrong with it. */
  readonly problem: string;

  constructor(file: string, problem: string) {
    super(`${file}: ${problem}`);
    this.problem = problem;
  }
}
