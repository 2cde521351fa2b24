/** One step of a transaction. It reads a key, and may add to the key's value. */
export interface Step {
  readonly key: string;
  /** The amount to add, which may be negative. If undefined, the step only reads. */
  readonly add?: number | undefined;
}

/** The maximum number of steps per transaction. */
export const MAX_STEPS = 16;

/**
 * Validates a transaction. Clients call this before they send anything to a server.
 * @throws RangeError if there are too few or too many steps, or if a step is malformed
 */
export function checkSteps(steps: readonly Step[]): void {
  if (steps.length === 0) throw new RangeError('a transaction needs at least one step');
  if (steps.length > MAX_STEPS) {
    throw new RangeError(`a transaction may have at most ${MAX_STEPS} steps, got ${steps.length}`);
  }
  for (const { key, add = 0, ...other } of steps) {
    const unknown = Object.keys(other)[0];
    if (unknown !== undefined) {
      throw new RangeError(`unknown operation "${unknown}"; the only operation is "add"`);
    }
    if (typeof key !== 'string' || key === '') {
      throw new RangeError(`a step's key must be a non-empty string, got ${JSON.stringify(key)}`);
    }
    if (!Number.isSafeInteger(add)) {
      throw new RangeError(`cannot add ${add} to "${key}"; the amount must be an integer`);
    }
  }
}

/**
 * Returns the index of the partition that stores a key. A key such as `k7` is placed by its number,
 * so that consecutive keys are in different partitions. Other keys are placed by a hash.
 */
export function partOf(key: string, parts: number): number {
  const number = Number(key.slice(1));
  const isNumbered = Number.isSafeInteger(number) && number >= 0;
  return (isNumbered ? number : sumOf(key)) % parts;
}

/** Returns the sum of a key's code points, which serves as a simple hash. */
export function sumOf(key: string): number {
  return Array.from(key, (letter) => letter.codePointAt(0)!).reduce((a, b) => a + b, 0);
}

/**
 * The priority of a transaction in wait-die and wound-wait. A retry keeps the age of the first
 * attempt, so every transaction eventually becomes the oldest and cannot starve.
 */
export interface Age {
  /** The time at which the first attempt started, in ms. */
  readonly start: number;
  /** The client's ID, which breaks ties between transactions that started at the same time. */
  readonly client: string;
}

/** Returns true if `a` has priority over `b`. */
export function isOlder(a: Age, b: Age): boolean {
  return a.start < b.start || (a.start === b.start && a.client < b.client);
}
