import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { packs } from '../catalogue.ts';
import type { Plan } from '../../framework/definitions/define/plan.ts';
import { Registry } from '../../framework/pack/registry.ts';
import {
  bearableKinds,
  clientIntents,
  faultActions,
  plans,
  type CodeUnderTest,
} from '../../tools/testing/index.ts';
import { drawing, eachKind, passing, ActivityTotals } from '../testing/passing-plans.ts';
import { checkProperty } from '../../tools/test-support/check-property.ts';

const registry = new Registry(packs);
const kv = registry.scenario('kv/chaos');
const lock = registry.scenario('lock/chaos');

const CLIENTS = ['c0', 'c1', 'c2', 'c3'];
const nodes = ['server', ...CLIENTS];
const untilMs = 1500;
const profile = fc.constantFrom('lab-unreliable', 'lan');
const ties = fc.constantFrom('fifo', 'random');
/** A clerk either retries a put forever, gives up immediately, or gives up after a short time. */
const settings = fc.constantFrom({}, { patienceMs: 1 }, { patienceMs: 30 });

/**
 * Exclude duplication, which the labs' network does not have. The rejection of a duplicate could
 * overtake the reply to the original, and the clerk would wrongly return ErrVersion.
 */
const kinds = bearableKinds.filter((kind) => kind !== 'duplicate');

const kvPlans: fc.Arbitrary<Plan> = plans(kv, {
  faults: faultActions({ nodes, untilMs, kinds }),
  clients: clientIntents(
    fc.record({
      op: fc.constantFrom('get', 'put'),
      key: fc.constantFrom('k0', 'k1'),
      thinkMs: fc.nat(100),
    }),
    { clients: CLIENTS.length, intents: 20, settings },
  ),
  profile,
  ties,
});

const lockPlans: fc.Arbitrary<Plan> = plans(lock, {
  // Clients never crash, because a crashed client would legitimately keep its lock.
  faults: faultActions({
    nodes,
    untilMs,
    kinds,
    only: { crash: ['server'], 'crash-point': ['server'] },
  }),
  clients: clientIntents(
    fc.record({
      op: fc.constant('hold'),
      // Take locks in a fixed order, because other orders could legitimately deadlock.
      locks: fc.subarray(['l0', 'l1'], { minLength: 1 }),
      holdMs: fc.nat(60),
    }),
    { clients: CLIENTS.length, intents: 6, settings },
  ),
  profile,
  ties,
});

describe('the reference implementation passes every plan with enough activity', () => {
  test.each([
    ['kv/chaos', kv, kvPlans],
    ['lock/chaos', lock, lockPlans],
  ] as const)('%s', async (_name, scenario, all) => {
    const seen = new ActivityTotals();
    await fc.assert(passing(scenario, all, { seen }), drawing(200));
    const least = {
      ...eachKind(kinds),
      'profile lan': 1,
      'profile lab-unreliable': 1,
      operations: 1500,
      'under faults': 400,
      crashes: 6,
      lost: 200,
    };

    expect(seen.below(least)).toEqual([]);
  });
});

const sizeOf = ({ faults, clients }: Plan): { faults: number; intents: number } => ({
  faults: faults.length,
  intents: clients.flatMap(({ intents }) => intents).length,
});

describe('the property finds a buggy variant and shrinks its plan', () => {
  const bug = (id: string): CodeUnderTest => ({
    layers: registry.bug(id).layers,
    code: { specimen: id },
  });

  test.each([
    ['KV1', kv, kvPlans, { faults: 0, intents: 3 }],
    ['KV5', kv, kvPlans, { faults: 0, intents: 1 }],
    ['LK1', lock, lockPlans, { faults: 0, intents: 3 }],
  ] as const)('%s', async (id, scenario, all, most) => {
    const code = bug(id);
    const details = await checkProperty(passing(scenario, all, { code }), { seed: 2 });
    const [smallest] = details.counterexample ?? [];

    expect(details.failed).toBe(true);
    expect(sizeOf(smallest!).faults).toBeLessThanOrEqual(most.faults);
    expect(sizeOf(smallest!).intents).toBeLessThanOrEqual(most.intents);
  });
});
