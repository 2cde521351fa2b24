/** Tests the order of simultaneous events, which is either FIFO or random. */
import { expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { World, type Ties } from '../index.ts';

/** Each node sets three timers for each of ten instants. Returns the order in which they fire. */
async function order(ties: Ties, ids: readonly string[]): Promise<string[]> {
  const world = new World('ties', { host: nodeHost(), plan: { ties } });
  const fired: string[] = [];
  for (const id of ids) {
    world.addNode(id, (env) => {
      for (let at = 1; at <= 10; at++) {
        for (const name of ['x', 'y', 'z']) {
          env.setTimer(at, () => void fired.push(`${env.now()} ${id}${name}`));
        }
      }
    });
  }
  await world.run();
  expect(world.failure).toBeUndefined();
  return fired;
}

test('by default, simultaneous events run in the order in which they were scheduled', async () => {
  const fired = await order('fifo', ['a', 'b']);
  expect(fired.slice(0, 6)).toEqual(['1 ax', '1 ay', '1 az', '1 bx', '1 by', '1 bz']);
});

test('random ties shuffle simultaneous events reproducibly', async () => {
  const fired = await order('random', ['a', 'b', 'c']);
  expect(fired).toEqual(await order('random', ['a', 'b', 'c']));
  expect(fired).not.toEqual(await order('fifo', ['a', 'b', 'c']));
  expect(fired.toSorted()).toEqual((await order('fifo', ['a', 'b', 'c'])).toSorted());
});

test('removing a node does not change the order of the other events', async () => {
  const all = await order('random', ['a', 'b', 'c']);
  const without = await order('random', ['a', 'c']);
  expect(without).toEqual(all.filter((line) => !line.includes(' b')));
});
