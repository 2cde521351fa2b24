import {
  runJob,
  type CodeInfo,
  type Job,
  type JobReport,
  type JobRun,
  type Platform,
  type TargetInfo,
  type TargetSpec,
} from './job.ts';
import { existsSync } from 'node:fs';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describeThrown, PlanError, type Monitor } from '../../sim/index.ts';
import { withBug, type Implementation } from '../define/implementation.ts';
import type { Pack } from '../define/pack.ts';
import { ParamsError, parseParams } from '../define/params.ts';
import type { Plan } from '../define/plan.ts';
import { Registry } from '../define/registry.ts';
import type { ProbeBound } from '../judge/check.ts';
import type { RunResult } from '../judge/result.ts';
import type { Scenario } from '../define/scenario.ts';
import { VERSION } from '../define/version.ts';
import { builtins } from '../user-code/builtins.ts';
import { completing, withOurRules } from '../user-code/complete-layers.ts';
import { aimedRuns } from '../search/aimed-plans.ts';
import { scenarioOf } from '../user-code/node-exported-scenario.ts';
import { runPlan } from './run-plan.ts';
import { makePlan, type PlanOverrides } from './make-plan.ts';
import { withConsoleIn } from './node-console.ts';
import { nodeHost } from './node-host.ts';
import { readInput } from './node-input.ts';
import { packageFile } from '../files/node-package-file.ts';
import {
  loadUserCode,
  type CodeLoader,
  type UserModules,
  type UserCode,
} from '../user-code/node-user-code.ts';
import { loadUserPack, type UserPack } from '../user-code/node-user-packs.ts';
import { UserCodeError } from '../user-code/user-code-error.ts';

/**
 * Loads the code under test and describes it.
 * @throws UserCodeError if it cannot be loaded
 */
export async function inspectCode(
  impl: string,
  modules: UserModules,
  loaders: readonly CodeLoader[] = [],
): Promise<CodeInfo> {
  const code = await loadImplementation(impl, modules, loaders);
  const { hash, about, origins, raftImports } = code;
  return {
    hash,
    about,
    origins,
    raftImports,
    exported: Object.keys(code.load()),
    variables: code.variables(),
  };
}

/** Callbacks that let the watchdog follow a job; see node-watchdog.ts. */
export interface JobWatch {
  /** Called with the drawn plan before it runs. */
  planned(plan: Plan): void;
  readonly monitor: Monitor;
  readonly judging: () => void;
}

type Variation = (scenario: Scenario) => Scenario;

/** A loaded scenario together with the code under test, ready to run seeds. */
export class Target {
  readonly scenario: Scenario;
  readonly info: TargetInfo;
  private readonly spec: TargetSpec;
  private readonly implementation: Implementation;
  private readonly code: readonly UserCode[];
  /** Evaluates the user's scenario again, so that a recording sees its code too. */
  private reloadScenario = (): Scenario => this.scenario;

  private constructor(
    spec: TargetSpec,
    scenario: Scenario,
    implementation: Implementation,
    code: readonly UserCode[],
    remarks: readonly string[],
  ) {
    this.spec = spec;
    this.scenario = scenario;
    this.implementation = implementation;
    this.code = code;
    const { name, test, lab, once = false, expect, sizes = [] } = scenario;
    const uncounted = new Set(code.flatMap(({ neverCounts = [] }) => neverCounts));
    const atLeast = Object.fromEntries(
      Object.entries(scenario.atLeast ?? {}).filter(([counter]) => !uncounted.has(counter)),
    );
    const isAwaited = ({ name: probe }: ProbeBound): boolean =>
      !code.some(({ neverHits = [] }) => neverHits.includes(probe));
    // A user's implementation of a system need not call `env.probe`, so do not expect it to reach
    // the probes that depend on such calls.
    const isOwnSystem = scenario.contract !== undefined && spec.impl !== undefined;
    const probes = scenario.probes
      .filter((probe) => isAwaited(probe) && !(isOwnSystem && probe.seen === undefined))
      .map(({ name: probe, within }) => ({ name: probe, within }));
    const codeHash =
      code.length === 0 ? undefined : [VERSION, ...code.map(({ hash }) => hash)].join('-');
    const runtime = code.find((item) => item.runtime !== undefined)?.runtime;
    const identity = {
      codeHash,
      autoFaults: scenario.autoFaults,
      lighterParams: scenario.lighterParams,
      ...(runtime && { runtime }),
    };
    this.info = { name, test, lab, once, probes, atLeast, expect, sizes, ...identity, remarks };
  }

