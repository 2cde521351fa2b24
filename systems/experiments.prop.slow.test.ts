/** Within its declared tolerance, each system passes any experiment and still serves at its end. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Scenario } from '../framework/definitions/define/scenario.ts';
import { plannedTopology } from '../framework/harness/run/scenario-nodes.ts';
import { parseExperiment, type Settings } from '../framework/harness/experiment/settings.ts';
import type { Plan } from '../framework/authoring/index.ts';
import { makePlan } from '../framework/harness/run/make-plan.ts';
import { registry, runExperiment } from '../scenarios/testing/run-experiment.ts';
import { servedSince, systemNames } from './testing/experiments.ts';

const RUNS = process.env['FAULTLAB_DEEP'] === '1' ? 40 : 2;

/** The legal sizes of the systems that do not run with 3, 4, 5 and 7 servers. */
const SIZES: Readonly<Record<string, readonly number[]>> = {
  aurora: [6, 12],
  'certificate-transparency': [1],
  consistency: [3],
  pbft: [4, 7],
  sundr: [1],
  'vm-ft': [2, 3, 5],
};

/** Faults with a window end in the first third of this time, and the last third must be served. */
const TIME_MS = 12_000;

function planOf(scenario: Scenario, settings: Settings): Plan {
  return makePlan(scenario, '1', { experiment: parseExperiment(settings) });
}

/** Generates the loss of any node or role for a while, or of a dispensable node until the end. */
function nodeFaults(scenario: Scenario, size: Settings): fc.Arbitrary<Settings> {
  const topology = plannedTopology(scenario, planOf(scenario, { ...size, loss: 0 }));
  const { servers, others, neverCrash, tolerance } = topology;
  const roles = topology.roles.filter((role) => !role.includes(' '));
  const nodes = [...servers, ...others];
  // Blockstack assumes that no fork is deeper than ten blocks.
  const separable = nodes.filter((id) => topology.groups['miners']?.includes(id) !== true);
  const mortal = nodes.filter((id) => !neverCrash.includes(id));
  const spare = servers.filter((id) =>
    tolerance!.excused({ down: [id], cutOff: [], sinceMs: 2000 }),
  );
  const window = fc
    .tuple(fc.nat(1999), fc.integer({ min: 2000, max: TIME_MS / 3 }))
    .map(([from, until]) => `@${from}ms..${until}ms`);
  const passing = (targets: readonly string[]): fc.Arbitrary<string> =>
    fc
      .tuple(fc.oneof(fc.constantFrom('random', ...roles), fc.constantFrom(...targets)), window)
      .map((parts) => parts.join(''));
  return fc.oneof(
    passing(separable).map((partition) => ({ partition })),
    ...(mortal.length > 0 ? [passing(mortal).map((crash) => ({ crash }))] : []),
    ...(spare.length > 0 ? [fc.constantFrom(...spare).map((id) => ({ crash: `${id}@2s` }))] : []),
  );
}

function experimentsOf(name: string): fc.Arbitrary<Settings> {
  const scenario = registry.scenario(name);
  const sizes = fc.record({
    servers: fc.constantFrom(...(SIZES[name] ?? [3, 4, 5, 7])),
    clients: fc.integer({ min: 2, max: 5 }),
    rate: fc.constantFrom(2, 5),
    time: fc.constant(TIME_MS),
  });
  const networks = fc.oneof(
    fc.constant({}),
    fc.record({
      loss: fc.constantFrom('0', '1%', '5%'),
      latency: fc.constantFrom('1ms', '0ms..20ms', '35ms', '20ms..70ms', '150ms'),
    }),
  );
  return sizes
    .chain((size) =>
      fc
        .tuple(networks, nodeFaults(scenario, size))
        .map(([network, fault]) => ({ ...size, ...network, ...fault })),
    )
    .filter((settings) => scenario.brokenAssumptions!(planOf(scenario, settings)).length === 0);
}

test.for(systemNames)('%s keeps serving in any tolerated experiment', async (name) => {
  const property = fc.property(experimentsOf(name), fc.nat(999), async (settings, seed) => {
    const run = await runExperiment(name, settings, seed);
    const { verdict, reason, unrecovered } = run.result;

    expect([verdict, reason, unrecovered]).toEqual(['pass', undefined, undefined]);
    expect(servedSince((2 * TIME_MS) / 3, run)).toBeGreaterThan(0);
  });
  await fc.assert(property, { seed: systemNames.indexOf(name), numRuns: RUNS, endOnFailure: true });
});
