const US: Readonly<Record<string, number>> = {
  us: 1,
  µs: 1,
  ms: 1000,
  s: 1_000_000,
  m: 60_000_000,
};

/**
 * Parses a duration such as `1.2s`, `50ms`, `300us` or `2m` to µs. Returns undefined without a
 * unit.
 */
export function parseSpan(text: string): number | undefined {
  const [, digits = '', unit = ''] = /^(\d+(?:\.\d+)?)(us|µs|ms|s|m)$/u.exec(text) ?? [];
  return digits === '' ? undefined : Math.round(Number(digits) * (US[unit] ?? 0));
}
