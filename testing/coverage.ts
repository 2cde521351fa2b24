import { autoFaultKinds } from '../harness/define/auto-faults.ts';
import type { Scenario } from '../harness/define/scenario.ts';
import { settingsFor, Tolerance } from '../harness/define/tolerance.ts';
import type { Run } from '../harness/run/run-plan.ts';
import type { Observer } from '../harness/search/observer.ts';
import { SweepTally } from '../harness/sweep/tally.ts';
import { counted, seconds } from '../report/text/run.ts';
import type { RegressionReport } from './node-regressions.ts';
import { warnOfGaps, warnOnce } from './node-warning.ts';

/** What a property test that passed has covered. */
export interface PropertyReport extends RegressionReport {
  /** Pass this as `seed` to repeat the search. */
  readonly seed: string;
  readonly runs: number;
  /** The number of operations that clients recorded and completed, in all runs. */
  readonly operations: number;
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

/** If the time limit allows fewer runs than this, the search is too short to be trusted. */
const FEW_RUNS = 20;

/** Adds up the runs of a property test. */
export class Coverage {
  runs = 0;
  /** True once a plan had a fault, even if that had no effect. */
  private hasTriedFault = false;
  private hasHadEffect = false;
  private readonly scenario: Scenario;
  private readonly tally: SweepTally;
  private readonly faults: Record<string, number> = {};
  private readonly probes: Record<string, number> = {};
  private readonly types = new Set<string>();
  /** The kinds of fault that the search may add, but that have had no effect in any run. */
  private ineffective: Set<string> | undefined;
  /** The kinds of fault that the search may not add. */
  private offKinds: readonly string[] = [];
  /** The kinds of fault that were in some plan, with or without an effect. */
  private readonly triedKinds = new Set<string | undefined>();

  constructor(scenario: Scenario) {
    this.scenario = scenario;
    this.tally = new SweepTally({ scenario: scenario.name, probes: scenario.probes, atLeast: {} });
  }

  add({ plan, result, idleFaults, unmatchedOverrides, limits }: Run, seen?: Observer): void {
    this.runs++;
    const tried = plan.faults.length + plan.overrides.length;
    this.hasTriedFault ||= tried > 0;
    this.hasHadEffect ||= tried > idleFaults.length + unmatchedOverrides;
    this.tally.add(result);
    if (seen !== undefined && limits !== undefined && this.ineffective === undefined) {
      const allowed = new Tolerance(limits, plan).kinds();
      this.ineffective = new Set(allowed);
      this.offKinds = autoFaultKinds.filter((kind) => !allowed.includes(kind));
    }
    for (const fault of plan.faults) this.triedKinds.add(settingsFor(fault)[0]);
    const faults = plan.faults.filter(({ id }) => !idleFaults.includes(id));
    for (const one of [...faults, ...plan.overrides.filter(({ untilHeal }) => untilHeal)]) {
      const [setting] = settingsFor(one);
      const kind = 'kind' in one ? one.kind : setting!;
      this.faults[kind] = (this.faults[kind] ?? 0) + 1;
      if (setting !== undefined) this.ineffective?.delete(setting);
    }
    for (const name of Object.keys(result.probes)) this.probes[name] = (this.probes[name] ?? 0) + 1;
    for (const { type } of seen?.messages ?? []) this.types.add(type);
  }

  /**
   * Explains why the runs prove nothing, although all have passed. Otherwise returns undefined.
   * @param isLimited true if a limit of time or events ended a search that aims faults
   */
  vacuity(isLimited: boolean): string | undefined {
    const {
      probes,
      tooLow: [why],
    } = this.tally.summary(false);
    const heading = `vacuous  ${this.scenario.name}  ${counted(this.runs, 'run')} passed, but`;
    if (why !== undefined) return `${heading} ${why}`;
    const missed = probes.filter(({ status }) => status === 'never').map(({ name }) => `"${name}"`);
    if (missed.length > 0) return `${heading} none reached ${missed.join(', ')}`;
    if (!isLimited || this.hasTriedFault || this.runs >= FEW_RUNS) return undefined;
    return `${heading} the search ended before any fault was tried. Raise durationMs, or set runs.`;
  }

  /**
   * Prints warnings about what a passing test did not cover.
   * @param expectsFaults false if the test has turned faults off
   */
  warn(expectsFaults: boolean, isLimited: boolean): void {
    const summary = this.tally.summary(false);
    const heading = `${summary.scenario}: ${counted(this.runs, 'run')} passed, but`;
    warnOfGaps(summary);
    const isFaultless = summary.isFaultless === true || this.hasTriedFault;
    if (expectsFaults && isFaultless && !this.hasHadEffect) {
      warnOnce(`${heading} no fault had an effect. Check autoFaults, and when t.heal() is called.`);
    } else if (isLimited && this.runs < FEW_RUNS) {
      warnOnce(`${heading} that is too few to trust. Raise durationMs, or set runs.`);
    }
  }

  report(seed: string, replayed: RegressionReport, ending?: string): PropertyReport {
    const { runs, faults, probes, scenario } = this;
    const { activity, simMs, unchecked = [] } = this.tally.summary(false);
    const totalOf = (counter: string): number =>
      activity.find(({ name }) => name === counter)?.total ?? 0;
    const [operations, messages] = [totalOf('operations'), totalOf('messages')];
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
    const lines = [
      `pass  ${scenario.name}  ${searched}, ${seconds(simMs)} simulated`,
      `faults: ${listed(faults) || 'none had an effect'}`,
      idle.length > 0 && `faults tried without effect: ${idle.join(', ')}`,
      untried.length > 0 && `faults never tried: ${untried.join(', ')}`,
      this.offKinds.length > 0 && `faults that are off in autoFaults: ${this.offKinds.join(', ')}`,
      ending ?? false,
      `messages: ${messages}${messageTypes.length > 0 ? ` (${messageTypes.join(', ')})` : ''}`,
      operations > 0 && `recorded operations: ${operations}`,
      Object.keys(probes).length > 0 && `runs that reached a probe: ${listed(probes)}`,
      ...unreached.map(({ name }) => `probe not reached: ${name}`),
      ...unchecked.map((name) => `not checked: ${name}`),
      `regressions: ${regressions}, and ${counted(nearbyPlans, 'variation')} of their plans`,
      ...skipped.map((file) => `not replayed, because it has other settings: ${file}`),
    ];
    const text = lines.filter((line) => line !== false).join('\n  ');
    return { ...replayed, seed, runs, operations, messages, faults, messageTypes, probes, text };
  }
}
