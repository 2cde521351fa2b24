import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import { scriptedScenario } from '../kv-scripted.ts';

const ROUNDS = 4;
/**
 * How long one client keeps sending gets to the deposed leader after another client has overwritten
 * the key, in ms.
 */
const READING_MS = 200;

/**
 * Isolates the leader with a reading client, while another client writes through the new leader. A
 * leader that serves reads without contacting a majority, even briefly, returns stale values.
 */
export const kvOldLeader: Scenario = scriptedScenario({
  name: 'kvraft/old-leader',
  description: 'a client that can reach only a deposed leader never reads stale data',
  servers: 5,
  maxRaftState: -1,
  async script({ t, replicas, addClient }) {
    const writer = addClient('writer');
    const reader = addClient('reader');
    const all = [...replicas.ids.keys()];
    for (let round = 0; round < ROUNDS; round++) {
      if (t.skips(`round ${round + 1}`)) continue;
      await writer.putAtLeastOnce('x', `${round}`);
      // Read once, so that the reader's clerk knows the current leader.
      await reader.get('x');
      const old = await replicas.leader();
      if (old === undefined) continue;
      replicas.partition([[old], all.filter((i) => i !== old)], [['reader'], ['writer']]);
      const stage = { isOver: false };
      const reading = (async () => {
        while (!stage.isOver) await reader.get('x');
      })();
      await writer.putAtLeastOnce('x', `${round}, later`);
      await t.sleep(READING_MS);
      stage.isOver = true;
      replicas.heal();
      await reading;
    }
  },
});
