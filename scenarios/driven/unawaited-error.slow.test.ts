import { expect, test } from 'vitest';
import { makeKvServer, type MakeKvServer } from '../../kvsrv/index.ts';
import { withCluster } from '../../tools/testing/labs.ts';

test('withCluster finishes a body although a node has not awaited a disk error', async () => {
  const make: MakeKvServer = (env) => {
    void env.sleep(100).then(() => env.disk.save('note', 'started'));
    return makeKvServer(env);
  };
  const fault = { kind: 'disk-error', node: 'server', ppm: 1_000_000, restartMs: 50 } as const;
  const options = {
    layers: { makeKvServer: make },
    faults: [{ ...fault, atMs: 0, untilMs: 120 }],
  };
  const incarnation = await withCluster('kv', options, async (cluster) => {
    for (let i = 0; i < 1000; i++) await cluster.sleep(10);
    return cluster.inspect('server')!.incarnation;
  });

  expect(incarnation).toBe(2);
});
