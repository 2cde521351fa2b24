/** The story of a line that ran twice with the same values, although its values rarely repeat. */
import { groupBy } from '../group-by.ts';
import { TESTER } from '../run/scenario-tester.ts';
import type { Draft } from './choose-steps.ts';
import type { Step } from './recording.ts';
import type { RunEvent, RunIndex } from './run-index.ts';

/** A line's values count as mostly unique if it has this many distinct ones, and this share. */
const DISTINCT_MIN = 3;
const SHARE_MIN = 0.5;

interface Execution {
  readonly event: RunEvent;
  readonly step: Step;
}

/**
 * Returns the first two events that passed the same values to a call, as in a lost update or a
 * repeated request. It needs no name for the data, so it serves if the check has given none.
 */
export function duplicatesStory(index: RunIndex): Draft | undefined {
  const calls = index.events
    .filter(({ node }) => node !== TESTER)
    .flatMap((event) => event.steps.map((step): Execution => ({ event, step })))
    .filter(({ step }) => index.siteOf(step).kind === 'call');
  const [best] = [...groupBy(calls, ({ step }) => step[0]).values()]
    .flatMap((all) => {
      const byValues = [...groupBy(all, ({ step }) => step.join('\n')).values()];
      const twice = byValues.find(([a, b]) => b !== undefined && a!.event !== b.event);
      const share = byValues.length / all.length;
      const isUnusual = byValues.length >= DISTINCT_MIN && share >= SHARE_MIN;
      return twice !== undefined && isUnusual ? [{ twice: twice.slice(0, 2), share }] : [];
    })
    .toSorted((a, b) => b.share - a.share);
  if (best === undefined) return undefined;
  return {
    kind: 'data',
    title: 'A call that was made twice with the same values',
    candidates: best.twice.map(({ event, step }) => ({
      event,
      bonus: (one) => (one === step ? 3 : 0),
    })),
  };
}
