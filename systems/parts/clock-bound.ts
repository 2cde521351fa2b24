/**
 * Returns the fields of a system's `cluster` that declare that its protocol trusts
 * `env.interval()`. Progress depends on that too, because nodes wait until their clocks have passed
 * a time that another clock has chosen.
 * @param setting the option that chooses the clocks' own error, such as `--clocks`
 */
export function trustsClockBound(setting: string): {
  assumes(params: unknown, clocks: { readonly isDisturbed: boolean }): Record<string, boolean>;
  readonly protects: Readonly<Record<string, { readonly safety: true; readonly progress: true }>>;
} {
  const assumption =
    "a clock's bound covers every source of its error (a clock fault comes on top of the clock's " +
    `own error, which ${setting} varies within the bound)`;
  return {
    assumes: (_, { isDisturbed }) => ({ [assumption]: !isDisturbed }),
    protects: { [assumption]: { safety: true, progress: true } },
  };
}
