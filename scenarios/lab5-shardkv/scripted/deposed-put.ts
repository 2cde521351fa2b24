import { askStaleLeaders } from '../../lab4-kvraft/scripted/stale-leader.ts';
import { deposeDuringPuts } from '../../lab4-kvraft/scripted/deposed-put.ts';
import { FIRST_GID } from '../cluster.ts';
import { keys, ScriptedClient, ScriptedCtrler, type ScriptedTest } from '../scripted.ts';

/** The script of `kvraft/deposed-put`, for a shard group and its clerks. */
export const deposedPut: ScriptedTest = {
  name: 'shardkv/deposed-put',
  description: 'leaders are deposed during a put, and get requests before they have caught up',
  atLeast: { leaders: 2 },
  async script(run) {
    const { t, cluster } = run;
    const [group, key] = [cluster.group(FIRST_GID), keys[0]!];
    const [client, other] = [new ScriptedClient(run, 'c0'), new ScriptedClient(run, 'c1')];
    await new ScriptedCtrler(run, 'ctrler').initConfig(cluster.firstConfig());
    await deposeDuringPuts(t, group, {
      get: () => client.get(key),
      put: (value, { version }) => client.put(key, value, version),
      putOther: (value) => other.put(keys[1]!, value, 0),
    });
    await askStaleLeaders(t, group, client, other);
  },
};
