import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { packs } from '../catalogue.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { bearableKinds } from '../../tools/testing/index.ts';
import { drawing, eachKind, passing, ActivityTotals } from '../testing/passing-plans.ts';
import { raftPlans } from './testing/raft-plans.ts';
import { forSomeSeed } from '../testing/some-seed.ts';
import { checkProperty } from '../../tools/test-support/check-property.ts';

const registry = new Registry(packs);
const chaos = registry.scenario('raft/chaos-3');

test('the reference passes every plan with enough activity', async () => {
  const seen = new ActivityTotals();
  await fc.assert(passing(chaos, raftPlans(chaos), { seen }), drawing(150));

  // No minimum is set for log truncations, because they are rare in these two-second runs.
  expect(
    seen.below({
      ...eachKind(bearableKinds),
      operations: 250,
      'under faults': 100,
      leaders: 60,
      'snapshots installed': 25,
      crashes: 5,
      lost: 400,
    }),
  ).toEqual([]);
});

describe('the property finds a buggy variant and shrinks its plan', () => {
  test.each([
    ['R2', /Durable Promises/, { faults: 1, intents: 1 }, 2],
    ['R8', /Commit Rule/, { faults: 1, intents: 3 }, 2],
    ['R11', /Leader Completeness/, { faults: 1, intents: 0 }, 1],
    ['R31', /delivers each index once/, { faults: 0, intents: 0 }, 2],
  ])('%s, by %s', async (id, check, most, first) => {
    const code = { layers: registry.bug(id).layers, code: { specimen: id } };
    await forSomeSeed(first, async (seed) => {
      const details = await checkProperty(passing(chaos, raftPlans(chaos), { code }), {
        seed,
        numRuns: 100,
      });
      const [smallest] = details.counterexample ?? [];
      const intents = smallest!.clients.flatMap((client) => client.intents);

      expect((details.errorInstance as Error).message).toMatch(check);
      expect(smallest!.faults.length).toBeLessThanOrEqual(most.faults);
      expect(intents.length).toBeLessThanOrEqual(most.intents);
    });
  });
});
