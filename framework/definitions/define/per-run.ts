import type { Env } from '../../../sim/index.ts';

/** The run that each node belongs to, as an opaque key. */
const runs = new WeakMap<object, object>();

/**
 * Records the run that a node belongs to. Called by `Tester.layers` when the node asks for its
 * implementation.
 */
export function assignToRun(env: Env, run: object): void {
  runs.set(env, run);
}

const runEnds = new WeakMap<object, (() => void)[]>();

/**
 * Returns the list of cleanup callbacks of the node's run, to which the caller may add. The
 * callbacks are called after the run has been checked. They are not called if the run throws or if
 * the node is not part of a scenario, so use them only to recycle resources.
 */
export function runEndOf(env: Env): (() => void)[] {
  const run = runs.get(env) ?? env;
  if (!runEnds.has(run)) runEnds.set(run, []);
  return runEnds.get(run)!;
}

/**
 * Calls the run's cleanup callbacks (see {@link runEndOf}). The run's nodes must not be used
 * afterwards.
 */
export function endRun(run: object): void {
  for (const callback of runEnds.get(run)?.splice(0) ?? []) callback();
}

/**
 * Returns a getter for a value that all nodes of one run share. Each run gets a new value from
 * `create`. Use it to model state that really is shared, such as the file system of processes on
 * one machine. A node is linked to its run by `Tester.layers`, so a node that has not called that
 * method gets a private value. The getter also accepts the run's tester instead of an env.
 */
export function perRun<T>(create: () => T): (env: object) => T {
  const values = new WeakMap<object, T>();
  return (env) => {
    const run = runs.get(env) ?? env;
    if (!values.has(run)) values.set(run, create());
    return values.get(run)!;
  };
}

/** Says how a user's invariants read the messages of a run. */
export interface MessageFormat {
  /** Returns the fields of a message. Code that encodes its messages replaces this function. */
  decode(message: unknown): unknown;
}

export const messageFormatOf: (env: object) => MessageFormat = /* @__PURE__ */ perRun(() => ({
  decode: (message: unknown) => message,
}));
