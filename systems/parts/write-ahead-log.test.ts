import { expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { type FaultAction, World } from '../../sim/index.ts';
import { WriteAheadLog } from './write-ahead-log.ts';

test.each(['lossy', 'torn'])('forced records survive every crash (%s disk)', async (disk) => {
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
});
