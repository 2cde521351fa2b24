import { describe, expect, test } from 'vitest';
import { packs } from '../../../scenarios/catalogue.ts';
import { MEASURED } from '../../../scenarios/testing/complete-plan.ts';
import { makePlan } from '../../harness/run/make-plan.ts';
import type { Plan } from '../define/plan.ts';
import { FileError } from '../../common/file-error.ts';
import { parseFaults, parsePlan } from './plan-file.ts';
import { Registry } from '../../pack/registry.ts';

const registry = new Registry(packs);
const drawn = (): Plan => makePlan(registry.scenario('kv/chaos'), '3');

/** Returns the JSON of a plan with one change. */
function changed(change: (plan: Record<string, unknown>) => void): string {
  const plan = structuredClone(drawn()) as unknown as Record<string, unknown>;
  change(plan);
  return JSON.stringify(plan);
}

describe('valid plans', () => {
  // `expectCompletePlan` checks this for all other scenarios.
  test.each(MEASURED)('a generated plan of %s', (name) => {
    const plan = makePlan(registry.scenario(name), '3');

    expect(parsePlan(JSON.stringify(plan), 'plan.json')).toEqual(plan);
  });

  test('a plan with every kind of fault, override and code reference', () => {
    const text = changed((plan) => {
      plan['faults'] = [
        { id: 'p', kind: 'partition', atMs: 1, untilMs: 2, groups: [['server'], ['c0', 'c1']] },
        { id: 'c', kind: 'crash', atMs: 1, node: 'server' },
        { id: 's', kind: 'disk-slow', atMs: 1, node: 'server', extraMs: [1, 5] },
        { id: 'e', kind: 'disk-error', atMs: 1, node: 'server', ops: ['read'], ppm: 9 },
        { id: 'o', kind: 'disk-full', atMs: 1, node: { label: 'zone', is: 'a' } },
        { id: 'r', kind: 'bit-rot', atMs: 1, node: ['server'], ppm: 1 },
        { id: 'm', kind: 'misdirected-write', atMs: 1, node: 'server', ppm: 1 },
        { id: 'g', kind: 'stale-read', atMs: 1, node: 'server', ppm: 1 },
        { id: 'd', kind: 'delay', atMs: 0, untilMs: 9, between: ['c0', 'server'], extraMs: [1, 5] },
      ];
      plan['overrides'] = [
        { link: 'c0>server', type: 'get', n: 0, fate: 'drop' },
        { link: 'c0>server', type: 'get', n: 1, fate: 'duplicate' },
        { link: 'server>c0', type: 'get.reply', n: 0, fate: { delayUs: 7 } },
      ];
      plan['code'] = { impl: 'x.ts', hash: 'abc' };
    });

    expect(parsePlan(text, 'plan.json')).toEqual(JSON.parse(text));
  });

  test('a plan of a JavaScript scenario whose operations have no op field', () => {
    const clients = [{ id: 'c0', settings: {}, intents: [{ from: 'ann', to: 'bob' }] }];
    const text = changed((plan) => (plan['clients'] = clients));

    expect(parsePlan(text, 'plan.json').clients).toEqual(clients);
  });

  test('an older plan without a disk profile gets perfect disks', () => {
    const text = changed((plan) => delete plan['disk']);

    expect(parsePlan(text, 'plan.json').disk).toBe('perfect');
  });

  test('an older plan without a hardware profile gets ideal hardware', () => {
    const text = changed((plan) => delete plan['hardware']);

    expect(parsePlan(text, 'plan.json').hardware).toBe('ideal');
  });
});

