import { z } from 'zod';
import {
  makeCoordinator,
  workerOf,
  workerPorts,
  type MapReduceLayers,
} from '../../mapreduce/index.ts';
import { hardwareByName, type FaultAction, type HardwareProfile } from '../../sim/index.ts';
import { settableMs } from '../../framework/definitions/define/phases.ts';
import {
  defineScenario,
  type DrawStream,
  type Scenario,
} from '../../framework/definitions/define/scenario.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import { bulkApplication, bulkOutput, bulkPorts, rack, replicated, storing } from './bulk.ts';
import { outputsAreWrittenOnce } from './checks.ts';
import { Cluster, COORDINATOR, workerIds } from './cluster.ts';

const params = z.object({
  workers: z.int().min(2).max(5000).default(60).describe('number of workers, one per machine'),
  rackSize: z
    .int()
    .min(1)
    .max(5000)
    .default(20)
    .describe('number of machines per rack; the machines of a rack share one uplink'),
  maps: z.int().min(1).max(50_000).default(300).describe('number of map tasks'),
  reduces: z.int().min(1).max(20_000).default(100).describe('number of reduce tasks'),
  mapMB: z.int().min(1).max(1000).default(64).describe('input size of a map task, in MB'),
  mapMsPerMB: settableMs(0, 200, 'CPU time of a map task per MB'),
  reduceMsPerMB: settableMs(0, 50, 'CPU time of a reduce task per MB'),
  slow: z.int().min(0).max(5000).default(1).describe('number of machines with a slow disk'),
  slowFactor: z.int().min(2).max(1000).default(30).describe('slowdown factor of a slow disk'),
  killed: z
    .int()
    .min(0)
    .max(5000)
    .default(4)
    .describe('number of workers that are killed and restarted'),
  killAtMs: settableMs(0, 60_000, 'time at which the workers are killed'),
  backups: z
    .boolean()
    .default(true)
    .describe('run backup tasks for stragglers near the end of the job'),
  expiryMs: settableMs(1, 300_000, 'timeout after which a task is reassigned'),
});
type Params = z.output<typeof params>;
type Run = Tester<Params, MapReduceLayers>;

const MB = 1_000_000;
const SECOND = 1000;
/** The delay before a killed worker restarts, in ms. It is short, as in the experiment of §5.5. */
const RESTART_MS = 1000;
const LIMIT_MS = 3_000_000;

/**
 * Each machine's share of its rack's uplink, in bytes per ms. The paper's network (§5.1) is a
 * two-level tree with 100 to 200 Gbit/s at its root, shared by 1,800 machines. A rack of 40
 * machines therefore gets about 3.3 Gbit/s.
 */
const UPLINK_BYTES_PER_MS = 10_400;

function uplink(machines: number): HardwareProfile {
  const nicOutBytesPerMs = UPLINK_BYTES_PER_MS * machines;
  return { ...hardwareByName('cluster-2004'), name: 'uplink', stepUs: 0, nicOutBytesPerMs };
}

/** The number of bytes that one map task produces for one reduce task. */
const shareOf = ({ mapMB, reduces }: Params): number => Math.ceil((mapMB * MB) / reduces);

const rackOf = (worker: string, { rackSize }: Params): string =>
  `rack${Math.floor(Number(worker.slice(1)) / rackSize)}`;

/**
 * Returns the faults of a run. Some randomly chosen machines have a slow disk from the start, and
 * other randomly chosen machines are all killed at the same moment.
 */
function drawFaults(stream: DrawStream, chosen: Params): FaultAction[] {
  const { slow, slowFactor: factor, killed, killAtMs: atMs, workers } = chosen;
  const nodes = stream('fault').shuffle(workerIds(workers));
  const limping = nodes.slice(0, slow).map((node, i): FaultAction => {
    const id = `limp-${i}`;
    return { id, kind: 'limp', atMs: 0, untilMs: LIMIT_MS, node, factor, of: ['disk'] };
  });
  // A killed worker loses its map outputs, as in the paper.
  const crashes = nodes.slice(slow, slow + killed).map((node, i): FaultAction => {
    return { id: `kill-${i}`, kind: 'crash', atMs, untilMs: atMs + RESTART_MS, node, wipe: true };
  });
  return [...limping, ...crashes];
}

function build(t: Run): Cluster {
  const { workers, maps, reduces, backups, expiryMs } = t.params;
  const bytes = shareOf(t.params) * reduces;
  const ids = workerIds(workers);
  const cluster = new Cluster(t, {
    workers,
    splits: Array.from({ length: maps }, (_, i) => ({ file: `part-${i}` })),
    read: () => String(bytes),
    reduces,
    makeApplication: bulkApplication(t.params),
    intermediate: 'local',
    expiryMs,
    backups,
    pollMs: SECOND,
    lingerMs: SECOND,
    filesHardware: 'server',
    hostOf(env, host) {
      env.serve(storing(env, shareOf(t.params) * maps));
      const files = replicated(env, host.files, () => {
        return env.random.pick(ids.filter((id) => id !== env.id));
      });
      return { ...host, holder: rackOf(env.id, t.params), files };
    },
  });
  for (const name of new Set(ids.map((id) => rackOf(id, t.params)))) {
    const machines = ids.filter((id) => rackOf(id, t.params) === name).length;
    const hardware = uplink(machines);
    t.addNode(name, (env) => env.serve(rack(t.world, env, env.peer(COORDINATOR), reduces)), {
      hardware,
    });
  }
  return cluster;
}

/**
 * The MapReduce paper's sort benchmark (§5.3) on the paper's cluster (§5.1). Every task, message
 * and crash is simulated, but the data is represented only by its size.
 */
export const clusterSort: Scenario = defineScenario({
  name: 'mapreduce/cluster-sort',
  description:
    "the paper's sort benchmark, with simulated data sizes, stragglers, backup tasks and " +
    'killed workers',
  params,
  layers: { makeCoordinator, makeWorker: workerOf({ ...workerPorts, ...bulkPorts }) },
  referenceOnlyReason:
    'this scenario simulates data sizes instead of key/value pairs, using RPCs that only the ' +
    'reference workers implement. Use another lab 1 scenario.',
  maxSimMs: LIMIT_MS + SECOND,
  checks: [outputsAreWrittenOnce],
  plan: (stream, chosen) => ({
    profile: 'lab-steady',
    hardware: 'cluster-2004',
    faults: drawFaults(stream, chosen),
  }),
  setup: build,
  async run(t, cluster) {
    while (cluster.doneMs === undefined && t.now() < LIMIT_MS) await t.sleep(SECOND);
    const { doneMs } = cluster;
    t.expectInTime('the job finishes in time', doneMs !== undefined, () => ({
      kind: `after ${LIMIT_MS} ms the job is not done`,
      message: `the job did not finish within ${LIMIT_MS} ms`,
    }));
    t.count('job seconds', Math.round((doneMs ?? 0) / SECOND));
    cluster.recordCounts();
    const expected = bulkOutput(shareOf(t.params) * t.params.maps);
    const wrong = cluster.outputs().filter((output) => output !== expected).length;
    t.expect('every output has the records of each map task once', wrong === 0, () => ({
      kind: `${wrong} of ${t.params.reduces} outputs have not`,
      message:
        `${wrong} of ${t.params.reduces} output files do not contain the records of every ` +
        'map task exactly once',
    }));
  },
});
