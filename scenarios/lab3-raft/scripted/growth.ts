import {
  expectBoundedGrowth,
  randomText,
  storedBytes,
} from '../../../framework/authoring/workload/growth.ts';
import type { ScriptedTest } from '../scripted.ts';

const SNAPSHOT_EVERY = 10;
const COMMAND_BYTES = 200;

/** Checks the purpose of snapshots: no cost of Raft depends on the length of its history (§7). */
export const growth: ScriptedTest = {
  name: 'raft/growth',
  description: 'the history grows; the stored bytes and the bytes to catch up must not',
  servers: 3,
  snapshotEvery: SNAPSHOT_EVERY,
  atLeast: { 'snapshots installed': 2 },
  plan: () => ({ profile: 'lab-reliable' }),
  script: (official, cluster, t) =>
    expectBoundedGrowth(t, 'snapshots keep the costs of Raft independent of its history', {
      size: 'the number of commands that a follower missed',
      sizes: [3 * SNAPSHOT_EVERY, 30 * SNAPSHOT_EVERY],
      costs: {
        stored: { name: 'the number of bytes that a server stores', maxSlope: COMMAND_BYTES / 4 },
        sent: { name: 'the number of bytes sent to repair it', maxSlope: COMMAND_BYTES / 2 },
      },
      async measure(commands) {
        const follower = ((await official.checkOneLeader()) + 1) % cluster.size;
        cluster.crash(follower);
        for (let i = 0; i < commands; i++) {
          await official.one(randomText(official.random, COMMAND_BYTES), cluster.size - 1, true);
        }
        let sent = 0;
        const stop = t.world.network.tap(({ to, bytes }) => {
          if (to === cluster.ids[follower]) sent += bytes;
        }, false);
        cluster.restart(follower);
        await official.agree();
        stop();
        return { sent, stored: Math.max(...cluster.ids.map((id) => storedBytes(t, id))) };
      },
    }),
};
