import { describe, expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { World, type Env } from '../index.ts';

/** Runs one node program and returns the lines that it logged. */
async function runAndLog(
  program: (env: Env, log: (...what: unknown[]) => void) => void | Promise<void>,
): Promise<unknown[]> {
  const world = new World(1, { host: nodeHost() });
  const logged: unknown[] = [];
  world.addNode('n', (env) => program(env, (...what) => void logged.push(...what)));
  await world.run();
  expect(world.failure).toBeUndefined();
  return logged;
}

describe('an unbuffered channel', () => {
  test('makes a sender wait for its receiver', async () => {
    const logged = await runAndLog(async (env, log) => {
      const channel = env.channel<string>();
      env.spawn('sender', async () => {
        await channel.send('a');
        log(`sent at ${env.now()}`);
      });
      await env.sleep(5);
      log(await channel.receive());
      await env.sleep(1);
    });
    expect(logged).toEqual([{ status: 'value', value: 'a' }, 'sent at 5']);
  });

  test('makes a receiver wait for its sender', async () => {
    const logged = await runAndLog(async (env, log) => {
      const channel = env.channel<string>();
      env.spawn('receiver', async () => {
        const received = await channel.receive();
        log(received.status, env.now());
      });
      await env.sleep(5);
      await channel.send('a');
      log('sent');
      await env.sleep(1);
    });
    expect(logged).toEqual(['sent', 'value', 5]);
  });

  test('serves senders and receivers in arrival order', async () => {
    const logged = await runAndLog(async (env, log) => {
      const channel = env.channel<number>();
      for (let i = 0; i < 5; i++) {
        env.spawn('sender', async () => {
          await channel.send(i);
          log(`${i} sent`);
        });
      }
      await env.sleep(1);
      for (let i = 0; i < 5; i++) {
        const received = await channel.receive();
        if (received.status === 'value') log(received.value);
      }
      for (let i = 0; i < 5; i++) {
        env.spawn('receiver', async () => {
          const received = await channel.receive();
          if (received.status === 'value') log(`${i} got ${received.value}`);
        });
      }
      await env.sleep(1);
      for (let i = 10; i < 15; i++) await channel.send(i);
      await env.sleep(1);
    });
    expect(logged.filter((what) => typeof what === 'number')).toEqual([0, 1, 2, 3, 4]);
    expect(logged.filter((what) => String(what).endsWith('sent'))).toEqual(
      [0, 1, 2, 3, 4].map((i) => `${i} sent`),
    );
    expect(logged.filter((what) => String(what).includes('got'))).toEqual(
      [0, 1, 2, 3, 4].map((i) => `${i} got ${10 + i}`),
    );
  });
});

describe('a buffered channel', () => {
  test('takes as many values as it has room for, and keeps their order', async () => {
    const logged = await runAndLog(async (env, log) => {
      const channel = env.channel<number>(2);
      env.spawn('sender', async () => {
        for (let i = 0; i < 5; i++) {
          await channel.send(i);
          log(`${i} at ${env.now()}`);
        }
      });
      for (let i = 0; i < 5; i++) {
        await env.sleep(10);
        const received = channel.tryReceive();
        log(received?.status === 'value' ? received.value : received);
      }
    });
    expect(logged).toEqual(['0 at 0', '1 at 0', 0, '2 at 10', 1, '3 at 20', 2, '4 at 30', 3, 4]);
  });

  test('lets waiting senders in one by one, first come, first served', async () => {
    const logged = await runAndLog(async (env, log) => {
      const channel = env.channel<number>(1);
      for (let i = 0; i < 4; i++) env.spawn('sender', () => channel.send(i));
      await env.sleep(1);
      for (let i = 0; i < 4; i++) {
        const received = channel.tryReceive();
        log(received?.status === 'value' && received.value);
      }
    });
    expect(logged).toEqual([0, 1, 2, 3]);
  });

  test.each([-1, Number.NaN])('rejects a capacity of %d', async (capacity) => {
    await runAndLog((env) => {
      expect(() => env.channel(capacity)).toThrow(RangeError);
    });
  });
});

describe('trySend and tryReceive', () => {
  test('never wait', async () => {
    const logged = await runAndLog((env, log) => {
      const [none, one] = [env.channel<number>(), env.channel<number>(1)];
      log(none.trySend(1), none.tryReceive(), one.trySend(1), one.trySend(2));
      log(one.tryReceive(), one.tryReceive(), one.trySend(3));
    });
    const value = { status: 'value', value: 1 };
    expect(logged).toEqual([false, undefined, true, false, value, undefined, true]);
  });

  test('take the value of a waiting sender, which then resumes', async () => {
    const logged = await runAndLog(async (env, log) => {
      const channel = env.channel<number>();
      env.spawn('sender', async () => {
        await channel.send(7);
        log('sent');
      });
      await env.sleep(1);
      log(channel.tryReceive(), channel.tryReceive());
      await env.sleep(1);
    });
    expect(logged).toEqual([{ status: 'value', value: 7 }, undefined, 'sent']);
  });
});

describe('closing', () => {
  test('wakes waiting receivers after the buffered values are delivered', async () => {
    const logged = await runAndLog(async (env, log) => {
      const channel = env.channel<number>(3);
      await channel.send(1);
      await channel.send(2);
      channel.close();
      for (let i = 0; i < 3; i++) {
        const received = await channel.receive();
        log(received.status === 'value' ? received.value : received.status);
      }
      const other = env.channel();
      env.spawn('closer', async () => {
        await env.sleep(3);
        other.close();
      });
      log((await other.receive()).status, env.now());
    });
    expect(logged).toEqual([1, 2, 'closed', 'closed', 3]);
  });

  test('makes sends fail, including those that are already waiting', async () => {
    const logged = await runAndLog(async (env, log) => {
      const channel = env.channel<number>();
      env.spawn('waiting sender', async () => {
        await channel.send(1).catch((error: Error) => log('waiting', error.message, env.now()));
      });
      await env.sleep(2);
      channel.close();
      await env.sleep(1);
      await channel.send(2).catch((error: Error) => log('later', error.message));
      expect(() => channel.trySend(3)).toThrow('send on a closed channel');
      log(channel.tryReceive());
    });
    expect(logged).toEqual([
      ...['waiting', 'send on a closed channel', 2],
      ...['later', 'send on a closed channel'],
      { status: 'closed' },
    ]);
  });
});

describe('receiving with a timeout', () => {
  test('times out without losing a value that is sent later', async () => {
    const logged = await runAndLog(async (env, log) => {
      const channel = env.channel<number>();
      log((await channel.receive(5)).status, env.now());
      env.spawn('sender', () => channel.send(1));
      log((await channel.receive(5)).status, env.now());
    });
    expect(logged).toEqual(['timeout', 5, 'value', 5]);
  });

  test('delivers exactly once a value that is sent at the moment of the timeout', async () => {
    const logged = await runAndLog(async (env, log) => {
      const channel = env.channel<number>();
      // This timer and the receiver's timeout are both due at 5 ms. The timer was set first, so the
      // value is sent before the timeout fires.
      env.setTimer(5, () => log(channel.trySend(1)));
      log((await channel.receive(5)).status);
      log(channel.tryReceive());
    });
    expect(logged).toEqual([true, 'value', undefined]);
  });

  test('cancels its timer once a value arrives', async () => {
    const world = new World(1, { host: nodeHost() });
    world.addNode('n', async (env) => {
      const channel = env.channel<number>();
      env.setTimer(1, () => void channel.trySend(1));
      await channel.receive(1_000_000);
    });
    await world.run();
    expect(world.now()).toBe(1);
  });

  test('does not accumulate receivers on an idle channel', async () => {
    const logged = await runAndLog(async (env, log) => {
      const quiet = env.channel<number>();
      for (let i = 0; i < 5000; i++) await quiet.receive(1);
      log((quiet as unknown as { receivers: unknown[] }).receivers.length < 100);
      log(quiet.trySend(1));
    });
    expect(logged).toEqual([true, false]);
  });
});

describe('select', () => {
  test('receives from the first channel with a value, and reports which one', async () => {
    const logged = await runAndLog(async (env, log) => {
      const [a, b] = [env.channel<string>(1), env.channel<string>(1)];
      const name = (channel: unknown): string => (channel === a ? 'a' : 'b');
      b.trySend('early');
      const first = await env.select([a, b]);
      log(name(first.channel), first.status);
      env.setTimer(3, () => void b.trySend('later'));
      env.setTimer(4, () => void a.trySend('last'));
      for (let i = 0; i < 2; i++) {
        const next = await env.select([a, b]);
        log(name(next.channel), next.status === 'value' && next.value, env.now());
      }
      const none = await env.select([a, b], 10);
      log(none.status, none.channel, env.now());
    });
    expect(logged).toEqual([
      ...['b', 'value'],
      ...['b', 'later', 3],
      ...['a', 'last', 4],
      ...['timeout', undefined, 14],
    ]);
  });

  test('prefers the earlier of two channels that both have a value', async () => {
    const logged = await runAndLog(async (env, log) => {
      const [a, b] = [env.channel<string>(1), env.channel<string>(1)];
      b.trySend('b');
      a.trySend('a');
      for (let i = 0; i < 2; i++) {
        const next = await env.select([a, b]);
        if (next.status === 'value') log(next.value);
      }
    });
    expect(logged).toEqual(['a', 'b']);
  });

  test('takes only one value and leaves the others in their channels', async () => {
    const logged = await runAndLog(async (env, log) => {
      const [a, b] = [env.channel<string>(), env.channel<string>()];
      env.spawn('selector', async () => {
        const got = await env.select([a, b]);
        log(got.status === 'value' && got.value);
      });
      await env.sleep(1);
      log(b.trySend('b'), a.trySend('a'));
      await env.sleep(1);
      log(a.trySend('again'));
    });
    expect(logged).toEqual([true, false, 'b', false]);
  });

  test('wakes up when one of the channels is closed', async () => {
    const logged = await runAndLog(async (env, log) => {
      const [a, b] = [env.channel(), env.channel()];
      env.setTimer(2, () => b.close());
      const got = await env.select([a, b], 50);
      log(got.status, got.channel === b, env.now());
    });
    expect(logged).toEqual(['closed', true, 2]);
  });
});
