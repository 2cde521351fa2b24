/** Checks from outside that the writer keeps a redo log, and that recovery truncates that log. */
import { fleet, type Hint, Traffic } from '../../framework/authoring/index.ts';
import type { Truncation } from './contract.ts';
import { recoveryCompletesLog } from './invariants.ts';
import { volumeOf, WRITERS } from './reference.ts';
import type { AuroraScenario } from './scenarios.ts';
import { type AuroraTester, transact } from './smart-storage.ts';
import { valueText } from '../../framework/common/value-text.ts';

const CHANGES_CHECK = 'a commit logs its changes, and not the whole database';
const TRUNCATION_CHECK = 'a new writer truncates the log before it commits';
const RANGES_CHECK = 'a truncation keeps the ranges of earlier recoveries';

const ACCOUNTS = fleet('k', 48);

/** Restarts the writers, commits a deposit, and returns the ranges that the new writer annulled. */
async function expectTruncation(t: AuroraTester, client: string): Promise<Truncation['ranges']> {
  const { groups, writeQuorum } = volumeOf(t.params.groups);
  const traffic = new Traffic(t, { from: WRITERS, type: 'store' });
  t.restart(WRITERS);
  await transact(t, client, [[{ key: 'k0', add: 1 }]]);
  const sent = traffic.messages().flatMap(({ to, value }) => {
    const { ranges = [] } = (value as { truncation?: Truncation }).truncation ?? {};
    return ranges.length === 0 ? [] : [{ to, ranges }];
  });
  for (const nodes of groups) {
    const count = nodes.filter((node) => sent.some(({ to }) => to === node)).length;
    t.expect(TRUNCATION_CHECK, count >= writeQuorum, () => ({
      kind: 'no truncation',
      message:
        `a new writer committed after it had sent a truncation to only ${count} of ` +
        `${nodes.join(', ')}, so a late record of the old writer could still join the log`,
    }));
  }
  return sent.at(-1)!.ranges;
}

export const redoLog: AuroraScenario = {
  name: 'aurora/redo-log',
  description: 'a new writer must truncate the log, and a deposit must not copy every account',
  checks: [],
  plan: () => ({ profile: 'steady', clients: [] }),
  async run(t) {
    const deposits = ACCOUNTS.map((key) => ({ key, add: 1 }));
    await transact(
      t,
      'loader',
      [0, 16, 32].map((i) => deposits.slice(i, i + 16)),
    );

    const earlier = await expectTruncation(t, 'first');
    const ranges = await expectTruncation(t, 'second');
    for (const [above, upTo] of earlier) {
      const isKept = ranges.some((range) => range[0] <= above && upTo <= range[1]);
      t.expect(RANGES_CHECK, isKept, () => ({
        kind: 'an annulled range was dropped',
        message:
          `a recovery annulled the LSNs ${above + 1} to ${upTo}, but the next ` +
          `truncation has only ${valueText(ranges)}`,
      }));
    }

    const commit = new Traffic(t, { from: WRITERS, type: 'store' });
    await transact(t, 'third', [[t.world.streams.stream('account').pick(deposits)]]);
    const sent = JSON.stringify(commit.messages().map(({ value }) => value));
    const copied = ACCOUNTS.filter((key) => new RegExp(`\\b${key}\\b`).test(sent));
    t.expectWithin(CHANGES_CHECK, copied.length < ACCOUNTS.length, () => ({
      subject: { node: WRITERS, request: 'store' },
      kind: 'the whole database was sent',
      message: `a deposit into one account sent all ${copied.length} accounts to the storage nodes`,
    }));
  },
};

export const redoLogHints: readonly Hint[] = [
  {
    checks: [CHANGES_CHECK, TRUNCATION_CHECK],
    isEssential: true,
    guarantee: 'the database is a log of changes, whose incomplete end each recovery annuls',
    source: 'Aurora §3.2, §4.3',
    tests: [],
    questions: [
      'Does a transaction send only the pages that it changes?',
      'Does recovery store a truncation on a write quorum of each group, before any new record?',
    ],
  },
  {
    checks: [RANGES_CHECK, recoveryCompletesLog.name],
    guarantee: 'a recovery leaves a log on which every later recovery agrees',
    source: 'Aurora §4.3',
    tests: [],
    questions: [
      'Does a new truncation repeat the ranges of the one that it replaces?',
      'Does recovery wait until four nodes have each record that it keeps?',
    ],
  },
];
