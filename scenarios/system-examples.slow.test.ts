/**
 * Tests the example solutions in examples/systems/, which use only each system's public interfaces.
 * They must pass the graded scenarios, and those scenarios must catch bugs that are inserted into
 * the solutions.
 */
import { expect, test } from 'vitest';
import { Registry } from '../framework/pack/registry.ts';
import { gradedTests } from '../tools/grade/grading.ts';
import { loadUserCode, type UserCode } from '../framework/loader/user-code/node-user-code.ts';
import { packageFile } from '../framework/common/node-package-file.ts';
import { findDiscrepancies } from './testing/broken-code.ts';
import { runScenario } from '../tools/testing/run/run-scenario.ts';
import { packs } from './catalogue.ts';
import { userModules } from './node-catalogue.ts';

/** The exports of each system's example. */
const EXPORTS = {
  paxos: ['makePaxosPeer'],
  'chain-replication': ['makeChainServer'],
  'two-phase-commit': ['makeCommitWorker', 'makeCommitCoordinator'],
};
type System = keyof typeof EXPORTS;

interface Planted {
  readonly bug: string;
  readonly system: System;
  readonly find: string;
  readonly replace: string;
  /** A graded scenario, a seed that exposes the bug, and the check that fails. */
  readonly shows: readonly [scenario: string, seed: number, check: string];
}

const planted: readonly Planted[] = [
  {
    bug: 'a proposer adopts the first accepted value instead of the highest',
    system: 'paxos',
    find: 'earlier.toSorted((a, b) => compareProposalNumbers(a.n, b.n)).at(-1)',
    replace: 'earlier[0]',
    shows: [
      'paxos/crash-at-point',
      2,
      'every proposed value is allowed by the promises of a majority',
    ],
  },
  {
    bug: 'accepting a proposal does not raise the promise',
    system: 'paxos',
    find: '{ promised: n, accepted:',
    replace: "{ promised: phase === 'accept' ? old.promised : n, accepted:",
    shows: ['paxos/chaos', 9, 'acceptors accept nothing below their promises'],
  },
  {
    bug: 'half of the servers count as a majority',
    system: 'paxos',
    find: 'Math.floor(config.servers.length / 2) + 1',
    replace: 'Math.ceil(config.servers.length / 2)',
    shows: ['paxos/rivals', 1, 'every proposed value is allowed by the promises of a majority'],
  },
  {
    bug: 'a restart resets the lowest remembered instance',
    system: 'paxos',
    find: "env.disk.load('min', 0)",
    replace: '0',
    shows: [
      'paxos/late-duplicates',
      1,
      'an instance is forgotten only after all peers are done with it',
    ],
  },
  {
    bug: 'an acceptor replies before its state is on disk',
    system: 'paxos',
    find: 'env.disk.save(SLOT_PREFIX',
    replace: 'env.disk.write(SLOT_PREFIX',
    shows: ['paxos/chaos', 1, 'at most one value is chosen per instance'],
  },
  {
    bug: 'the tail replies to queries without a lease',
    system: 'chain-replication',
    find: ' || !this.isTail || !member.lease.isHeld',
    replace: ' || !this.isTail',
    shows: ['chain/isolate-role', 1, 'the history is linearizable'],
  },
  {
    bug: "a copy omits the clients' latest replies",
    system: 'chain-replication',
    find: "'copy', { state }",
    replace: "'copy', { state: { ...state, replies: {} } }",
    shows: [
      'chain/chaos',
      1,
      "a server's updates are a prefix of its predecessor's (Update Propagation)",
    ],
  },
  {
    bug: 'a new tail is ready before it has the state',
    system: 'chain-replication',
    find: 'this.member.place < 0 || this.state !== undefined',
    replace: 'true',
    shows: ['chain/isolate-role', 11, 'all clients finish after the faults have ended'],
  },
  {
    bug: 'a late copy replaces newer state',
    system: 'chain-replication',
    find: '    if (this.state !== undefined) return;\n',
    replace: '',
    shows: [
      'chain/chaos',
      4,
      'a server keeps each forwarded update until the tail has it (Inprocess Requests)',
    ],
  },
  {
    bug: 'a server acknowledges updates that the tail does not have yet',
    system: 'chain-replication',
    find: '{ sn: sn - sent.length }',
    replace: '{ sn }',
    shows: [
      'chain/chaos',
      1,
      'a server keeps each forwarded update until the tail has it (Inprocess Requests)',
    ],
  },
  {
    bug: 'a worker votes yes after it has lost its locks in a crash',
    system: 'two-phase-commit',
    find: '      if (incarnation !== this.env.incarnation) return false;\n',
    replace: '',
    shows: ['2pc/echoes', 4, 'the transactions are strictly serializable'],
  },
  {
    bug: 'recovery does not lock the keys of a prepared transaction',
    system: 'two-phase-commit',
    find: 'void this.lock(tid, key, true)',
    replace: 'void key',
    shows: ['2pc/late-duplicates', 1, 'the transactions are strictly serializable'],
  },
  {
    bug: 'a prepared worker aborts after a timeout',
    system: 'two-phase-commit',
    find: 'isLate && branch.prepared === undefined',
    replace: 'isLate',
    shows: ['2pc/delay-then-cut', 1, 'all nodes agree on the outcome of a transaction'],
  },
  {
    bug: "a coordinator forgets its clients' requests in a crash",
    system: 'two-phase-commit',
    find: '      this.latest.set(client, { number, results: Promise.resolve(results) });\n',
    replace: '',
    shows: ['2pc/crash-at-point', 1, 'the transactions are strictly serializable'],
  },
  {
    bug: 'late copies of messages execute a finished transaction again',
    system: 'two-phase-commit',
    find: '    this.ended.add(tid);\n',
    replace: '',
    shows: ['2pc/late-duplicates', 1, 'the transactions are strictly serializable'],
  },
];

