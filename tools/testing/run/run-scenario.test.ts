import { describe, expect, test } from 'vitest';
import { Trace } from '../../../sim/index.ts';
import { packs } from '../../../scenarios/catalogue.ts';
import { Registry } from '../../../framework/pack/registry.ts';
import { defineScenario } from '../../../framework/definitions/define/scenario.ts';
import { makePlan } from '../../../framework/harness/run/make-plan.ts';
import { runScenario } from '../index.ts';

const registry = new Registry(packs);
const kv = registry.scenario('kv/chaos');
const wrong = { layers: registry.bug('KV5').layers, code: { specimen: 'KV5' } };

describe('running a scenario in a test', () => {
  test('a seed, as a number or a string, gives the same run as its plan', async () => {
    const runs = [
      await runScenario(kv, 3),
      await runScenario(kv, '3'),
      await runScenario(kv, makePlan(kv, '3')),
    ];
    const digests = runs.map(({ result }) => result.digest);

    expect(new Set(digests).size).toBe(1);
    expect(runs[0]!.result).toMatchObject({ verdict: 'pass', seed: '3' });
    expect(runs[0]!.history.length).toBeGreaterThan(100);
  });

  test('takes params, profile and faults with a seed, and writes a trace', async () => {
    const trace = new Trace();
    const options = { params: { clients: 2 }, profile: 'lan', faults: [], trace };
    const { plan } = await runScenario(kv, 1, options);

    expect(plan).toMatchObject({ params: { clients: 2 }, profile: 'lan', faults: [] });
    expect(trace.records.length).toBeGreaterThan(100);
    await expect(runScenario(kv, 1, { params: { nope: 1 } })).rejects.toThrow('nope');
  });

  test('runs the given layers instead of the reference ones', async () => {
    expect((await runScenario(kv, 1, wrong)).result.verdict).toBe('violation');
  });

  test('evaluates an implementation afresh for each incarnation of each node', async () => {
    let times = 0;
    const evaluate = (): object => ({ times: times++ });
    const { result } = await runScenario(kv, 1, { implementation: { name: 'counted', evaluate } });

    // Seven nodes start (the server, five clients and the final reader), and the server starts
    // again after each crash.
    expect(times).toBe(7 + result.activity['crashes']!);
  });
});

describe('the rerun command', () => {
  test('includes every option', async () => {
    const options = { params: { clients: 2 }, profile: 'lan', faults: [] };
    const ours = await runScenario(kv, 'a b', options);
    const theirs = await runScenario(kv, 2, wrong);

    expect(ours.result.repro).toMatch(
      /^npx faultlab run kv\/chaos --seed 'a b' --set clients=2 --profile lan --faults none {2}#/,
    );
    expect(theirs.result.repro).toMatch(/^npx faultlab run kv\/chaos --seed 2 --bug KV5 {2}#/);
    expect(theirs.plan.code).toEqual({ specimen: 'KV5' });
  });

  test('is empty if the command line cannot find the scenario or the code', async () => {
    const own = defineScenario({ name: 'own', description: 'of a test', setup() {} });
    const { layers } = wrong;
    const file = { code: { scenarioFile: 'own.scenario.ts' } };

    expect(await runScenario(own, 1)).toMatchObject({ isKnownToCommand: false });
    expect(await runScenario(kv, 1, { layers })).toMatchObject({
      isKnownToCommand: false,
      result: { repro: '' },
    });
    expect((await runScenario(own, 1, file)).result.repro).toContain(
      'run own.scenario.ts --seed 1',
    );
    // A run that starts from a plan has no `repro` command, because it is reproduced from a saved
    // plan file instead of a seed.
    expect(await runScenario(kv, makePlan(kv, '1'))).toMatchObject({
      isKnownToCommand: true,
      result: { repro: '' },
    });
  });
});
