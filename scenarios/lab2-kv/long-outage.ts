import { defineScenario, type Scenario } from '../../framework/definitions/define/scenario.ts';
import { outlastOutage } from '../../framework/authoring/workload/outage.ts';
import { kvIsLinearizable } from './checks.ts';
import { addRecordedClerk, addServer, kvLayers } from './cluster.ts';

export const kvLongOutage: Scenario = defineScenario({
  name: 'kv/long-outage',
  description: 'a get and a put start two minutes before their clients can reach the server',
  layers: kvLayers,
  checks: [kvIsLinearizable],
  plan: () => ({ profile: 'lab-reliable' }),
  setup: (t) => addServer(t),
  run: (t) => outlastOutage(t, (env) => addRecordedClerk(t, env)),
});
