import { z } from 'zod';
import {
  defineScenario,
  type Figure,
  fleet,
  type Scenario,
  type Tester,
} from '../../framework/authoring/index.ts';
import type { GfsClient } from './client.ts';
import type { GfsSettings } from './contract.ts';
import { type GfsLayers, gfsLayers } from './reference.ts';

/** Blocks of 250 kB and chunks of 64 MB. Nothing fails, so the timeouts are long. */
const SETTINGS: GfsSettings = {
  master: 'master',
  chunkBlocks: 256,
  blockBytes: 250_000,
  leaseMs: 60_000,
  retryMs: 20_000,
};
const BLOCKS_PER_MB = 4;
/** The number of chunks over which the reads are spread. */
const CHUNKS = 256;
/**
 * The bandwidth of a network card: 10 MB/s. That is the read rate of one client in the paper, or
 * 80% of its 12.5 MB/s link (§6.1.1).
 */
const CARD_BYTES_PER_MS = 10_000;
/** The network latency, chosen so that one client writes 6.3 MB/s (§6.1.2). */
const LATENCY_US = 715;

/** In the paper's Figure 3, each client reads or writes 1 GB (§6.1). */
const MB_PER_CLIENT = 1024;

const hardware = {
  name: 'gfs-2003',
  description: 'a network card that sends and receives 10 MB/s',
  cores: 2,
  stepUs: 0,
  diskBytesPerMs: Infinity,
  diskAccessUs: 0,
  nicOutBytesPerMs: CARD_BYTES_PER_MS,
  nicInBytesPerMs: CARD_BYTES_PER_MS,
};

const params = z.object({
  clients: z.int().min(1).max(16).default(1).describe('number of clients'),
  access: z.enum(['read', 'write']).default('write').describe('whether the clients read or write'),
  megabytes: z
    .int()
    .min(4)
    .max(4096)
    .default(64)
    .describe('amount of data that each client reads or writes, in MB'),
});

type FigureTester = Tester<z.output<typeof params>, GfsLayers>;

const dataOf = (count: number): string[] =>
  Array.from({ length: count * BLOCKS_PER_MB }, () => 'x');

/** Starts one client per element of `ids`, runs `program` on each, and waits until all finish. */
async function onClients(
  t: FigureTester,
  ids: readonly string[],
  program: (client: GfsClient, i: number, random: (n: number) => number) => Promise<void>,
): Promise<void> {
  for (const [i, id] of ids.entries()) {
    t.addClient(
      id,
      (env) => program(t.layers(env).makeGfsClient(env, SETTINGS), i, (n) => env.random.below(n)),
      { hardware },
    );
  }
  await t.clientsDone();
}

/**
 * Runs the benchmark, and returns the total throughput of all clients in MB/s. Each read transfers
 * 4 MB, and each write 1 MB (§6.1).
 */
async function measure(t: FigureTester): Promise<number> {
  const { access, clients, megabytes } = t.params;
  await t.sleep(10);
  if (access === 'read') {
    await onClients(t, ['loader'], async (client) => {
      await client.create('/set');
      for (let i = 0; i < CHUNKS; i++)
        await client.write('/set', i * SETTINGS.chunkBlocks, dataOf(4));
    });
  }
  const startMs = t.now();
  const stepMb = access === 'write' ? 1 : 4;
  const steps = Math.ceil(megabytes / stepMb);
  await onClients(t, fleet('c', clients), async (client, i, random) => {
    await client.create(`/out${i}`);
    for (let n = 0; n < steps; n++) {
      if (access === 'write') await client.write(`/out${i}`, n * BLOCKS_PER_MB, dataOf(1));
      else await client.read('/set', random(CHUNKS) * SETTINGS.chunkBlocks, 4 * BLOCKS_PER_MB);
    }
  });
  return (1000 * clients * steps * stepMb) / (t.now() - startMs);
}

function benchmark(
  name: string,
  description: string,
  run: (t: FigureTester) => Promise<void>,
): Scenario {
  return defineScenario({
    name,
    description,
    once: true,
    layers: gfsLayers,
    params,
    plan: () => ({ profile: 'steady', network: { latencyUs: [LATENCY_US, LATENCY_US] } }),
    setup(t) {
      t.addNode('master', (env) => void t.layers(env).makeGfsMaster(env, SETTINGS));
      const config = { ...SETTINGS, report: () => {} };
      t.addNodes(fleet('s', 16), (env) => void t.layers(env).makeGfsChunkserver(env, config), {
        hardware,
      });
    },
    run,
  });
}

export const measurements: readonly Scenario[] = [
  benchmark(
    'gfs/throughput',
    'measures the total read or write throughput on 16 chunkservers, as in Figure 3',
    async (t) => t.count('MB/s', await measure(t)),
  ),
  benchmark(
    'gfs/pipeline',
    'checks that a client sends its data only once, by measuring its write throughput',
    async (t) => {
      const rate = await measure(t);
      const minimum = CARD_BYTES_PER_MS / 2000;
      t.expectWithin(
        'write data is pipelined through the chain of replicas',
        rate > minimum,
        () => ({
          subject: { request: 'push' },
          message: `the throughput was ${rate.toFixed(1)} MB/s; expected more than ${minimum} MB/s`,
        }),
      );
    },
  ),
];

export const figure3: Figure = {
  name: '3',
  title: 'Aggregate read and write rates on 16 chunkservers',
  takeaway:
    'The total rate grows with the number of clients, and writes are slower than reads because ' +
    'each byte goes to three chunkservers.',
  source: 'Ghemawat, Gobioff and Leung, SOSP 2003, Figure 3(a) and (b), values from §6.1',
  kind: 'calibrated',
  calibratedOn:
    'a single client, whose read rate determines the bandwidth and whose write rate determines ' +
    'the latency',
  brokenBy: 'GF7',
  scenario: 'gfs/throughput',
  measure: 'MB/s',
  axes: { x: 'clients', y: 'MB/s' },
  vary: 'clients',
  runs: 5,
  curves: [
    {
      name: 'writes',
      set: { access: 'write', megabytes: MB_PER_CLIENT },
      tolerance: 0.1,
      points: [
        [1, 6.3],
        [16, 35],
      ],
    },
    {
      name: 'reads',
      set: { access: 'read', megabytes: MB_PER_CLIENT },
      tolerance: 0.1,
      points: [
        [1, 10],
        [16, 94],
      ],
    },
  ],
};
