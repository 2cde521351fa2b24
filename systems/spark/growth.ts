/** Checks the purpose of lineage: the driver handles descriptions of data, and not the data. */
import {
  expectBoundedGrowth,
  jobClient,
  type SystemScenario,
  type TaskMonitor,
  Traffic,
} from '../../framework/authoring/index.ts';
import type { SparkLayers } from './reference.ts';
import type { SparkParams } from './scenarios.ts';

export const GROWTH_CHECK = "the driver's traffic does not grow with the data";

export const growth: SystemScenario<SparkParams, SparkLayers, TaskMonitor> = {
  name: 'spark/growth',
  description: "a job's records grow, but its result does not, and the driver's traffic must not",
  seedFactor: 0.05,
  plan: () => ({ profile: 'steady', clients: [] }),
  run(t) {
    const traffic = new Traffic(t);
    return expectBoundedGrowth(t, GROWTH_CHECK, {
      size: 'the length of a record',
      sizes: [10, 20_000],
      // A number takes about four bytes, so one copy of one record exceeds this.
      costs: { driver: { name: 'the bytes to and from the driver', maxSlope: 2 } },
      async measure(length) {
        const sinceMs = t.now();
        const job = { id: `${length}`, program: 'long-records', seed: length, width: 3 };
        t.addClient(`c${length}`, async (env) => {
          await t.record(env, job, () => jobClient(env, 'driver')(job));
        });
        await t.expectDone('the run finishes', t.params.convergeMs, t.clientsDone(), () => {
          return 'a job did not finish, although nothing failed';
        });
        const sent = traffic.bytes({ from: 'driver', sinceMs });
        return { driver: sent + traffic.bytes({ to: 'driver', sinceMs }) };
      },
    });
  },
};
