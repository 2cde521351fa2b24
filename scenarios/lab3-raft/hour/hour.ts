import { z } from 'zod';
import { markDrawn } from '../../../sim/faults/draw/drawn.ts';
import type { RaftLayers } from '../../../raft/index.ts';
import { seen } from '../../../framework/definitions/judge/probes.ts';
import { defineScenario, type Scenario } from '../../../framework/definitions/define/scenario.ts';
import type { Tester } from '../../../framework/definitions/define/tester.ts';
import { agreeOnAll, appliedText, stallText, logIsLinearizable } from '../chaos/chaos.ts';
import { Waiter } from '../chaos/waiter.ts';
import { persisterField } from '../persister.ts';
import { Cluster, leader, raftLayers } from '../cluster.ts';
import { serverIds } from '../server-ids.ts';
import { drawMildChaos } from './mild-chaos.ts';
import { SteadyLoad } from './steady-load.ts';
import { mostAllowed, usageOf, type Usage } from './resource-bounds.ts';

const MINUTE_MS = 60_000;
/** Time allowed for all servers to agree after the last fault, in ms. */
const CONVERGE_MS = 30_000;
/**
 * Interval between measurements of resource usage, in ms. By default a snapshot is taken about once
 * per second, and this value avoids always measuring at the same point of that cycle.
 */
const LOOK_MS = 730;

/**
 * The first 1/`WARM_UP_PARTS` of the run is excluded from the heap measurement, because
 * just-in-time compilation still grows the heap during that time.
 */
const WARM_UP_PARTS = 4;
/** Minimum run length for the heap check. Shorter runs give no meaningful measurement. */
const MIN_MINUTES_FOR_HEAP_CHECK = 10;
/**
 * Allowed heap growth per operation, in bytes. The checkers themselves store data for each
 * operation: its history record, the applied command, and hashes of the log.
 */
const HEAP_BYTES_PER_OPERATION = 800;

const params = z.object({
  servers: z.int().min(1).max(9).default(5).describe('number of servers'),
  minutes: z.int().min(1).max(600).default(60).describe('duration of the run in virtual time'),
  operationsPerSecond: z.int().min(1).max(1000).default(100).describe('commands per second'),
  snapshotEvery: z.int().min(1).default(100).describe('entries between snapshots'),
  persister: persisterField.unwrap().default('files').describe(persisterField.description!),
});

type Run = Tester<z.output<typeof params>, RaftLayers>;

/** Checks that the logs, the disks and the simulator's memory stay bounded during a long run. */
export const hour: Scenario = defineScenario({
  name: 'raft/hour',
  lab: 3,
  description:
    'a cluster runs for an hour with snapshots; log size, disk usage and heap must stay bounded',
  params,
  layers: raftLayers,
  // The measurements do not depend on the seed, so one run is enough.
  once: true,
  maxSimMs: 40_000_000,
  checks: [logIsLinearizable],
  atLeast: { operations: 300_000, 'under faults': 100_000, crashes: 10, 'snapshots installed': 10 },
  probes: [
    { name: 'a snapshot was installed', within: 1 },
    { name: 'a server crashed', within: 1, seen: seen.crash },
    { name: 'an entry was overwritten', within: 1 },
  ],
  sizes: ['servers'],
  selectors: { leader },
  plan: (stream, { servers, minutes }) => ({
    profile: stream('network').pick(['lan', 'vopr', 'lab-reliable-long-delays']),
    disk: stream('disk').pick(['perfect', 'lossy', 'torn', 'reordered']),
    faults: markDrawn(drawMildChaos(stream, serverIds(servers), minutes * MINUTE_MS)),
  }),
  setup: (t) => new Cluster(t, t.params),
  async run(t, cluster) {
    const untilMs = t.params.minutes * MINUTE_MS;
    const load = new SteadyLoad(cluster);
    const everyMs = 1000 / t.params.operationsPerSecond;
    const [most] = await Promise.all([lookOn(t, cluster, untilMs), load.run(everyMs, untilMs)]);
    t.heal();
    const agreed = agreeOnAll(new Waiter(cluster));
    await t.expectDone(
      'all servers apply the same log after the faults have ended',
      CONVERGE_MS,
      agreed,
      () => ({
        kind: `${CONVERGE_MS} ms after healing they have applied: ${appliedText(cluster)}`,
        message: `${CONVERGE_MS} ms after all faults ended, ${stallText(cluster)}`,
      }),
    );
    for (const [resource, amount] of Object.entries(most)) t.count(`most ${resource}`, amount);
  },
});

/** Periodically checks resource usage against the bounds, and returns the peak of each resource. */
async function lookOn(t: Run, cluster: Cluster, untilMs: number): Promise<Usage> {
  const allowed = mostAllowed(t.params, t.plan.disk === 'perfect');
  const most = { ...allowed };
  for (const resource of Object.keys(most) as (keyof Usage)[]) most[resource] = 0;
  let begin: Heap | undefined;
  while (t.now() < untilMs) {
    await t.sleep(LOOK_MS);
    const usage = usageOf(cluster);
    for (const resource of Object.keys(usage) as (keyof Usage)[]) {
      most[resource] = Math.max(most[resource], usage[resource]);
      t.expectWithin(`bound on ${resource}`, usage[resource] <= allowed[resource], () => ({
        subject: { node: cluster.ids },
        kind: `${usage[resource]} ${resource} after ${t.now()} ms; at most ${allowed[resource]}`,
        message:
          `resource usage reached ${usage[resource]} ${resource} after ${t.now()} ms, ` +
          `but the limit is ${allowed[resource]}`,
      }));
    }
    if (begin === undefined && t.now() >= untilMs / WARM_UP_PARTS) begin = heapOf(t);
  }
  checkHeap(t, begin);
  return most;
}

interface Heap {
  readonly bytes: number | undefined;
  readonly operations: number;
}

function heapOf(t: Run): Heap {
  // The heap size is not deterministic, so it must not influence any simulated event.
  const bytes = t.params.minutes < MIN_MINUTES_FOR_HEAP_CHECK ? undefined : t.heapBytes();
  return { bytes, operations: t.history.lines.length };
}

function checkHeap(t: Run, begin: Heap | undefined): void {
  const end = heapOf(t);
  if (begin?.bytes === undefined || end.bytes === undefined) return;
  const perOperation = (end.bytes - begin.bytes) / (end.operations - begin.operations);
  t.count('heap bytes per operation', Math.round(perOperation));
  t.expectWithin(
    'memory use does not grow with the number of operations',
    perOperation <= HEAP_BYTES_PER_OPERATION,
    () => ({
      subject: { node: serverIds(t.params.servers) },
      kind: `the heap grew by ${perOperation.toFixed(0)} bytes per operation`,
      message:
        `the heap grew by ${perOperation.toFixed(0)} bytes per operation, but the limit ` +
        `is ${HEAP_BYTES_PER_OPERATION}`,
    }),
  );
}
