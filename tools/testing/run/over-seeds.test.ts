import { describe, expect, test } from 'vitest';
import { packs } from '../../../scenarios/catalogue.ts';
import { Registry } from '../../../framework/pack/registry.ts';
import { defineScenario, type Scenario } from '../../../framework/definitions/define/scenario.ts';
import { overSeeds, runScenario, SeedsFailed } from '../index.ts';

const registry = new Registry(packs);
const lock = registry.scenario('lock/chaos');

/** Fails for the seeds that end in 7, and hits a probe for those that end in 9. */
const odd: Scenario = defineScenario({
  name: 'odd',
  description: 'a seed decides',
  probes: [{ name: 'nine', within: 15 }],
  atLeast: { done: 1 },
  setup() {},
  async run(t) {
    await t.sleep(1);
    t.count('done');
    if (t.plan.seed.endsWith('9')) t.probe('nine');
    t.expect('no seven', !t.plan.seed.endsWith('7'), () => `seed ${t.plan.seed} has one`);
  },
});

describe('a scenario over many seeds, as one test', () => {
  test('passes if all seeds pass, and returns their summary', async () => {
    const { seeds, verdict, activity, probes } = await overSeeds(lock, { seeds: 25 });

    expect({ seeds, verdict }).toEqual({ seeds: 25, verdict: 'pass' });
    expect(activity.find(({ name }) => name === 'operations')!.median).toBeGreaterThan(50);
    expect(probes.every(({ status }) => status === 'hit')).toBe(true);
  });

  test('fails at the first failing seed, and prints the rerun command', async () => {
    const { layers } = registry.bug('LK1');
    const code = { specimen: 'LK1' };
    let first = 1;
    while ((await runScenario(lock, first, { layers })).result.verdict === 'pass') first++;

    const { digest } = (await runScenario(lock, first, { layers })).result;

    const failed = overSeeds(lock, { seeds: 60, layers, code });
    await expect(failed).rejects.toThrow(SeedsFailed);
    for (const part of [
      `VIOLATION  lock/chaos  seed ${first}  [mutual exclusion]\n`,
      'failed check: "at most one client holds a lock at a time"',
      'what happened (* = related to the failure)',
      `digest ${digest}`,
      `rerun    npx faultlab run lock/chaos --seed ${first} --bug LK1  #`,
      `${first - 1} seeds passed before this failure`,
    ]) {
      await expect(failed).rejects.toThrow(part);
    }
  });

  test.each([
    ['a number', 10, '7'],
    ['a range', '5..9', '7'],
    ['a prefix', 'sha/5..9', 'sha/7'],
    ['a list, in its order', [1, '27', 7], '27'],
  ])('takes %s', async (_what, seeds, failing) => {
    await expect(overSeeds(odd, { seeds })).rejects.toThrow(`seed ${failing} `);
  });

  test('rejects an invalid seed range', async () => {
    await expect(overSeeds(odd, { seeds: 'a..b' })).rejects.toThrow('expected N, FROM..TO');
    await expect(overSeeds(odd, { seeds: [] })).rejects.toThrow('vacuous');
  });
});

describe('a sweep with too little activity fails', () => {
  const dull = ['1', '2', '3', '4', '5', '6'];

  test('if a probe was not hit within its expected number of seeds', async () => {
    const seeds = Array.from({ length: 15 }, (_, i) => `${i}1`);

    await expect(overSeeds(odd, { seeds })).rejects.toThrow(
      /^vacuous {2}odd {2}15 seeds [^]*"nine" happened in no run/,
    );
    await expect(overSeeds(odd, { seeds: dull })).resolves.toMatchObject({ verdict: 'pass' });
    await expect(overSeeds(odd, { seeds: [...seeds, 9] })).resolves.toBeDefined();
  });

  test('if a median is below the bound given by the test, even with few seeds', async () => {
    const bounded = overSeeds(odd, { seeds: dull, atLeast: { done: 2 } });

    await expect(bounded).rejects.toThrow('[unreached] in 6 of 6 runs, "done" stayed below 2');
    await expect(overSeeds(odd, { seeds: dull, atLeast: { done: 1 } })).resolves.toBeDefined();
  });

  test('if the median of twenty seeds is below the bound of the scenario', async () => {
    const demanding = { ...odd, probes: [], atLeast: { done: 2 } };
    const seeds = Array.from({ length: 20 }, (_, i) => `${i}1`);

    await expect(overSeeds(demanding, { seeds })).rejects.toThrow('"done" stayed below 2');
    await expect(overSeeds(demanding, { seeds: dull })).resolves.toBeDefined();
    await expect(overSeeds(demanding, { seeds, profile: 'lan' })).resolves.toBeDefined();
  });
});
