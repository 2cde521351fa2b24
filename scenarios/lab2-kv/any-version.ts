import { finishWithoutStall } from '../../framework/definitions/define/phases.ts';
import { defineScenario, type Scenario } from '../../framework/definitions/define/scenario.ts';
import { putAtAnyVersion } from '../../framework/authoring/workload/versioned-kv.ts';
import { kvIsLinearizable } from './checks.ts';
import { addRecordedClerk, addServer, kvLayers } from './cluster.ts';

const PUTS = 60;

export const kvAnyVersion: Scenario = defineScenario({
  name: 'kv/any-version',
  description: 'one client puts with current, past and future versions of a key',
  layers: kvLayers,
  checks: [kvIsLinearizable],
  atLeast: { OK: PUTS / 10, ErrVersion: PUTS / 4, ErrNoKey: 1 },
  plan: () => ({ profile: 'lab-reliable' }),
  setup(t) {
    addServer(t);
    t.addClient('c0', (env) => putAtAnyVersion(t, env, addRecordedClerk(t, env), PUTS));
  },
  run: finishWithoutStall,
});
