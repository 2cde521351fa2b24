import { describe, expect, test } from 'vitest';
import { UsageError } from '../../framework/common/usage-error.ts';
import { seedsIn } from '../../framework/definitions/define/seed-range.ts';
import { parseDuration, seedRange, type SeedOptions } from './seeds.ts';
import { fixtureSpec } from './fixture-spec.ts';

describe('which seeds a sweep runs', () => {
  test.each<[SeedOptions, string[]]>([
    [{ seeds: '3..6' }, ['3', '4', '5', '6']],
    [{ seeds: '3' }, ['1', '2', '3']],
    [{ seeds: '7..7' }, ['7']],
    [{ seeds: '0..1' }, ['0', '1']],
    [{ seeds: '4f2c/9..10' }, ['4f2c/9', '4f2c/10']],
    [{ seeds: 'a/b/1' }, ['a/b/1']],
    [{ count: '3' }, ['1', '2', '3']],
  ])('%j', (options, seeds) => {
    expect([...seedsIn(seedRange(options))]).toEqual(seeds);
  });

  test('the default is 100 seeds, or unlimited with --duration', () => {
    expect([...seedsIn(seedRange({}))]).toHaveLength(100);
    expect(seedRange({ duration: '60s' })).toMatchObject({ first: 1, last: 100_000_000 });
    expect(seedRange({ duration: '60s', count: '5' })).toMatchObject({ last: 5 });
  });

  test('--fresh adds a random prefix', () => {
    const [first, second] = [...seedsIn(seedRange({ fresh: true, count: '2' }))];

    expect(first).toMatch(/^[0-9a-f]{8}\/1$/);
    expect(second?.split('/')[0]).toBe(first?.split('/')[0]);
    expect(seedRange({ fresh: true }).prefix).not.toBe(seedRange({ fresh: true }).prefix);
  });

  test.each<[SeedOptions, RegExp]>([
    [{ seeds: '6..3' }, /--seeds: the range ends at 3, before its start 6/],
    [{ seeds: 'abc' }, /--seeds: expected .*, not "abc"/],
    [{ seeds: '1,2' }, /--seeds: expected/],
    [{ seeds: '1..' }, /--seeds: expected/],
    [{ seeds: '-3..3' }, /--seeds: expected/],
    [{ seeds: '1..999999999999' }, /more than 100000000 seeds/],
    [{ seeds: '9007199254740990..9007199254740995' }, /9007199254740995 is too large; the maximum/],
    [{ count: '100000001' }, /--count: 100000001 is too large; the maximum is 100000000/],
    [{ seeds: '1..2', count: '2' }, /--seeds cannot be combined with --count/],
    [{ count: '0' }, /--count: expected a positive integer, not "0"/],
    [{ count: '1.5' }, /--count: expected/],
    [{ count: 'x' }, /--count: expected/],
  ])('%j is rejected', (options, message) => {
    expect(() => [...seedsIn(seedRange(options))]).toThrow(UsageError);
    expect(() => [...seedsIn(seedRange(options))]).toThrow(message);
  });
});

describe('durations', () => {
  test.each([
    ['500ms', 500],
    ['60s', 60_000],
    ['1.5m', 90_000],
    ['1h', 3_600_000],
  ])('%s', (text, ms) => {
    expect(parseDuration(text)).toBe(ms);
  });

  test.each(['5', 's', '-1s', '5 s', '', '0s'])('%j is rejected', (text) => {
    expect(() => parseDuration(text)).toThrow(/--duration: /);
  });
});

describe('converting options to a fixture spec', () => {
  test.each([
    ['clients=3', { clients: 3 }],
    ['fast=true', { fast: true }],
    ['name=abc', { name: 'abc' }],
    ['name="3"', { name: '3' }],
    ['text=a=b', { text: 'a=b' }],
    ['list=[1,2]', { list: [1, 2] }],
    ['empty=', { empty: '' }],
  ])('--set %s', (pair, params) => {
    expect(fixtureSpec('s', { set: [pair] }).overrides.params).toEqual(params);
  });

  test('the last --set of a param wins', () => {
    expect(fixtureSpec('s', { set: ['a=1', 'a=2'] }).overrides.params).toEqual({ a: 2 });
  });

  test.each(['clients', '=3', ''])('--set %j is rejected', (pair) => {
    expect(() => fixtureSpec('s', { set: [pair] })).toThrow(/--set: expected key=value, not/);
  });

  test('--faults none removes the faults, and omitting it keeps the drawn ones', () => {
    expect(fixtureSpec('s', { faults: 'none' }).overrides.faults).toEqual([]);
    expect(fixtureSpec('s', {}).overrides.faults).toBeUndefined();
    expect(() => fixtureSpec('s', { faults: 'no-such.json' })).toThrow(/no-such\.json: cannot be/);
  });

  test('--impl and --bug together are rejected', () => {
    expect(() => fixtureSpec('s', { impl: 'a.ts', bug: 'KV1' })).toThrow(/cannot be combined with/);
  });
});
