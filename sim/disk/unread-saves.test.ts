import { expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { World } from '../world.ts';
import type { Disk } from './disk.ts';

type Step = (disk: Disk) => unknown;

async function digestOf(content: string, steps: readonly Step[]): Promise<string> {
  const world = new World(1, { host: nodeHost() });
  world.addNode('s0', ({ disk }) => {
    disk.save('state', content);
    for (const step of steps) step(disk);
  });
  await world.run();
  return world.kernel.digest.hex();
}

const [A, B] = ['a'.repeat(1000), 'b'.repeat(1000)];
const read: Step = (disk) => disk.read('state');

test.each<[string, Step[]]>([
  ['whole', [read]],
  ['in part', [(disk) => disk.readAt('state', 5, 1)]],
  ['after an append', [(disk) => disk.saveAtEnd('state', 'x'), read]],
  ['under a new name', [(disk) => disk.rename('state', 'new'), (disk) => disk.read('new')]],
])('long content enters the digest if it is read %s', async (_, steps) => {
  expect(await digestOf(A, steps)).not.toBe(await digestOf(B, steps));
});

test('only the length of long content counts if it is replaced unread', async () => {
  const steps: Step[] = [(disk) => disk.save('state', 'next'), read];

  expect(await digestOf(A, steps)).toBe(await digestOf(B, steps));
  expect(await digestOf(A, steps)).not.toBe(await digestOf(`${A}a`, steps));
});

test('short content enters the digest at once', async () => {
  expect(await digestOf('a', [])).not.toBe(await digestOf('b', []));
});
