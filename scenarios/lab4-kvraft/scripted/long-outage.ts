import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import { outlastOutage } from '../../../framework/authoring/workload/outage.ts';
import { addRecordedClerk } from '../cluster.ts';
import { scriptedScenario } from '../kv-scripted.ts';

export const kvRaftLongOutage: Scenario = scriptedScenario({
  name: 'kvraft/long-outage',
  description:
    'clients start a get and a put, but can reach only one server for the next two minutes',
  servers: 3,
  maxRaftState: -1,
  script: ({ t, replicas }) =>
    outlastOutage(t, (env) => addRecordedClerk(t, env, replicas.ids), replicas.ids.slice(0, 1)),
});
