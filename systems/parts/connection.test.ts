import { expect, test } from 'vitest';
import { defineScenario } from '../../framework/authoring/index.ts';
import type { FaultAction } from '../../sim/index.ts';
import { runScenario } from '../../tools/testing/index.ts';
import { Connections } from './connection.ts';

/**
 * Sends the messages 1, 2 and 3 from node a to node b. Returns the messages that b received, and
 * 'closed' if a was notified that the connection closed.
 * @param closesAfter the message after which b closes the connection
 */
async function sendThree(faults: FaultAction[], closesAfter?: number): Promise<unknown[]> {
  const log: unknown[] = [];
  const scenario = defineScenario({
    name: 'connection/three',
    description: 'a sends three messages to b',
    plan: () => ({ profile: 'steady', faults }),
    setup(t) {
      t.addNode('b', (env) => {
        const connections: Connections = new Connections(env, 50, (connection) => ({
          receive(content) {
            log.push(content);
            if (content === closesAfter) connections.close(connection());
          },
          closed: () => {},
        }));
      });
      t.addNode('a', async (env) => {
        const receiver = { receive: () => {}, closed: () => void log.push('closed') };
        const connection = new Connections(env, 50).connect('b', receiver);
        for (const content of [1, 2, 3]) {
          connection.send(content);
          await env.sleep(10);
        }
      });
    },
    run: (t) => t.sleep(500),
  });
  await runScenario(scenario, 1);
  return log;
}

const loseSecond: FaultAction = { id: 'lose', kind: 'cut', from: 'a', atMs: 9, untilMs: 12 };

test('a message that overtakes a lost one waits for its retransmission', async () => {
  expect(await sendThree([loseSecond])).toEqual([1, 2, 3]);
});

test('buffered messages are not delivered after the receiver has closed', async () => {
  expect(await sendThree([loseSecond], 2)).toEqual([1, 2, 'closed']);
});

test('the sender closes if a duplicate first message reaches a restarted receiver', async () => {
  const log = await sendThree([
    {
      id: 'copy',
      kind: 'duplicate',
      from: 'a',
      ppm: 1e6,
      laterMs: [200, 200],
      atMs: 0,
      untilMs: 5,
    },
    { id: 'restart', kind: 'crash', node: 'b', atMs: 100, untilMs: 110 },
  ]);

  expect(log).toEqual([1, 2, 3, 1, 'closed']);
});

test.for<[string, FaultAction[], number?]>([
  ['restarted', [{ id: 'restart', kind: 'crash', node: 'b', atMs: 100, untilMs: 110 }]],
  ['closed the connection', [], 3],
])('late copies repeat only the first message if the receiver has %s', async ([, more, last]) => {
  const copies = { kind: 'duplicate', from: 'a', ppm: 1e6, laterMs: [200, 200] } as const;
  const log = await sendThree([{ id: 'copies', ...copies, atMs: 0, untilMs: 25 }, ...more], last);

  expect(log.filter((one) => one !== 'closed')).toEqual([1, 2, 3, 1]);
});
