import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { packs } from '../../catalogue.ts';
import type { Plan } from '../../../framework/definitions/define/plan.ts';
import { withBug } from '../../../framework/definitions/define/implementation.ts';
import { Registry } from '../../../framework/pack/registry.ts';
import { bearableKinds, clientIntents, faultActions, plans } from '../../../tools/testing/index.ts';
import { drawing, eachKind, passing, ActivityTotals } from '../../testing/passing-plans.ts';
import { checkProperty } from '../../../tools/test-support/check-property.ts';

const registry = new Registry(packs);
const chaos = registry.scenario('kvraft/chaos-3');

const SERVERS = ['s0', 's1', 's2'];
const CLIENTS = ['c0', 'c1'];
const CHAOS_MS = 1500;

/** A fast-check generator of plans with random faults, clients and network. */
const generated: fc.Arbitrary<Plan> = plans(chaos, {
  params: fc.constant({ warmUpMs: 0, chaosMs: CHAOS_MS, maxRaftState: 500 }),
  faults: faultActions({
    nodes: [...SERVERS, ...CLIENTS],
    untilMs: CHAOS_MS,
    most: 6,
    only: {
      // Only servers crash, because a crashed clerk's operation would never finish.
      crash: SERVERS,
      'crash-point': SERVERS,
      // Duplicate only the servers' messages, because lab 2 does not require a service to handle
      // client requests that the network duplicates.
      duplicate: SERVERS,
    },
  }),
  clients: clientIntents(
    fc.record({
      op: fc.constantFrom('get', 'put'),
      key: fc.constantFrom('k0', 'k1'),
      thinkMs: fc.nat(100),
    }),
    {
      clients: CLIENTS.length,
      intents: 15,
      settings: fc.constantFrom({}, { patienceMs: 1 }, { patienceMs: 300 }),
    },
  ),
  profile: fc.constantFrom('lan', 'lab-reliable', 'lab-unreliable'),
  ties: fc.constantFrom('fifo', 'random'),
});

test('the reference passes every plan with enough activity', async () => {
  const seen = new ActivityTotals();
  await fc.assert(passing(chaos, generated, { seen }), drawing(100));
  const least = {
    ...eachKind(bearableKinds),
    operations: 400,
    'under faults': 125,
    ErrMaybe: 25,
    leaders: 30,
    crashes: 3,
    lost: 150,
    'snapshots taken': 100,
    'snapshots installed': 4,
  };

  expect(seen.below(least)).toEqual([]);
});

describe('the property finds a buggy variant and shrinks its plan', () => {
  test.each([
    ['K33', 'linearizable', 2],
    ['K39', 'linearizable', 2],
  ])('%s, by "%s"', async (id, check, intents) => {
    const code = { implementation: withBug(registry.bug(id)), code: { specimen: id } };
    const details = await checkProperty(passing(chaos, generated, { code }), {
      seed: 2,
      numRuns: 100,
    });
    const [smallest] = details.counterexample ?? [];

    expect((details.errorInstance as Error).message).toMatch(check);
    expect(smallest!.faults).toEqual([]);
    expect(smallest!.clients.flatMap((client) => client.intents)).toHaveLength(intents);
  });
});
