/**
 * Marks the calls that one of Faultlab's checks makes to the `step` of a declared operation. A user
 * may write that function in any folder of a clone, so its file does not show whose code it is.
 */

/** Receives a new positive number when a call starts, and 0 when it ends. */
type StepListener = (call: number) => void;

const listeners: StepListener[] = [];
let calls = 0;

export function onUserStep(listener: StepListener): void {
  listeners.push(listener);
}

/** Runs a user's `step`. If it does not return in time, the run is a hang. */
export function runUserStep<T>(step: () => T): T {
  calls = (calls % 2 ** 30) + 1;
  for (const listener of listeners) listener(calls);
  try {
    return step();
  } finally {
    for (const listener of listeners) listener(0);
  }
}
