/** Checks that memory use does not grow with the number of crashes. */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { World, type Env, type FaultAction } from '../index.ts';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

function heapBytes(): number {
  collect();
  return getHeapStatistics().used_heap_size;
}

/** A node program that holds a large buffer and blocks in every way that `Env` offers. */
function waitsForEver(env: Env): void {
  const held = new Uint8Array(1000).map((_, i) => i);
  const ways: (() => Promise<unknown>)[] = [
    () => env.call('server', 'slow', { from: env.incarnation }),
    () => env.call('server', 'slow', {}, { timeoutMs: 1e9 }),
    () => env.call('nobody', 'slow', {}),
    () => env.sleep(1e9),
    () => env.channel().receive(),
    () => env.channel().send(1),
    () => env.select([env.channel(), env.channel()], 1e9),
    async () => {
      const mutex = env.mutex();
      await mutex.lock();
      await mutex.lock();
    },
  ];
  for (const [i, way] of ways.entries()) {
    env.spawn(`way ${i}`, async () => {
      await way();
      env.log(String(held.length));
    });
  }
  env.setTimer(1e9, () => env.log(String(held.length)));
}

test.each(['lab-unreliable', 'lan'])(
  'the heap is flat over 10,000 crashes with calls pending: %s',
  async (profile) => {
    // Add faults too, which must not retain the messages that they have seen.
    const faults: FaultAction[] = [
      { id: 'capacity', kind: 'capacity', atMs: 0, messages: 5 },
      { id: 'slow', kind: 'slow', node: 'victim', atMs: 0, stepMs: [0, 1] },
      { id: 'twice', kind: 'duplicate', atMs: 0, ppm: 300_000 },
    ];
    const world = new World('memory', { host: nodeHost(), plan: { profile, faults } });
    const measured: number[] = [];
    world.addNode('server', (env) => env.serve({ slow: () => env.sleep(3) }));
    world.addNode('victim', waitsForEver);
    world.addNode('reaper', async (env) => {
      for (let i = 1; i <= 10_000; i++) {
        await env.sleep(2);
        world.crash('victim');
        world.restart('victim');
        if (i % 2000 === 0) measured.push(heapBytes());
      }
      world.stop();
    });
    await world.run();
    expect(world.failure).toBeUndefined();
    expect([world.crashes, measured.length]).toEqual([10_000, 5]);
    const [early, , , , late] = measured as [number, number, number, number, number];
    // Allow 250 bytes of heap growth for each of 8,000 restarts, because newly compiled code also
    // takes memory.
    expect(late - early).toBeLessThan(2_000_000);
  },
);
