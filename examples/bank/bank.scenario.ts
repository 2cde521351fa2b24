/**
 * Runs two instances of an HTTP service with the `pg` client against Postgres, during a rolling
 * deployment. The service loses deposits. docs/node.md explains this example.
 *
 *     npm install
 *     faultlab sweep bank.scenario.ts --count 10
 *     faultlab sweep bank.scenario.ts --count 10 --set api=api-fixed.js
 */
import { nodeProgram } from 'faultlab/nodejs';
import { defineScenario, z, type FaultAction } from 'faultlab';

const INSTANCES = ['api1', 'api2'];

/** Returns the body of the reply, or undefined if the request failed. */
async function request(
  instance: string,
  method: string,
  path: string,
): Promise<string | undefined> {
  try {
    const response = await fetch(`http://${instance}:3000${path}`, { method });
    const body = await response.text();
    return response.ok ? body : undefined;
  } catch {
    return undefined;
  }
}

export default defineScenario({
  name: 'bank',
  description: 'no acknowledged deposit is lost',
  autoFaults: false,
  params: z.object({
    api: z.string().default('api.js').describe('the entry file of the service'),
  }),
  probes: [{ name: 'a deposit was acknowledged', within: 3 }],
  plan(stream) {
    const random = stream('faults');
    const faults = INSTANCES.flatMap((node, i): FaultAction[] => {
      const atMs = 200 * (i + 1) + random.below(100);
      return [
        { id: `deploy-${node}`, kind: 'terminate', node, atMs, untilMs: atMs + 80, graceMs: 50 },
        { id: `reset-${node}`, kind: 'reset', node, peer: 'db', atMs: 100 + random.below(100) },
      ];
    });
    const clients = ['ann', 'bob'].map((id, offset) => ({
      id,
      settings: {},
      intents: Array.from({ length: 6 }, (_, i) => ({
        op: 'deposit',
        via: INSTANCES[(i + offset) % 2]!,
      })),
    }));
    // The check relies on none of these faults, so shrinking may remove them.
    const optional = faults.map((fault) => ({ ...fault, isOptional: true }));
    return { profile: 'madsim', faults: optional, clients };
  },
  setup(t) {
    const deposits = { acknowledged: 0, sent: 0 };
    t.addNode('db', nodeProgram('database.js', { copy: ['data'], failOnUncaught: true }));
    const env = { PORT: 3000, PGHOST: 'db', PGUSER: 'postgres' };
    t.addNodes(INSTANCES, nodeProgram(t.params.api, { env, failOnUncaught: true }));
    for (const client of t.clients) {
      t.addClient(client.id, async (node) => {
        for (const { via } of t.intentsOf(client, z.object({ via: z.string() }))) {
          await node.sleep(50);
          deposits.sent++;
          if ((await request(via, 'POST', '/deposit')) !== undefined) deposits.acknowledged++;
        }
      });
    }
    return deposits;
  },
  async run(t, deposits) {
    await t.clientsDone();
    t.heal();
    await t.sleep(500);
    const { acknowledged, sent } = deposits;
    if (acknowledged > 0) t.probe('a deposit was acknowledged');
    // A deposit whose request failed may or may not have been applied.
    const balance = Number(await request('api1', 'GET', '/balance'));
    t.expect('each deposit counts once', balance >= acknowledged && balance <= sent, () => ({
      kind: balance < acknowledged ? 'lost' : 'wrong',
      message: `${acknowledged} of ${sent} deposits succeeded, but the balance is ${balance}`,
    }));
  },
});