  /**
   * Loads the scenario, the packs and the code under test that a spec names.
   * @param modules the `faultlab/*` modules that user code may import
   * @param loaders loaders for code in other languages
   * @throws UnknownNameError, UserCodeError, ParamsError
   */
  static async open(
    ours: Registry,
    spec: TargetSpec,
    modules: UserModules,
    loaders: readonly CodeLoader[] = [],
  ): Promise<Target> {
    const packs: UserPack[] = [];
    for (const name of new Set(spec.packs)) packs.push(await loadUserPack(name, modules));
    const registry =
      packs.length === 0 ? ours : new Registry([...ours.packs, ...packs.map(({ pack }) => pack)]);
    const own = isPath(spec.scenario)
      ? await loadUserCode(spec.scenario, modules, undefined, spec.isStrict)
      : undefined;
    const scenario =
      own === undefined ? registry.scenario(spec.scenario) : scenarioOf(own, spec.scenarioName);
    const code = await codeUnderTest(registry, spec, modules, loaders, scenario);
    const { needs } = code ?? {};
    const { params = {} } = spec.overrides;
    const isChosen =
      needs !== undefined &&
      needs.param in scenario.params.shape &&
      !(needs.param in params) &&
      parseParams(scenario, {})[needs.param] !== needs.value;
    const target = new Target(
      isChosen ? withParam(spec, needs.param, needs.value) : spec,
      scenario,
      code === undefined
        ? withBug(spec.bug === undefined ? undefined : registry.bug(spec.bug))
        : asImplementation(code, scenario, registry),
      [...packs.map((pack) => pack.code), own, code].filter((item) => item !== undefined),
      [
        ...(code?.remarks ?? []),
        isChosen ? `using ${needs.param}=${needs.value}, because ${needs.why}` : undefined,
      ].filter((remark) => remark !== undefined),
    );
    target.reloadScenario = () => {
      if (own !== undefined) return scenarioOf(own, spec.scenarioName);
      const fresh = packs.flatMap((pack) => (pack.code.load()['default'] as Pack).scenarios);
      return fresh.find(({ name }) => name === scenario.name) ?? scenario;
    };
    // Draw one plan now, so that invalid parameters fail before the first run.
    target.draw('1');
    return target;
  }

  /**
   * Runs a seed or a plan.
   * @param vary returns the scenario to run in place of the target's own
   */
  async run(
    job: Job,
    watch?: JobWatch,
    vary: Variation = (scenario) => scenario,
  ): Promise<JobReport & { readonly plan: Plan }> {
    const { from, sharesModules = false, seeksGlobals = false } = job;
    watch?.monitor({ id: 'the plan of the scenario', incarnation: 0 }, 0, 0);
    const plan = 'plan' in from ? from.plan : await this.planOf(from.seed, watch);
    if (!('plan' in from)) watch?.planned(plan);
    const { spec } = this;
    const scenario = vary(this.scenario);
    const implementation = sharesModules ? evaluatedOnce(this.implementation) : this.implementation;
    const run: JobRun = { scenario, implementation, isStrict: spec.isStrict, ...watch };
    const report = await (job.isRecorded === true
      ? this.record(run, plan, job, vary)
      : this.runJob(run, plan, job));
    for (const code of this.code) code.rejectUnsupported?.(report.result);
    // Report faults that had no effect only if the user supplied the faults. It is normal for a
    // randomly drawn fault to have no effect.
    const isWritten = 'seed' in from && spec.overrides.faults !== undefined;
    const { idleFaults } = report;
    const idle = isWritten && idleFaults.length > 0 ? { idleFaults } : {};
    const decoders = job.isPictured === true ? this.code : [];
    return {
      ...report,
      trace: decoders.reduce((trace, code) => code.decodeMessages?.(trace) ?? trace, report.trace),
      result: { ...report.result, ...this.mapped(report.result), ...idle },
      newGlobals: seeksGlobals ? builtins().newGlobals() : undefined,
    };
  }

