import { describe, expect, test } from 'vitest';
import { configText, type ShardConfig } from './config.ts';
import { type StoredConfigs, ctrlerRules, storedIn } from './ctrler-rules.ts';

/** Builds a configuration with one shard, owned by group `gid`. */
function config(num: number, gid = 1): ShardConfig {
  return { num, shards: [gid], groups: { 1: ['a'], 2: ['b'] } };
}

const stored = (one: ShardConfig | undefined): StoredConfigs['next'] => ({
  config: one,
  version: 7,
});

function both(current: ShardConfig | undefined, next: ShardConfig | undefined): StoredConfigs {
  return { current: stored(current), next: stored(next) };
}

describe('a configuration that a controller wants to install', () => {
  const wanted = config(3);

  test.each([
    { what: 'may be stored as the next one', store: both(config(2), config(2)), claim: 'free' },
    { what: 'is already the next one', store: both(config(2), wanted), claim: 'posted' },
    { what: 'is already the current one', store: both(wanted, wanted), claim: 'in force' },
    // The controller reads the key `next` before the key `current`. If a change completes between
    // the two reads, it sees a `next` that is older than `current`.
    { what: 'became current between two reads', store: both(wanted, config(2)), claim: 'in force' },
  ])('$what', ({ store, claim }) => {
    expect(ctrlerRules.claim(wanted, store, false)).toBe(claim);
  });

  test.each([
    { what: 'has the number of a different current one', store: both(config(3, 2), config(3, 2)) },
    { what: 'has the number of a different next one', store: both(config(2), config(3, 2)) },
    { what: 'has an outdated number', store: both(config(5), config(5)) },
    { what: 'skips a number', store: both(config(1), config(1)) },
  ])('$what: ErrTaken, with a reason', ({ store }) => {
    expect(ctrlerRules.claim(wanted, store, false)).toEqual({
      err: 'ErrTaken',
      reason: expect.stringMatching(/configuration \d/) as string,
    });
  });

  test('is ErrMaybe if its put may have succeeded and newer ones exist', () => {
    const later = both(config(5), config(5));

    expect(ctrlerRules.claim(wanted, later, true)).toEqual({ err: 'ErrMaybe' });
    // The current configuration has number 3 but is not `wanted`. The controller's earlier put of
    // `wanted`, which also has number 3, must therefore have failed.
    const other = both(config(3, 2), config(3, 2));
    expect(ctrlerRules.claim(wanted, other, true)).toMatchObject({ err: 'ErrTaken' });
  });
});

test('only a stored next configuration that is not current is unfinished', () => {
  expect(ctrlerRules.unfinished(both(config(2), config(3)))).toEqual(config(3));
  expect(ctrlerRules.unfinished(both(config(3), config(3)))).toBeUndefined();
  expect(ctrlerRules.unfinished(both(config(4), config(3)))).toBeUndefined();
  expect(ctrlerRules.unfinished(both(undefined, config(1)))).toEqual(config(1));
  expect(ctrlerRules.unfinished(both(undefined, undefined))).toBeUndefined();
});

test('the current configuration is only replaced by a newer one', () => {
  expect(ctrlerRules.mayReplace(undefined, config(1))).toBe(true);
  expect(ctrlerRules.mayReplace(config(2), config(3))).toBe(true);
  expect(ctrlerRules.mayReplace(config(3), config(3, 2))).toBe(false);
  expect(ctrlerRules.mayReplace(config(4), config(3))).toBe(false);
});

test('a change is only superseded if a group has seen a higher number', () => {
  expect([2, 3, 4].map((seen) => ctrlerRules.isSuperseded(3, seen))).toEqual([false, false, true]);
});

test('storedIn parses a configuration with its version, or none', () => {
  expect(storedIn({ value: '', version: 0 })).toEqual({ config: undefined, version: 0 });
  expect(storedIn({ value: configText(config(2)), version: 5 })).toEqual({
    config: config(2),
    version: 5,
  });
});
