import { expect, test } from 'vitest';
import { packs } from '../../../scenarios/catalogue.ts';
import { labPacks } from '../../../scenarios/labs.ts';
import { fixtureOfTest, roundsOf, type SweepRound } from '../../running/other-tests.ts';
import { resizedTests, ungradedTests } from './ungraded-tests.ts';

test('an ungraded test gets its seeds in a hundred rounds, however they are sharded', () => {
  const raft = labPacks.find(({ lab }) => lab === 3)!;
  const plan = {
    tests: [],
    measurements: [],
    ...ungradedTests(raft, (name) => name in raft.ungradedTests!),
  };
  const whole = { prefix: '', first: 1, last: 100 };
  const turnsIn = (first: number, last: number): SweepRound['turns'] =>
    [...roundsOf('raft/chaos-5', plan, { ...whole, first, last }, whole)].flatMap(
      ({ turns }) => turns,
    );

  expect([...turnsIn(1, 37), ...turnsIn(38, 100)]).toEqual(turnsIn(1, 100));
  const disk = turnsIn(1, 100).filter((turn) => turn.test === 'raft/chaos-disk-5');
  expect(new Set(disk.map(({ seed }) => seed)).size).toBe(15);
});

test('only labs 3 and 4 also run with one, two and four servers', () => {
  const sizes = labPacks.flatMap((pack) => {
    const ungraded = resizedTests(pack, `lab ${pack.lab}`);
    return ungraded.map(({ name }) => {
      const { scenario, options } = fixtureOfTest({ tests: [], ungraded }, name, {});
      return `${scenario}: ${options.servers}`;
    });
  });

  expect(sizes).toEqual(['lab 3: 1', 'lab 3: 2', 'lab 3: 4', 'lab 4: 1', 'lab 4: 2', 'lab 4: 4']);
});

test("a system's variants take turns, but not its figures or its expected violations", () => {
  const chain = packs.find(({ name }) => name === 'chain-replication')!;
  const names = ungradedTests(chain, () => true).ungraded.map(({ name }) => name);

  expect(names).toEqual(expect.arrayContaining(['craq/chaos', 'craq/outage']));
  expect(names).not.toContain('chain/throughput');
  expect(names).not.toContain('chain/weak');
});
