import {
  settingOfDisk,
  type UntriedFaults,
} from '../../../framework/definitions/define/auto-faults.ts';
import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import {
  addExtents,
  type SearchExtent,
} from '../../../framework/definitions/define/search-extent.ts';
import { settingsFor } from '../../../framework/definitions/define/searched-faults.ts';
import {
  addingDemands,
  demand,
  faultDemands,
  MANY_RUNS,
} from '../../../framework/definitions/judge/demands.ts';
import { isSearchable } from '../../../framework/harness/run/make-plan.ts';
import { SweepTally } from '../../../framework/harness/sweep/tally.ts';
import { realTimeMs } from '../../../framework/loader/workers/node-thread-time.ts';
import { counted, heldTexts, passNotes, seconds } from '../../../framework/report/text/run.ts';
import {
  extentText,
  FEW_RUNS,
  smallSearchText,
  untriedText,
} from '../../../framework/report/text/search.ts';
import type { Trial } from './node-search.ts';
import type { RegressionReport } from './node-regressions.ts';
import { printNow } from '../test-runner/node-test-runner.ts';
import { warnOfGaps, warnOnce } from '../test-runner/node-warning.ts';

/** What a property test that passed has covered. */
export interface PropertyReport extends RegressionReport {
  /** Pass this as `seed` to repeat the search. */
  readonly seed: string;
  readonly runs: number;
  /** How far the search for faults got. Undefined if no faults were added to the plans. */
  readonly search?: SearchExtent;
  /** The number of operations that clients recorded and completed, in all runs. */
  readonly operations: number;
  /** The number of messages in all runs, including replies. */
  readonly messages: number;
  /** The number of faults that had an effect in all runs, by kind. */
  readonly faults: Readonly<Record<string, number>>;
  /** The types of the messages at which faults could be aimed. */
  readonly messageTypes: readonly string[];
  /** The number of runs that reached each probe. */
  readonly probes: Readonly<Record<string, number>>;
  /** The report as it is printed. */
  readonly text: string;
}

/** The interval between two lines of progress, in ms. */
const PROGRESS_MS = 5000;

const NO_SEARCH = "faults not tried: any but the scenario's own";

const NO_FAULT = 'the search ended before any fault was tried. Raise durationMs, or set runs';

/** Adds up the runs of a property test. */
export class Coverage {
  runs = 0;
  extent: SearchExtent | undefined;
  /** True once a plan had a fault, even if that had no effect. */
  private hasTriedFault = false;
  private hasHadEffect = false;
  private messages = 0;
  private printedMs = realTimeMs();
  /** The warning about a search that was too small. */
  private smallness: string | undefined;
  private readonly scenario: Scenario;
  private readonly listed: readonly string[];
  /** The number of runs after which the search need not have tried a fault. */
  private readonly enoughRuns: number;
  private readonly tally: SweepTally;
  private readonly faults: Record<string, number> = {};
  private readonly probes: Record<string, number> = {};
  private readonly types = new Set<string>();
  /** The kinds of fault that the search may add, but that have had no effect in any run. */
  private ineffective: Set<string> | undefined;
  /** Undefined if no faults were added to the scenario's own. */
  private untried: UntriedFaults | undefined;
  /** The kinds of fault that were in some plan, with or without an effect. */
  private readonly triedKinds = new Set<string | undefined>();

  /**
   * @param listed the faults that the test has put into every plan
   * @param runs the number of runs that the test has asked for, or 0 if it adds no faults
   */
  constructor(
    scenario: Scenario,
    listed: readonly { readonly id: string }[] = [],
    runs: number = Infinity,
  ) {
    this.enoughRuns = Math.min(runs, MANY_RUNS);
    this.listed = listed.map(({ id }) => id);
    this.scenario = scenario;
    this.tally = new SweepTally({ scenario: scenario.name, probes: scenario.probes, atLeast: {} });
  }

  add({ plan, result, idleFaults, unmatchedOverrides, messageTypes, kinds, extent }: Trial): void {
    this.runs++;
    if (extent !== undefined) this.extent = addExtents(this.extent, extent);
    const tried = plan.faults.length + plan.overrides.length;
    this.hasTriedFault ||= tried > 0;
    this.hasHadEffect ||= tried > idleFaults.length + unmatchedOverrides;
    const missed = this.listed.filter((id) => idleFaults.includes(id));
    const demands = [
      ...(this.listed.length > 0 ? faultDemands('set', missed) : []),
      ...demand('budget', 'set', tried === 0 && this.runs < this.enoughRuns && NO_FAULT),
    ];
    this.tally.add(addingDemands(result, demands));
    this.messages += result.sent ?? 0;
    this.ineffective ??= kinds && new Set(kinds.on);
    this.untried ??= kinds?.untried;
    if (plan.isDiskSearched === true) {
      const setting = settingOfDisk(plan.disk);
      this.triedKinds.add(setting);
      if (result.activity['crashes']! > 0) this.count(setting, setting);
    }
    for (const fault of plan.faults) this.triedKinds.add(settingsFor(fault)[0]);
    const faults = plan.faults.filter(({ id }) => !idleFaults.includes(id));
    for (const one of [...faults, ...plan.overrides.filter(({ untilHeal }) => untilHeal)]) {
      const [setting] = settingsFor(one);
      this.count('kind' in one ? one.kind : setting!, setting);
    }
    for (const name of Object.keys(result.probes)) this.probes[name] = (this.probes[name] ?? 0) + 1;
    for (const type of messageTypes) this.types.add(type);
  }

