/** Virtual time after which a run is given up if its scenario names none, in ms. */
export const USUAL_LIMIT_MS = 600_000;

/**
 * The time limit of a run, in ms. The usual one does not end before the phases that somebody has
 * asked for; one that a scenario has chosen stands.
 */
export function timeLimit(maxSimMs: number, params: Readonly<Record<string, unknown>>): number {
  const phases = [params['warmUpMs'], params['chaosMs'], params['convergeMs']];
  const phasesMs = phases.filter((ms) => typeof ms === 'number').reduce((a, b) => a + b, 0);
  return maxSimMs === USUAL_LIMIT_MS && phasesMs >= maxSimMs ? phasesMs + maxSimMs : maxSimMs;
}
