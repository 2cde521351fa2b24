import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { packs } from '../catalogue.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { passing } from '../testing/passing-plans.ts';
import { loadBug } from '../testing/node-changed-example.ts';
import { raftPlans } from './testing/raft-plans.ts';
import { checkProperty } from '../../tools/test-support/check-property.ts';

const registry = new Registry(packs);
const chaos = registry.scenario('raft/chaos-3');

test('the reference passes thousands of plans', { timeout: 1_800_000 }, async () => {
  await fc.assert(passing(chaos, raftPlans(chaos)), { numRuns: 5000 });
});

/** Bugs that only one plan in thousands exposes, because two elections have to overlap. */
const TOO_RARE = ['R9'];

/** The bugs that can occur with the persister. The others need direct disk storage. */
const bugs = registry.bugs.filter(
  ({ id, scenarios }) => scenarios.includes('raft/chaos-5') && !TOO_RARE.includes(id),
);

test.each(bugs.map(({ id }) => id))(
  'finds %s and shrinks its plan',
  { timeout: 1_800_000 },
  async (id) => {
    const code = { implementation: await loadBug(registry.bug(id)), code: { specimen: id } };
    const details = await checkProperty(passing(chaos, raftPlans(chaos), { code }), {
      seed: 2,
      numRuns: 3000,
    });
    const [smallest] = details.counterexample ?? [];
    const faults = smallest?.faults.map(({ kind }) => kind).join(', ') ?? '';
    process.stdout.write(
      `${id}: after ${details.numRuns} plans, to ${faults === '' ? 'no faults' : faults}; ` +
        `${(details.errorInstance as Error | null)?.message ?? 'not found'}\n`,
    );

    expect(details.failed).toBe(true);
    expect(smallest!.faults.length).toBeLessThanOrEqual(4);
  },
);
