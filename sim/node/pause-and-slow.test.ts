/** Checks that the events of a paused or slow node wait, keep their order and run once. */
import { describe, expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { World, type Env, type FaultAction, type Ties } from '../index.ts';

const pause: FaultAction = { id: 'p', kind: 'pause', node: 'n', atMs: 15, untilMs: 60 };
const slow: FaultAction = { id: 's', kind: 'slow', node: 'n', stepMs: [5, 5], atMs: 5 };

/** Runs `program` as node `n`, and returns the lines that it logged with timestamps. */
async function runAndLog(
  faults: readonly FaultAction[],
  program: (env: Env, log: (what: string) => void) => void,
  ties: Ties = 'fifo',
): Promise<string[]> {
  const world = new World('pause', { host: nodeHost(), plan: { profile: 'steady', faults, ties } });
  const logged: string[] = [];
  world.addNode('n', (env) => program(env, (what) => void logged.push(`${what} ${world.now()}`)));
  world.addNode('other', (env) => {
    env.setTimer(29.5, () => env.send('n', 'm', 'message'));
  });
  await world.run({ untilMs: 500 });
  expect(world.failure).toBeUndefined();
  return logged;
}

/** Sets timers out of order, and receives one message. */
const timers = (env: Env, log: (what: string) => void): void => {
  env.receive({ m: (text: string) => log(text) });
  for (const at of [60, 50, 40, 30, 20, 10]) env.setTimer(at, () => log(`${at}:`));
};

describe.each(['fifo', 'random'] as const)('with ties %s', (ties) => {
  test('events that are due during a pause run at its end, in their original order', async () => {
    expect(await runAndLog([pause], timers, ties)).toEqual([
      ...['10: 10', '20: 60', ...(ties === 'fifo' ? ['30: 60', 'message 60'] : [])],
      ...(ties === 'random' ? [expect.anything(), expect.anything()] : []),
      ...['40: 60', '50: 60', '60: 60'],
    ]);
  });

  test('a slow node runs its events in order', async () => {
    const logged = await runAndLog(
      [slow],
      (env, log) => {
        // Later timers are set first, and are due exactly when the node becomes ready again.
        for (const at of [25, 20, 15, 12, 11, 10]) env.setTimer(at, () => log(`${at}:`));
      },
      ties,
    );
    expect(logged).toEqual(['10: 10', '11: 15', '12: 20', '15: 25', '20: 30', '25: 35']);
  });

  test('a pause of a slow node keeps the order, too', async () => {
    const logged = await runAndLog(
      [slow, { ...pause, atMs: 22, untilMs: 50 }],
      (env, log) => {
        for (const at of [24, 23, 13, 12, 11, 10]) env.setTimer(at, () => log(`${at}:`));
      },
      ties,
    );
    expect(logged).toEqual(['10: 10', '11: 15', '12: 20', '13: 50', '23: 55', '24: 60']);
  });
});

describe('a waiting event of a paused node', () => {
  test('can be cancelled', async () => {
    const logged = await runAndLog([pause], (env, log) => {
      const later = env.setTimer(30, () => log('taken back'));
      env.setTimer(20, () => {
        log('first');
        later.cancel();
      });
      env.setTimer(70, () => log('last'));
    });
    expect(logged).toEqual(['first 60', 'last 70']);
  });

  test('is dropped if the node crashes', async () => {
    const crash: FaultAction = { id: 'c', kind: 'crash', node: 'n', atMs: 40, untilMs: 80 };
    expect(await runAndLog([pause, crash], timers)).toEqual([
      '10: 10',
      '10: 90',
      '20: 100',
      '30: 110',
      '40: 120',
      '50: 130',
      '60: 140',
    ]);
  });

  test('can be a restart, which then takes effect at the end of the pause', async () => {
    const crash: FaultAction = { id: 'c', kind: 'crash', node: 'n', atMs: 20, untilMs: 30 };
    const logged = await runAndLog([pause, crash], (env, log) => log(`life ${env.incarnation} at`));
    expect(logged).toEqual(['life 1 at 0', 'life 2 at 60']);
  });

  test('runs when the last of two pauses ends', async () => {
    const other: FaultAction = { ...pause, id: 'q', atMs: 30, untilMs: 90 };
    expect(
      await runAndLog([pause, other], (env, log) => env.setTimer(20, () => log('done'))),
    ).toEqual(['done 90']);
  });
});
