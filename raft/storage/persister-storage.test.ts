import { expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { World } from '../../sim/index.ts';
import { follower, log, sent } from '../testing/build.ts';
import { diskPersister } from './disk-persister.ts';
import { persisterStorage } from './persister-storage.ts';

test.each([
  ['ideal', [1, 2, 3, 4]],
  ['cluster-2004', [1, 4, 4, 4]],
])('on %s hardware, entries are acknowledged when %j are durable', async (hardware, expected) => {
  const world = new World(1, { host: nodeHost(), plan: { hardware } });
  const durable: number[] = [];
  world.addNode('s0', (env) => {
    const core = follower();
    const persister = diskPersister(env);
    const storage = persisterStorage(persister, env);
    const done = (): void => void durable.push(storage.recover().entries.length);
    for (let length = 1; length <= 4; length++) {
      env.setTimer(length, () => {
        const { persist } = sent(core, { entries: log(1, 1, 1, 1).slice(0, length) });
        storage.persist(persist!, () => core.state.durable(), done);
      });
    }
  });

  await world.run();

  expect(durable).toEqual(expected);
});
