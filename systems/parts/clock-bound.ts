const BOUND_HOLDS = "a clock's bound covers every source of its error";

/**
 * The fields of a system's `cluster` that declare that its protocol trusts `env.interval()`.
 * Progress depends on that too, because nodes wait until their clocks have passed a time that
 * another clock has chosen.
 */
export const trustsClockBound: {
  assumes(params: unknown, clocks: { readonly isDisturbed: boolean }): Record<string, boolean>;
  readonly protects: Readonly<Record<string, { readonly safety: true; readonly progress: true }>>;
} = {
  assumes: (_, { isDisturbed }) => ({ [BOUND_HOLDS]: !isDisturbed }),
  protects: { [BOUND_HOLDS]: { safety: true, progress: true } },
};
