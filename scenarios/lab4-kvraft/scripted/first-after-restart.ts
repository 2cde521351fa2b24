import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import { scriptedScenario } from '../kv-scripted.ts';

const ROUNDS = 3;
/** Pause that lets all servers apply all entries, in ms. */
const QUIET_MS = 500;

/**
 * Tests the first request after a full restart, when the leader has a complete log but has not
 * applied any of it.
 */
export const kvRestarts: Scenario = scriptedScenario({
  name: 'kvraft/first-after-restart',
  description: 'the first get and put after a restart observe all previously acknowledged writes',
  servers: 3,
  maxRaftState: -1,
  async script({ t, replicas, addClient }) {
    const client = addClient('c0');
    for (let round = 0; round < ROUNDS; round++) {
      if (t.skips(`round ${round + 1}`)) continue;
      const value = `${round}`;
      await client.putAtLeastOnce('x', value);
      await client.putAtLeastOnce('y', value);
      await t.sleep(QUIET_MS);
      replicas.restart();
      await client.check('x', value);

      await t.sleep(QUIET_MS);
      replicas.restart();
      const outcome = await client.put('y', `${value}, again`);
      const isRefused = /ErrVersion|ErrNoKey/.test(outcome);
      t.expect('a put with the current version is accepted', !isRefused, () => ({
        kind: `nobody else puts, and the first put after a restart answered "${outcome}"`,
        message:
          `the first put after a restart returned ${outcome}, although it used the current ` +
          'version and no other client writes the key',
      }));
    }
  },
});
