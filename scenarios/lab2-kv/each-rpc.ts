import { defineScenario, type Scenario } from '../../framework/definitions/define/scenario.ts';
import { RPC_FAULTS, RpcFaults } from '../../framework/authoring/workload/rpc-faults.ts';
import { writeInRounds } from '../../framework/authoring/workload/rival-writers.ts';
import { kvIsLinearizable } from './checks.ts';
import { addRecordedClerk, addServer, kvLayers } from './cluster.ts';

/** The server does not crash here, because the course lets it keep its data in memory. */
export const kvEachRpc: Scenario = defineScenario({
  name: 'kv/each-rpc',
  description: 'each kind of RPC meets a lost reply and an outage, with and without a rival writer',
  layers: kvLayers,
  checks: [kvIsLinearizable],
  atLeast: { [RPC_FAULTS]: 2 },
  setup: (t) => addServer(t),
  run(t) {
    const faults = new RpcFaults(t, () => ({ outageMs: 120_000 }));
    return writeInRounds(t, (env) => addRecordedClerk(t, env), faults);
  },
});
