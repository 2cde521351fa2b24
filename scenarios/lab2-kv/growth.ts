import { defineScenario, type Scenario } from '../../harness/define/scenario.ts';
import { expectBoundedGrowth, randomText, storedBytes } from '../../harness/workload/growth.ts';
import { addClerk, addServer, kvLayers, SERVER } from './cluster.ts';

const VALUE_BYTES = 1000;
/** The number of puts at the end of a round during which the server's files are measured. */
const MEASURED_PUTS = 5000;
const PUTS_PER_SAMPLE = 20;

export const kvGrowth: Scenario = defineScenario({
  name: 'kv/growth',
  description: 'many clerks put to one key; the data on the disk must not grow with their number',
  layers: kvLayers,
  setup: (t) => addServer(t),
  run(t) {
    const value = randomText(t.world.streams.stream('value'), VALUE_BYTES);
    let version = 0;
    return expectBoundedGrowth(t, 'the disk stores nothing per client or request', {
      size: 'the number of clerks that put to one key',
      sizes: [MEASURED_PUTS, 3 * MEASURED_PUTS],
      costs: { stored: { name: "the size of the server's files in bytes", maxSlope: 10 } },
      async measure(clerks) {
        // A log grows until it is compacted, so only its lowest point shows what the server keeps.
        let stored = Infinity;
        t.addClient(`clerks up to ${clerks}`, async (env) => {
          while (version < clerks) {
            await addClerk(t, env).put('k', value, version++);
            if (version <= clerks - MEASURED_PUTS || version % PUTS_PER_SAMPLE > 0) continue;
            stored = Math.min(stored, storedBytes(t, SERVER));
          }
        });
        await t.clientsDone();
        return { stored };
      },
    });
  },
});
