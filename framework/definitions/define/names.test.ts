import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { packs } from '../../../scenarios/catalogue.ts';
import { packageFile } from '../../common/node-package-file.ts';
import { describeParams, ParamsError, parseParams } from './params.ts';
import { Registry, UnknownNameError } from '../../pack/registry.ts';
import { defineScenario, type Scenario } from './scenario.ts';
import { signatureOf } from './verdict.ts';
import { VERSION } from '../../common/version.ts';

const registry = new Registry(packs);

test('VERSION matches package.json', () => {
  const { version } = JSON.parse(readFileSync(packageFile('package.json'), 'utf8')) as {
    version: string;
  };

  expect(VERSION).toBe(version);
});

describe('the registry', () => {
  test.each([
    ['kv/chos', 'kv/chaos'],
    ['KV/CHAOS', 'kv/chaos'],
    ['chaos', 'mapreduce/chaos'],
    ['TestUnreliabeNet', 'TestUnreliableNet'],
    ['lock/nestd', 'lock/nested'],
    ['shardv', 'Similar names: shardkv,'],
    ['paxus', 'Similar names: paxos,'],
  ])('suggests similar names for %s', (name, nearest) => {
    const look = (): unknown => registry.scenario(name);

    expect(look).toThrow(UnknownNameError);
    expect(look).toThrow(new RegExp(`unknown scenario "${name}"\\. .*Similar names: `));
    expect(look).toThrow(nearest);
  });

  test('suggests similar bug IDs', () => {
    expect(() => registry.bug('KV2')).toThrow('unknown bug "KV2". Similar names: KV1');
  });

  test('every scenario describes itself, its params and its checks', () => {
    for (const scenario of registry.scenarios) {
      expect(scenario.description.length).toBeGreaterThan(15);
      for (const { name, text } of describeParams(scenario))
        expect(text, `${scenario.name}: ${name}`).toMatch(/^(".*"|\S+) {2}\S.{5,}/);
      for (const check of scenario.checks) expect(check.description.length).toBeGreaterThan(15);
    }
  });
});

describe('params', () => {
  const scenario: Scenario = defineScenario({
    name: 'adhoc',
    description: 'made for a test',
    params: z.object({
      clients: z.int().min(1).default(3).describe('number of clients'),
      fast: z.boolean().default(false).describe('no pauses'),
    }),
    layers: {},
    setup: () => {},
  });

  test('defaults are filled in', () => {
    expect(parseParams(scenario, {})).toEqual({ clients: 3, fast: false });
    expect(parseParams(scenario, { fast: true })).toEqual({ clients: 3, fast: true });
  });

  test.each([
    [
      { clients: 0 },
      /invalid parameters for adhoc: clients: .*>=1.*\(its parameters are clients, fast\)/,
    ],
    [{ clients: 1.5 }, /clients: .*expected int/],
    [{ clients: '5' }, /clients: expected number, got "5"/],
    [{ clents: 5 }, /unknown name "clents".*\(its parameters are clients, fast\)/],
    [{ clients: 0, fast: 1 }, /clients: .*; fast: .*expected boolean/],
  ])('%j are rejected by name', (params, message) => {
    expect(() => parseParams(scenario, params)).toThrow(ParamsError);
    expect(() => parseParams(scenario, params)).toThrow(message);
  });

  test('a scenario without params says so', () => {
    const { params: _params, ...rest } = scenario;
    const bare = { ...rest, params: z.object({}) };

    expect(() => parseParams(bare, { a: 1 })).toThrow(/\(it has no parameters\)/);
  });
});

describe('signatures', () => {
  const signature = (message: string, kind?: string): string =>
    signatureOf({ check: 'check', message, kind });

  test.each([
    ['n3 has 5 of "k"', 'n7 has 12 of "key"'],
    ['c0 entered while "c3" was inside', 'c12 entered while "c1" was inside'],
    ['n2#3 waits 1.5 ms', 'n0#1 waits 20 ms'],
    ['put at version 3 answered "OK"', 'put at version 14 answered "ErrMaybe"'],
  ])('%j and %j have the same signature', (a, b) => {
    expect(signature(a)).toBe(signature(b));
  });

  test.each([
    ['n3 has 5', 'n3 had 5'],
    ['the heap grew', 'the log grew'],
  ])('%j and %j have different signatures', (a, b) => {
    expect(signature(a)).not.toBe(signature(b));
  });

  test('signatures include the check, and a kind overrides the message', () => {
    expect(signature('m')).toBe('check: m');
    expect(signature('a long story about k1', 'get fits nowhere')).toBe('check: get fits nowhere');
  });
});
