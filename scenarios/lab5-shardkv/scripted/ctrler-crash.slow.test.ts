import { expect, test } from 'vitest';
import { ctrlerPorts, ctrlerRules, shardCtrler } from '../../../shardkv/index.ts';
import { crashPointsOf, type FaultAction } from '../../../sim/index.ts';
import type { Implementation } from '../../../framework/definitions/define/implementation.ts';
import { makePlan } from '../../../framework/harness/run/make-plan.ts';
import { nodeHost } from '../../../framework/harness/run/node-host.ts';
import { runPlan, type Run, type RunOptions } from '../../../framework/harness/run/run-plan.ts';
import { ctrlerCrash, DOOMED } from './ctrler-crash.ts';

const plan = makePlan(ctrlerCrash, '1', { faults: [] });

function run(faults: readonly FaultAction[], options: Partial<RunOptions> = {}): Promise<Run> {
  return runPlan(ctrlerCrash, { ...plan, faults }, { host: nodeHost(), ...options });
}

async function allPoints(): Promise<FaultAction[]> {
  return await crashPointsOf((recordCalls) => run([], { recordCalls }), {
    nodes: [DOOMED],
    downMs: 100_000,
  });
}

/** Runs the scenario once per crash point, and collects the failures and activity. */
async function outcomes(
  points: readonly FaultAction[],
): Promise<{ failed: string[]; recoveries: number; crashes: number }> {
  const failed: string[] = [];
  let [recoveries, crashes] = [0, 0];
  for (const point of points) {
    const { result } = await run([point]);
    if (result.verdict !== 'pass') failed.push(`${point.id}: ${result.reason}`);
    recoveries += result.activity['recoveries'] ?? 0;
    crashes += result.activity['crashes'] ?? 0;
  }
  return { failed, recoveries, crashes };
}

test('another controller completes the change after a crash at any step', async () => {
  const points = await allPoints();
  const { failed, recoveries, crashes } = await outcomes(points);

  expect(failed).toEqual([]);
  // There must be a crash point before and after each of the controller's requests. It sends three
  // requests for each of six shard moves, and five requests to the configuration store for each of
  // its two changes.
  expect(points.length).toBeGreaterThanOrEqual(2 * (6 * 3 + 2 * 5));
  expect(crashes).toBe(points.length);
  expect(recoveries).toBeGreaterThan(30);
});

test('a controller that deletes before it installs is caught even without a crash', async () => {
  const implementation: Implementation = {
    name: 'deletes first',
    evaluate: () => ({
      makeShardCtrler: shardCtrler(ctrlerRules, {
        ...ctrlerPorts,
        async moveOne(_env, move, steps) {
          const state = await steps.freeze(move);
          if (state === undefined) return;
          await steps.delete(move);
          await steps.install(move, state);
        },
      }),
    }),
  };
  const { result } = await run([], { implementation });

  expect([result.verdict, result.checkTitle]).toEqual([
    'violation',
    'a controller deletes a shard only after its install has succeeded',
  ]);
});
