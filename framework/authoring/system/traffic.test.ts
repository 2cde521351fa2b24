import { expect, test } from 'vitest';
import { bulk } from '../../../sim/index.ts';
import { runScenario } from '../../../tools/testing/index.ts';
import { defineScenario } from '../../definitions/define/scenario.ts';
import type { Tester } from '../../definitions/define/tester.ts';
import { nthMessage, Traffic } from './traffic.ts';

type AnyTester = Tester<unknown, object>;

/**
 * Runs a client that stores three values on a server, which forwards them to a backup.
 * @param observe called before the nodes start. Returns the scenario's driver
 * @param onStore called by the server for each value
 */
async function runStore(
  observe: (t: AnyTester) => () => Promise<void>,
  onStore: (t: AnyTester, value: string) => void = () => {},
): Promise<string> {
  const scenario = defineScenario({
    name: 'store',
    description: 'a client stores three values',
    world: { profile: 'lan' },
    setup(t) {
      t.addNode('backup', (env) => env.receive({ copy: () => {} }));
      t.addNode('server', (env) =>
        env.serve({
          store(request: { value: string }) {
            onStore(t, request.value);
            if (request.value !== 'pear') env.send('backup', 'copy', { items: [request] });
            request.value = 'overwritten';
            return bulk('done', 1000);
          },
        }),
      );
      t.addClient('client', async (env) => {
        await env.sleep(1);
        for (const value of ['apple', 'pear', 'plum']) await env.call('server', 'store', { value });
      });
      return observe(t);
    },
    run: (_, drive) => drive(),
  });
  const { result } = await runScenario(scenario, 1);
  expect(result).toMatchObject({ verdict: 'pass' });
  return result.digest;
}

test('traffic shows where a value went, and recording it does not change the run', async () => {
  let traffic!: Traffic;
  const digest = await runStore((t) => {
    traffic = new Traffic(t);
    return () => t.clientsDone();
  });

  expect(traffic.receivers({ containing: 'apple' })).toEqual(['server', 'backup']);
  expect(traffic.receivers({ containing: 'pear' })).toEqual(['server']);
  expect(traffic.messages({ containing: 'overwritten' })).toEqual([]);
  expect(traffic.messages({ from: 'server', type: 'store.reply' })).toHaveLength(3);
  expect(traffic.bytes({ to: ['client'] })).toBeGreaterThan(3000);
  expect(traffic.messages({ sinceMs: 1000 })).toEqual([]);
  expect(digest).toBe(await runStore((t) => () => t.clientsDone()));
});

test('a scenario can act while the nth message is in flight', async () => {
  const stored: string[] = [];
  await runStore(
    (t) => async () => {
      await nthMessage(t, { type: 'store' }, 2);
      t.world.begin({ id: 'crash', kind: 'crash', node: 'server' });
      await t.clientsDone();
    },
    (t, value) => void stored.push(`${value} on ${t.world.kernel.current?.id}`),
  );

  expect(new Set(stored)).toEqual(new Set(['apple on server']));
});
