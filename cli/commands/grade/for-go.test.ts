import { expect, test } from 'vitest';
import { gradedTests } from '../../../harness/grade/grading.ts';
import { packs } from '../../../scenarios/catalogue.ts';
import { forGo } from './for-go.ts';

test('a controller in Go may move one shard after the other', () => {
  const layers = ['makeRaft', 'makeRsm', 'makeShardGroup', 'makeShardCtrler', 'makeShardClerk'];
  const all = gradedTests(packs, ['5B'], layers);
  const left = all.filter(({ name }) => !forGo(all, layers).some((one) => one.name === name));
  expect(left.map(({ name }) => name)).toContain('shardkv/dead-destination');
});
