import { isAsExpected } from '../../../framework/definitions/judge/result.ts';
import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import { hasOwnSettings } from '../../../framework/definitions/define/world-choices.ts';
import { parseSeeds, seedsIn } from '../../../framework/definitions/define/seed-range.ts';
import type { SweepSummary } from '../../../framework/harness/sweep/summary.ts';
import { SweepTally } from '../../../framework/harness/sweep/tally.ts';
import { counted } from '../../../framework/report/text/run.ts';
import { causedBy } from './node-assertion.ts';
import { failureText, sweepText } from './node-failure-text.ts';
import { runUnchecked } from './run-scenario.ts';
import type { RunScenarioOptions } from './scenario-run.ts';
import { partsOf, withProjectCode } from '../code/node-code-under-test.ts';
import { checkCall } from './node-check-call.ts';
import { awaitedInTest, type TestCall } from '../test-runner/node-test-runner.ts';
import { warnOfGaps, warnOnce } from '../test-runner/node-warning.ts';

/** Options of {@link overSeeds}. */
export interface OverSeedsOptions extends Omit<RunScenarioOptions, 'trace'> {
  /** A count (`50` means 1 to 50), a range such as `'7..20'` or `'prefix/1..20'`, or a list. */
  readonly seeds: number | string | readonly (string | number)[];
  /**
   * The minimum for each activity counter, which the counter's median over all seeds must reach. By
   * default the scenario's own minimums apply, but only with at least 20 seeds and the default
   * settings.
   */
  readonly atLeast?: Readonly<Record<string, number>> | undefined;
}

/**
 * Runs a scenario over many seeds as one test. It throws at the first seed that does not end as the
 * scenario expects. It also throws if the sweep is vacuous, because a probe was never reached or a
 * median is below its minimum.
 *
 * It does not search for faults. To add faults, shrink a failure and save it, use
 * `testProperty` instead.
 * @returns the summary of the sweep, for further assertions
 * @throws SeedsFailed
 */
export async function overSeeds(
  scenario: Scenario,
  options: OverSeedsOptions,
): Promise<SweepSummary> {
  checkCall('overSeeds', [scenario], options);
  if (options.seeds === undefined) throw new TypeError('overSeeds: "seeds" is missing');
  const summary = await awaitedInTest('overSeeds', options, async (inCall) =>
    sweep(scenario, await withProjectCode(scenario, inCall)),
  );
  warnOfGaps(summary);
  if (options.faults !== undefined || scenario.once === true) return summary;
  if (summary.isFaultless === true) {
    warnOnce(
      `${scenario.name}: no fault was injected in any seed, because overSeeds does not search. ` +
        'Use testProperty to add faults, or pass faults: [] to confirm.',
    );
  } else if (scenario.autoFaults) {
    warnOnce(
      `${scenario.name}: overSeeds does not search, so it has tried only the scenario's own ` +
        'faults. Use testProperty to add those of autoFaults.',
    );
  }
  return summary;
}

async function sweep(
  scenario: Scenario,
  { seeds, atLeast, ...options }: OverSeedsOptions & { readonly call: TestCall },
): Promise<SweepSummary> {
  const isOwn = hasOwnSettings(options, partsOf(options)[0]);
  const tally = new SweepTally({
    scenario: scenario.name,
    probes: scenario.probes,
    atLeast: atLeast ?? ((isOwn && scenario.atLeast) || {}),
    isExact: atLeast !== undefined,
  });
  for (const seed of listOf(seeds)) {
    const run = await runUnchecked(scenario, seed, options);
    if (!isAsExpected(run.result)) {
      options.call.isReporting = true;
      const before = counted(tally.summary(true).seeds, 'seed');
      // Only a failure needs the many modules of a timeline.
      const { timelineOf, tracedRunOf } = await import('./node-timeline.ts');
      const text = failureText(run, {
        timeline: timelineOf(await tracedRunOf(scenario, run, options)),
      });
      throw new SeedsFailed(`${text}\n   ${before} passed before this failure`, causedBy([run]));
    }
    tally.add(run.result);
    // One run is enough, because the result of a `once` scenario does not depend on the seed.
    if (scenario.once === true) break;
  }
  const summary = tally.summary(false);
  if (summary.verdict === 'pass') return summary;
  throw new SeedsFailed(sweepText(summary));
}

/** Thrown if a seed fails, or if a sweep missed a probe or had too little activity. */
export class SeedsFailed extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'SeedsFailed';
  }
}

function listOf(seeds: OverSeedsOptions['seeds']): Iterable<string | number> {
  if (typeof seeds === 'object') return seeds;
  return seedsIn(parseSeeds(String(seeds)));
}
