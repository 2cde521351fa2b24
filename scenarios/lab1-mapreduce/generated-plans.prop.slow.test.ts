import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { packs } from '../catalogue.ts';
import type { Plan } from '../../framework/definitions/define/plan.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { bearableKinds, clientIntents, faultActions, plans } from '../../tools/testing/index.ts';
import { drawing, eachKind, passing, ActivityTotals } from '../testing/passing-plans.ts';
import { checkProperty } from '../../tools/test-support/check-property.ts';

const registry = new Registry(packs);
const shared = registry.scenario('mapreduce/chaos-shared');
const WORKERS = ['w0', 'w1', 'w2', 'w3', 'w4'];

/** Only workers may crash. The coordinator and the file server may only be slow or unreachable. */
const only = { crash: WORKERS, 'crash-point': WORKERS };

/**
 * The kinds of fault to generate. Disk errors and corruption are excluded, because they make a
 * worker exit, and this lab does not restart a worker that has exited.
 */
const kinds = bearableKinds.filter((kind) => !kind.startsWith('disk-') && kind !== 'bit-rot');

function plansOf(name: string, nodes: readonly string[]): fc.Arbitrary<Plan> {
  return plans(registry.scenario(name), {
    faults: faultActions({ nodes: [...nodes], untilMs: 2500, kinds, only }),
    clients: clientIntents(
      fc.record({
        op: fc.constant('read'),
        file: fc.constantFrom('mr-out-0', 'mr-out-3', 'mr-out-7'),
        thinkMs: fc.nat(120),
      }),
      { clients: 2, intents: 15 },
    ),
    profile: fc.constantFrom('lab-unreliable', 'lan'),
    ties: fc.constantFrom('fifo', 'random'),
  });
}

test.each([
  ['mapreduce/chaos-shared', [...WORKERS, 'coordinator']],
  ['mapreduce/chaos-local', [...WORKERS, 'coordinator', 'files']],
] as const)('the reference passes every plan of %s with enough activity', async (name, nodes) => {
  const seen = new ActivityTotals();
  await fc.assert(passing(registry.scenario(name), plansOf(name, nodes), { seen }), drawing(100));
  const least = {
    ...eachKind(kinds),
    crashes: 3,
    'maps done again': 15,
    lost: 200,
    'under faults': 150,
  };

  expect(seen.below(least)).toEqual([]);
});

test('the property finds a buggy variant and shrinks its plan', async () => {
  const code = { layers: registry.bug('MR13').layers, code: { specimen: 'MR13' } };
  const all = plansOf(shared.name, WORKERS);
  const details = await checkProperty(passing(shared, all, { code }), { seed: 2 });
  const [smallest] = details.counterexample ?? [];

  expect(details.failed).toBe(true);
  expect(smallest?.faults.length).toBeLessThanOrEqual(1);
});
