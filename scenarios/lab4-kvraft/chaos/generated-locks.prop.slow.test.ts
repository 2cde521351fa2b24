import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { packs } from '../../catalogue.ts';
import type { Plan } from '../../../framework/definitions/define/plan.ts';
import { Registry } from '../../../framework/pack/registry.ts';
import { bearableKinds, clientIntents, faultActions, plans } from '../../../tools/testing/index.ts';
import { drawing, eachKind, passing, ActivityTotals } from '../../testing/passing-plans.ts';
import { checkProperty } from '../../../tools/test-support/check-property.ts';

const registry = new Registry(packs);
const locks = registry.scenario('kvraft/lock-chaos');

const SERVERS = ['s0', 's1', 's2'];
const CLIENTS = ['c0', 'c1', 'c2', 'c3'];
const UNTIL_MS = 2500;

/** A fast-check generator of plans with random faults, clients and network. */
const generated: fc.Arbitrary<Plan> = plans(locks, {
  params: fc.record({
    servers: fc.constant(SERVERS.length),
    warmUpMs: fc.constant(500),
    chaosMs: fc.constant(UNTIL_MS - 500),
    maxRaftState: fc.constantFrom(500, -1, 3000),
  }),
  faults: faultActions({
    nodes: [...SERVERS, ...CLIENTS],
    untilMs: UNTIL_MS,
    most: 8,
    // Crash only servers, because a client that crashed while holding a lock would never release
    // it. Duplicate only the servers' messages, because lab 2 does not require a service to handle
    // puts that the network duplicates.
    only: { crash: SERVERS, 'crash-point': SERVERS, duplicate: SERVERS },
  }),
  clients: clientIntents(
    fc.record({
      op: fc.constant('hold'),
      // Every client takes its locks in the same order. Otherwise even correct locks could
      // deadlock.
      locks: fc.subarray(['l0', 'l1'], { minLength: 1 }),
      holdMs: fc.nat(60),
    }),
    {
      clients: CLIENTS.length,
      intents: 15,
      settings: fc.constantFrom({}, { patienceMs: 1 }, { patienceMs: 30 }),
    },
  ),
  profile: fc.constantFrom('lab-unreliable', 'lan'),
  ties: fc.constantFrom('fifo', 'random'),
});

test('the reference passes every plan with enough activity', async () => {
  const seen = new ActivityTotals();
  await fc.assert(passing(locks, generated, { seen }), drawing(60));
  const least = {
    ...eachKind(bearableKinds),
    acquired: 250,
    'under faults': 100,
    crashes: 1,
    leaders: 30,
    'snapshots taken': 150,
    'snapshots installed': 5,
  };

  expect(seen.below(least)).toEqual([]);
});

test('the property finds that all clients share an ID, and shrinks to two clients', async () => {
  const code = { layers: registry.bug('LK5').layers, code: { specimen: 'LK5' } };
  const details = await checkProperty(passing(locks, generated, { code }), {
    seed: 2,
    numRuns: 100,
  });
  const [smallest] = details.counterexample ?? [];

  expect((details.errorInstance as Error).message).toMatch('[failed check] mutual exclusion');
  expect(smallest!.faults).toEqual([]);
  expect(smallest!.clients.flatMap(({ intents }) => intents)).toHaveLength(2);
});
