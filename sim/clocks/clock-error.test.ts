import { expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { World } from '../world.ts';

test('the error of the clocks sums up all past jumps and drift', async () => {
  const world = new World(1, { host: nodeHost() });
  const errorsUs: number[] = [];
  const other = world.addNode('other', () => {});
  const machine = world.addNode('n', async (env) => {
    const changes = [
      () => {},
      () => machine.clock.set(-3000),
      () => machine.clock.set(3000),
      () => other.skip(500),
      () => other.drift(-100_000),
      () => other.drift(100_000),
    ];
    for (const change of changes) {
      change();
      await env.sleep(10);
      errorsUs.push(world.clockErrorUs());
    }
  });
  await world.run();

  expect(errorsUs).toEqual([0, 3000, 6000, 6500, 7500, 7500]);
});
