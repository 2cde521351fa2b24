/** Measures how time and memory grow with the size of the simulation. */
import type { JsonObject } from '../harness/define/plan.ts';
import { nodeHost } from '../harness/run/node-host.ts';
import { World } from '../sim/index.ts';
import { callInChild, userCpuNs } from './measure.ts';
import { peakMb } from './peak.ts';
import { FAULT_FREE, runPassing } from './run-passing.ts';
import type { Column, Table } from './table.ts';

const FACTORS = [1, 10, 100];
/**
 * The CPU time to spend on runs of the smallest size before the measured run, in ns. These runs
 * warm up the JIT compiler.
 */
const WARM_UP_NS = 2e9;

/**
 * The workloads by name. Each runs at `factor` times its base size, and resolves to the number of
 * events that it simulated.
 */
const cases: Readonly<Record<string, (factor: number) => Promise<number>>> = {
  '10 nodes, each calling 5 others': (factor) => callsAmong(10 * factor),
  'Raft, 600 commands in one minute': (factor) => steadyRaft({ operationsPerSecond: 10 * factor }),
  'Raft, 600 log entries without snapshots': (factor) =>
    steadyRaft({ operationsPerSecond: 10 * factor, snapshotEvery: 1e9 }),
  'Raft, 1 minute of virtual time': (factor) =>
    steadyRaft({ operationsPerSecond: 10, minutes: factor }),
  '10 seeds of kv/chaos': (factor) => chaos(10 * factor),
};

async function callsAmong(nodes: number): Promise<number> {
  const world = new World('growth', { host: nodeHost() });
  for (let node = 0; node < nodes; node++) {
    world.addNode(`n${node}`, async (env) => {
      env.serve({ add: async ({ n }: { n: number }) => n + 1 });
      for (let n = 0; n < 200; n++) {
        await env.call(`n${(node + 1 + (n % 5)) % nodes}`, 'add', { n });
      }
    });
  }
  await world.run();
  if (world.failure !== undefined) throw new Error(world.failure.message);
  return world.events;
}

/** Runs five Raft servers without faults and returns the number of events. */
async function steadyRaft(params: JsonObject): Promise<number> {
  const overrides = { ...FAULT_FREE, params: { minutes: 1, ...params } };
  return (await runPassing('raft/hour', 1, overrides)).result.events;
}

async function chaos(seeds: number): Promise<number> {
  let events = 0;
  for (let seed = 1; seed <= seeds; seed++) {
    events += (await runPassing('kv/chaos', seed)).result.events;
  }
  return events;
}

/** Runs a workload at `factor` times its base size, and returns its CPU time and peak memory. */
export async function measureSize(
  name: string,
  factor: number,
): Promise<{ usPerEvent: number; peakMb: number }> {
  const workload = cases[name]!;
  const loadedNs = userCpuNs();
  while (userCpuNs() - loadedNs < WARM_UP_NS) await workload(1);
  const startNs = userCpuNs();
  const events = await workload(factor);
  return { usPerEvent: (userCpuNs() - startNs) / 1000 / events, peakMb: peakMb() };
}

export function run(): Table[] {
  const rows = Object.keys(cases).map((name) => {
    const costs = FACTORS.map((factor) => callInChild(import.meta.url, measureSize, name, factor));
    return [name, ...costs.map((cost) => cost.usPerEvent), ...costs.map((cost) => cost.peakMb)];
  });
  return [
    {
      title: 'CPU time per event and peak memory at multiples of the base size, one process each',
      columns: [
        'base size',
        ...FACTORS.map((factor): Column => [`µs at ${factor}x`, 1]),
        ...FACTORS.map((factor) => `MB at ${factor}x`),
      ],
      rows,
    },
  ];
}
