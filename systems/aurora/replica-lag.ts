/** Checks that the read replica follows the writer's log, and does not merely stay consistent. */
import { fleet, type Hint, Traffic } from '../../framework/authoring/index.ts';
import { REPLICAS, WRITERS } from './reference.ts';
import type { AuroraScenario } from './scenarios.ts';
import { transact } from './smart-storage.ts';

const LAG_CHECK = 'the read replica catches up with the writer';
const ORDER_CHECK = 'the read replica applies the log in order';

/** The time in which the replica must show a commit, in ms. It polls every 160 ms. */
const LAG_MS = 500;

export const replicaLag: AuroraScenario = {
  name: 'aurora/replica-lag',
  description:
    'the replica must show each burst of commits soon, also across restarts and late replies',
  checks: [],
  plan: () => ({
    profile: 'steady',
    clients: [],
    faults: [
      { id: 'late', kind: 'delay', types: ['log.reply'], ppm: 500_000, extraMs: [0, 250], atMs: 0 },
    ],
  }),
  async run(t) {
    const random = t.world.streams.stream('bursts');
    const logs = new Traffic(t, { type: 'log.reply' });
    const keys = fleet('k', t.params.keys);
    const audit = [keys.slice(0, 16).map((key) => ({ key }))];
    const restart = (nodes: readonly string[]): void => {
      t.restart(nodes);
    };
    for (let burst = 0; burst < 5; burst++) {
      const key = random.pick(keys);
      let highest = 0;
      for (let i = random.between(1, 6); i > 0; i--) {
        await transact(t, `writer ${burst}.${i}`, [[{ key, add: 1 }]]);
        await t.sleep(random.below(150));
        const [balance = 0] = await transact(t, `watcher ${burst}.${i}`, [[{ key }]], REPLICAS);
        t.expect(ORDER_CHECK, balance >= highest, () => ({
          kind: 'a deposit disappeared',
          message: `the read replica returned ${highest} for ${key}, and then only ${balance}`,
        }));
        highest = balance;
      }
      restart(random.pick([[], [], WRITERS, REPLICAS]));
      const expected = await transact(t, `auditor ${burst}`, audit);
      await t.sleep(LAG_MS);
      // `logAfter` is optional. Without it, the replica keeps showing the initial balances.
      if (logs.messages().every(({ value }) => value === undefined)) return t.count('no log');
      const actual = await transact(t, `reader ${burst}`, audit, REPLICAS);
      t.expectInTime(LAG_CHECK, actual.join() === expected.join(), () => ({
        kind: 'the replica is behind',
        message:
          `${LAG_MS} ms after the writer had the balances ${expected.join(', ')}, ` +
          `the read replica returned ${actual.join(', ')}`,
      }));
    }
  },
};

export const replicaLagHint: Hint = {
  checks: [LAG_CHECK, ORDER_CHECK],
  guarantee: 'the read replica receives every durable record, in order',
  source: 'Aurora §4.2.4',
  tests: [],
  questions: [
    'Does `logAfter(lsn)` return every record above `lsn`, also after a recovery?',
    'Is each balance stored in the page, or the row, that the replica reads?',
  ],
};
