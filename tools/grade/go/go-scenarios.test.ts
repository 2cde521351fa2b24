import { expect, test } from 'vitest';
import type { Edition } from '../../go/build/edition.ts';
import { gradedTests } from '../grading.ts';
import { packs } from '../../../scenarios/catalogue.ts';
import { currentPartName, editionPartName, scenariosForGo } from './go-scenarios.ts';

function leftOut(lab: string, layers: readonly string[], edition: Edition): string[] {
  const all = gradedTests(packs, [lab], layers);
  const kept = scenariosForGo(packs, all, edition).map(({ name }) => name);
  return all.map(({ name }) => name).filter((name) => !kept.includes(name));
}

test('a controller in Go may move one shard after the other', () => {
  const layers = ['makeRaft', 'makeRsm', 'makeShardGroup', 'makeShardCtrler', 'makeShardClerk'];
  expect(leftOut('5A', layers, 2026)).toContain('shardkv/dead-destination');
});

test('since 2025, a clerk may assume that a gid always has the same servers', () => {
  const layers = ['makeRaft', 'makeShardGroup', 'makeShardCtrler', 'makeShardClerk'];
  expect(leftOut('5', layers, 2024)).not.toContain('shardkv/gid-again');
  expect(leftOut('5', layers, 2025)).toContain('shardkv/gid-again');
});

test('the tests of the lock and the replicated state machine start in 2025', () => {
  const added = expect.arrayContaining(['TestOneClientReliable', 'TestSnapshot4C']);
  const layers = ['makeRaft', 'makeKvServer', 'makeReplicatedKvServer'];
  const leftOutIn = (edition: Edition): string[] =>
    ['2', '4'].flatMap((lab) => leftOut(lab, layers, edition));
  expect(leftOutIn(2024)).toEqual(added);
  expect(leftOutIn(2025)).not.toContain('TestOneClientReliable');
});

test('only a test that demands no more than the course costs points', () => {
  const tests = scenariosForGo(packs, gradedTests(packs, ['3'], ['makeRaft']), 2026);
  const names = ['TestReElection3A', 'raft/steady', 'raft/idle'];
  expect(names.map((name) => tests.find((one) => one.name === name)!.unscored)).toEqual([
    undefined,
    'observers',
    'all',
  ]);
});

test('a Raft of 2020 is not tested for snapshots', () => {
  expect(leftOut('3', ['makeRaft'], 2020)).toContain('TestSnapshotBasic3D');
  expect(leftOut('3', ['makeRaft'], 2021)).not.toContain('TestSnapshotBasic3D');
});

test.each([
  [2021, '3C', '2C'],
  [2021, '4B', '3A'],
  [2023, '5A', '4A'],
  [2024, '4C', '4B'],
  [2024, '2', '2'],
  [2025, '4A', '4A'],
] as const)('in %d, part %s is called %s', (edition, current, own) => {
  expect(editionPartName(current, edition)).toBe(own);
  expect(currentPartName(own, edition)).toBe(current);
});
