import { test } from 'vitest';
import { packs } from '../scenarios/catalogue.ts';
import { overSeeds } from '../tools/testing/index.ts';

// Run 20 seeds of every scenario that should pass, because each system's own tests run only a few.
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