describe('a plan that cannot be read is rejected with file, field and expected form', () => {
  const cases: readonly [string, (plan: Record<string, unknown>) => void, string][] = [
    [
      'of a newer format',
      (plan) => (plan['format'] = 2),
      'p.json: has format 2, but this Faultlab reads only up to format 1',
    ],
    ['without a format', (plan) => delete plan['format'], 'p.json: format: '],
    ['of another kind', (plan) => (plan['kind'] = 'history'), 'p.json: not a plan: expected {'],
    [
      'without clients',
      (plan) => delete plan['clients'],
      'p.json: clients: expected array, but it is missing',
    ],
    [
      'with a stream seed that is a number',
      (plan) => (plan['streamSeed'] = 5),
      'p.json: streamSeed: expected string, got 5',
    ],
    ['with an unknown field', (plan) => (plan['extra'] = 1), 'p.json: unknown name "extra"'],
    [
      'with an unknown order of ties',
      (plan) => (plan['ties'] = 'lifo'),
      'p.json: ties: expected one of "fifo"|"random"',
    ],
    [
      'with a fault of an unknown kind',
      (plan) => (plan['faults'] = [{ id: 'x', kind: 'flood', atMs: 0 }]),
      'p.json: faults[0].kind: ',
    ],
    [
      'with a fault without a time',
      (plan) => (plan['faults'] = [{ id: 'x', kind: 'crash', node: 'server' }]),
      'p.json: faults[0].atMs: expected number, but it is missing',
    ],
    [
      'with a fault at a negative time',
      (plan) => (plan['faults'] = [{ id: 'x', kind: 'crash', node: 'server', atMs: -1 }]),
      'p.json: faults[0].atMs: expected number to be >=0, got -1',
    ],
    [
      'with a fault that misspells a field',
      (plan) => (plan['faults'] = [{ id: 'x', kind: 'crash', node: 's', atMs: 1, untilMS: 2 }]),
      'p.json: faults[0]: unknown name "untilMS"',
    ],
    [
      'with a malformed link',
      (plan) => (plan['overrides'] = [{ link: 'c0', type: 'get', n: 0, fate: 'drop' }]),
      'p.json: overrides[0].link: expected "from>to"',
    ],
    [
      'with a delay beyond virtual time',
      (plan) =>
        (plan['overrides'] = [{ link: 'a>b', type: 'get', n: 0, fate: { delayUs: 2 ** 53 - 1 } }]),
      'p.json: overrides[0].fate.delayUs: expected number to be <=',
    ],
    [
      'with an unknown fate',
      (plan) => (plan['overrides'] = [{ link: 'a>b', type: 'get', n: 0, fate: 'burn' }]),
      'p.json: overrides[0].fate: ',
    ],
    [
      'with a malformed operation',
      (plan) => (plan['clients'] = [{ id: 'c0', settings: {}, intents: ['get'] }]),
      'p.json: clients[0].intents[0]: expected record, got "get"',
    ],
  ];

  test.each(cases)('a plan %s', (_what, change, message) => {
    const parse = (): Plan => parsePlan(changed(change), 'p.json');

    expect(parse).toThrow(FileError);
    expect(parse).toThrow(message);
  });

  test.each(['', '{', 'plan'])('invalid JSON: %j', (text) => {
    expect(() => parsePlan(text, 'p.json')).toThrow(/^p\.json: expected JSON: /);
  });

  test.each(['null', '[]', '5', '"plan"'])('JSON that is not an object: %s', (text) => {
    expect(() => parsePlan(text, 'p.json')).toThrow(/^p\.json: not a plan: expected \{/);
  });

  test('at most five errors are reported at once', () => {
    const text = JSON.stringify({ format: 1, kind: 'plan' });
    let message = '';
    try {
      parsePlan(text, 'p.json');
    } catch (error) {
      message = (error as Error).message;
    }

    expect(message.split('; ')).toHaveLength(5);
  });
});

describe('a file of faults', () => {
  const faults = [{ id: 'c', kind: 'crash', atMs: 1, untilMs: 3, node: 'server' }];

  test('may be an array of faults', () => {
    expect(parseFaults(JSON.stringify(faults), 'f.json')).toEqual(faults);
    expect(parseFaults('[]', 'f.json')).toEqual([]);
  });

  test('may be a plan', () => {
    expect(parseFaults(JSON.stringify(drawn()), 'p.json')).toEqual(drawn().faults);
  });

  test.each([
    [{ kind: 'crash' }, '[0].node: expected a node, a list of nodes, {label, is} or {select}'],
    [{ kind: 'lose' }, '[0].kind: expected one of loss, duplicate, '],
  ])('reports an invalid fault by its position: %j', (wrong, message) => {
    const text = JSON.stringify([{ id: 'x', atMs: 1, ...wrong }]);

    expect(() => parseFaults(text, 'f.json')).toThrow(`f.json: ${message}`);
  });
});