  /** Prints how far the search has got, unless that was done recently. */
  printProgress(): void {
    if (this.extent === undefined || realTimeMs() - this.printedMs < PROGRESS_MS) return;
    this.printedMs = realTimeMs();
    printNow(`${this.scenario.name} is searching: ${extentText(this.extent)}`);
  }

  private count(kind: string, setting: string | undefined): void {
    this.faults[kind] = (this.faults[kind] ?? 0) + 1;
    if (setting !== undefined) this.ineffective?.delete(setting);
  }

  /** Explains why the runs prove nothing, although all have passed. Otherwise returns undefined. */
  vacuity(): string | undefined {
    const [why] = this.tally.summary(false).tooLow;
    return why && `vacuous  ${this.scenario.name}  ${counted(this.runs, 'run')} passed, but ${why}`;
  }

  /**
   * Prints warnings about what a passing test did not cover.
   * @param expectsFaults false if the test has turned faults off
   * @param longer says how to get a longer search. Undefined if the test has set its runs.
   */
  warn(expectsFaults: boolean, longer: string | undefined): void {
    const summary = this.tally.summary(false);
    const heading = `${summary.scenario}: ${counted(this.runs, 'run')} passed, but`;
    warnOfGaps(summary);
    const isFaultless = summary.isFaultless === true || this.hasTriedFault;
    if (expectsFaults && isFaultless && !this.hasHadEffect) {
      warnOnce(`${heading} no fault had an effect. Check autoFaults, and when t.heal() is called.`);
    } else if (longer !== undefined && this.runs < FEW_RUNS) {
      this.smallness = smallSearchText(this.runs, longer);
      warnOnce(`${summary.scenario}: ${this.smallness}`);
    }
  }

  report(seed: string, replayed: RegressionReport, ending?: string): PropertyReport {
    const { runs, messages, faults, probes, scenario, extent: search } = this;
    const summary = this.tally.summary(false);
    const { activity, simMs, unchecked = [], uncheckedResults = 0 } = summary;
    const operations = activity.find(({ name }) => name === 'operations')?.total ?? 0;
    const messageTypes = [...this.types].filter((type) => !/\.(reply|refused)$/.test(type)).sort();
    const listed = (counts: Record<string, number>): string =>
      Object.keys(counts)
        .sort()
        .map((name) => `${counts[name]} ${name}`)
        .join(', ');
    const unreached = scenario.probes.filter(({ name }) => !(name in probes));
    const { regressions, nearbyPlans, skipped = [] } = replayed;
    const searched = `${counted(runs, 'run')} from seed ${seed}`;
    const ineffective = [...(this.ineffective ?? [])];
    const idle = ineffective.filter((kind) => this.triedKinds.has(kind));
    const untried = ineffective.filter((kind) => !this.triedKinds.has(kind));
    const noSearch =
      NO_SEARCH + (isSearchable(scenario) ? '; to add more, pass autoFaults: true' : '');
    const lines = [
      `pass  ${scenario.name}  ${searched}, ${seconds(simMs)} simulated`,
      search !== undefined && extentText(search),
      `faults: ${listed(faults) || 'none had an effect'}`,
      idle.length > 0 && `faults tried without effect: ${idle.join(', ')}`,
      this.untried === undefined ? noSearch : (untriedText(this.untried, untried) ?? false),
      ending ?? false,
      this.smallness !== undefined && `warning: ${this.smallness}`,
      `messages: ${messages}${messageTypes.length > 0 ? ` (${messageTypes.join(', ')})` : ''}`,
      operations > 0 && `recorded operations: ${operations}`,
      Object.keys(probes).length > 0 && `runs that reached a probe: ${listed(probes)}`,
      ...unreached.map(({ name }) => `probe not reached: ${name}`),
      ...heldTexts(summary, 'run'),
      uncheckedResults > 0 && `not checked: ${counted(uncheckedResults, 'result')}`,
      ...passNotes(summary),
      ...unchecked.map((name) => `not checked: ${name}`),
      `regressions: ${regressions}, and ${counted(nearbyPlans, 'variation')} of their plans`,
      ...skipped.map((file) => `not replayed, because it belongs to another test: ${file}`),
    ];
    const text = lines.filter((line) => line !== false).join('\n  ');
    const counts = { runs, ...(search && { search }), operations, messages, faults };
    return { ...replayed, seed, ...counts, messageTypes, probes, text };
  }
}
