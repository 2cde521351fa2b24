import { expect, test } from 'vitest';
import { runFor } from '../testing/run-for.ts';
import type { RayConfig, Value } from './contract.ts';
import { Directory, joinCluster } from './directory.ts';
import type { Session } from './session.ts';
import { Worker } from './worker.ts';

/** Runs a main function per item of `fns`. Returns their data, and the number of values left. */
async function runMains(...fns: string[]): Promise<{ results: unknown[]; left: number }> {
  const results: unknown[] = [];
  const workers: Worker[] = [];
  const start = (session: Session): Worker => {
    const execute: RayConfig['execute'] = (spec, _, context, done) => {
      const futures = spec.fn === 'future' ? [context.call({ ...spec, fn: 'small' })] : [];
      const value: Value = { data: 7, futures, isLarge: spec.fn === 'large' };
      const timer = session.env.setTimer(10, () => done(value));
      return () => timer.cancel();
    };
    workers.push(new Worker(session, { execute }));
    return workers.at(-1)!;
  };
  await runFor(100, (t) => {
    t.addNode('driver', (env) => {
      const driver = start(new Directory(env, 400).session);
      for (const fn of fns)
        driver.runMain({ name: 'main', fn, params: [], args: [] }, ({ data }) =>
          results.push(data),
        );
    });
    t.addNode('w0', (env) => joinCluster(env, 400, start));
  });
  return { results, left: workers.reduce((sum, worker) => sum + worker.countValues(), 0) };
}

test('concurrent main functions with the same name both finish', async () => {
  expect(await runMains('small', 'small')).toEqual({ results: [7, 7], left: 0 });
});

test.each(['large', 'future'])('a main function may return a %s value', async (fn) => {
  expect(await runMains(fn)).toEqual({ results: [7], left: 0 });
});
