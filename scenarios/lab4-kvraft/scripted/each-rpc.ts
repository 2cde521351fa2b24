import type { Scenario } from '../../../harness/define/scenario.ts';
import { RPC_FAULTS, RpcFaults } from '../../../harness/workload/rpc-faults.ts';
import { writeInRounds } from '../../../harness/workload/rival-writers.ts';
import { addRecordedClerk } from '../cluster.ts';
import { scriptedScenario } from '../kv-scripted.ts';

export const kvRaftEachRpc: Scenario = scriptedScenario({
  name: 'kvraft/each-rpc',
  description: 'each kind of RPC meets a restart of all servers, a lost reply and an outage',
  servers: 3,
  maxRaftState: -1,
  atLeast: { [RPC_FAULTS]: 6 },
  script({ t, replicas: { ids: servers } }) {
    const faults = new RpcFaults(t, () => ({ servers, outageMs: 10_000 }));
    return writeInRounds(t, (env) => addRecordedClerk(t, env, servers), faults);
  },
});
