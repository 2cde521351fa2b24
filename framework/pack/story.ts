/** Stories: the situations of a system's lessons, set up against a user's implementation. */
import type { Scenario } from '../definitions/define/scenario.ts';
import type { RunResult } from '../definitions/judge/result.ts';

/**
 * A lesson replays fixed moves, which fit only the reference implementation. A story's scenario
 * instead reacts to what the code under test does, so it may fail to reach its situation.
 */
export interface Story {
  readonly title: string;
  /** The section of the paper. */
  readonly source: string;
  /** The last part of the lab that a solution needs, such as `3B`. */
  readonly part: string;
  /** What the implementation must do in the situation. */
  readonly text: string;
  /**
   * The steps that lead to the situation, in order. The scenario passes each to `t.probe` once it
   * has observed that step. If a span has the step as its label, the page links to the span's end.
   */
  readonly stages: readonly string[];
  readonly scenario: Scenario;
}

export interface StoryOutcome {
  readonly kind: 'held' | 'failed' | 'not set up' | 'not written';
  /** The number of stages that the run reached. */
  readonly reached: number;
}

/** @param unwritten the parts of the lab that still have a stub. Their failures are expected */
export function storyOutcome(
  { stages, part }: Pick<Story, 'stages' | 'part'>,
  { verdict, probes }: Pick<RunResult, 'verdict' | 'probes'>,
  unwritten: readonly string[] = [],
): StoryOutcome {
  const missed = stages.findIndex((stage) => (probes[stage] ?? 0) === 0);
  const reached = missed < 0 ? stages.length : missed;
  if (verdict === 'violation' || verdict === 'crash')
    return { kind: unwritten.includes(part) ? 'not written' : 'failed', reached };
  return { kind: verdict === 'pass' && missed < 0 ? 'held' : 'not set up', reached };
}
