import { test } from 'vitest';
import { packs } from '../scenarios/catalogue.ts';
import { overSeeds } from '../tools/testing/index.ts';

// Run more seeds of every scenario, because each system's own tests run only one.
const scenarios = packs.filter(({ lab }) => lab === undefined).flatMap((pack) => pack.scenarios);

test.each(scenarios.map((scenario) => ({ name: scenario.name, scenario })))(
  'further seeds of $name end as expected',
  async ({ scenario }) => {
    await overSeeds(scenario, { seeds: scenario.expect === 'pass' ? 20 : 2 });
  },
);
