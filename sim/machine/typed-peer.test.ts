/** Tests type-checked calls. The type assertions are verified by `npm run check`. */
import { expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { LaterReply, World } from '../index.ts';

interface Shown {
  readonly count: number;
}

class Counter {
  private count = 0;

  add(by: number): Shown {
    this.count += by;
    return { count: this.count };
  }

  later(): LaterReply<string> {
    const reply = new LaterReply<string>();
    reply.answer('done');
    return reply;
  }
}

test("a typed peer returns the method's result, for immediate and deferred replies", async () => {
  const reported: (string | number | undefined)[] = [];
  const world = new World('typed', { host: nodeHost() });
  world.addNode('server', (env) => {
    const counter = new Counter();
    env.serve({ add: (by: number) => counter.add(by), later: () => counter.later() });
  });
  world.addNode('client', async (env) => {
    const server = env.peer<Counter>('server');
    reported.push((await server.call('add', 2))?.count);
    server.request('later', {}, (reply) => void reported.push(reply?.toUpperCase()));
    // @ts-expect-error there is no such method
    void server.call('take', 2);
    // @ts-expect-error it takes a number
    void server.call('add', '2');
  });

  await world.run();

  expect(reported).toEqual([2, 'DONE']);
});

test('env.show accepts an object whose type is an interface', async () => {
  const world = new World('shown', { host: nodeHost() });
  const shown: Shown = { count: 3 };
  world.addNode('node', (env) => env.show(shown));

  await world.run();

  expect(world.shown.get('node')?.get('count')).toBe(3);
});
