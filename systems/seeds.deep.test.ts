import { test } from 'vitest';
import { packs } from '../scenarios/catalogue.ts';
import { overSeeds } from '../testing/index.ts';

// The tests of each system run only a few seeds.
const scenarios = packs
  .filter(({ lab }) => lab === undefined)
  .flatMap((pack) => pack.scenarios)
  .filter(({ expect }) => expect === 'pass');

test.each(scenarios.map((scenario) => ({ name: scenario.name, scenario })))(
  'twenty seeds of $name end as expected',
  async ({ scenario }) => {
    await overSeeds(scenario, { seeds: 20 });
  },
);
