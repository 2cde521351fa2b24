/** Checks that the heap does not grow with the number of events, with tracing off. */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { nodeHost } from '../framework/harness/run/node-host.ts';
import { World, type FaultAction } from './index.ts';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

function heapBytes(): number {
  collect();
  return getHeapStatistics().used_heap_size;
}

const EVENTS = process.env['FAULTLAB_DEEP'] === '1' ? 10_000_000 : 500_000;

const ids = ['a', 'b', 'c', 'd', 'e'];
const faults: FaultAction[] = [
  { id: 'loss', kind: 'loss', atMs: 0, ppm: 10_000, burstPpm: 500_000 },
  { id: 'flapping', kind: 'cut', atMs: 0, from: 'a', to: 'b', flapMs: [5, 50] },
  { id: 'narrow', kind: 'capacity', atMs: 0, messages: 20 },
  { id: 'strobe', kind: 'clock', atMs: 0, node: 'c', driftPpm: 1000, flapMs: [100, 100] },
];

test('the heap is flat over many events of timers, messages and calls', async () => {
  const world = new World('deep', { host: nodeHost(), plan: { profile: 'lan', faults } });
  for (const [i, id] of ids.entries()) {
    const next = ids[(i + 1) % ids.length] as string;
    world.addNode(
      id,
      (env) => {
        let state = 0;
        env.serve({ m: (n: number) => (state += n) });
        env.receive({ note: ({ at }: { at: number }) => void (state ^= at) });
        const tick = (): void => {
          env.send(next, 'note', { at: env.random.below(1000), from: id });
          void env.call(next, 'm', state % 100);
          env.setTimer(1, tick);
        };
        tick();
      },
      { isSynchronous: true },
    );
  }
  const measured: number[] = [];
  for (const maxEvents of [EVENTS / 5, EVENTS]) {
    await world.run({ maxEvents });
    measured.push(heapBytes());
  }
  expect(world.failure).toBeUndefined();
  expect(world.events).toBe(EVENTS);
  // This is 2 bytes per event, or 0.1 bytes in a deep test.
  expect(measured[1]! - measured[0]!).toBeLessThan(800_000);
});

test('a pending flush takes as much memory with many unsynced writes as with few', async () => {
  const FLUSHES = 4000;
  const world = new World(1, { host: nodeHost(), plan: { disk: 'torn' } });
  let bytesPerFlush = Infinity;
  world.addNode('n', ({ disk }) => {
    const before = heapBytes();
    for (let i = 0; i < FLUSHES; i++) {
      disk.append('log', 'x');
      disk.flush('log', () => {});
    }
    bytesPerFlush = (heapBytes() - before) / FLUSHES;
  });
  await world.run();

  // A list of the unsynced writes would take 16,000 bytes on average.
  expect(bytesPerFlush).toBeLessThan(3000);
});
