/** Generates all options of a `withCluster` property. */
import { createRequire } from 'node:module';
import { extname } from 'node:path';
import type { Arbitrary, Random, Value } from 'fast-check';
import { z } from 'zod';
import { PlanError, Streams } from '../../../sim/index.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { withoutAlias } from '../../../framework/definitions/define/lab-alias.ts';
import type { DrawStream } from '../../../framework/definitions/define/scenario.ts';
import { faultSettings } from '../../../framework/harness/experiment/fault-options.ts';
import { hasTargets, RECIPE_MS, type ClusterSize } from '../../../scenarios/driven/neighbours.ts';
import type { PacedFault } from '../../../scenarios/driven/paced-faults.ts';
import type { DrivenScenario } from '../../../scenarios/driven/scenario.ts';
import {
  clusterPlan,
  generatedAllows,
  generatedClusters,
  generatedFaults,
  type ClusterOptions,
} from './cluster-plan.ts';
import { faultsFor } from './node-faults-for.ts';
import {
  FIRST_STEP,
  isOfRecipe,
  simplerClusters,
  type Drawn,
  type Step,
} from './simpler-clusters.ts';
import type { LabClusters, LabName, LabOptions } from './with-cluster.ts';

type FastCheck = typeof import('fast-check');

/** The folder under `scenarios/`, and the name under which its `driven.ts` exports the scenario. */
const LABS: Readonly<Record<LabName, readonly [folder: string, name: string]>> = {
  mapreduce: ['lab1-mapreduce', 'drivenMapReduce'],
  kv: ['lab2-kv', 'drivenKv'],
  raft: ['lab3-raft', 'drivenRaft'],
  kvraft: ['lab4-kvraft', 'drivenKvRaft'],
  shardkv: ['lab5-shardkv', 'drivenShardKv'],
};

/** A body starts at a multiple of this time, in ms. */
const START_STEP_MS = 100;

/**
 * Generates the options of `withCluster`: a seed, a size, the lab's settings, faults that a correct
 * solution survives, and the lab's own clients, which work before, during and after the body. A
 * counterexample shrinks towards the plain cluster, and can be pasted into a test. Requires
 * fast-check.
 * @param fixed options that every run has, and that are not drawn, such as `{ servers: 3 }`
 * @throws UsageError if the lab is unknown, or `withCluster` would reject an option
 * @example
 * fc.property(clustersFor('kvraft'), (options) => withCluster('kvraft', options, body));
 */
export function clustersFor<Lab extends keyof LabClusters>(
  lab: Lab,
  fixed: ClusterOptions & LabOptions[Lab] = {},
): Arbitrary<ClusterOptions & LabOptions[Lab]> {
  const require = createRequire(import.meta.url);
  const scenario = requireLab(require, withoutAlias(lab));
  const given = checkedOptions(scenario, fixed);
  const fc = require('fast-check') as FastCheck;
  const ofBody: Arbitrary<PacedFault[]> =
    given.faults === undefined ? faultsFor(lab) : fc.constant([]);
  class Clusters extends fc.Arbitrary<Drawn> {
    override generate(random: Random, bias: number | undefined): Value<Drawn> {
      const paced = ofBody.generate(random, bias).value;
      const drawn = drawCluster(scenario, random.nextInt(0, 0x7f_ff_ff_ff), given);
      return new fc.Value({ ...drawn, faults: [...drawn.faults, ...paced] }, FIRST_STEP);
    }

    override canShrinkWithoutContext(_value: unknown): _value is Drawn {
      return false;
    }

    override shrink(drawn: Drawn, last: unknown): IteratorObject<Value<Drawn>> {
      return simplerClusters(drawn, given, last as Step)
        .values()
        .map(([one, step]) => new fc.Value(one, step));
    }
  }
  return new Clusters().map((drawn) => {
    const { startAtMs = 0 } = { ...drawn, ...given };
    const generated = drawn.faults.map((one) => afterStart(one, startAtMs));
    for (const fault of generated) generatedFaults.add(fault);
    const faults = [...(given.faults ?? generated)];
    generatedClusters.add(faults);
    // A drawn fault may name a client that the body never creates, even after it has been pasted.
    const isAllDrawn = !['faults', ...faultSettings].some((name) => name in given);
    const allow = [...new Set([...(given.allow ?? []), 'idle-fault'] as const)];
    generatedAllows.set(allow, given.allow ?? []);
    return { ...drawn, ...given, ...(isAllDrawn && { allow }), faults };
  });
}

/** Loads one lab on demand, because importing all five would slow down every test's start. */
function requireLab(require: NodeJS.Require, lab: string): DrivenScenario {
  if (!Object.hasOwn(LABS, lab)) {
    const labs = Object.keys(LABS).join(', ');
    throw new UsageError(`clustersFor: unknown lab "${lab}"; use one of: ${labs}`);
  }
  const [folder, name] = LABS[lab as LabName];
  const file = `../../../scenarios/${folder}/driven${extname(import.meta.filename)}`;
  return (require(file) as Record<string, DrivenScenario>)[name]!;
}

/** Returns the options that have a value. */
function checkedOptions(scenario: DrivenScenario, fixed: ClusterOptions): ClusterOptions {
  if (typeof fixed !== 'object' || fixed === null || Array.isArray(fixed))
    throw new UsageError('clustersFor: expected an object of options, such as { servers: 3 }');
  try {
    clusterPlan(scenario, fixed);
  } catch (error) {
    if (!(error instanceof UsageError || error instanceof PlanError)) throw error;
    throw new UsageError(`clustersFor: ${error.message.replace(/^withCluster: /, '')}`);
  }
  return Object.fromEntries(Object.entries(fixed).filter(([, value]) => value !== undefined));
}

function drawCluster(
  { recipe, params }: DrivenScenario,
  seed: number,
  fixed: ClusterOptions,
): Drawn {
  // These are the streams of the run's plan, whose neighbours are therefore busy at the faults.
  const streams = new Streams(String(seed));
  const stream: DrawStream = (name) => streams.stream(`plan/${name}`);
  const choices = Object.entries(recipe.choices)
    .filter(([name]) => !(name in fixed))
    .map(([name, values]) => [name, stream(`options/${name}`).pick(values)] as const);
  const startAtMs = START_STEP_MS * stream('options/start').below(RECIPE_MS / START_STEP_MS);
  // A job has no past, because its nodes wait for the body to submit it.
  const hasPast = 'recoverAtMs' in params.shape && !('startAtMs' in fixed);
  const drawn = { seed, ...Object.fromEntries(choices), ...(hasPast && { startAtMs }) };
  const size = z.object(params.shape).parse({ ...drawn, ...fixed }) as ClusterSize;
  const faults = (fixed.faults === undefined ? recipe.draw(stream, size).faults : [])
    .filter((fault) => hasTargets(size, fault))
    .map((fault) => ({
      ...fault,
      untilMs: fault.untilMs ?? RECIPE_MS,
      isOptional: true,
      afterCalls: 0,
    }));
  return { ...drawn, faults };
}

/** Delays a fault of `faultsFor` that precedes the first call until the body starts. */
function afterStart(fault: PacedFault, startAtMs: number): PacedFault {
  const delayMs = fault.afterCalls === 0 && !isOfRecipe(fault) ? startAtMs : 0;
  return { ...fault, atMs: fault.atMs + delayMs, untilMs: fault.untilMs + delayMs };
}
