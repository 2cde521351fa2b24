import { worldChoices } from '../harness/define/world-choices.ts';
import type { Specimen } from '../harness/define/specimen.ts';
import type { RunResult } from '../harness/judge/result.ts';
import { replayLine, reproLine } from '../report/repro.ts';
import type { Limits } from '../harness/workers/node-limits.ts';
import { Workers } from '../harness/workers/node-workers.ts';
import type { CodeInfo, Job, JobReport, TargetInfo } from '../harness/run/job.ts';
import { UsageError } from './terminal/errors.ts';
import type { TargetOptions } from './options/target-options.ts';
import { planCode, targetSpec } from './options/target-spec.ts';

/** What worlds in a worker know: the build puts it next to the command. */
export const CATALOGUE: URL = new URL('./node-on-demand.js', import.meta.url);

/** An opened target and how the user named it: everything that runs does so through this. */
export class Runs {
  readonly info: TargetInfo;
  /** The scenario as the user named it, and what else they chose. */
  readonly scenario: string;
  readonly options: TargetOptions;
  private readonly workers: Workers;

  private constructor(
    workers: Workers,
    info: TargetInfo,
    scenario: string,
    options: TargetOptions,
  ) {
    this.workers = workers;
    this.info = info;
    this.scenario = scenario;
    this.options = options;
  }

  /**
   * @param jobs how many workers share the seeds
   * @throws WorkerError if the target cannot be opened; WorkersClosed if it was interrupted
   */
  static async open(
    scenario: string,
    options: TargetOptions,
    interrupted: AbortSignal,
    jobs = 1,
  ): Promise<Runs> {
    const runs = await Runs.next(undefined, scenario, options, interrupted, jobs);
    await runs.warnOfIdleSpecimen();
    return runs;
  }

  /**
   * One of many targets in a row, in the workers of the one before, which is over by that.
   * @throws as {@link open} does
   */
  static async next(
    before: Runs | undefined,
    scenario: string,
    options: TargetOptions,
    interrupted: AbortSignal,
    jobs = 1,
  ): Promise<Runs> {
    const spec = targetSpec(scenario, options);
    const workers = before?.workers ?? newWorkers(interrupted, jobs);
    const info = await workers.open(spec);
    tell(options.impl ?? scenario, info.remarks ?? []);
    return new Runs(workers, info, scenario, options);
  }

  /** Do one job; undefined if it was interrupted. */
  async run(job: Job): Promise<JobReport | undefined> {
    const report = await this.workers.run(job);
    if (report === undefined) return undefined;
    const code = planCode(targetSpec(this.scenario, this.options), this.info.codeHash);
    const { runtime } = this.info;
    const plan = report.plan && { ...report.plan, code: runtime ? { ...code, runtime } : code };
    const { specimen } = this.options;
    const bug = specimen === undefined ? {} : { bug: specimen.toUpperCase() };
    return { ...report, plan, result: { ...report.result, ...bug, repro: this.repro(job) } };
  }

  /**
   * Run seeds for their results alone, which come in the order of the seeds; undefined =
   * interrupted.
   * @throws WorkerError in the place of a seed that cannot be run
   */
  async *results(seeds: Iterable<string>): AsyncGenerator<RunResult | undefined, void, void> {
    for await (const result of this.workers.results(seeds)) {
      yield result && { ...result, repro: this.reproOf(result.seed) };
    }
  }

  /**
   * Does the scenario run as it is, with our code and no setting changed? Only then its bounds of
   * activity hold: a slower implementation of somebody else's is not wrong.
   */
  get hasOwnSettings(): boolean {
    const { options } = this;
    const { set = [] } = options;
    const isDrawn = worldChoices.every((choice) => options[choice] === undefined);
    const isOurs = options.impl === undefined;
    return isOurs && set.length === 0 && isDrawn && options.faults === undefined;
  }

  async close(): Promise<void> {
    await this.workers.release();
  }

  /**
   * A specimen that takes no part in a scenario passes, and would pass for a miss of the checks.
   */
  async warnOfIdleSpecimen(): Promise<void> {
    const { specimen: id } = this.options;
    if (id === undefined) return;
    const { packWith } = await import('../scenarios/node-on-demand.ts');
    const isOfIt = (one: Specimen): boolean =>
      one.id === id && one.scenarios.includes(this.info.name);
    if ((await packWith(this.info.name))?.specimens.some(isOfIt) === true) return;
    // Loaded for this alone: most runs need no catalogue in this thread.
    const { packs } = await import('./packs.ts');
    // That of a pack which only a kept plan names is known to the workers alone.
    const known = packs.flatMap(({ specimens }) => specimens).find((one) => one.id === id);
    const { scenarios } = known ?? { scenarios: [this.info.name] };
    if (scenarios.includes(this.info.name)) return;
    process.stderr.write(`${id} is not known to show in ${this.info.name}; it does in `);
    process.stderr.write(`${scenarios.join(', ')}\n`);
  }

  private repro({ from }: Job): string {
    if (!('plan' in from)) return this.reproOf(from.seed);
    return replayLine(from.file ?? 'plan.json', this.options, this.info.codeHash);
  }

  private reproOf(seed: string): string {
    return reproLine({ scenario: this.scenario, ...this.options }, seed, this.info.codeHash);
  }
}

const told = new Set<string>();

/** Once, however many scenarios it is for. */
function tell(code: string, remarks: readonly string[]): void {
  for (const remark of remarks) {
    const line = `${code}: ${remark}\n`;
    if (!told.has(line)) process.stderr.write(line);
    told.add(line);
  }
}

/**
 * Load code under test without a scenario, and see what it is.
 * @throws as {@link Runs.open} does
 */
export async function inspectCode(file: string, interrupted: AbortSignal): Promise<CodeInfo> {
  const workers = newWorkers(interrupted, 1);
  try {
    return await workers.inspect(file);
  } finally {
    await workers.release();
  }
}

function newWorkers(signal: AbortSignal, count: number): Workers {
  return new Workers({ catalogue: CATALOGUE, signal, count, ...limits() });
}

/** The limits that the user has set for code under test. */
function limits(): Limits {
  return {
    hangMs: limitOf('FAULTLAB_HANG_MS', 'ms', 100, 3_600_000),
    memoryMb: limitOf('FAULTLAB_MEMORY_MB', 'MB', 100, 4096),
  };
}

function limitOf(name: string, unit: string, least: number, most: number): number | undefined {
  const text = process.env[name] ?? '';
  if (text === '') return undefined;
  const limit = Number(text);
  if (Number.isInteger(limit) && limit >= least && limit <= most) return limit;
  const expected = `expected a whole number of ${unit}, from ${least} to ${most}`;
  throw new UsageError(`${name}: ${expected}, not "${text}"`);
}
