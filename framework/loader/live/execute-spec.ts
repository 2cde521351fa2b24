import { PlanError } from '../../../sim/index.ts';
import { describeTarget } from '../../../sim/faults/target.ts';
import { withBug } from '../../definitions/define/implementation.ts';
import type { Plan } from '../../definitions/define/plan.ts';
import { drawLinkedPlan } from '../../definitions/define/stored-plan.ts';
import { asSingleRun } from '../../definitions/judge/demands.ts';
import { UnknownNameError, type Registry } from '../../pack/registry.ts';
import type { Scenario } from '../../definitions/define/scenario.ts';
import type { KnownBug } from '../../definitions/define/known-bug.ts';
import { runJob, type JobReport, type Platform } from '../../harness/job/job.ts';
import { budgetError, OVER_BUDGET } from '../../harness/run/fault-limits.ts';
import { makePlan, type CommandOverrides } from '../../harness/run/make-plan.ts';
import { applyMoves, isFaultMove, isMessageMove, moveId } from '../../pack/moves.ts';
import { MOVE_ID } from '../../definitions/define/move-id.ts';
import { edited, RunSpecError, type Edits, type RunSpec } from '../../pack/run-spec.ts';
import { overridesOf } from '../../harness/experiment/identity.ts';
import { hasTargets } from '../../harness/experiment/survivors.ts';

/** The outcome of running a {@link RunSpec}. */
export interface SpecOutcome {
  readonly report: JobReport & { readonly plan: Plan };
  /** The plan before the run, in which faults may still target roles such as the leader. */
  readonly drawn: Plan;
  /** Warnings for the user, one sentence each, such as changes that could not be applied. */
  readonly remarks: readonly string[];
  /** The reason why the spec's last move had no effect. Undefined if it had one. */
  readonly lastMoveProblem: string | undefined;
}

/** The requested output of a run: all data for the viewer (`picture`), or only the verdict. */
export type Wanted = 'picture' | 'verdict';

/** A scenario together with the code that runs in it. */
export interface LoadedCode {
  readonly scenario: Scenario;
  /** Warnings for the user that apply to every run of this code, one sentence each. */
  readonly remarks: readonly string[];
  draw(seed: string, overrides: CommandOverrides): Plan;
  run(plan: Plan, wanted: Wanted): Promise<SpecOutcome['report']>;
}

/** A platform, on which the registry's own code runs, or a function that loads a user's code. */
export type Engine = Platform | ((spec: RunSpec) => Promise<LoadedCode>);

/**
 * Runs a spec on any platform. Edits that no longer apply are skipped with a warning.
 * @throws RunSpecError if the spec describes no valid run
 */
export async function executeSpec(
  registry: Registry,
  spec: RunSpec,
  wanted: Wanted,
  engine: Engine,
): Promise<SpecOutcome> {
  const code =
    typeof engine === 'function' ? await engine(spec) : registeredCode(registry, spec, engine);
  const { scenario } = code;
  const remarks = [...code.remarks];
  /** The warnings about moves and faults without an effect, by their IDs. */
  const idle = new Map<string, string>();
  const lastMove = moveId((spec.moves?.length ?? 0) - 1);
  const asDrawn = planOf(code, spec);
  const run = async (drawn: Plan): Promise<SpecOutcome> => {
    const isOverBudget = budgetError(scenario, drawn) !== undefined;
    const isEdited = isOverBudget || hasChanges(spec);
    const report = await code.run(isEdited ? { ...drawn, isEdited } : drawn, wanted);
    if (isOverBudget) remarks.push(OVER_BUDGET);
    for (const [id, remark] of idleRemarks(drawn, spec, report)) idle.set(id, remark);
    remarks.push(...silentTimeouts(drawn, report));
    const changesMessages = spec.edits?.messages !== undefined || spec.moves?.some(isMessageMove);
    if (changesMessages && report.unmatchedOverrides > 0)
      remarks.push('A message that you changed is no longer sent in this run.');
    const isBlamed = report.result.verdict !== 'pass' && spec.bug === undefined;
    if (scenario.test !== undefined && drawn !== asDrawn && isBlamed) {
      remarks.push(
        'This is an official test. Its assertions assume its own faults, so it may fail with ' +
          'different faults.',
      );
    }
    return {
      report: { ...report, result: asSingleRun(report.result) },
      drawn,
      remarks: [...remarks, ...idle.values()],
      lastMoveProblem: idle.get(lastMove),
    };
  };
  if (spec.edits === undefined && spec.moves === undefined) return await run(asDrawn);
  const { edits = {}, moves = [] } = spec;
  const { plan, warnings } = applyMoves(edited(asDrawn, edits), moves);
  remarks.push(...missing(asDrawn, edits));
  for (const [id, warning] of warnings) idle.set(id, warning);
  try {
    return await run(plan);
  } catch (error) {
    if (!(error instanceof PlanError)) throw error;
    idle.set(
      lastMove,
      `Your changes do not apply to this run, so it is shown without them: ${error.message}`,
    );
    return await run(asDrawn);
  }
}

function registeredCode(registry: Registry, spec: RunSpec, platform: Platform): LoadedCode {
  const remarks: string[] = [];
  const scenario = scenarioOf(registry, spec.scenario);
  const bug = bugOf(registry, spec, remarks);
  const implementation = withBug(bug);
  return {
    scenario,
    remarks,
    draw: (seed, overrides) => makePlan(scenario, seed, overrides),
    async run(plan, wanted) {
      const isSeen = wanted === 'picture';
      const report = await runJob(
        { scenario, implementation },
        plan,
        { isTraced: isSeen, recordsViews: isSeen },
        platform,
      );
      if (bug === undefined) return report;
      return { ...report, plan: { ...report.plan, code: { specimen: bug.id } } };
    },
  };
}

