import { finishWithoutStall } from '../../../framework/definitions/define/phases.ts';
import { putAtAnyVersion } from '../../../framework/authoring/workload/versioned-kv.ts';
import { tryAnyRequests } from '../../lab2-kv/any-request.ts';
import { FIRST_GID } from '../cluster.ts';
import { addGroup, begin, ScriptedCtrler, type ScriptedTest } from '../scripted.ts';

export const anyVersion: ScriptedTest = {
  name: 'shardkv/any-version',
  description: 'one client puts with current, past and future versions of a key',
  atLeast: { ErrVersion: 20, 'shards moved': 6 },
  async script(run) {
    const { t, cluster, ctrler } = await begin(run);
    t.addClient('c0', (env) => putAtAnyVersion(t, env, cluster.clerk(env), 60));
    await ctrler.join(addGroup(run));
    await finishWithoutStall(t);
  },
};

export const anyRequest: ScriptedTest = {
  name: 'shardkv/any-request',
  description: 'clients use unusual keys, values and versions, with lost messages and moves',
  groups: 2,
  maxRaftState: 1000,
  atLeast: {
    OK: 10,
    ErrVersion: 5,
    ErrNoKey: 1,
    ErrMaybe: 1,
    'shards moved': 18,
    'snapshots taken': 10,
  },
  async script(run) {
    const { t, cluster } = run;
    const ctrler = new ScriptedCtrler(run, 'ctrler');
    await ctrler.initConfig(cluster.firstConfig());
    const joined = t.sleep(1500).then(() => ctrler.join(FIRST_GID + 1));
    const moveAllAndRestart = async (): Promise<void> => {
      await joined;
      await ctrler.change((config) => {
        const shards = config.shards.map((gid) => (gid === FIRST_GID ? gid + 1 : FIRST_GID));
        return { ...config, num: config.num + 1, shards };
      });
      for (const group of cluster.groups.values()) group.restart();
    };
    await Promise.all([tryAnyRequests(t, (env) => cluster.clerk(env), moveAllAndRestart), joined]);
  },
};
