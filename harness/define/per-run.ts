import type { Env } from '../../sim/index.ts';

/** The run that each node belongs to, as an opaque key. */
const runs = new WeakMap<Env, object>();

/** Records the run that a node belongs to. The tester calls it when it hands out layers. */
export function assignToRun(env: Env, run: object): void {
  runs.set(env, run);
}

const runEnds = new WeakMap<object, (() => void)[]>();

/**
 * Returns the list of functions to call when a node's run has been checked, to which the caller can
 * add its own. They are not called if the run throws, or if the node is not part of a scenario, so
 * use them only to recycle resources.
 */
export function runEndOf(env: Env): (() => void)[] {
  const run = runs.get(env) ?? env;
  if (!runEnds.has(run)) runEnds.set(run, []);
  return runEnds.get(run)!;
}

/** Calls the functions of {@link runEndOf}. Nothing may use the run's nodes afterwards. */
export function endRun(run: object): void {
  for (const callback of runEnds.get(run)?.splice(0) ?? []) callback();
}

/**
 * Returns a function that gives all nodes of a run the same value, and creates a new one for each
 * run. It models state that really is shared, such as the file system of processes on one machine.
 * A node that has not asked the tester for its layers gets a value of its own.
 */
export function perRun<T>(create: () => T): (env: Env) => T {
  const values = new WeakMap<object, T>();
  return (env) => {
    const run = runs.get(env) ?? env;
    if (!values.has(run)) values.set(run, create());
    return values.get(run)!;
  };
}
