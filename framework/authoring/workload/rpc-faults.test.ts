import { expect, test } from 'vitest';
import { defineScenario } from '../../definitions/define/scenario.ts';
import { makePlan } from '../../harness/run/make-plan.ts';
import { nodeHost } from '../../harness/run/node-host.ts';
import { runPlan } from '../../harness/run/run-plan.ts';
import { RPC_FAULTS, RpcFaults } from './rpc-faults.ts';

test('a call to a node that does not exist gets no fault', async () => {
  const scenario = defineScenario({
    name: 'stray',
    description: 'a client tries a wrong name first',
    setup(t) {
      t.addNode('s0', (env) => env.serve({ ping: () => 'pong' }));
      t.addClient('c', async (env) => {
        for (const to of ['s1', 's0']) await env.call(to, 'ping', null);
      });
      new RpcFaults(t, () => ({})).start();
    },
  });
  const { result } = await runPlan(scenario, makePlan(scenario, '1'), { host: nodeHost() });

  expect(result).toMatchObject({ verdict: 'pass', activity: { [RPC_FAULTS]: 1 } });
});
