/** Runs the other graded tests of a lab or system between the seeds of a sweep. */
import type { GradedTest } from '../../tools/grade/grading.ts';
import { unwrittenPart } from '../../tools/grade/outcome.ts';
import { costOf, roundsOfTurns } from '../../tools/grade/test-order.ts';
import { seedsIn, type SeedRange } from '../../framework/harness/define/seed-range.ts';
import { isAsExpected } from '../../framework/harness/judge/result.ts';
import { isUsage } from '../../framework/harness/judge/usage-error.ts';
import {
  notWritten,
  type OtherRun,
  type OtherTests,
  type SweptSeed,
} from '../../framework/harness/sweep/other-tests.ts';
import type { TargetOptions } from '../options/target-options.ts';
import type { OtherTarget, RunOther, Runs } from '../runs.ts';

/** The tests that a sweep runs in addition to its scenario. */
export interface HuntPlan extends Omit<OtherTests, 'planned'> {
  readonly tests: readonly GradedTest[];
  /** The tests that are single measurements, and so run only once. */
  readonly measurements: readonly GradedTest[];
  /** True if every test needs unwritten code, so that not even the seeds run. */
  readonly isEmpty?: boolean;
}

/** The scenario whose seeds a sweep runs, and the tests between those seeds. */
export interface Hunted {
  readonly runs: Runs;
  readonly hunt?: HuntPlan | undefined;
}

/** A seed of a sweep's scenario, and the runs of other tests that follow it. */
export interface Round {
  readonly seed: string;
  readonly turns: readonly Pick<OtherRun, 'test' | 'seed'>[];
}

/**
 * Yields the rounds of the seeds in `range`. A round depends only on its position in `whole`, so
 * shards and resumed sweeps make the same runs as a single sweep.
 */
export function* roundsOf(
  scenario: string,
  plan: HuntPlan | undefined,
  range: SeedRange,
  whole: SeedRange,
): Generator<Round, void, void> {
  const { tests = [], measurements = [] } = plan ?? {};
  const rounds = roundsOfTurns(tests, costOf({ scenario }), (test) => measurements.includes(test));
  if (tests.length > 0) for (let seed = whole.first; seed < range.first; seed++) rounds.next();
  for (const seed of seedsIn(range)) {
    const turns = rounds.next().value.map(({ test, index }) => {
      return { test: test.name, seed: `${whole.prefix}${whole.first + index}` };
    });
    yield { seed, turns };
  }
}

/** Returns the scenario and the options with which a sweep runs one of its other tests. */
export function targetOfTest(
  { tests }: Pick<HuntPlan, 'tests'>,
  name: string,
  options: TargetOptions,
): OtherTarget {
  const { scenario, isOfficial, set, schedule, faults } = tests.find((one) => one.name === name)!;
  return { scenario: isOfficial ? name : scenario, options: { ...options, set, schedule, faults } };
}

interface RoundSettings {
  readonly hunt: HuntPlan | undefined;
  /** The number of rounds. */
  readonly count: number;
  readonly untilMs: number;
  /** Returns true for a test that needs no more runs. */
  readonly hasEnded: (test: string) => boolean;
}

/** Runs each round in one worker, and yields the results in order, or undefined if interrupted. */
export function runRounds(
  runs: Runs,
  rounds: Iterable<Round>,
  { hunt, hasEnded, ...extent }: RoundSettings,
): AsyncGenerator<SweptSeed | undefined, void, void> {
  const waiting = new Map<string, Round['turns']>();
  function* seeds(): Generator<string> {
    for (const { seed, turns } of rounds) {
      if (turns.length > 0) waiting.set(seed, turns);
      yield seed;
    }
  }
  return runs.results(seeds(), undefined, {
    ...extent,
    async followUp(result, run): Promise<SweptSeed> {
      const turns = waiting.get(result.seed);
      waiting.delete(result.seed);
      // Code that has just killed its worker would probably hang in every test of the round.
      if (turns === undefined || hunt === undefined || result.digest === '') return result;
      const otherRuns: OtherRun[] = [];
      for (const turn of turns) {
        if (hasEnded(turn.test)) continue;
        otherRuns.push(await runTurn(turn, targetOfTest(hunt, turn.test, runs.options), run));
      }
      return { ...result, otherRuns };
    },
  });
}

async function runTurn(
  turn: Round['turns'][number],
  target: OtherTarget,
  run: RunOther,
): Promise<OtherRun> {
  try {
    const result = await run(target, turn.seed);
    const done = { ...turn, events: result.events, scenario: result.scenario, repro: result.repro };
    const part = unwrittenPart(result);
    if (part !== undefined) return { ...done, skipped: notWritten(part) };
    return isAsExpected(result) ? done : { ...done, failure: result };
  } catch (error) {
    if (!isUsage(error)) throw error;
    return { ...turn, events: 0, skipped: cannotRun(error.message) };
  }
}

export function cannotRun(message: string): string {
  return `of an error (${message.split('\n')[0]!.replace(/:$/, '')})`;
}
