import { UsageError } from '../../common/usage-error.ts';

/** A field of a state whose value is computed when it is read. */
export class LazyField {
  readonly read: (name: string) => unknown;

  constructor(read: (name: string) => unknown) {
    this.read = read;
  }
}

/** Thrown if code reads a field that the code under test does not expose. */
export class UnexposedError extends UsageError {
  readonly reason: string;

  constructor(what: string, reason: string) {
    super(`cannot read ${what}, because ${reason}`);
    this.reason = reason;
  }
}

/** A field that the code under test does not expose. */
export class MissingField extends LazyField {
  /** Says what is missing, and how to expose it. */
  readonly reason: string;

  constructor(reason: string) {
    super((name) => {
      throw new UnexposedError(`"${name}"`, reason);
    });
    this.reason = reason;
  }
}

/** Stands for the state of a server whose `view()` a run must not call. */
export const VIEW_IS_OFF: MissingField = new MissingField(
  'this run checks the servers only from outside, as with --set view=false',
);
