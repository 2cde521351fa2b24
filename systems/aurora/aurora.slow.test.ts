import { expect, test } from 'vitest';
import type { Env } from '../../sim/index.ts';
import { runScenario } from '../../tools/testing/index.ts';
import { testFake } from '../testing/fakes.ts';
import { testSystem } from '../testing/system-tests.ts';
import { bugs } from './bugs.ts';
import { quorums } from './figure.ts';
import { durablePrefix } from './recovery.ts';
import { makeClient, volumeOf } from './reference.ts';
import { aurora } from './system.ts';
import { lazy } from './testing/lazy.ts';
import * as wholeDatabase from './testing/whole-database.ts';

testSystem(aurora, { firstSeeds: { AU10: 5 } });
testFake(aurora, 'aurora/no-quorum', lazy);
testFake(aurora, 'aurora/redo-log', wholeDatabase);

test('a writer that reads the whole log survives the failovers that expose AU10', async () => {
  const failovers = aurora.scenarios.find(({ name }) => name === 'aurora/failovers')!;
  const verdictWith = async (id: string): Promise<string> => {
    const { layers } = bugs.find((bug) => bug.id === id)!;
    return (await runScenario(failovers, 5, { layers })).result.verdict;
  };

  expect([await verdictWith('AU15'), await verdictWith('AU10')]).toEqual(['pass', 'violation']);
});

test('storage nodes that start late do not take their empty disks for lost segments', async () => {
  const quiet = aurora.scenarios.find(({ name }) => name === 'aurora/quiet')!;
  const node = volumeOf(1).groups[0]!;
  const faults = [{ id: 'late', kind: 'crash', node, atMs: 0, untilMs: 100 }] as const;

  expect((await runScenario(quiet, 1, { faults })).result.verdict).toBe('pass');
});

test('six copies can write after a zone fails, and read after one more node fails', async () => {
  const { result } = await runScenario(quorums, 1, { params: { failures: 3 } });

  expect(result.activity).toMatchObject({
    'zone: cases': 3,
    'zone: can write': 3,
    'zone and one node: cases': 12,
    'zone and one node: can read': 12,
    'zone and one node: can write': 0,
  });
});

test('three copies cannot be read after a zone and one more node fail', async () => {
  const { result } = await runScenario(quorums, 1, { params: { copies: 3 } });

  expect(result.activity).toMatchObject({
    'zone and one node: cases': 3,
    'zone and one node: can read': 0,
  });
});

test.each([
  [{ key: '', add: 1 }, 'must be a non-empty string'],
  [{ key: 'k0', add: 0.5 }, 'must be an integer'],
  [{ key: 'session of c0', add: 1 }, 'is reserved for the writer'],
])('the step %j is rejected before anything is sent', (step, message) => {
  expect(() => makeClient({} as Env)([step])).toThrow(message);
});

test('recovery stops at the last consistency point before a gap', () => {
  const records = [101, 102, 103, 105].map((lsn) => ({
    lsn,
    link: 0,
    group: 0,
    page: 'k0',
    value: 0,
    isLast: lsn !== 101 && lsn !== 103,
  }));

  expect(durablePrefix([{ records, truncation: { epoch: 1, ranges: [[0, 100]] } }], 1).vdl).toBe(
    102,
  );
});
