import { outlastOutage } from '../../../framework/authoring/workload/outage.ts';
import { begin, type ScriptedTest } from '../scripted.ts';

export const longOutage: ScriptedTest = {
  name: 'shardkv/long-outage',
  description:
    'clients start a get and a put, but cannot reach any server for the next two minutes',
  async script(run) {
    const { t, cluster } = await begin(run);
    await outlastOutage(t, (env) => cluster.clerk(env));
  },
};
