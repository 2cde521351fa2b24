/** Tests the faults whose behaviour differs between new plans and those of earlier releases. */
import { expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { World, type FaultAction, type WorldPlan } from '../index.ts';

/** Runs a plan as a new one and as a stored one. `setUp` returns a getter of the result. */
async function newAndStored(
  plan: Partial<WorldPlan>,
  setUp: (world: World) => () => unknown,
): Promise<unknown[]> {
  const results = [];
  for (const isStored of [false, true]) {
    const world = new World(1, { host: nodeHost(), plan, predates: () => isStored });
    const result = setUp(world);
    await world.run({ untilMs: 100 });
    results.push(world.failure?.message ?? result());
  }
  return results;
}

const stop: FaultAction = {
  id: 't',
  kind: 'terminate',
  node: 'a',
  graceMs: 0,
  atMs: 10,
  untilMs: 20,
};
const crash = (atMs: number): FaultAction => ({ id: 'c', kind: 'crash', node: 'a', atMs });

test.each([
  ['a later crash', crash(30), ['synced']],
  ['a crash before the restart', crash(15), []],
  ['another terminate', { ...stop, id: 'again', atMs: 15 }, ['synced', 'unsynced']],
])('terminate syncs nothing before %s', async (_, second, kept) => {
  const results = await newAndStored({ disk: 'lossy', faults: [stop, second] }, (world) => {
    world.addNode('a', ({ disk, incarnation }) => {
      if (incarnation > 1) disk.fsyncSync('synced');
      else for (const file of ['synced', 'unsynced']) disk.write(file, 'x');
    });
    return () => [...world.disk('a').files.keys()];
  });
  expect(results).toEqual([kept, ['synced', 'unsynced']]);
});

test('a crash does not move what another node has appended to a shared file', async () => {
  const results = await newAndStored({ disk: 'lossy', faults: [crash(10)] }, (world) => {
    for (const [id, times] of Object.entries({ a: [1, 3], b: [2] })) {
      world.addNode(
        id,
        (env) => {
          for (const ms of times) env.setTimer(ms, () => env.disk.append('log', String(ms)));
        },
        { disk: 'shared' },
      );
    }
    return () => world.disk('b').read('log')?.content;
  });
  expect(results).toEqual(['12', '2']);
});

test('restartMs covers all users of a shared disk', async () => {
  const full: FaultAction = {
    id: 'f',
    kind: 'disk-full',
    node: 'a',
    atMs: 0,
    untilMs: 8,
    restartMs: 5,
  };
  const results = await newAndStored({ faults: [full] }, (world) => {
    world.addNode('a', () => {}, { disk: 'shared' });
    world.addNode('b', (env) => void env.setTimer(1, () => env.disk.save('f', 'x')), {
      disk: 'shared',
    });
    return () => world.machine('b').lives;
  });
  expect(results).toEqual([3, expect.stringContaining('ENOSPC')]);
});

test.each(['fifo', 'random'] as const)('no message overtakes one in a clog (%s)', async (ties) => {
  // The clog ends in the microsecond in which message 5 arrives.
  const faults: FaultAction[] = [{ id: 'c', kind: 'clog', atMs: 0, untilMs: 5.5 }];
  const [now, stored] = await newAndStored({ profile: 'steady', ties, faults }, (world) => {
    let order = '';
    world.addNode('b', (env) => env.receive({ m: (n: number) => void (order += n) }));
    world.addNode('a', (env) => {
      for (let n = 1; n <= 8; n++) env.setTimer(n, () => env.send('b', 'm', n));
    });
    return () => order;
  });
  expect(now).toBe('12345678');
  expect(stored).not.toBe(now);
});

test('a disk fault keeps its restartMs when an overlapping one ends', async () => {
  const full = { kind: 'disk-full', node: 'a', restartMs: 40 } as const;
  const faults = [
    { ...full, id: 'long', atMs: 0 },
    { ...full, id: 'short', atMs: 10, untilMs: 20 },
  ];
  const [lives, storedLives] = await newAndStored({ faults }, (world) => {
    const machine = world.addNode('a', (env) => {
      env.setTimer(5, () => env.disk.write('file', 'x'));
    });
    return () => machine.lives;
  });

  expect(lives).toBe(3);
  expect(storedLives).toBeGreaterThan(10);
});

test("an fsync that fails after its fault has ended still gets that fault's restart", async () => {
  const onDisk = { node: 'a', atMs: 0 };
  const errors = { ...onDisk, kind: 'disk-error', ppm: 1_000_000 } as const;
  const faults: FaultAction[] = [
    { ...onDisk, id: 'slow', kind: 'disk-slow', extraMs: [20, 20] },
    { ...errors, id: 'fsyncs', ops: ['fsync'], untilMs: 10, restartMs: 5 },
    { ...errors, id: 'reads', ops: ['read'] },
  ];
  const lives = await newAndStored({ faults }, (world) => {
    const machine = world.addNode('a', async (env) => {
      await env.sleep(5);
      env.disk.write('file', 'x');
      await env.disk.fsync('file');
    });
    return () => machine.lives;
  });

  expect(lives).toEqual([2, 2]);
});
