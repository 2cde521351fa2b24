import { expect, test } from 'vitest';
import { packs } from '../../../scenarios/catalogue.ts';
import { parseLabs } from './labs.ts';

test('--lab takes the names of labs, next to numbers, parts and systems', () => {
  const values = ['mapreduce,kv', 'Raft', 'kvraft', 'shardkv', '4', '2a', 'raft-beyond'];
  expect(parseLabs(packs, values).join(' ')).toBe('1 2 3 4 5 4 3A raft-beyond');
});
