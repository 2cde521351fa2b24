import { z } from 'zod';
import { markDrawn } from '../../../sim/faults/draw/drawn.ts';
import { definePack, PACK_FIELDS, type PackDefinition } from '../../pack/define-pack.ts';
import { appliesTo, type Hint, type Pack } from '../../pack/pack.ts';
import { PackError } from '../../pack/check-packs.ts';
import { type ParamsSchema, withDefaults } from '../../definitions/define/params.ts';
import { phaseFields, type Phases } from '../../definitions/define/phases.ts';
import type { Decisions } from '../../definitions/define/plan.ts';
import {
  defineScenario,
  type DrawStream,
  type Layers,
  type Scenario,
} from '../../definitions/define/scenario.ts';
import type { Tester } from '../../definitions/define/tester.ts';
import { awkwardFields, drawReplacements } from '../workload/awkward-inputs.ts';
import { PLANS_PER_ADVERSE_PLAN, withAdverseLoad } from './adverse-load.ts';
import {
  crashesForProblem,
  definitionProblem,
  packFieldsOf,
  timeoutsProblem,
} from './check-definition.ts';
import { type ResolvedSystem, SystemCluster } from './cluster.ts';
import type {
  Cluster,
  StandardScenarioName,
  SystemDefinition,
  SystemScenario,
} from './definition.ts';
import { checkFields, checksEvents, type SystemEvent } from './events.ts';
import { outageHint, outagesProblem } from './outages.ts';
import { restrictionsHint } from './restrictions.ts';
import type { Check } from '../../definitions/define/check.ts';
import { Streams } from '../../../sim/index.ts';
import {
  SHARED_PARTS,
  crashLimitsOf,
  type StandardScenario,
  standardScenarios,
  targetsOf,
  widenPlan,
  withLoad,
} from './standard-scenarios.ts';
import { unknownNameProblem } from '../../definitions/define/needed.ts';
import { loadField, type LoadParams } from '../../definitions/define/follow-faults.ts';
import { experimentFieldsOf } from './experiment-fields.ts';
import type { GradedScenario, Grading } from '../../pack/graded-scenario.ts';

/**
 * The definition of any system, with its type parameters widened. The parameters need no static
 * type, because each scenario validates them at run time.
 */
type AnyDefinition = SystemDefinition<object, object, unknown, Layers, unknown, SystemEvent> &
  ResolvedSystem;

/**
 * A standard or system-specific scenario, before the system's nodes, workload and checks are added
 * to it.
 */
type ScenarioSpec = SystemScenario<Phases, Layers, unknown> &
  Partial<Pick<StandardScenario, 'planFor'>> &
  Pick<Scenario, 'formerDefaults'>;

const livenessHint: Hint = {
  checks: ['all clients finish after the faults have ended', 'the run finishes'],
  guarantee: 'once the faults have ended, every operation returns',
  source: "the system's handout",
  tests: [],
  questions: [
    'Does a server reply to every kind of request? The code from "faultlab init" does not yet.',
    'Which message, if it is lost, is never sent again?',
    'Does the code give up on a call before its reply can arrive? On a slow network, a round ' +
      'trip can outlast the retry interval, so send again but still accept the late reply.',
    'After a restart, does a node resume the work that it had started?',
  ],
};

/**
 * Defines a system from its roles, its workload and its timeouts. The result is a pack with the
 * standard scenarios, in which `--impl` and `grade` can test any implementation of the contract.
 * @throws PackError that names the field if the definition is invalid
 */
export function defineSystem<
  W,
  C,
  L extends Layers,
  Own = object,
  O = undefined,
  E extends SystemEvent = SystemEvent,
