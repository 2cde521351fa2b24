import { FaultSwitch } from '../../../harness/workload/fault-switch.ts';
import { FIRST_GID } from '../cluster.ts';
import { keys, ScriptedClient, ScriptedCtrler, type ScriptedTest } from '../scripted.ts';

const ROUNDS = 3;
/** How long all messages to the leader are dropped while its own messages still arrive, in ms. */
const DEAF_MS = 20;
const POLL_MS = 10;
/** How long the put may stay pending before another client adds an entry to the log, in ms. */
const QUIET_MS = 300;
const LIMIT_MS = 30_000;

/**
 * A leader replicates a put and is deposed before it can commit it, so it replies ErrWrongLeader.
 * Its successor applies the put, and then rejects the clerk's retry because of the version. The
 * clerk must return ErrMaybe, although none of its calls has failed.
 */
export const deposedPut: ScriptedTest = {
  name: 'shardkv/deposed-put',
  description: "a deposed leader rejects a put that its successor applies before the clerk's retry",
  atLeast: { leaders: 2 },
  async script(run) {
    const { t, cluster } = run;
    const faults = new FaultSwitch(t.world);
    const [group, key] = [cluster.group(FIRST_GID), keys[0]!];
    const [client, other] = [new ScriptedClient(run, 'c0'), new ScriptedClient(run, 'c1')];
    await new ScriptedCtrler(run, 'ctrler').initConfig(cluster.firstConfig());

    const round = async (value: string): Promise<void> => {
      const { version } = await client.get(key);
      const old = await group.leader();
      if (old === undefined) return;
      const others = [...group.ids.keys()].filter((i) => i !== old);
      const [leader, followers] = [group.ids[old]!, group.ids.toSpliced(old, 1)];
      faults.begin({ kind: 'loss', from: followers, to: leader, ppm: 1_000_000 });
      const put = client.put(key, value, version);
      await t.sleep(DEAF_MS);
      faults.begin({ kind: 'loss', from: leader, to: followers, ppm: 1_000_000 });
      while ((await group.leader(others)) === undefined) await t.sleep(POLL_MS);
      faults.liftAll();
      // The old leader may notice that it was deposed only when it applies an entry of the new
      // term. So while the put is pending, let another client add such entries.
      while (!(await t.inTime(QUIET_MS, put))) await other.put(keys[1]!, value, 0);
      // The linearizability check compares this get with the result of the put.
      await client.get(key);
    };
    for (let i = 0; i < ROUNDS; i++) {
      await t.expectDone('a majority serves requests', LIMIT_MS, round(`value ${i}`), () => ({
        kind: 'no reply from a connected majority',
        message: `a request to a connected majority got no reply within ${LIMIT_MS / 1000} s`,
      }));
    }
  },
};