  private async record(
    run: JobRun,
    plan: Plan,
    job: Job,
    vary: Variation,
  ): ReturnType<typeof runJob> {
    // Import the parser lazily, because only a failure needs it.
    const { CodeRecorder } = await import('../explain/node-code-recorder.ts');
    const recorder = new CodeRecorder(job.recordsFrom);
    const { log: steps } = recorder;
    const judging = (): void => {
      steps.isOpen = false;
      run.judging?.();
    };
    const stop = await this.code.find(({ record }) => record !== undefined)?.record?.(recorder);
    const report = await recorder
      .during(() =>
        this.runJob({ ...run, scenario: vary(this.reloadScenario()), steps, judging }, plan, job),
      )
      .finally(stop);
    return { ...report, recording: recorder.finish() };
  }

  private async runJob(run: JobRun, plan: Plan, job: Job): ReturnType<typeof runJob> {
    try {
      return await runJob(run, plan, job, { ...PLATFORM, host: nodeHost() });
    } catch (error) {
      if (!(error instanceof UserCodeError)) throw error;
      throw new UserCodeError(this.mapStack(error.message), { cause: error });
    } finally {
      this.checkBuiltins();
    }
  }

  /** Returns a seed's plan. With aimed faults, that is the first that fails, or else the last. */
  private async planOf(seed: string, watch: JobWatch | undefined): Promise<Plan> {
    const { scenario, implementation, spec } = this;
    let last = this.draw(seed);
    if (spec.hasAutoFaults !== true) return last;
    const options = { ...PLATFORM, ...watch, implementation, isStrict: spec.isStrict };
    const runs = aimedRuns(scenario, last, scenario.autoFaults ?? {}, (plan, recorders) => {
      watch?.planned(plan);
      return runPlan(scenario, plan, { ...options, ...recorders, host: nodeHost() });
    });
    for await (const { plan } of runs) last = plan;
    return last;
  }

  /** Draws the plan of a seed. The fields of `more` replace those of the target's overrides. */
  draw(seed: string, more: PlanOverrides = {}): Plan {
    const { overrides } = this.spec;
    const params = { ...overrides.params, ...more.params };
    try {
      return makePlan(this.scenario, seed, { ...overrides, ...more, params });
    } catch (error) {
      if (error instanceof ParamsError || error instanceof PlanError) throw error;
      const { stack, message } = describeThrown(error);
      const own = this.mapStack(stack ?? message);
      const text = `${this.spec.scenario}: plan() threw an error for seed ${seed}\n${own}`;
      throw new UserCodeError(text, { cause: error });
    }
  }

  /** Throws if user code modified a JavaScript builtin, regardless of the run's result. */
  private checkBuiltins(): void {
    for (const code of this.code) code.checkBuiltins();
  }

  private mapStack(stack: string): string {
    return this.code.reduce((text, code) => code.mapStack(text), stack);
  }

  private mapped({ stack, note }: RunResult): { stack?: string; note?: string } {
    return {
      ...(stack !== undefined && { stack: this.mapStack(stack) }),
      ...(note !== undefined && { note: this.mapStack(note) }),
    };
  }
}

function withParam(spec: TargetSpec, name: string, value: string | number): TargetSpec {
  const { overrides } = spec;
  return { ...spec, overrides: { ...overrides, params: { ...overrides.params, [name]: value } } };
}

const PLATFORM: Omit<Platform, 'host'> = {
  clockMs: () => performance.now(),
  heapBytes: collectedHeapBytes,
  readInput,
  withConsoleIn,
};

/** Returns true if a scenario argument is a file path rather than a scenario name. */
export function isPath(name: string): boolean {
  return /\.[cm]?[jt]s$/i.test(name) || (name.startsWith('.') && existsSync(name));
}

/** Loads the code under test with the loader for its language. */
export async function loadImplementation(
  path: string,
  modules: UserModules,
  loaders: readonly CodeLoader[] = [],
  wanted?: readonly string[],
  isStrict?: boolean,
): Promise<UserCode> {
  const loader = loaders.find((candidate) => candidate.takes(path));
  return await (loader === undefined
    ? loadUserCode(path, modules, undefined, isStrict)
    : loader.load(path, wanted));
}

