import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import {
  expectBoundedGrowth,
  randomText,
  storedBytes,
} from '../../../framework/authoring/workload/growth.ts';
import { scriptedScenario } from '../kv-scripted.ts';

export const GROWTH_CHECK = 'snapshots keep the stored bytes independent of the history';

const VALUE_BYTES = 200;
const KEYS = ['a', 'b', 'c'];

/** Checks the purpose of a service's snapshot, which is to forget how its state came about. */
export const kvRaftGrowth: Scenario = scriptedScenario({
  name: 'kvraft/growth',
  description: 'a client overwrites the same keys; snapshots and stored bytes must not grow',
  servers: 3,
  maxRaftState: 1000,
  script({ t, replicas, addClient }) {
    const client = addClient('c0');
    const random = t.world.streams.stream('values');
    let puts = 0;
    return expectBoundedGrowth(t, GROWTH_CHECK, {
      size: 'the number of puts to the same keys',
      sizes: [60, 360],
      costs: {
        snapshot: { name: 'the size of a snapshot in bytes', maxSlope: 1 },
        stored: { name: 'the number of bytes that a server stores', maxSlope: VALUE_BYTES / 4 },
      },
      async measure(size) {
        for (; puts < size; puts++) {
          const key = KEYS[puts % KEYS.length]!;
          await client.putAtLeastOnce(key, randomText(random, VALUE_BYTES));
        }
        const stored = Math.max(...replicas.ids.map((id) => storedBytes(t, id)));
        return { snapshot: replicas.snapshotSize(), stored };
      },
    });
  },
});
