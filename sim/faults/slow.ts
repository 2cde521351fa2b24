import { rangeProblem, rangeText, type FaultBase, type FaultKind } from './fault-kind.ts';
import { drawUs } from './message-rule.ts';
import { describeTarget, nodesOf, type NodeTarget } from './target.ts';

/**
 * Slows nodes down: after each event, a node is busy for a random time. That delays its next event,
 * but not the messages that the present one sends.
 */
export interface Slow extends FaultBase {
  readonly kind: 'slow';
  readonly node: NodeTarget;
  /** Minimum and maximum duration of a step, in integer ms. */
  readonly stepMs: readonly [number, number];
}

export const slow: FaultKind<Slow> = {
  problem: ({ stepMs }) => rangeProblem('stepMs', stepMs),
  describe: ({ node, stepMs }) =>
    `slow down ${describeTarget(node)} to ${rangeText(stepMs)} ms per step`,
  start(site, { id, node, stepMs }) {
    let hasRunCode = false;
    site.changesIf(id, () => hasRunCode);
    const lifts = nodesOf(node).map((name) => {
      const draws = site.streams.stream(`fault/${id}/${name}`);
      return site.machine(name).slowDown(() => {
        hasRunCode = true;
        return drawUs(draws, stepMs);
      });
    });
    return () => {
      for (const lift of lifts) lift();
    };
  },
};
