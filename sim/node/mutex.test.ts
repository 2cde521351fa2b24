import { describe, expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { World, type Env } from '../index.ts';

async function runAndLog(
  program: (env: Env, log: (what: unknown) => void) => void | Promise<void>,
): Promise<unknown[]> {
  const world = new World(1, { host: nodeHost(), plan: { ties: 'random' } });
  const logged: unknown[] = [];
  world.addNode('n', (env) => program(env, (what) => void logged.push(what)));
  await world.run();
  expect(world.failure).toBeUndefined();
  return logged;
}

describe('a mutex', () => {
  test('admits one task at a time, in arrival order', async () => {
    let inside = 0;
    const logged = await runAndLog(async (env, log) => {
      const mutex = env.mutex();
      for (let i = 0; i < 10; i++) {
        env.spawn('task', async () => {
          await env.sleep(i);
          await mutex.lock();
          inside++;
          expect(inside).toBe(1);
          await env.sleep(env.random.between(5, 30));
          log(i);
          inside--;
          mutex.unlock();
        });
      }
    });
    expect(logged).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
  });

  test('cannot be taken by a newcomer between an unlock and the waiter it wakes', async () => {
    const logged = await runAndLog(async (env, log) => {
      const mutex = env.mutex();
      await mutex.lock();
      env.spawn('waiter', async () => {
        await mutex.lock();
        log('waiter');
        mutex.unlock();
      });
      await env.sleep(1);
      mutex.unlock();
      await mutex.lock();
      log('newcomer');
    });
    expect(logged).toEqual(['waiter', 'newcomer']);
  });

  test('is released by with(), whether or not the callback throws', async () => {
    const logged = await runAndLog(async (env, log) => {
      const mutex = env.mutex();
      log(await mutex.with(() => 'result'));
      await mutex
        .with(() => Promise.reject(new Error('broken')))
        .catch((error: Error) => log(error.message));
      await mutex.lock();
      log('free');
    });
    expect(logged).toEqual(['result', 'broken', 'free']);
  });

  test('throws if it is unlocked while free', async () => {
    await runAndLog((env) => {
      expect(() => env.mutex().unlock()).toThrow('unlock of an unlocked mutex');
    });
  });
});

describe('a condition', () => {
  test('wakes the longest waiter on a signal, all on a broadcast, each with the lock', async () => {
    const logged = await runAndLog(async (env, log) => {
      const mutex = env.mutex();
      const condition = env.condition(mutex);
      let isHeld = false;
      for (let i = 0; i < 5; i++) {
        env.spawn('waiter', async () => {
          await env.sleep(i);
          await mutex.lock();
          await condition.wait();
          expect(isHeld).toBe(false);
          isHeld = true;
          log(`${i} at ${env.now()}`);
          await env.sleep(10);
          isHeld = false;
          mutex.unlock();
        });
      }
      await env.sleep(50);
      condition.signal();
      await env.sleep(50);
      condition.broadcast();
      await env.sleep(5);
      condition.broadcast();
    });
    expect(logged.slice(0, 2)).toEqual(['0 at 50', expect.stringMatching(/^\d at 100$/)]);
    const rest = logged.slice(1).map((what) => String(what).split(' at '));
    expect(new Set(rest.map(([who]) => who))).toEqual(new Set(['1', '2', '3', '4']));
    expect(rest.map(([, at]) => at)).toEqual(['100', '110', '120', '130']);
  });

  test('forgets a signal if no task is waiting', async () => {
    const logged = await runAndLog(async (env, log) => {
      const mutex = env.mutex();
      const condition = env.condition(mutex);
      condition.signal();
      condition.broadcast();
      env.spawn('waiter', async () => {
        await mutex.lock();
        await condition.wait();
        log('woken');
      });
      await env.sleep(10);
    });
    expect(logged).toEqual([]);
  });

  test('rejects a wait without the lock, and registers no waiter', async () => {
    const logged = await runAndLog(async (env, log) => {
      const mutex = env.mutex();
      const condition = env.condition(mutex);
      await condition.wait().catch((error: Error) => log(error.message));
      env.spawn('waiter', async () => {
        await mutex.lock();
        await condition.wait();
        log('woken');
      });
      await env.sleep(1);
      condition.signal();
    });
    expect(logged).toEqual([expect.stringContaining('without the lock'), 'woken']);
  });
});

describe('a wait group', () => {
  test('wakes all waiters when the last task is done, and not before', async () => {
    const logged = await runAndLog(async (env, log) => {
      const group = env.waitGroup();
      group.add(3);
      for (let i = 1; i <= 3; i++) env.setTimer(10 * i, () => group.done());
      env.spawn('waiter', async () => {
        await group.wait();
        log(env.now());
      });
      await group.wait();
      log(env.now());
      await group.wait();
      log(env.now());
    });
    expect(logged).toEqual([30, 30, 30]);
  });

  test('can be used again', async () => {
    const logged = await runAndLog(async (env, log) => {
      const group = env.waitGroup();
      for (let round = 0; round < 3; round++) {
        group.add(1);
        env.setTimer(10, () => group.done());
        await group.wait();
        log(env.now());
      }
    });
    expect(logged).toEqual([10, 20, 30]);
  });

  test('throws if the count would become negative', async () => {
    await runAndLog((env) => {
      const group = env.waitGroup();
      group.add(1);
      group.done();
      expect(() => group.done()).toThrow(
        'wait group: done() was called more often than add() allows',
      );
    });
  });
});
