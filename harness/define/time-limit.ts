/** Default limit of virtual time per run, in ms. */
export const USUAL_LIMIT_MS = 600_000;

/**
 * Returns a run's limit of virtual time, in ms. The default limit is extended if the requested
 * phases would not fit into it. A limit that the scenario chose is never changed.
 */
export function timeLimit(maxSimMs: number, params: Readonly<Record<string, unknown>>): number {
  const phases = [params['warmUpMs'], params['chaosMs'], params['convergeMs']];
  const phasesMs = phases.filter((ms) => typeof ms === 'number').reduce((a, b) => a + b, 0);
  return maxSimMs === USUAL_LIMIT_MS && phasesMs >= maxSimMs ? phasesMs + maxSimMs : maxSimMs;
}
