import type { ScriptedTest } from '../scripted.ts';

const SNAPSHOT_EVERY = 10;

/** Delay of the follower's replies, in ms. Dozens of commands are submitted in that time. */
const LATE_MS = [300, 600] as const;

/** Interval between commands, in ms. */
const PACE_MS = 10;
const COMMANDS = 200;

/**
 * The leader takes a new snapshot while the reply to an earlier InstallSnapshot is in flight. If it
 * treats that reply as acknowledging the new snapshot, the follower never gets the entries between
 * the two.
 */
export const snapshotOvertaken: ScriptedTest = {
  name: 'raft/snapshot-overtaken',
  description:
    'a follower with delayed replies catches up from snapshots while the leader takes newer ' +
    'ones',
  servers: 3,
  atLeast: { 'snapshots installed': 3 },
  snapshotEvery: SNAPSHOT_EVERY,
  async script(official, cluster, t) {
    const { size, ids } = cluster;
    await official.agree();
    const follower = ((await official.checkOneLeader()) + 1) % size;
    cluster.disconnect(follower);
    for (let i = 0; i < 2 * SNAPSHOT_EVERY; i++) await official.agree(2);
    t.inject({ id: 'late', kind: 'delay', from: ids[follower]!, extraMs: LATE_MS });
    cluster.connect(follower);
    let index = 0;
    // Stop just after a snapshot, so that the remaining commands do not trigger another one.
    for (let i = 0; i < COMMANDS || index % SNAPSHOT_EVERY !== 1; i++) {
      for (const at of ids.keys()) {
        const started = await cluster.start(at, official.command());
        if (started?.isLeader === true) ({ index } = started);
      }
      await t.sleep(PACE_MS);
    }
    t.heal('late');
    await official.agree();
  },
};