>(definition: SystemDefinition<Own, W, C, L, O, E>): Pack {
  const system = definition as unknown as AnyDefinition;
  rejectIf(system, definitionProblem(system, PACK_FIELDS));
  const shared = { ...system.workload.params, ...phaseFields, ...checkFields, ...awkwardFields };
  const clash = Object.keys(system.params ?? {}).find((name) => name in shared);
  rejectIf(
    system,
    clash !== undefined && `params: "${clash}" already exists. Change it with "defaults"`,
  );
  const schema = z.object({ ...system.params, ...shared }) as ParamsSchema;
  const params = withDefaults(schema, system.defaults ?? {});
  const [unset] = params.safeParse({}).error?.issues ?? [];
  rejectIf(
    system,
    unset !== undefined && `params: "${unset.path.join('.')}" needs a valid default`,
  );
  const defaults = params.parse({}) as unknown as Phases;
  rejectIf(system, timeoutsProblem(system.timeouts(defaults)));
  rejectIf(system, crashesForProblem(system.roles, defaults));
  rejectIf(system, toleranceProblem(system, defaults));
  const hints = [
    ...(system.hints ?? []),
    ...(system.workload.hints ?? []),
    livenessHint,
    outageHint,
    restrictionsHint,
  ];
  return definePack({
    ...(packFieldsOf(system) as Partial<PackDefinition>),
    name: system.name,
    scenarios: [
      ...scenarioSpecsOf(system, defaults).map((spec) =>
        buildScenario({ ...system, hints }, params, defaults, {
          formerDefaults: system.formerDefaults,
          ...spec,
        }),
      ),
      ...(system.measurements ?? []).map((scenario) => ({ ...scenario, isGraded: false })),
    ],
    contracts: Object.assign({}, system.contract, ...Object.values(system.parts ?? {})),
    hints,
  });
}

function toleranceProblem(system: AnyDefinition, params: Phases): string | undefined {
  if (system.tolerates === undefined) return undefined;
  const streams = new Streams('1');
  const { roles, clients } = targetsOf(system, (name) => streams.stream(name), params);
  const known = [...roles.flatMap(({ nodes }) => nodes), ...clients];
  const outages = system.tolerates(params);
  const problem = outagesProblem(outages, known);
  if (problem !== undefined || outages.length > 0) return problem;
  return '"tolerates" returns no outage with the default parameters; add servers, or remove it';
}

/**
 * Returns the standard scenarios, with any changes that the system makes to them, followed by the
 * system's own scenarios.
 */
function scenarioSpecsOf(system: AnyDefinition, defaults: Phases): ScenarioSpec[] {
  const { prefix = system.name, without = {} } = system;
  const specs = new Map<string, ScenarioSpec>();
  const has = (kind: StandardScenarioName): boolean => {
    const standard = standardScenarios[kind];
    if (standard.extends !== undefined && !has(standard.extends)) return false;
    return !(kind in without) && standard.suits?.(system) !== false;
  };
  for (const kind of (Object.keys(standardScenarios) as StandardScenarioName[]).filter(has)) {
    const {
      suits: _,
      defaultsFor,
      coveredBy: _covering,
      extends: _base,
      ...standard
    } = standardScenarios[kind];
    const name = `${prefix}/${kind}`;
    specs.set(name, {
      ...standard,
      name,
      defaults: defaultsFor?.(defaults, system) ?? {},
    });
  }
  const unmodified = new Set(specs.keys());
  for (const own of (system.scenarios ?? []) as readonly ScenarioSpec[]) {
    const { name, basedOn } = own;
    const isModification = unmodified.delete(name);
    rejectIf(system, specs.has(name) && !isModification && `two scenarios are called "${name}"`);
    const base = specs.get(basedOn ?? name);
    const unknownBase = `scenario ${name}: "basedOn": no earlier scenario is called "${basedOn}"`;
    rejectIf(system, basedOn !== undefined && base === undefined && unknownBase);
    // A scenario's role in a grade does not pass on to the scenarios that are based on it.
    const isSearched = basedOn === undefined && base?.isSearched === true;
    const role = { isBaseline: name === `${prefix}/quiet`, isSearched };
    const merged = { ...base?.defaults, ...own.defaults };
    specs.set(name, { ...base, ...role, ...own, defaults: merged });
    // A system's outages rest on the same assumptions, whether the nodes are lost or slow.
    const slow = name === `${prefix}/outage` && specs.get(`${prefix}/slow-outage`);
    const { name: _, description: __, plan: ___, ...settings } = own;
    if (slow) specs.set(slow.name, { ...slow, ...settings, isGraded: false });
  }
  for (const [kind, { coveredBy }] of Object.entries(standardScenarios)) {
    const spec = specs.get(`${prefix}/${kind}`);
    if (spec === undefined || coveredBy === undefined || !has(coveredBy)) continue;
    // The other scenario does not cover a system's own script or checks.
    const own = system.scenarios?.find(({ name }) => name === spec.name) ?? {};
    if (['run', 'plan', 'planFor', 'checks', 'invariants'].some((key) => key in own)) continue;
    specs.set(spec.name, { isGraded: false, ...spec });
  }
  const kinds = (Object.keys(standardScenarios) as StandardScenarioName[]).filter(has);
  return [...specs.values(), ...variantSpecsOf(system, kinds, specs)];
}

