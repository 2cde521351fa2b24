/** Tests that the faults which a lab must survive occur in its default tests. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { effectOf, type EffectContext } from '../framework/harness/experiment/fault-effects.ts';
import { mayBeIgnored } from '../framework/definitions/judge/idle-reason.ts';
import { makePlan } from '../framework/harness/run/make-plan.ts';
import { mainScenariosOf } from '../framework/pack/pack.ts';
import { describeTarget, targetsOf } from '../sim/faults/target.ts';
import type { FaultAction } from '../sim/index.ts';
import { runScenario } from '../tools/testing/index.ts';
import { clustersFor } from '../tools/testing/labs.ts';
import { BODIES, type Lab } from '../tools/testing/node-property-bodies.ts';
import { toleranceOf } from './clusters.ts';
import { labPacks } from './labs.ts';
import { registry } from './testing/caught.ts';

const REQUIRED = toleranceOf(0, []).covers!(undefined as never);
const LABS = Object.keys(BODIES) as Lab[];

/** The seeds of a lab's main scenario in a default sweep. */
const SWEEP_SEEDS = 100;

/** Returns the families of `REQUIRED` to which none of the faults belongs. */
function missingFamilies(faults: readonly FaultAction[]): string[] {
  const context = { topology: { sharingDisks: [], fragile: [] }, active: [] } as unknown;
  const found = faults.map(
    (fault) =>
      effectOf({ ...fault, isChosen: true } as FaultAction, context as EffectContext).needs,
  );
  return REQUIRED.filter((family) => !found.includes(family));
}

/** Runs a seed that must pass, and returns the faults of its plan that have had an effect. */
async function effectiveFaults(name: string, seed: number): Promise<FaultAction[]> {
  const scenario = registry.scenario(name);
  const plan = makePlan(scenario, String(seed));
  const { result, idleFaults, ineffectiveFaults = [] } = await runScenario(scenario, plan);

  expect(result.verdict).toBe('pass');
  return plan.faults.filter(
    (fault) => !(mayBeIgnored(fault) ? idleFaults : ineffectiveFaults).includes(fault.id),
  );
}

/** Yields runs of the default sweep of any solution: a few ungraded ones, then its own seeds. */
function* runsOfSweep(lab: Lab): Generator<[scenario: string, seed: number]> {
  const pack = labPacks[LABS.indexOf(lab)]!;
  for (const [name, { isForSolutions }] of Object.entries(pack.ungradedTests!))
    for (const seed of isForSolutions === true ? [1, 2, 3] : []) yield [name, seed];
  for (let seed = 1; seed <= SWEEP_SEEDS; seed++) yield [mainScenariosOf(pack)[0]!.name, seed];
}

describe.for(LABS)('%s', (lab) => {
  test('has each family of faults in its sweep', async () => {
    const faults: FaultAction[] = [];
    for (const [name, seed] of runsOfSweep(lab))
      if (missingFamilies(faults).length > 0) faults.push(...(await effectiveFaults(name, seed)));

    expect(REQUIRED).toHaveLength(4);
    expect(missingFamilies(faults)).toEqual([]);
  });

  test('has each family of faults in clustersFor', async () => {
    const clusters = await fc.sample(clustersFor(lab), { seed: 1, numRuns: 100 });

    expect(missingFamilies(clusters.flatMap(({ faults }) => faults as FaultAction[]))).toEqual([]);
  });
});

/** Returns true if followers restart for 1 ms just as their leader is cut off or crashes. */
function hasCoincidence(faults: readonly FaultAction[]): boolean {
  const hitting = (role: RegExp): FaultAction[] =>
    faults.filter((fault) => role.test(describeTarget(targetsOf(fault)[0]?.target)));
  const losses = hitting(/leader$/).filter(({ kind }) => kind === 'cut' || kind === 'crash');
  return hitting(/(followers|minority)$/).some(
    ({ kind, atMs, untilMs }) =>
      kind === 'crash' && untilMs === atMs + 1 && losses.some((loss) => loss.atMs === atMs),
  );
}

describe.for(['raft', 'kvraft', 'shardkv'] as const)('the lost leaders of %s', (lab) => {
  test('coincide with restarts in its sweep', async () => {
    const name = `${lab}/lost-leaders`;

    expect([...runsOfSweep(lab)]).toContainEqual([name, 1]);
    expect(hasCoincidence(await effectiveFaults(name, 1))).toBe(true);
  });

  test('coincide with restarts in clustersFor, and correct code survives them', async () => {
    const clusters = await fc.sample(clustersFor(lab), { seed: 1, numRuns: 20 });
    const chosen = clusters.filter(({ faults }) => hasCoincidence(faults as FaultAction[]));

    expect(chosen.length).toBeGreaterThan(1);
    for (const options of chosen.slice(0, 2)) await BODIES[lab](options);
  });
});

test('clustersFor finds a follower that forgets its lease when it restarts', async () => {
  const clusters = await fc.sample(clustersFor('kvraft', { bug: 'K47' }), {
    seed: 1,
    numRuns: 100,
  });
  const runAll = async (): Promise<void> => {
    for (const options of clusters)
      if (options.faults!.some(({ id }) => id?.startsWith('lost leader')))
        await BODIES.kvraft(options);
  };

  await expect(runAll()).rejects.toMatchObject({ check: 'the history is linearizable' });
});
