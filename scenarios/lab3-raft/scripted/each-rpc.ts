import { RPC_FAULTS, RpcFaults } from '../../../framework/authoring/workload/rpc-faults.ts';
import type { ScriptedTest } from '../scripted.ts';

const SNAPSHOT_EVERY = 3;

/** Longer than an election timeout, but well within the ten seconds that an agreement may take. */
const OUTAGE_MS = 2000;

/** To use every RPC, each round replaces the leader, which misses a snapshot and catches up. */
export const eachRpc: ScriptedTest = {
  name: 'raft/each-rpc',
  description: 'each kind of RPC meets a crash of either end, a lost reply and an outage',
  servers: 3,
  snapshotEvery: SNAPSHOT_EVERY,
  atLeast: { [RPC_FAULTS]: 8 },
  plan: () => ({ profile: 'lab-reliable' }),
  async script(official, cluster, t) {
    let leader = await official.checkOneLeader();
    const faults = new RpcFaults(t, ({ from, to }) => {
      // A fault on a link that is already cut would be wasted.
      if (t.world.network.link(from, to).isCut('')) return undefined;
      return { servers: [to], crashCaller: 'restart', outageMs: OUTAGE_MS };
    });
    const replaceLeader = async (): Promise<void> => {
      cluster.disconnect(leader);
      for (let i = 0; i <= SNAPSHOT_EVERY; i++) await official.agree(2);
      cluster.connect(leader);
      await official.agree();
    };
    await faults.inRounds(replaceLeader, async () => {
      await official.agree();
      leader = await official.checkOneLeader();
    });
  },
};