/** Returns the standard scenarios of a system's variants, except those that it defines itself. */
function variantSpecsOf(
  system: AnyDefinition,
  kinds: readonly StandardScenarioName[],
  specs: ReadonlyMap<string, ScenarioSpec>,
): ScenarioSpec[] {
  const { prefix = system.name, variants = {} } = system;
  return Object.entries(variants).flatMap(([start, variant]) =>
    kinds.flatMap((kind) => {
      const [name, base] = [`${start}${kind}`, specs.get(`${prefix}/${kind}`)!];
      if (specs.has(name)) return [];
      const defaults = { ...base.defaults, ...variant.defaults };
      const ungraded = { isGraded: false, isSearched: false };
      return { ...base, ...variant, ...ungraded, name, defaults };
    }),
  );
}

function buildScenario(
  shared: AnyDefinition,
  common: ParamsSchema,
  commonDefaults: Phases,
  spec: ScenarioSpec,
): GradedScenario {
  const params = paramsOf(shared, common, spec);
  const isMeasured = shared.figures?.some(({ scenario }) => scenario === spec.name) === true;
  const { basedOn: _, clientSide, invariants, layers, planFor, run, ...rest } = spec;
  const { widensWindows: __, plan: ___, ...fields } = rest;
  const optional = exportsOfPart(shared, spec);
  const marker = SHARED_PARTS.get(spec.part ?? '');
  const system: ResolvedSystem = {
    ...shared,
    ...clientSide,
    layers: { ...shared.layers, ...(marker !== undefined && { [marker]: true }), ...layers },
    contract: { ...shared.contract, ...optional },
    invariants: invariants ?? shared.invariants ?? [],
  };
  const exports = Object.keys(system.contract);
  // Most commands define a thousand scenarios, so avoid parsing or compiling a schema for each.
  const parsed = params === common ? commonDefaults : params.parse({}, { jitless: true });
  const defaults = { ...parsed, ...spec.defaults };
  // Require minimum activity only in standard scenarios, which have a `planFor`. A system's own
  // scenario may draw any clients, so its activity cannot be predicted.
  const activity = planFor === undefined ? {} : system.workload.minimumActivity(defaults);
  const checks = spec.checks ?? [...(system.checks ?? []), ...system.workload.checks];
  const { advice = [] } = shared;
  const isAdvice = (text: string): boolean => advice.some((name) => text.startsWith(name));
  const grading: Grading = { isGraded: layers === undefined && !isMeasured };
  return defineScenario<z.ZodObject, Layers, Cluster>({
    ...grading,
    autoFaults: false,
    hasCourseDefaults: true,
    ...(fields as object),
    allow: allowedRules(spec, checks.length > 0),
    checks: checks.map(unlessEventsAreOff),
    name: spec.name,
    description: spec.description!,
    params,
    layers: system.layers,
    contract: {
      exports,
      isVariant: exports.some((name) => name in (layers ?? {})),
      optional: Object.keys(optional),
    },
    atLeast: { ...activity, ...spec.atLeast },
    checkClasses: Object.fromEntries(advice.map((name) => [name, 'advice'])),
    // The events that only advice needs are optional, so leaving them out costs no points.
    eventChecks: eventChecksOf(system, checks).filter((name) => !isAdvice(name)),
    essentialChecks: essentialChecksOf(shared, spec.name),
    crashLimits: (values) => crashLimitsOf(system, values as unknown as Phases),
    ...experimentFieldsOf(system, spec, params.shape),
    selectors: system.selectors,
    sizes: shared.sizes,
    world: { profile: 'lan', ...system.world },
    clients: (stream, drawn) => system.workload.drawClients(stream, drawn),
    plan: (stream, values, turn = 0) => drawPlan(system, spec, stream, values as never, turn),
    setup: (t) => new SystemCluster(t as Tester<never, Layers>, system),
    async run(t, cluster) {
      await (run?.(t as Tester<never, Layers>, cluster) ?? cluster.audit());
      system.count?.(t as Tester<never, Layers>, cluster);
    },
    unchecked: (cluster) =>
      [
        ...cluster.uncheckedInvariants(),
        ...checks.flatMap((check) => check.unchecked?.(cluster) ?? []),
      ].filter((text) => !isAdvice(text)),
  });
}

