import { namesProblem, type FaultBase, type FaultKind } from './fault-kind.ts';

/**
 * Enables the {@link Env.buggify} points in node code, as in FoundationDB. Each point is active
 * with probability 1/4, and an active point fires on one call in four.
 */
export interface BuggifyFault extends FaultBase {
  readonly kind: 'buggify';
  /** Names of the points to enable. Default: all points. */
  readonly points?: readonly string[] | undefined;
}

export const buggify: FaultKind<BuggifyFault> = {
  problem: ({ points }) => namesProblem('points', points),
  describe: ({ points }) => `buggify ${points?.join(', ') ?? 'everything'}`,
  start(site, action) {
    site.changesIf(action.id, () => site.buggify.fired.has(action.id));
    return site.buggify.add(action, (name) => site.streams.stream(name));
  },
};
