import { describe, expect, test } from 'vitest';
import { packs } from './catalogue.ts';
import { gradedTests } from '../tools/grade/grading.ts';
import { labsOf, layersOf } from './solution-exports.ts';
import { suiteOf } from './suite.ts';

describe('selecting the tests to grade', () => {
  test.each([
    [['makeRaft'], ['3']],
    [['makeLock'], ['2']],
    [['makeRsm', 'makeReplicatedKvClerk'], ['4']],
    [
      ['makeRaft', 'makeRsm', 'makeKvServer'],
      ['2', '3', '4'],
    ],
    [['makeShardCtrler'], ['5']],
    [['answer'], []],
  ])('layers %j belong to labs %j', (layers, labs) => {
    expect(labsOf(packs, layers)).toEqual(labs);
  });

  test('includes only layers that the tests of the lab use', () => {
    expect(layersOf(packs, ['3A'])).toEqual(['makeRaft']);
    expect(layersOf(packs, ['2'])).toEqual(['makeKvServer', 'makeKvClerk', 'makeLock']);
    expect(layersOf(packs, [])).toContain('makeShardCtrler');
  });

  test('a Raft gets the official lab 3 tests in order, and then the extra scenarios', () => {
    const tests = gradedTests(packs, ['3'], ['makeRaft']);
    const official = suiteOf(packs).filter(({ lab }) => lab === 3);

    expect(tests.slice(0, 28).map(({ name }) => name)).toEqual(official.map(({ test: t }) => t));
    expect(tests.slice(28).every(({ isOfficial }) => !isOfficial)).toBe(true);
    expect(tests.length).toBeGreaterThan(35);
  });

  test('a lab part gets only the tests for that part', () => {
    const tests = gradedTests(packs, ['3a'], ['makeRaft']);

    expect(tests.map(({ name }) => name)).toEqual([
      'TestInitialElection3A',
      'TestReElection3A',
      'TestManyElections3A',
      'raft/stale-leader',
      'raft/late-votes',
      'raft/deaf-leader',
      'raft/many-terms',
      'raft/old-requests',
      'raft/useless-requests',
      'raft/election-chaos',
      'raft/election-chaos servers=4',
      'raft/failovers',
      'raft/idle',
      'raft/endless-elections',
      'raft/equal-clocks',
    ]);
  });

  test('omits tests that use none of the exported layers', () => {
    const tests = gradedTests(packs, ['4'], ['makeReplicatedKvClerk']);

    expect(tests.length).toBeGreaterThan(20);
    expect(tests.filter(({ scenario: name }) => name.startsWith('rsm/'))).toEqual([]);
  });
});

test('grade runs twice as many seeds of short-windows', () => {
  const tests = gradedTests(packs, ['paxos'], ['makePaxosPeer']);
  const weightOf = (name: string): number => tests.find((one) => one.name === name)!.weight;

  expect(weightOf('paxos/short-windows')).toBe(2 * weightOf('paxos/chaos'));
});
