import { expect, test } from 'vitest';
import { z } from 'zod';
import type { ReplicatedKvLayers } from '../../kvsrv/index.ts';
import { defineScenario } from '../../framework/definitions/define/scenario.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import { userModules } from '../node-catalogue.ts';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { loadUserCode } from '../../framework/loader/user-code/node-user-code.ts';
import { runScenario } from '../../tools/testing/run/run-scenario.ts';
import { addServers, chaosFields, finishAndAgree, type RunParams } from './chaos/chaos-run.ts';
import { addRecordedClerk, replicatedKvLayers } from './cluster.ts';

const DOWN_MS = 500;

type Run = Tester<RunParams, ReplicatedKvLayers>;

/**
 * A scenario in which the leader crashes during the final check of a run. It has replied to the
 * check's first read, but its followers do not know that the read is committed. The next leader can
 * commit that read only together with an entry of its own term (Raft §5.4.2).
 */
const overTheLastRead = defineScenario({
  name: 'test/over-the-last-read',
  description: 'the leader changes over the last read',
  params: z.object({ ...chaosFields, servers: z.int().default(3), clients: z.int().default(0) }),
  layers: replicatedKvLayers,
  setup: (t) => addServers(t),
  async run(t: Run, replicas) {
    const stage = { isDown: false };
    const agreed = finishAndAgree(t, replicas, {
      keys: () => ['k'],
      addClerk: (tester, env, servers) => {
        const clerk = addRecordedClerk(tester, env, servers);
        if (env.id !== 'reader0') return clerk;
        return {
          ...clerk,
          async get(key) {
            const reply = await clerk.get(key);
            t.world.begin({ id: 'crash', kind: 'crash', node: replicas.knownLeader()! });
            stage.isDown = true;
            return reply;
          },
        };
      },
    });
    while (!stage.isDown) await t.sleep(10);
    await t.sleep(DOWN_MS);
    t.world.lift('crash');
    await agreed;
  },
});

test.each([
  { whose: 'the reference service', file: undefined },
  { whose: 'the independent service', file: 'examples/kvraft-async.ts' },
])(
  'a leader change during the final read is not reported as a disagreement: $whose',
  async ({ file }) => {
    const layers =
      file === undefined ? {} : (await loadUserCode(packageFile(file), userModules)).evaluate();
    for (let seed = 1; seed <= 5; seed++) {
      const { result, history } = await runScenario(overTheLastRead, seed, { layers });

      expect(result).toMatchObject({ verdict: 'pass', activity: { crashes: 1 } });
      // The history must contain a second reader, because the new leader needs another request
      // before it can commit the first read.
      expect(new Set(history.map(({ client }) => client)).size).toBeGreaterThan(1);
    }
  },
);
