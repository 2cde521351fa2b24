import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { packs } from '../catalogue.ts';
import type { ClientPlan, Plan } from '../../framework/definitions/define/plan.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { bearableKinds, clientIntents, faultActions, plans } from '../../tools/testing/index.ts';
import { drawing, eachKind, passing, ActivityTotals } from '../testing/passing-plans.ts';
import { checkProperty } from '../../tools/test-support/check-property.ts';

const registry = new Registry(packs);
const chaos = registry.scenario('shardkv/chaos-3');

const GROUPS = [1, 2, 3];
const SHARDS = 4;
const SERVERS = GROUPS.flatMap((gid) => [0, 1, 2].map((i) => `g${gid}.s${i}`));
const CTRLERS = ['ctrl0', 'ctrl1'];
const CLIENTS = ['c0', 'c1'];
const CHAOS_MS = 1500;

const thinkMs = fc.nat(100);

const clients: fc.Arbitrary<ClientPlan[]> = clientIntents(
  fc.record({
    op: fc.constantFrom('get', 'put'),
    // These keys are in three different shards.
    key: fc.constantFrom('k0', 'k1', 'k2'),
    thinkMs,
  }),
  {
    clients: CLIENTS.length,
    intents: 15,
    settings: fc.constantFrom({}, { patienceMs: 1 }, { patienceMs: 300 }),
  },
);

const gid = fc.constantFrom(...GROUPS);
const ctrlers: fc.Arbitrary<ClientPlan[]> = clientIntents(
  fc.oneof(
    fc.record({ op: fc.constant('toggle'), gid, thinkMs }),
    fc.record({ op: fc.constant('move'), gid, shard: fc.nat(SHARDS - 1), thinkMs }),
  ),
  { clients: CTRLERS.length, intents: 8 },
).map((all) => all.map((client, i) => ({ ...client, id: CTRLERS[i]! })));

/** The server ids of each kind of configuration store: lab 2's single server, or lab 4's three. */
const STORES = {
  single: ['store.s0'],
  replicated: ['store.s0', 'store.s1', 'store.s2'],
} as const;
type Store = keyof typeof STORES;

/** Returns a fast-check generator of plans with random faults, clients, controllers and network. */
function plansOn(store: Store): fc.Arbitrary<Plan> {
  const crashing = [...STORES[store], ...SERVERS, ...CTRLERS];
  return plans(chaos, {
    params: fc.constant({
      warmUpMs: 0,
      chaosMs: CHAOS_MS,
      shards: SHARDS,
      maxRaftState: 500,
      store,
    }),
    faults: faultActions({
      nodes: [...crashing, ...CLIENTS],
      untilMs: CHAOS_MS,
      most: 6,
      only: {
        // Crash only servers and controllers. A controller recovers from the configuration store,
        // but a client could not resume its operation.
        crash: crashing,
        'crash-point': crashing,
        // Duplicate only the servers' messages, because lab 2 does not require a service to handle
        // client requests that the network duplicates.
        duplicate: SERVERS,
      },
    }),
    clients: fc.tuple(clients, ctrlers).map((both) => both.flat()),
    profile: fc.constantFrom('lan', 'lab-reliable', 'lab-unreliable'),
    ties: fc.constantFrom('fifo', 'random'),
  });
}

describe('the reference passes every plan with enough activity', () => {
  test.each(['single', 'replicated'] as const)('with a %s store', async (store) => {
    const seen = new ActivityTotals();
    await fc.assert(passing(chaos, plansOn(store), { seen }), drawing(100));
    const least = {
      ...eachKind(bearableKinds),
      operations: 400,
      'under faults': 120,
      changes: 60,
      superseded: 4,
      'shards moved': 100,
      recoveries: 15,
      crashes: 2,
      lost: 400,
      ErrMaybe: 24,
      'snapshots taken': 400,
      'snapshots installed': 16,
    };

    expect(seen.below(least)).toEqual([]);
  });
});

describe('the property finds a buggy variant and shrinks its plan', () => {
  test.each([
    ['S3', /what is acknowledged is kept|numbers never go back/, 8],
    ['S5', /numbers never go back/, 1],
    ['S7', /what is deleted is elsewhere/, 1],
    // K33 is a bug in the lab 4 service that stores the configurations.
    ['K33', /one owner a shard and configuration/, 4],
  ])('%s, by %s', async (id, check, most) => {
    const code = { layers: registry.bug(id).layers, code: { specimen: id } };
    const all = plansOn(id.startsWith('K') ? 'replicated' : 'single');
    const details = await checkProperty(passing(chaos, all, { code }), { seed: 3, numRuns: 100 });
    const [smallest] = details.counterexample ?? [];
    const intents = (ids: readonly string[]): number =>
      smallest!.clients.flatMap((each) => (ids.includes(each.id) ? each.intents : [])).length;

    expect((details.errorInstance as Error).message).toMatch(check);
    expect(smallest!.faults.length).toBeLessThanOrEqual(1);
    // The minimized plan must still contain a configuration change, because none of these bugs can
    // occur without one.
    expect(intents(CTRLERS)).toBeGreaterThanOrEqual(1);
    expect(intents([...CTRLERS, ...CLIENTS])).toBeLessThanOrEqual(most);
  });
});
