import { putAtAnyVersion } from '../../../harness/workload/versioned-kv.ts';
import { addGroup, begin, type ScriptedTest } from '../scripted.ts';

export const anyVersion: ScriptedTest = {
  name: 'shardkv/any-version',
  description: 'one client puts with current, past and future versions of a key',
  atLeast: { ErrVersion: 20, 'shards moved': 6 },
  async script(run) {
    const { t, cluster, ctrler } = await begin(run);
    t.addClient('c0', (env) => putAtAnyVersion(cluster.clerk(env), env.random, 60));
    await ctrler.join(addGroup(run));
    await t.clientsDone();
  },
};
