import { expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { type Env, type FaultAction, World } from '../../sim/index.ts';
import { checkpointCrashPoints, WriteAheadLog } from './write-ahead-log.ts';

test.each(['lossy', 'torn', 'writeback'])(
  'forced records survive every crash (%s disk)',
  async (disk) => {
    const faults = Array.from({ length: 100 }, (_, i): FaultAction => {
      return { id: `c${i}`, kind: 'crash', node: 'n', atMs: 10 * i + 9, untilMs: 10 * i + 10 };
    });
    const world = new World(1, { host: nodeHost(), plan: { disk, faults } });
    const forced: string[] = [];
    let incarnations = 0;
    world.addNode(
      'n',
      (env) => {
        const log = new WriteAheadLog<string>(env);
        incarnations++;
        expect(log.found.filter((record) => forced.includes(record))).toEqual(forced);
        const next = (n: number): void => {
          const record = `${env.incarnation}.${n} ${'x'.repeat(env.random.between(0, 300))}`;
          log.force(record, () => {
            forced.push(record);
            next(n + 1);
          });
        };
        next(0);
      },
      { isSynchronous: true },
    );
    await world.run({ untilMs: 1100 });

    expect(world.failure).toBeUndefined();
    expect(incarnations).toBe(101);
    expect(forced.length).toBeGreaterThan(500);
  },
);

test('recovery finds a prefix of the records, which no later crash loses', async () => {
  const faults = Array.from({ length: 60 }, (_, i): FaultAction => {
    return { id: `c${i}`, kind: 'crash', node: 'n', atMs: 2 * i + 1, untilMs: 2 * i + 2 };
  });
  const world = new World(1, { host: nodeHost(), plan: { disk: 'writeback', faults } });
  let count = 0;
  world.addNode('n', (env) => {
    const log = new WriteAheadLog<string>(env);
    expect(log.found.map(Number)).toEqual([...log.found.keys()]);
    expect(log.found.length).toBeGreaterThanOrEqual(count);
    count = log.found.length;
    for (let i = 0; i < 5; i++) log.write(String(count + i).padEnd(300));
  });
  await world.run();
  expect(world.failure).toBeUndefined();
  expect(count).toBeGreaterThan(60);
});

const steps = ['lossy', 'torn', 'reordered', 'writeback'].flatMap((disk) =>
  [...checkpointCrashPoints, 'forced'].map((point) => ({ disk, point })),
);

test.each(steps)('a crash at $point loses no forced record ($disk)', async ({ disk, point }) => {
  const faults = Array.from({ length: 20 }, (_, i): FaultAction => {
    const when = { point, life: i + 1, nth: point === 'forced' ? i + 1 : 1, atMs: 0, downMs: 1 };
    return { id: `c${i}`, kind: 'crash-point', node: 'n', ...when };
  });
  const world = new World(1, { host: nodeHost(), plan: { disk, faults } });
  const forced: number[] = [];
  let [next, incarnations] = [0, 0];
  const program = (env: Env): void => {
    // The state is a list of numbers, and a record adds some.
    const log = new WriteAheadLog<number[]>(env);
    const state = log.found.flat();
    const unique = new Set(state);
    expect([unique.size, forced.filter((n) => !unique.has(n))]).toEqual([state.length, []]);
    if (++incarnations > faults.length) return;
    const add = (): void => {
      const n = next++;
      state.push(n);
      log.force([n], () => {
        forced.push(n);
        env.point('forced');
        add();
      });
      if (log.needsCheckpoint(0)) log.checkpoint([state]);
    };
    add();
    add();
  };
  world.addNode('n', program, { isSynchronous: true });
  await world.run({ untilMs: 10_000 });

  expect([world.failure, incarnations]).toEqual([undefined, faults.length + 1]);
});
