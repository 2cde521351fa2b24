/** Divides the search of a property test into numbered parts, which any thread can run. */
import * as fc from 'fast-check';
import { Streams } from '../../../sim/index.ts';
import type { AutoFaults } from '../../../framework/definitions/define/auto-faults.ts';
import type { Plan } from '../../../framework/definitions/define/plan.ts';
import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import type { SearchExtent } from '../../../framework/definitions/define/search-extent.ts';
import { isAsExpected } from '../../../framework/definitions/judge/result.ts';
import {
  isDiskChosen,
  startOfSearch,
  type PlanOverrides,
} from '../../../framework/harness/run/make-plan.ts';
import type { Run } from '../../../framework/harness/run/run-plan.ts';
import type { SearchedKinds } from '../../../framework/harness/search/exposure.ts';
import { Origin } from '../../../framework/harness/search/origin.ts';
import { PART_ORDER, ROUND_PARTS } from '../../../framework/harness/search/round.ts';
import type { Runner } from '../../../framework/harness/search/runner.ts';
import {
  extentOf,
  startRound,
  type SearchRound,
} from '../../../framework/harness/search/search.ts';
import type { CodeUnderTest } from '../code/node-code-under-test.ts';
import { planInTest, runInTest } from '../run/node-run-plan.ts';
import { rejectOwnFaults } from '../../../framework/harness/run/planned-premises.ts';

export interface SearchOptions extends CodeUnderTest, PlanOverrides {
  readonly seed: string;
  /** False to run each plan as it is. */
  readonly autoFaults: AutoFaults | boolean;
  /** True if neither the test nor the scenario has set `autoFaults`. */
  readonly isUnasked?: boolean | undefined;
  readonly plans?: fc.Arbitrary<Plan> | undefined;
}

/** The summary of one run for a report. It is serializable unless `failed` is set. */
export interface Trial extends Pick<Run, 'plan' | 'result' | 'idleFaults' | 'unmatchedOverrides'> {
  /** The types of the messages at which faults could be aimed. */
  readonly messageTypes: readonly string[];
  /** Set for the first run of a round. */
  readonly kinds?: SearchedKinds | undefined;
  /** The run's share of the search. Undefined if the plans run as they are. */
  readonly extent?: SearchExtent | undefined;
  /** The whole run, if it has failed. */
  readonly failed?: Run | undefined;
}

export class Search {
  readonly scenario: Scenario;
  readonly options: SearchOptions;
  /** Receives each failure that did not repeat, and each undecided check. */
  readonly warn: (text: string) => void;
  private readonly partsPerRound: number;
  private readonly numbers: ReturnType<Streams['stream']>;
  private readonly runner: Runner;
  private origin: Origin | undefined;
  private latest: { readonly number: number; readonly round: SearchRound } | undefined;

  constructor(scenario: Scenario, options: SearchOptions, warn: (text: string) => void) {
    this.scenario = scenario;
    this.options = options;
    this.warn = warn;
    this.partsPerRound = options.autoFaults === false ? 1 : ROUND_PARTS;
    this.numbers = new Streams(options.seed).stream('plans');
    this.runner = {
      async run(plan, how) {
        const run = await runInTest(scenario, plan, options, how);
        if (options.isUnasked === true) rejectOwnFaults(scenario, run, options.faults);
        return run;
      },
      keepsDisk: (plan) => isDiskChosen(scenario, plan, options),
      warn,
    };
  }

  /** Yields the runs of a part, up to its first failure. Parts are numbered from 0. */
  async *trials(part: number): AsyncGenerator<Trial, void, void> {
    const number = Math.floor(part / this.partsPerRound) + 1;
    if (this.options.autoFaults === false)
      return yield trialOf(await this.runner.run(await this.planOf(number), {}), []);
    if (this.latest?.number !== number) {
      const origin = (this.origin ??= new Origin(await this.planOf(1)));
      const first = number === 1 ? origin.plan : await this.planOf(number);
      const draw = (seed: string): Promise<Plan> => this.draw(seed);
      const round = await startRound(first, this.runner, { origin, number, draw });
      this.latest = { number, round };
    }
    for await (const one of this.latest.round(PART_ORDER[part % ROUND_PARTS]!)) {
      const sites = [...one.seen.sites.groups.values()].map(({ stored }) => stored[0]!);
      const types = sites.filter(({ kind }) => kind === 'message').map(({ type }) => type);
      yield { ...trialOf(one.run, [...new Set(types)]), kinds: one.kinds, extent: extentOf(one) };
    }
  }

  async allTrials(part: number): Promise<Trial[]> {
    const all: Trial[] = [];
    for await (const trial of this.trials(part)) all.push(trial);
    return all;
  }

  /** Returns the first part of the next round. A failure ends its round. */
  afterRoundOf(part: number): number {
    return part - (part % this.partsPerRound) + this.partsPerRound;
  }

  private planOf(round: number): Promise<Plan> {
    return this.draw(`${this.options.seed}-${round}`, this.numbers);
  }

  /** @param numbers seeds the test's own generator of plans, if it has one */
  private async draw(seed: string, numbers = new Streams(seed).stream('plan')): Promise<Plan> {
    const { scenario, options } = this;
    const plan = await (options.plans === undefined
      ? planInTest(scenario, seed, options)
      : sampleOne(options.plans, numbers.uint32()));
    return options.autoFaults === false ? plan : startOfSearch(scenario, plan, options);
  }
}

function trialOf(run: Run, messageTypes: readonly string[]): Trial {
  const { plan, result, idleFaults, unmatchedOverrides } = run;
  const failed = isAsExpected(result) ? undefined : run;
  return { plan, result, idleFaults, unmatchedOverrides, messageTypes, failed };
}

/** Generates one value. The user's global plugins are meant for properties, and so are left out. */
async function sampleOne<T>(arbitrary: fc.Arbitrary<T>, seed: number): Promise<T> {
  const [value] = await fc.sample(fc.noBias(arbitrary), {
    seed,
    numRuns: 1,
    noGlobalPlugins: true,
  });
  return value!;
}