/** The workload records its operations even if only the system's invariants check a run. */
function allowedRules({ allow }: ScenarioSpec, hasChecks: boolean): ScenarioSpec['allow'] {
  return hasChecks ? allow : [...new Set([...(allow ?? []), 'unchecked-history'] as const)];
}

function drawPlan(
  system: ResolvedSystem,
  spec: ScenarioSpec,
  stream: DrawStream,
  params: Phases & LoadParams & { readonly awkwardInputs?: boolean },
  turn: number,
): Partial<Decisions> {
  const { plan, planFor, widensWindows = false } = spec;
  let drawn = plan?.(stream, params, turn) ?? planFor?.(system, stream, params, turn) ?? {};
  // The checks of a standard scenario hold under any of its faults, and so rely on none.
  if (plan === undefined && drawn.faults) drawn = { ...drawn, faults: markDrawn(drawn.faults) };
  // Every third plan stays as it was drawn, because additional faults can also hide a bug.
  const isWidened = widensWindows === 'always' || (widensWindows && turn % 3 !== 0);
  if (isWidened) drawn = widenPlan(system, stream, params, drawn);
  if (followsFaults(system, spec)) drawn = withLoad(stream, params, turn, drawn);
  const { awkwardInputs } = params;
  const isDue = system.hasAdverseLoad !== false && (turn + 1) % PLANS_PER_ADVERSE_PLAN === 0;
  if (!(isDue || awkwardInputs === true) || !canBeAdverse(spec)) return drawn;
  const own: DrawStream = (name) => stream(`adverse/${name}`);
  drawn = withAdverseLoad(own, system.workload, targetsOf(system, own, params), drawn);
  if (awkwardInputs === false || drawn.clients === undefined) return drawn;
  const inputs = system.workload.inputs?.(params) ?? { names: [] };
  return { ...drawn, clients: [...drawn.clients, drawReplacements(own('inputs'), inputs)] };
}

function followsFaults(
  { loadFollowsFaults }: ResolvedSystem,
  { name, plan }: ScenarioSpec,
): boolean {
  return loadFollowsFaults === true && name.endsWith('/chaos') && plan === undefined;
}

/** Returns true for `chaos`, and for passing scenarios with standard faults. */
function canBeAdverse({ name, plan, planFor, expect = 'pass' }: ScenarioSpec): boolean {
  if (planFor === undefined || expect !== 'pass') return false;
  return plan === undefined || name.endsWith('/chaos');
}

function paramsOf(system: AnyDefinition, common: ParamsSchema, spec: ScenarioSpec): ParamsSchema {
  const params = followsFaults(system, spec) ? common.extend({ load: loadField }) : common;
  return spec.params === undefined ? params : params.extend(spec.params);
}

function eventChecksOf(
  { invariants = [] }: ResolvedSystem,
  checks: readonly Check<Cluster>[],
): string[] {
  const reported = invariants.filter(({ isObserved }) => isObserved !== true);
  return [...reported, ...checks.filter(needsEvents)].map(({ name }) => name);
}

function essentialChecksOf({ hints = [] }: AnyDefinition, scenario: string): string[] {
  return hints
    .filter((hint) => hint.isEssential && appliesTo(hint, { scenario, activity: {} }))
    .flatMap((hint) => hint.checks);
}

/** Returns the exports that a scenario's part adds to the contract. */
function exportsOfPart(system: AnyDefinition, { name, part }: ScenarioSpec): object {
  if (part === undefined) return {};
  // Several systems share these markers, so they are not among the exports that identify a system.
  const marker = SHARED_PARTS.get(part);
  if (marker !== undefined) return { [marker]: [] };
  const { parts = {} } = system;
  const problem = unknownNameProblem([part], Object.keys(parts), '"parts"');
  rejectIf(system, problem && `scenario ${name}: "part": ${problem}`);
  return parts[part]!;
}

/** Returns true if a check can be left unchecked, which means that it needs reported events. */
function needsEvents(check: Check<Cluster>): boolean {
  return check.unchecked !== undefined;
}

function unlessEventsAreOff(check: Check<Cluster>): Check<Cluster> {
  if (!needsEvents(check)) return check;
  return {
    ...check,
    judge: (run, cluster) =>
      checksEvents(run.plan.params) ? check.judge(run, cluster) : undefined,
  };
}

function rejectIf(system: AnyDefinition, problem: string | false | undefined): void {
  if (problem === undefined || problem === false) return;
  throw new PackError(system.file ?? `system ${system.name ?? ''}`.trim(), problem);
}
