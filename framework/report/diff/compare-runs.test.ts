import { stripVTControlCharacters } from 'node:util';
import { beforeAll, describe, expect, test } from 'vitest';
import { kvChaos } from '../../../scenarios/lab2-kv/kv-chaos.ts';
import { makePlan } from '../../harness/run/make-plan.ts';
import { Trace } from '../../../sim/index.ts';
import { steppedRun } from '../testing/stepped-run.ts';
import type { SteppedRun } from '../step/stepper.ts';
import { widthOf } from '../fold.ts';
import { compareRuns, type Comparison } from './compare-runs.ts';
import { comparisonData } from './json-diff.ts';
import { planChanges } from './plan-changes.ts';
import { comparisonLines } from './text-diff.ts';

let one: SteppedRun;
let other: SteppedRun;
beforeAll(async () => {
  one = await steppedRun(kvChaos, makePlan(kvChaos, '1'), 'this');
  other = await steppedRun(kvChaos, makePlan(kvChaos, '2'), 'that');
});

const textOf = (comparison: Comparison, width = 80): string =>
  comparisonLines(comparison, width).map(stripVTControlCharacters).join('\n');

describe('two runs', () => {
  test('of one plan are the same', async () => {
    const comparison = compareRuns(one, await steppedRun(kvChaos, one.plan, 'again'));
    expect(comparison.isSame).toBe(true);
    expect(comparison.first).toBeUndefined();
    expect(textOf(comparison)).toContain('The plans are the same.');
    expect(textOf(comparison)).toMatch(/The runs are identical: \d+ events\.$/);
  });

  test('diverge at the sending of a message that one of them loses', async () => {
    const overrides = [{ link: 'server>c2', type: 'put.reply', n: 1, fate: 'drop' }] as const;
    const comparison = compareRuns(
      one,
      await steppedRun(kvChaos, { ...one.plan, overrides }, 'without it'),
    );
    expect(comparison.isSame).toBe(false);
    expect(comparison.plans).toMatchObject([{ sort: 'override', a: undefined, b: 'drop' }]);
    const text = textOf(comparison);
    expect(text).toMatch(/only in B: -x c2\s+put\.reply\s+#1\s+LOST/);
    expect(text).toMatch(/^\+ .* server +-x c2 put\.reply #1 LOST$/m);
  });

  test('show a delayed message at both of its arrival times', async () => {
    const fate = { delayUs: 5000 };
    const overrides = [{ link: 'server>c2', type: 'put.reply', n: 1, fate }] as const;
    const later = await steppedRun(kvChaos, { ...one.plan, overrides }, 'later');
    const rows = textOf(compareRuns(one, later)).split('\n');
    expect(rows.filter((row) => /^- .*<- server put\.reply #1 /.test(row))).toHaveLength(1);
    expect(rows.filter((row) => /^\+ .*<- server put\.reply #1 /.test(row))).toHaveLength(1);
  });

  test('say what differs in a message and a result whose lines hide it', () => {
    const at = one.trace.records.findIndex(({ kind }) => kind === 'send');
    const withMiddle = (middle: string): SteppedRun => {
      const [trace, value] = [new Trace(), { value: 'x'.repeat(200) + middle + 'y'.repeat(200) }];
      for (const [i, record] of one.trace.records.slice(0, at + 1).entries())
        trace.record(i === at ? { ...record, payload: value } : record);
      return { ...one, trace, history: [{ ...one.history[0]!, status: 'ok', output: value }] };
    };
    const text = textOf(compareRuns(withMiddle('a'), withMiddle('b')));

    expect(text).toMatch(/^- .*-> .*\n +value is\s+…x+ay[^]*^\+ .*-> .*\n +value is\s+…x+by/m);
    expect(text).toMatch(/output\.value is\s+…x+ay[^]*output\.value is\s+…x+by/);
  });

  test('of different seeds share few events, and the output fits the page', () => {
    const comparison = compareRuns(one, other);
    const { counts, operations } = comparison;
    expect(counts.onlyA).toBeGreaterThan(100);
    expect(operations.changed).toBeGreaterThan(100);
    for (const width of [60, 80, 160]) {
      const lines = textOf(comparison, width).split('\n');
      expect(lines.filter((line) => widthOf(line) > width)).toEqual([]);
    }
  });

  test('are compared in JSON, with each difference as text and as a record', () => {
    const data = JSON.parse(JSON.stringify(comparisonData(compareRuns(one, other)))) as object;
    expect(data).toMatchObject({
      format: 1,
      kind: 'diff',
      isSame: false,
      a: { name: 'this', seed: '1', verdict: 'pass' },
      b: { name: 'that', seed: '2' },
      first: { words: expect.any(String), a: { event: 1 } },
    });
  });

  test('every event of both is counted once', () => {
    const { counts, alignment } = compareRuns(one, other);
    const shared = counts.same + counts.moved + counts.changed;
    expect(shared + counts.onlyA).toBe(alignment.a.length);
    expect(shared + counts.onlyB).toBe(alignment.b.length);
  });
});

describe('the differences between two plans', () => {
  test('a different seed name alone is not a difference', () => {
    expect(planChanges(one.plan, { ...one.plan, seed: 'another name' })).toEqual([]);
  });

  test('faults, parameters, operations and profiles are each described', () => {
    const [first, ...clients] = one.plan.clients;
    const [fault, ...faults] = one.plan.faults;
    const intents = first!.intents.toSpliced(3, 1, { op: 'get', key: 'elsewhere' });
    const changed = {
      ...one.plan,
      profile: 'wan',
      params: { ...one.plan.params, clients: 9 },
      faults,
      clients: [{ ...first!, intents }, ...clients.slice(1)],
    };
    expect(planChanges(one.plan, changed)).toMatchObject([
      { sort: 'world', what: 'profile', a: 'lan', b: 'wan' },
      { sort: 'param', what: 'clients', b: '9' },
      { sort: 'fault', what: fault!.id, b: undefined },
      { sort: 'client', what: `${first!.id} operation 4`, b: 'get key=elsewhere' },
      { sort: 'client', what: clients[0]!.id, b: undefined },
    ]);
  });

  test.each([
    ['lan', 'cut all messages to s0, at 0 ms'],
    ['lab-reliable', 'cut all calls to s0 (both request and reply), at 0 ms'],
  ])('a one-way cut is described as it acts on the network %s', (profile, text) => {
    const plan = { ...one.plan, profile, faults: [] };
    const faults = [{ id: 'f', kind: 'cut', to: 's0', atMs: 0 } as const];
    expect(planChanges(plan, { ...plan, faults })).toMatchObject([{ b: text }]);
  });

  test('removing one operation does not make all later ones differ', () => {
    const [first, ...rest] = one.plan.clients;
    const intents = first!.intents.toSpliced(2, 1);
    const without = { ...one.plan, clients: [{ ...first!, intents }, ...rest] };
    expect(planChanges(one.plan, without)).toHaveLength(1);
  });
});
