/** The name, message and stack of a thrown value. */
export interface Thrown {
  readonly name: string;
  readonly message: string;
  readonly stack: string | undefined;
}

/**
 * Safely describes a value thrown by user code. The value may not be an Error, and even an Error
 * may have fields of the wrong type or getters that throw. This function never throws.
 */
export function describeThrown(value: unknown): Thrown {
  try {
    if (value instanceof Error) {
      const { name, message, stack } = value as {
        name: unknown;
        message: unknown;
        stack?: unknown;
      };
      return {
        name: String(name),
        message: String(message),
        stack: typeof stack === 'string' ? stack : undefined,
      };
    }
    return { name: '', message: String(value), stack: undefined };
  } catch {
    return { name: '', message: 'something that cannot be shown', stack: undefined };
  }
}

/** Separates the stack of a cause from that of the error that wraps it. */
export const WRAPPED_IN = '\nWrapped in ';

/** A chain of causes may be a cycle, so it is followed only this far. */
const CAUSES_MAX = 20;

/** Returns the stacks of an error and of its causes, innermost first. Never throws. */
export function stackFromCause(error: unknown): string | undefined {
  const stacks = new Set<string | undefined>();
  try {
    for (let at = error, i = 0; at instanceof Error && i < CAUSES_MAX; at = at.cause, i++)
      stacks.add(describeThrown(at).stack);
  } catch {
    // A getter that throws ends the chain.
  }
  return [...stacks].filter(Boolean).toReversed().join(WRAPPED_IN) || undefined;
}

/** Like `instanceof`, but returns false if the check throws, as it can for a proxy. */
export function isA<C>(value: unknown, type: abstract new (...args: never[]) => C): value is C {
  try {
    return value instanceof type;
  } catch {
    return false;
  }
}
