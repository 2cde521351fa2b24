import { outlastOutage } from '../../../harness/workload/outage.ts';
import { begin, type ScriptedTest } from '../scripted.ts';

export const longOutage: ScriptedTest = {
  name: 'shardkv/long-outage',
  description: 'a get and a put start two minutes before their clients can reach any server',
  async script(run) {
    const { t, cluster } = await begin(run);
    await outlastOutage(t, (env) => cluster.clerk(env));
  },
};
