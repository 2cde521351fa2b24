import { expect, test } from 'vitest';
import { kvServer, serverPorts, serverRules } from '../../kvsrv/index.ts';
import { crashPointsOf, type FaultAction } from '../../sim/index.ts';
import type { Implementation } from '../../framework/definitions/define/implementation.ts';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { runPlan, type Run, type RunOptions } from '../../framework/harness/run/run-plan.ts';
import { SERVER } from './cluster.ts';
import { observers } from '../stricter.ts';
import { kvChaos } from './kv-chaos.ts';

const params = { clients: 2, keys: 2, operations: 6, thinkMs: 5, chaosMs: 500 };

/** A server that saves in a separate task, so it can reply before the write is durable. */
const hasty: Implementation = {
  name: 'saves later',
  isKnownBug: true,
  evaluate: () => ({
    makeKvServer: kvServer(serverRules, {
      ...serverPorts,
      persist: (env, key, entry) => env.spawn('save', () => serverPorts.persist(env, key, entry)),
    }),
  }),
};

const plan = makePlan(kvChaos, '1', { params, faults: [], profile: 'lab-steady' });

function run(faults: readonly FaultAction[], options: Partial<RunOptions> = {}): Promise<Run> {
  return runPlan({ ...kvChaos, observers }, { ...plan, faults }, { host: nodeHost(), ...options });
}

test('a server that saves after it replies fails only at some crash points', async () => {
  const implementation = hasty;
  expect((await run([], { implementation })).result.verdict).toBe('pass');
  const points = await crashPointsOf((recordCalls) => run([], { implementation, recordCalls }), {
    nodes: [SERVER],
    downMs: 30,
  });
  const failed: string[] = [];
  for (const point of points) {
    const { result } = await run([point], { implementation });
    if (result.verdict === 'violation') failed.push(point.id);
  }
  // For each acknowledged put, two crash points lose the put: the one right after the reply, and
  // the one right before the disk write.
  expect(failed.length).toBeGreaterThanOrEqual(4);
  for (const id of failed) expect(id).toMatch(/after reply|before disk/);
});

test('the server of lab 2 passes a crash at every one of its env calls', async () => {
  const points = await crashPointsOf((recordCalls) => run([], { recordCalls }), {
    nodes: [SERVER],
    downMs: 30,
  });
  const missed: string[] = [];
  for (const point of points) {
    const { result, idleFaults } = await run([point]);
    missed.push(...idleFaults);
    expect([point.id, result.verdict, result.reason]).toEqual([point.id, 'pass', undefined]);
    expect(result.activity['crashes']).toBe(1 - idleFaults.length);
  }
  // The last four crash points never trigger. They belong to the final reads, which happen after
  // fault injection has stopped.
  expect(missed).toEqual(points.slice(-4).map(({ id }) => id));
  // There are crash points before and after the replies to 12 operations, and at some writes.
  expect(points.length).toBeGreaterThan(30);
  expect(new Set(points.map(({ id }) => id)).size).toBe(points.length);
});
