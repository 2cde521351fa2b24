import type { Pack } from '../define/pack.ts';
import { withCurrentNames, type RunSpec } from './run-spec.ts';

/** Returns true if a pack has a scenario that the playground can run. */
export function isPlayable({ scenarios }: Pack): boolean {
  return scenarios.some(({ once }) => once !== true);
}

/**
 * Returns the run for free play with a solution that has not written some parts of a lab. Returns
 * undefined if the pack's usual run suits it.
 */
export function partialPlaygroundSpec(
  { labParts = [] }: Pack,
  unwritten: readonly string[],
): RunSpec | undefined {
  return labParts.find((_, i) => unwritten.includes(labParts[i + 1]?.name ?? ''))?.playground;
}

/** Returns the run that the playground opens for free play with a pack. */
export function playgroundSpec({ views = [], lessons = [], scenarios }: Pack): RunSpec {
  const [own] = views.flatMap((view) => (view.kind === 'cluster' ? (view.playground ?? []) : []));
  const playable = scenarios.filter(({ once }) => once !== true);
  const first =
    playable.find(({ isBaseline }) => isBaseline === true) ?? playable[0] ?? scenarios[0]!;
  return withCurrentNames(own ?? lessons[0]?.run ?? { scenario: first.name, seed: '1' });
}
