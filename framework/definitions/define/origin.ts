/** The stack at which each scenario was defined, by the scenario's `plan` function. */
const origins = new WeakMap<object, Error>();

/** Records the caller's stack, so that a failing test can name the file of its scenario. */
export function recordOrigin(plan: object): void {
  origins.set(plan, new Error('defined here'));
}

/** Returns the stack at which a scenario was defined, or an empty string if it is unknown. */
export function originOf({ plan }: { readonly plan: object }): string {
  return origins.get(plan)?.stack ?? '';
}
