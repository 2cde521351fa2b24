import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { Scenario } from '../../definitions/define/scenario.ts';
import { packageFile } from '../../common/node-package-file.ts';
import { makePlan, startOfSearch } from '../run/make-plan.ts';
import { nodeHost } from '../run/node-host.ts';
import { runPlan } from '../run/run-plan.ts';
import type { Runner } from './runner.ts';
import { SeedSearch } from './seed-search.ts';

const GALLERY = packageFile('examples/gallery');

/** The runs of a default search of `testProperty`. */
const MAX_RUNS = 1500;

test.for(readdirSync(GALLERY).filter((file) => file.endsWith('.scenario.ts')))(
  'the search finds the bug in %s, with a plan that the corrected protocol passes',
  { meta: { budget: [950_000, 'the subject is a whole default search'] } },
  async (file) => {
    const { default: scenario } = (await import(`${GALLERY}/${file}`)) as { default: Scenario };
    const run: Runner['run'] = (plan, how) => runPlan(scenario, plan, { ...how, host: nodeHost() });
    const rounds = new SeedSearch((seed) => startOfSearch(scenario, makePlan(scenario, seed)));
    const verdicts: string[] = [];
    for (let n = 1, runs = 0; runs < MAX_RUNS && verdicts.length === 0; n++) {
      const { plan, search } = await rounds.run(`1-${n}`, { run });
      runs += search.runs;
      for (const fixed of search.failedRun === undefined ? [] : [false, true])
        verdicts.push((await run({ ...plan, params: { fixed } }, {})).result.verdict);
    }

    expect(verdicts).toEqual(['violation', 'pass']);
  },
);