function scenarioOf(registry: Registry, name: string): Scenario {
  let scenario: Scenario;
  try {
    scenario = registry.scenario(name);
  } catch (error) {
    if (!(error instanceof UnknownNameError)) throw error;
    const near = error.nearest.join(', ');
    throw new RunSpecError(`There is no scenario "${name}". Similar names: ${near}.`);
  }
  // Scenarios that set `once` usually measure memory or a paper's figure, and are not offered in a
  // browser. The exception is a scripted scenario that a lesson uses.
  if (scenario.once === true && !isInLesson(registry, name)) {
    throw new RunSpecError(`${name} cannot run in a browser. Use "faultlab run ${name}" instead.`);
  }
  return scenario;
}

function isInLesson({ packs }: Registry, name: string): boolean {
  return packs
    .flatMap(({ lessons = [] }) => lessons)
    .flatMap(({ run, steps, challenge }) => [
      run,
      challenge?.run,
      ...steps.map(({ change }) => change),
      ...steps.flatMap(({ slider }) => slider?.stops.map(({ change }) => change) ?? []),
    ])
    .some((spec) => spec?.scenario === name);
}

/**
 * Returns true if a bug can be enabled in a browser. Bugs that edit a source file need a compiler.
 */
export function isSwitch({ layers }: KnownBug): boolean {
  return layers !== undefined;
}

function bugOf(registry: Registry, { bug: id }: RunSpec, remarks: string[]): KnownBug | undefined {
  if (id === undefined) return undefined;
  const found = registry.bugs.find((bug) => bug.id === id.toUpperCase());
  if (found !== undefined && isSwitch(found)) return found;
  const why = found === undefined ? 'is unknown' : 'cannot be enabled in a browser';
  remarks.push(`Bug ${id} ${why}, so this run uses the correct code.`);
  return undefined;
}

function planOf(code: LoadedCode, spec: RunSpec): Plan {
  const { plan, seed, world = {} } = spec;
  if (plan !== undefined) return plan;
  try {
    const given = { ...spec.experiment?.params, ...spec.params };
    return drawLinkedPlan(code.scenario, spec, given, (params, experiment) =>
      code.draw(seed, { ...(experiment && overridesOf(experiment)), ...world, params }),
    );
  } catch (error) {
    throw new RunSpecError(error instanceof Error ? error.message : String(error));
  }
}

/** Returns a warning for each removed fault that the plan does not contain. */
function missing({ faults }: Plan, { gone = [] }: Edits): string[] {
  const lost = gone.filter((id) => !faults.some((action) => action.id === id));
  return lost.map((id) => `The fault ${id} that you removed is no longer part of this run.`);
}

/** Returns true if a spec changes the plan of its seed, or the options of its experiment. */
function hasChanges({ edits = {}, moves = [], experiment, params, world }: RunSpec): boolean {
  const hasOtherOptions = experiment !== undefined && (params ?? world) !== undefined;
  return hasOtherOptions || moves.length > 0 || Object.values(edits).some(Boolean);
}

/** Returns warnings for the user's faults that had no effect. */
function idleRemarks(
  { faults }: Plan,
  { edits, moves = [] }: RunSpec,
  { idleFaults, plan, result, trace }: SpecOutcome['report'],
): [id: string, remark: string][] {
  const own = new Set(edits?.faults?.map(({ id }) => id));
  const rescheduled = new Set(moves.filter(isFaultMove).map(({ fault }) => fault));
  // A move whose fault has started is kept even if it disturbed nothing, such as a partition that
  // no message has tried to cross, because a later move may depend on it.
  const isUnstartedMove = (id: string): boolean =>
    (id.startsWith(MOVE_ID) || rescheduled.has(id)) && !trace.strings.includes(id);
  const missed = new Set(plan.faults.filter((fault) => !hasTargets(fault)).map(({ id }) => id));
  const isOwn = (id: string): boolean =>
    own.has(id) || isUnstartedMove(id) || (rescheduled.has(id) && missed.has(id));
  const idle = faults.filter(({ id }) => isOwn(id) && idleFaults.includes(id));
  return idle.map(({ id, kind, atMs }) => {
    const why =
      atMs >= result.simMs
        ? 'the run has already ended'
        : 'either the fault phase has already ended, or no node matches its target';
    return [id, `The ${kind} at ${(atMs / 1000).toFixed(3)} s had no effect: ${why}.`];
  });
}

/**
 * Returns a warning for each forced timeout after which the node sent no request. Such a move is
 * not rejected, because it may have changed the node's state, as when a lease expires.
 */
function silentTimeouts({ faults }: Plan, { idleFaults, trace }: JobReport): string[] {
  return faults
    .filter((fault) => fault.kind === 'clock')
    .filter(({ id, untilSend }) => untilSend === true && idleFaults.includes(id))
    .filter(({ id }) => trace.strings.includes(id))
    .map(
      ({ node, atMs }) =>
        `The timeout at ${(atMs / 1000).toFixed(3)} s may have had no effect: ` +
        `${describeTarget(node)} sent no request while its clock skipped ahead.`,
    );
}
