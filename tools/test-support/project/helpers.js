import { defineScenario } from 'faultlab';
import { shop } from './shop.js';

async function retry(caller, method, args) {
  return (await caller.call('shop', method, args)) ?? (await retry(caller, method, args));
}

/** Returns a scenario that places three orders, and passes their total to `check`. */
export const shopScenario = (name, check) =>
  defineScenario({
    name,
    description: 'each order is charged once',
    setup(t) {
      t.addNode('shop', shop);
      t.addClient('buyer', async (env) => {
        for (const id of ['a', 'b', 'c']) await retry(env, 'order', id);
      });
    },
    async run(t) {
      await t.clientsDone();
      t.heal();
      await check(await retry(t, 'total', null));
    },
  });
