import { describe, expect, test } from 'vitest';
import { checkConfig, configText, InvalidConfig, parseConfig, shardOf } from './config.ts';

const good = { num: 1, shards: [1, 2, 1], groups: { 1: ['a'], 2: ['b'] } };

describe('an invalid configuration is rejected with a reason', () => {
  test.each([
    [
      { ...good, shards: [1, 3, 1] },
      'configuration 1: shard 1 belongs to group 3, which is missing',
    ],
    [{ ...good, shards: [1, 2, 0] }, 'configuration 1: shard 2 has no owner'],
    // oxlint-disable-next-line no-sparse-arrays
    [{ ...good, shards: [1, , 2] as number[] }, 'configuration 1: shard 1 has no owner'],
    [{ ...good, shards: [] }, 'configuration 1: it has no shards'],
    [{ ...good, num: 0 }, 'configuration 0: the number must be an integer of at least 1'],
    [{ ...good, num: 1.5 }, 'configuration 1.5: the number must be an integer of at least 1'],
    [{ ...good, groups: { 1: ['a'], 2: [] } }, 'configuration 1: group 2 has no servers'],
    [{ ...good, groups: { ...good.groups, [-1]: ['c'] } }, 'group id -1 is not a positive integer'],
  ])('%j', (config, reason) => {
    expect(() => checkConfig(config)).toThrow(InvalidConfig);
    expect(() => checkConfig(config)).toThrow(reason);
  });

  test('but a valid one is accepted', () => {
    expect(() => checkConfig(good)).not.toThrow();
  });
});

test('equal configurations serialise equally, whatever the group order', () => {
  const other = { num: 1, shards: [1, 2, 1], groups: { 2: ['b'], 1: ['a'] } };

  expect(configText(other)).toBe(configText(good));
  expect(parseConfig(configText(good))).toEqual(good);
});

// Expected values from the definition of 32-bit FNV-1a.
test.each([
  ['a', 0xe40c292c],
  ['foobar', 0xbf9cf968],
  // Keys whose single character takes two bytes and four bytes in UTF-8.
  ['\u{e9}', 0x1e9de8c1],
  ['\u{1f600}', 0x33a29608],
])('the shard of %s is its FNV-1a hash modulo the number of shards', (key, hash) => {
  expect(shardOf(key, 12)).toBe(hash % 12);
  expect(shardOf(key, 1000)).toBe(hash % 1000);
});

test('keys spread over all shards', () => {
  const shards = new Set(Array.from({ length: 60 }, (_, i) => shardOf(`k${i}`, 12)));

  expect(shards.size).toBe(12);
});
