/**
 * Measures how time and memory grow with the size of the simulation. Each size runs in a separate
 * process. Run it with `npm run bench:growth`.
 */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { JsonObject } from '../harness/define/plan.ts';
import { Registry } from '../harness/define/registry.ts';
import { makePlan } from '../harness/run/make-plan.ts';
import { nodeHost } from '../harness/run/node-host.ts';
import { runPlan } from '../harness/run/run-plan.ts';
import { packs } from '../scenarios/catalogue.ts';
import { World } from '../sim/index.ts';
import { processorTime } from './measure.ts';
import { peakMb } from './peak.ts';
import { formatTable } from './table.ts';

const registry = new Registry(packs);
const FACTORS = [1, 10, 100];
/** CPU time spent on base-size runs to warm up the JIT compiler before the measured run. */
const WARM_UP_NS = 2_000_000_000n;

/** The workloads. Each scales its base size by `factor` and resolves to the number of events. */
const cases: Readonly<Record<string, (factor: number) => Promise<number>>> = {
  '10 nodes, each calling 5 others': (factor) => callsAmong(10 * factor),
  '600 commands in a minute': (factor) => steadyRaft({ operationsPerSecond: 10 * factor }),
  'log of 600 entries, no snapshot': (factor) =>
    steadyRaft({ operationsPerSecond: 10 * factor, snapshotEvery: 1e9 }),
  '1 minute of virtual time': (factor) => steadyRaft({ operationsPerSecond: 10, minutes: factor }),
  '10 seeds of `kv/chaos`': (factor) => chaos(10 * factor),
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
function steadyRaft(params: JsonObject): Promise<number> {
  return eventsOf('raft/hour', '1', { params: { minutes: 1, ...params }, ...UNDISTURBED });
}

const UNDISTURBED = { profile: 'lan', disk: 'perfect', faults: [] } as const;

async function chaos(seeds: number): Promise<number> {
  let events = 0;
  for (let seed = 1; seed <= seeds; seed++) events += await eventsOf('kv/chaos', String(seed));
  return events;
}

async function eventsOf(
  name: string,
  seed: string,
  options?: Parameters<typeof makePlan>[2],
): Promise<number> {
  const scenario = registry.scenario(name);
  const { result } = await runPlan(scenario, makePlan(scenario, seed, options), {
    host: nodeHost(),
  });
  if (result.verdict === 'pass') return result.events;
  throw new Error(`${name}, seed ${seed}: ${result.verdict}, ${result.reason}`);
}

interface Cost {
  readonly events: number;
  readonly ms: number;
  /** Peak resident memory in MB. About 90 MB of it is Node and Faultlab's code. */
  readonly peakMb: number;
}

async function costHere(run: (factor: number) => Promise<number>, factor: number): Promise<Cost> {
  while (processorTime() < WARM_UP_NS) await run(1);
  const start = processorTime();
  const events = await run(factor);
  return { events, ms: Number(processorTime() - start) / 1e6, peakMb: peakMb() };
}

function costOf(name: string, factor: number): Cost {
  const script = fileURLToPath(import.meta.url);
  const options = { encoding: 'utf8' } as const;
  const child = spawnSync(process.execPath, [script, name, String(factor)], options);
  if (child.status !== 0) throw new Error(`${name}, ${factor} times: ${child.stderr}`);
  return JSON.parse(child.stdout) as Cost;
}

function rowOf(name: string): string[] {
  const costs = FACTORS.map((factor) => costOf(name, factor));
  return [
    name,
    ...costs.map(({ events, ms }) => ((ms * 1000) / events).toFixed(1)),
    ...costs.map(({ peakMb: mb }) => mb.toFixed(0)),
  ];
}

const [name, factor] = process.argv.slice(2);
if (name === undefined) {
  const heads = ['µs an event', ...FACTORS.slice(1).map((each) => `x ${each}`)];
  const header = ['', ...heads, 'MB', ...heads.slice(1)];
  process.stdout.write(`${formatTable([header, ...Object.keys(cases).map(rowOf)])}\n`);
} else {
  process.stdout.write(JSON.stringify(await costHere(cases[name]!, Number(factor))));
}
