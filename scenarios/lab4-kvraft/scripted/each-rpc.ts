import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import { RPC_FAULTS, RpcFaults } from '../../../framework/authoring/workload/rpc-faults.ts';
import { writeInRounds } from '../../../framework/authoring/workload/rival-writers.ts';
import { ScriptedNode } from '../../../framework/authoring/workload/scripted-node.ts';
import { addRecordedClerk } from '../cluster.ts';
import { scriptedScenario } from '../kv-scripted.ts';

const NEWCOMER = 'newcomer';

export const kvRaftEachRpc: Scenario = scriptedScenario({
  name: 'kvraft/each-rpc',
  description: 'each kind of RPC meets a restart of all servers, a lost reply and an outage',
  servers: 3,
  maxRaftState: -1,
  atLeast: { [RPC_FAULTS]: 6 },
  async script({ t, replicas }) {
    const servers = replicas.ids;
    let leader: string | undefined;
    const faults = new RpcFaults(t, ({ from, to }) => {
      if (leader === undefined) return { servers, outageMs: 10_000 };
      return from === NEWCOMER && to === leader ? {} : undefined;
    });
    await writeInRounds(t, (env) => addRecordedClerk(t, env, servers), faults);
    // A new clerk tries the servers in an unknown order. If each of them leads in turn, the reply
    // that is lost is that of the clerk's first attempt, of its second, and of its last.
    const newcomer = new ScriptedNode(t, NEWCOMER, (env) => addRecordedClerk(t, env, servers));
    let keys = 0;
    const put = (): Promise<unknown> => {
      t.restart(NEWCOMER);
      return newcomer.ask((clerk) => clerk.put(`new/${++keys}`, 'first', 0));
    };
    for (const [index, id] of servers.entries()) {
      if (t.skips(`${id} as the leader`)) continue;
      leader = id;
      await replicas.elect(index);
      await faults.inRounds(put, () => newcomer.ask((clerk) => clerk.get(`new/${keys}`)));
    }
  },
});
