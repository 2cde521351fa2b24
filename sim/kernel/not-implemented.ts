import { isA } from './thrown.ts';

/**
 * Thrown by each function of a lab's skeleton that the student has not written yet. It lets `grade`
 * distinguish a part that is not started from a part that is wrong.
 */
export class NotImplemented extends Error {
  override readonly name = 'NotImplemented';
  /** The lab part that first needs the function, such as `3B`. */
  readonly part: string;

  constructor(part: string) {
    super(`lab ${part} is not implemented yet`);
    this.part = part;
  }
}

/** Names the part of the stub that has thrown. The labs wrap the errors of a state machine. */
export function notImplementedSubject(thrown: unknown): { subject?: { unwrittenPart: string } } {
  const cause: unknown =
    isA(thrown, Error) && Object.getOwnPropertyDescriptor(thrown, 'cause')?.value;
  const stub = [thrown, cause].find((one) => isA(one, NotImplemented));
  return stub === undefined ? {} : { subject: { unwrittenPart: stub.part } };
}