async function codeUnderTest(
  registry: Registry,
  { impl, bug, isStrict }: TargetSpec,
  modules: UserModules,
  loaders: readonly CodeLoader[],
  { layers }: Scenario,
): Promise<UserCode | undefined> {
  if (impl !== undefined) {
    return await loadImplementation(impl, modules, loaders, Object.keys(layers), isStrict);
  }
  if (bug === undefined) return undefined;
  const { edit } = registry.bug(bug);
  return edit === undefined ? undefined : await loadUserCode(packageFile(edit.file), modules, edit);
}

/**
 * Builds an implementation from a user's file. It uses the exports whose names match the scenario's
 * replaceable components (`layers`).
 */
function asImplementation(code: UserCode, scenario: Scenario, registry: Registry): Implementation {
  if (scenario.onlyOurs !== undefined) {
    throw new UserCodeError(
      `${code.name}: ${scenario.name} does not support --impl: ${scenario.onlyOurs}`,
    );
  }
  const ownLayers = scenario.layers as Readonly<Record<string, unknown>>;
  const known = Object.keys(ownLayers);
  if (known.length === 0) {
    throw new UserCodeError(
      `${code.name}: ${scenario.name} has no replaceable components. Run it without --impl.`,
    );
  }
  const exported = code.load();
  const given = known.filter((name) => name in exported);
  if (given.length === 0 && scenario.contract !== undefined) {
    throw missingExports(code, scenario, scenario.contract.exports);
  }
  if (given.length === 0) {
    throw new UserCodeError(
      `${code.name}: expected at least one export of ${known.join(', ')} for ${scenario.name}`,
    );
  }
  requireWholeContract(code, scenario, given);
  const mistyped = given.find((name) => typeof exported[name] !== typeof ownLayers[name]);
  if (mistyped !== undefined) {
    const expected = typeof ownLayers[mistyped];
    throw new UserCodeError(
      `${code.name}: ${mistyped}: expected a ${expected}, got ${typeof exported[mistyped]}`,
    );
  }
  const evaluate = (): Record<string, unknown> => {
    const fresh = code.evaluate();
    const layers = given.map((name) => {
      const contract = registry.contract(name) ?? [];
      const layer = name === 'rules' ? withOurRules(fresh[name], ownLayers[name]) : fresh[name];
      return [name, completing(name, layer, contract, code.frameOf(name))];
    });
    return Object.fromEntries(layers) as Record<string, unknown>;
  };
  return { name: code.name, isSlow: code.isSlow, evaluate };
}

/**
 * Rejects a file that has only some of the exports that the system requires. The missing parts
 * would come from the reference implementation, which may speak a different protocol.
 */
function requireWholeContract(code: UserCode, scenario: Scenario, given: readonly string[]): void {
  const { exports = [], isVariant = false } = scenario.contract ?? {};
  const missing = exports.filter((name) => !given.includes(name));
  if (missing.length === exports.length) return;
  if (isVariant) {
    throw new UserCodeError(
      `${code.name}: ${scenario.name} runs a variant of the reference implementation, so it ` +
        'cannot run this file. Choose another scenario, or leave out --impl.',
    );
  }
  if (missing.length > 0) throw missingExports(code, scenario, missing);
}

function missingExports(code: UserCode, { name }: Scenario, missing: readonly string[]): Error {
  return new UserCodeError(
    `${code.name} does not export ${missing.join(' and ')}, which ${name} needs. ` +
      '"faultlab init" writes a skeleton with the right exports.',
  );
}

function evaluatedOnce(implementation: Implementation): Implementation {
  const layers = implementation.evaluate();
  return { ...implementation, evaluate: () => layers };
}

let collect: (() => void) | undefined;

/** Returns the number of heap bytes in use after a full garbage collection. */
export function collectedHeapBytes(): number {
  if (collect === undefined) {
    setFlagsFromString('--expose-gc');
    collect = runInNewContext('gc') as () => void;
  }
  collect();
  collect();
  return process.memoryUsage().heapUsed;
}
