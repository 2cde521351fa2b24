import { expect, test } from 'vitest';
import { z } from 'zod';
import { makePlan } from '../run/make-plan.ts';
import { defineScenario } from './scenario.ts';
import { drawLinkedPlan, predates, upgradeLink, upgradeParams } from './upgrade.ts';
import { VERSION } from './version.ts';

const params = z.object({ rejoins: z.boolean().default(true) });
const farm = defineScenario({ name: 'farm/chaos', description: '', params, setup() {} });

test.each([
  ['0.2.0', true],
  ['0.11.3', true],
  ['0.12.0', false],
  ['1.0.0', false],
  ['by hand', false],
])('a plan of %s predates a change of 0.12.0: %s', (faultlab, expected) => {
  expect(predates({ faultlab }, 'FaRM machines rejoin')).toBe(expected);
});

test('a missing parameter gets its earlier value in its scenarios and in derived ones', () => {
  const stored = { ...makePlan(farm, '1'), params: {} };
  const derived = defineScenario({ ...farm, name: 'my/farm' });
  const other = defineScenario({ name: 'my/own', description: '', params, setup() {} });

  expect(upgradeParams(farm, stored)).toEqual({ rejoins: false });
  expect(upgradeParams(derived, stored)).toEqual({ rejoins: false });
  expect(upgradeParams(other, stored)).toEqual({});
});

test.each([
  [{}, '0.11.0', '0.11.0', false],
  [{ fastSaves: false }, '0.12.0', '0.11.0', false],
  [{ faultlab: '0.9.0' }, VERSION, '0.9.0', false],
  [{}, VERSION, VERSION, true],
])('the link %j, shared by %s, runs as in %s', (spec, sharedBy, faultlab, isNew) => {
  const plan = drawLinkedPlan(farm, upgradeLink(spec, sharedBy), (defaults) =>
    makePlan(farm, '1', { params: defaults }),
  );

  expect(plan).toMatchObject({ faultlab, fastSaves: isNew, params: { rejoins: isNew } });
});