/** The default value of `--count` for `grade`. */
const GRADE_COUNT = 10;

const registry = new Registry(packs);
const examples = new Map<System, Promise<UserCode>>();

const fileOf = (system: System): string => `examples/systems/${system}.ts`;
const testsOf = (system: System) => gradedTests(packs, [system], EXPORTS[system]);

/** Loads the unmodified example of a system. */
function exampleOf(system: System): Promise<UserCode> {
  const example = examples.get(system) ?? loadUserCode(packageFile(fileOf(system)), userModules);
  examples.set(system, example);
  return example;
}

const graded = (Object.keys(EXPORTS) as System[]).flatMap((system) =>
  testsOf(system).map(({ scenario }) => ({ system, scenario })),
);

test.each(graded)('the example passes $scenario', async ({ system, scenario }) => {
  const implementation = await exampleOf(system);
  for (const seed of [1, 2]) {
    const { result } = await runScenario(registry.scenario(scenario), seed, { implementation });

    expect(result).toMatchObject({ verdict: 'pass' });
  }
});

test.each([
  ['paxos/agreement', 'paxos', {}],
  ['chain/throughput', 'chain-replication', { requests: 100 }],
] as const)('the measurement %s accepts async code', async (scenario, system, params) => {
  const implementation = await exampleOf(system);
  const { result } = await runScenario(registry.scenario(scenario), 1, { implementation, params });

  expect(result).toMatchObject({ verdict: 'pass' });
});

test.each(planted)('$system: $bug', async ({ bug, system, find, replace, shows }) => {
  const [scenario, seed, check] = shows;
  const file = fileOf(system);

  const discrepancies = await findDiscrepancies(registry.scenario(scenario), {
    broken: bug,
    scenario,
    implementation: await loadUserCode(packageFile(file), userModules, { file, find, replace }),
    correct: await exampleOf(system),
    seeds: [seed],
    check,
    class: 'any',
  });

  expect(discrepancies).toEqual([]);
  const { weight = 0 } = testsOf(system).find((one) => one.scenario === scenario) ?? {};
  expect(seed).toBeLessThanOrEqual(GRADE_COUNT * weight);
});
