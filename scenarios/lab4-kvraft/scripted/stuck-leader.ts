import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import { scriptedScenario } from '../kv-scripted.ts';

const LIMIT_MS = 30_000;

/**
 * Plays the worst server that a clerk can meet: one that accepts its request and never replies.
 * The leader loses its majority for good, but the client can still reach every server.
 */
export const kvStuckLeader: Scenario = scriptedScenario({
  name: 'kvraft/stuck-leader',
  description: 'a partitioned leader never replies, and the clerk must find the new leader',
  servers: 3,
  maxRaftState: -1,
  async script({ t, replicas, addClient }) {
    const client = addClient('c0');
    const operations = { get: () => client.get('x'), put: () => client.put('x', 'later') };
    for (const [name, operation] of Object.entries(operations)) {
      await client.putAtLeastOnce('x', `before the ${name}`);
      const old = await replicas.leader();
      if (old === undefined) continue;
      replicas.partition([[old], [...replicas.ids.keys()].filter((i) => i !== old)]);
      await t.expectDone(
        'a clerk does not wait forever for one server',
        LIMIT_MS,
        operation(),
        () => ({
          kind: `a ${name} is pending`,
          subject: { node: [client.id, replicas.ids[old]!] },
          message:
            `${client.id}'s ${name} did not return within ${LIMIT_MS / 1000} s after the leader ` +
            `${replicas.ids[old]} was cut off from its peers, although ` +
            `the client could reach all ` +
            'servers',
        }),
      );
      replicas.heal();
    }
  },
});
