import { expect, test } from 'vitest';
import { runScenario } from '../../testing/index.ts';
import { testSystem } from '../testing/system-tests.ts';
import { quorums } from './figure.ts';
import { durablePrefix } from './recovery.ts';
import { aurora } from './system.ts';

testSystem(aurora, { seeds: 1 });

test('six copies can write without a zone, and read without one more node', async () => {
  const { result } = await runScenario(quorums, 1, { params: { failures: 3 } });

  expect(result.activity).toMatchObject({
    'zone: cases': 3,
    'zone: can write': 3,
    'zone and one node: cases': 12,
    'zone and one node: can read': 12,
    'zone and one node: can write': 0,
  });
});

test('three copies cannot be read without a zone and one more node', async () => {
  const { result } = await runScenario(quorums, 1, { params: { copies: 3 } });

  expect(result.activity).toMatchObject({
    'zone and one node: cases': 3,
    'zone and one node: can read': 0,
  });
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

  expect(durablePrefix([{ records, truncation: { epoch: 1, ranges: [[0, 100]] } }]).vdl).toBe(102);
});
