import type { Application } from '../../mapreduce/index.ts';
import { hashString } from '../../sim/index.ts';
import { defineScenario, type Scenario } from '../../framework/definitions/define/scenario.ts';
import { expectBoundedGrowth, randomText } from '../../framework/authoring/workload/growth.ts';
import { Cluster, COORDINATOR, FILES, mapReduceLayers } from './cluster.ts';
import { inputsOf } from './inputs.ts';

const SPLITS = 4;
const POLL_MS = 20;
const LIMIT_MS = 120_000;

/** The whole input becomes intermediate data, but the output has the same size for every input. */
const checksums: Application = {
  map: (_file, content) =>
    content.match(/.{1,1000}/g)!.map((value, i) => ({ key: `key${i % 8}`, value })),
  reduce: (_key, values) => String(hashString(values.toSorted().join())),
};

export const growth: Scenario = defineScenario({
  name: 'mapreduce/growth',
  // The scenario compares the job's output itself.
  allow: ['unchecked-history'],
  description: 'the input grows; intermediate data must pass only between the workers',
  layers: mapReduceLayers,
  setup: () => undefined,
  run: (t) =>
    expectBoundedGrowth(t, 'intermediate data passes only between workers', {
      size: 'the size of the input in bytes',
      sizes: [40_000, 800_000],
      costs: {
        [COORDINATOR]: { name: 'the number of bytes to and from the coordinator', maxSlope: 0.1 },
        [FILES]: { name: 'the number of bytes to and from the output file system', maxSlope: 0.1 },
      },
      async measure(size) {
        const prefix = `${size / 1000}kB.`;
        const random = t.world.streams.stream(`input/${size}`);
        const bytes = { [COORDINATOR]: 0, [FILES]: 0 };
        t.world.network.tap((message) => {
          for (const node of [COORDINATOR, FILES] as const) {
            if ([message.from, message.to].includes(prefix + node)) bytes[node] += message.bytes;
          }
        }, false);
        const cluster = new Cluster(t, {
          ...inputsOf(Array.from({ length: SPLITS }, () => randomText(random, size / SPLITS))),
          prefix,
          workers: 3,
          reduces: 3,
          makeApplication: () => checksums,
          intermediate: 'local',
          expiryMs: 10_000,
          backups: false,
          pollMs: POLL_MS,
          lingerMs: POLL_MS,
        });
        await cluster.expectDone(LIMIT_MS);
        await cluster.checkOutput(checksums);
        return { ...bytes };
      },
    }),
});
