import { z } from 'zod';
import {
  defineScenario,
  type Figure,
  fleet,
  type Scenario,
} from '../../framework/authoring/index.ts';
import { LOCKS } from './lock-service.ts';
import { makeClient, serveMachine } from './machine.ts';
import { PETAL } from './petal.ts';
import { frangipaniLayers } from './reference.ts';

/** The paper's lease of 30 s, and a long retry timeout. The measurement injects no faults. */
const TIMING = { leaseMs: 30_000, retryMs: 1000, logInMemory: true };
const PIECE_BYTES = 65_536;
const MEASURED_MS = 5000;
/**
 * Returns the duration of a Petal access in ms: the latency of 11 ms (§9.2), plus the transfer of
 * file data at 6 MB/s. Accesses never queue, because Petal has many disks.
 */
const accessMs = (name: string | undefined): number =>
  11 + (name?.startsWith('d') === true ? PIECE_BYTES / 6000 : 0);

/** The simulated hardware of a file server. Its only limit is a network card of 16 MB/s. */
const hardware = {
  name: 'frangipani-1997',
  description: 'a network card that sends and receives 16 MB/s',
  cores: 1,
  stepUs: 0,
  diskBytesPerMs: Infinity,
  diskAccessUs: 0,
  nicOutBytesPerMs: 16_000,
  nicInBytesPerMs: 16_000,
};

export const writeSharing: Scenario = defineScenario({
  name: 'frangipani/write-sharing',
  description: 'measures the throughput of servers that write 64 KB blocks to the same file (§9.4)',
  once: true,
  layers: frangipaniLayers,
  params: z.object({ writers: z.int().min(1).max(20).default(2).describe('number of servers') }),
  // The paper gives no latency. It has little effect on shared writes, which wait for the disks.
  plan: () => ({ profile: 'steady', network: { latencyUs: [70, 70] } }),
  setup(t) {
    const progress = { pieces: 0 };
    t.addNode(PETAL, (env) => void t.layers(env).makePetal(env, { report: () => {}, accessMs }));
    t.addNode(
      LOCKS,
      (env) => void t.layers(env).makeLockService(env, { ...TIMING, report: () => {} }),
    );
    for (const [i, server] of fleet('s', t.params.writers).entries()) {
      t.addNode(server, (env) => serveMachine(env, TIMING, t.layers(env).makeFrangipaniServer), {
        hardware,
      });
      t.addNode(`c${i}`, async (env) => {
        const call = makeClient(env, TIMING, PIECE_BYTES);
        await env.sleep(100 * (i + 1));
        await call(server, { op: i === 0 ? 'create' : 'read', path: '/shared' });
        for (;;) {
          const reply = await call(server, { op: 'write', path: '/shared', content: env.id });
          if (reply !== undefined && reply.error === undefined) progress.pieces++;
        }
      });
    }
    return progress;
  },
  async run(t, progress) {
    await t.sleep(100 * t.params.writers + 500);
    progress.pieces = 0;
    await t.sleep(MEASURED_MS);
    t.count('MB/s', (progress.pieces * PIECE_BYTES) / (1000 * MEASURED_MS));
  },
});

export const sharingFigure: Figure = {
  name: 'write-sharing',
  title: 'Total write rate of servers that share one file',
  takeaway:
    'Servers that write the same file must pass its lock around, so more writers add no ' +
    'throughput.',
  source:
    'Thekkath, Mann and Lee, SOSP 1997, §9.4: a little over 1 MB/s with two or more writers, ' +
    'which is plotted as 1 MB/s. The speeds of the disks and the network are those of §9.1',
  kind: 'calibrated',
  calibratedOn:
    "Petal's latency of 11 ms in §9.2. This input was corrected after the seek time of 9 ms had " +
    'missed the result by 38%',
  brokenBy: 'FR1',
  scenario: writeSharing.name,
  measure: 'MB/s',
  axes: { x: 'writers', y: 'MB/s' },
  vary: 'writers',
  runs: 1,
  curves: [
    {
      name: 'all writers',
      set: {},
      tolerance: 0.25,
      points: [2, 3, 4, 5, 6].map((x) => [x, 1]),
    },
  ],
};
