import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { DiskError, World, type Env, type FaultAction } from '../index.ts';

const SHARED = { disk: 'shared' };

/** Returns `done` if a disk call succeeds, and otherwise its error code. */
async function outcome(call: () => unknown): Promise<string> {
  try {
    await call();
    return 'done';
  } catch (error) {
    if (error instanceof DiskError) return error.code;
    throw error;
  }
}

/** Runs nodes that share a disk, and returns the lines that they logged. */
async function together(
  programs: Readonly<Record<string, (env: Env, log: (what: string) => void) => Promise<void>>>,
  plan: { disk?: string; faults?: readonly FaultAction[] } = {},
): Promise<{ logged: string[]; world: World }> {
  const logged: string[] = [];
  const world = new World(1, { host: nodeHost(), plan });
  for (const [id, program] of Object.entries(programs)) {
    world.addNode(id, (env) => program(env, (what) => void logged.push(`${id} ${what}`)), SHARED);
  }
  await world.run();
  expect(world.failure).toBeUndefined();
  return { logged, world };
}

describe('a fenced disk', () => {
  /** Node a holds a lease, pauses past its expiry, and wakes up in the middle of its work. */
  const takeOver = (isFenced: boolean) =>
    together(
      {
        a: async (env, log) => {
          if (isFenced) env.disk.fence(1);
          await env.sleep(20);
          log(await outcome(() => env.disk.save('table', 'of the former holder')));
        },
        b: async (env, log) => {
          await env.sleep(100);
          if (isFenced) env.disk.fence(2);
          log(await outcome(() => env.disk.save('table', 'of the new holder')));
        },
      },
      { faults: [{ id: 'p', kind: 'pause', atMs: 10, untilMs: 500, node: 'a' }] },
    );

  test('rejects a former lease holder that wakes up late', async () => {
    const { logged, world } = await takeOver(true);
    expect(logged).toEqual(['b done', 'a EFENCED']);
    expect(world.disk('b').files.get('table')?.content).toBe('of the new holder');
  });

  test('reports EFENCED rather than a simultaneous disk fault, and changes nothing', async () => {
    const { logged, world } = await together(
      {
        a: async (env, log) => {
          env.disk.write('f', 'of a');
          await env.sleep(20);
          log(await outcome(() => env.disk.write('g', 'x')));
          log(await outcome(() => env.disk.fsync('f')));
        },
        b: async (env) => {
          await env.sleep(10);
          env.disk.fence(1);
        },
      },
      { disk: 'lossy', faults: [{ id: 'e', kind: 'disk-error', atMs: 15, node: 'a', ppm: 1e6 }] },
    );
    expect(logged).toEqual(['a EFENCED', 'a EFENCED']);
    // The write is still unsynced. An fsync that fails with EFENCED, unlike one that fails with
    // EIO, does not discard it.
    expect(world.disk('a').unsyncedOf('f')).toHaveLength(1);
  });

  test('accepts the late write if no fence was set', async () => {
    const { logged, world } = await takeOver(false);
    expect(logged).toEqual(['b done', 'a done']);
    expect(world.disk('b').files.get('table')?.content).toBe('of the former holder');
  });

  test.each(['perfect', 'lossy'])('rejects only writes and fsyncs, on %s disks', async (disk) => {
    const { logged } = await together(
      {
        a: async (env, log) => {
          env.disk.write('f', 'before');
          await env.sleep(20);
          const calls = {
            write: () => env.disk.write('f', 'x'),
            append: () => env.disk.append('f', 'x'),
            save: () => env.disk.save('f', 'x'),
            rename: () => env.disk.rename('f', 'g'),
            remove: () => env.disk.remove('f'),
            fsync: () => env.disk.fsync('f'),
            fence: () => env.disk.fence(4),
            read: () => env.disk.read('f'),
            list: () => env.disk.list(),
          };
          for (const [name, call] of Object.entries(calls)) log(`${name} ${await outcome(call)}`);
          log(String(env.disk.read('f')));
          env.disk.fence(5);
          log(`write ${await outcome(calls.write)}`);
        },
        b: async (env) => {
          await env.sleep(10);
          env.disk.fence(5);
        },
      },
      { disk },
    );
    const refused = ['write', 'append', 'save', 'rename', 'remove', 'fsync', 'fence'];
    expect(logged).toEqual([
      ...refused.map((name) => `a ${name} EFENCED`),
      'a read done',
      'a list done',
      'a before',
      'a write done',
    ]);
  });

  test('stays fenced across crashes, and treats a restarted node as unfenced', async () => {
    const { logged } = await together(
      {
        a: async (env, log) => {
          if (env.incarnation === 1) env.disk.fence(7);
          else log(await outcome(() => env.disk.save('f', 'x')));
        },
      },
      { faults: [{ id: 'c', kind: 'crash', atMs: 10, untilMs: 20, node: 'a' }] },
    );
    expect(logged).toEqual(['a EFENCED']);
  });

  test("keeps the new holder's write when a former holder fails to sync the file", async () => {
    const { logged, world } = await together(
      {
        a: async (env, log) => {
          env.disk.write('f', 'old');
          await env.sleep(20);
          log(await outcome(() => env.disk.fsync('f')));
          log('crash');
        },
        b: async (env, log) => {
          await env.sleep(10);
          env.disk.fence(1);
          env.disk.write('f', 'new');
          await env.sleep(30);
          log(await outcome(() => env.disk.fsync('f')));
        },
      },
      { disk: 'lossy' },
    );
    expect(logged).toEqual(['a EFENCED', 'a crash', 'b done']);
    expect(world.disk('b').durable.get('f')?.content).toBe('new');
  });

  test('never accepts a write with an epoch below the highest so far', async () => {
    const anyStep = fc.record({
      node: fc.constantFrom('a', 'b', 'c'),
      epoch: fc.option(fc.integer({ min: 1, max: 5 })),
    });
    await fc.assert(
      fc.property(fc.array(anyStep, { maxLength: 30 }), async (steps) => {
        const epochs: Record<string, number> = { a: 0, b: 0, c: 0 };
        let highest = 0;
        let expected = '';
        const program = async (env: Env): Promise<void> => {
          for (const [i, { node, epoch }] of steps.entries()) {
            await env.sleep(1);
            if (node !== env.id) continue;
            const call = (): void =>
              epoch === null ? env.disk.save('f', `${i}`) : env.disk.fence(epoch);
            const isTaken = (epoch ?? epochs[node]!) >= highest;
            expect(await outcome(call)).toBe(isTaken ? 'done' : 'EFENCED');
            if (isTaken && epoch !== null) highest = epochs[node] = epoch;
            if (isTaken && epoch === null) expected = `${i}`;
          }
        };
        const { world } = await together({ a: program, b: program, c: program });
        expect(world.disk('a').files.get('f')?.content ?? '').toBe(expected);
      }),
    );
  });

  test.each([0, -1, 1.5, Number.NaN])('rejects %s as an epoch', async (epoch) => {
    await together({
      a: async (env) => {
        expect(() => env.disk.fence(epoch)).toThrow(RangeError);
      },
    });
  });
});
