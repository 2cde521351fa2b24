import { expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { type FaultAction, World } from '../../sim/index.ts';
import { type Numbered, Stream, StreamReceiver } from './stream.ts';

const ITEMS = 500;
const REPEAT_MS = 20;
const outage: FaultAction = { id: 'cut', kind: 'cut', from: 'a', to: 'b', atMs: 0, untilMs: 1000 };

/** Sends the items `gapMs` apart. The receiver acknowledges only whole batches. */
async function transfer(
  fault: FaultAction,
  { batch = 1, gapMs = 0 } = {},
): Promise<{ sent: number; doneMs: number; worstDelayMs: number }> {
  const world = new World(1, { host: nodeHost(), plan: { profile: 'steady', faults: [fault] } });
  const result = { sent: 0, doneMs: Infinity, worstDelayMs: 0 };
  world.addNode('b', (env) => {
    const receiver = new StreamReceiver(({ sn }) => {
      result.worstDelayMs = Math.max(result.worstDelayMs, world.now() - sn * gapMs);
      if (sn === ITEMS) result.doneMs = world.now();
    });
    env.receive({
      item(item: Numbered) {
        receiver.receive(item);
        env.send('a', 'ack', receiver.delivered - (receiver.delivered % batch));
      },
    });
  });
  world.addNode('a', (env) => {
    const stream = new Stream(env, REPEAT_MS, (item) => {
      result.sent++;
      env.send('b', 'item', item);
    });
    env.receive({ ack: (sn: number) => stream.acknowledge(sn) });
    for (let sn = 1; sn <= ITEMS; sn++) {
      if (gapMs === 0) stream.send({ sn });
      else env.setTimer(sn * gapMs, () => stream.send({ sn }));
    }
    stream.open(0);
  });
  await world.run({ untilMs: 10_000 });
  return result;
}

test('items that are queued on a slow link are not resent', async () => {
  const { sent } = await transfer({ id: 'link', kind: 'bandwidth', atMs: 0, bytesPerMs: 5 });

  expect(sent).toBe(ITEMS);
});

test('an outage costs few messages, and its backlog is soon repaired', async () => {
  const { sent, doneMs } = await transfer(outage);

  expect(sent).toBeLessThan(3 * ITEMS);
  expect(doneMs).toBeLessThan(1000 + 20 * REPEAT_MS);
});

test('a receiver that acknowledges only whole batches gets every item', async () => {
  expect((await transfer(outage, { batch: 50 })).doneMs).toBeLessThan(Infinity);
});

test('random loss delays an item of a busy stream by only a few timeouts', async () => {
  const loss: FaultAction = { id: 'loss', kind: 'loss', atMs: 0, ppm: 100_000 };
  const { doneMs, worstDelayMs } = await transfer(loss, { gapMs: 1 });

  expect(doneMs).toBeLessThan(Infinity);
  expect(worstDelayMs).toBeLessThan(5 * REPEAT_MS);
});
