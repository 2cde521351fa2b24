import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { makePlan, startOfSearch } from '../../../framework/harness/run/make-plan.ts';
import { nodeHost } from '../../../framework/harness/run/node-host.ts';
import { runPlan } from '../../../framework/harness/run/run-plan.ts';
import { SeedSearch } from '../../../framework/harness/search/seed-search.ts';
import { z } from 'zod';
import type { AutoFaults } from '../../../framework/definitions/define/auto-faults.ts';
import { defineScenario, type Scenario } from '../../../framework/definitions/define/scenario.ts';
import { aimedPlans } from '../generators/aimed-plans.ts';
import { failureText } from '../run/node-failure-text.ts';
import { readPlan } from '../run/node-kept-plan.ts';
import { testProperty } from './node-property.ts';
import { testRegressions } from './node-regressions.ts';
import { runScenario } from '../run/run-scenario.ts';
import { scratchFolder } from '../../test-support/scratch-folder.ts';
import { checkProperty } from '../../test-support/check-property.ts';
import { SearchBudget } from './node-search-budget.ts';

const root = scratchFolder('faultlab-property-');

interface Variant {
  /** The server does not save its items. */
  readonly forgets?: boolean;
  /** The server does not recognize a repeated request. */
  readonly repeats?: boolean;
  /** The client starts this much later, which moves all messages past a shrunk fault. */
  readonly startMs?: number;
  readonly server?: string;
}

function journal({ forgets, repeats, startMs = 10, server = 'server' }: Variant = {}): Scenario {
  return defineScenario({
    name: 'journal',
    description: 'stores each item once',
    setup(t) {
      t.addNode(server, (env) => {
        const items = env.disk.load<number[]>('items', []);
        env.serve({
          add(item: number) {
            if (repeats === true || !items.includes(item)) items.push(item);
            if (forgets !== true) env.disk.save('items', JSON.stringify(items));
            return 'ok';
          },
          list: () => items,
        });
      });
      t.addClient('client', async (env) => {
        await env.sleep(startMs);
        for (const item of [1, 2]) while ((await env.call(server, 'add', item)) === undefined);
      });
    },
    async run(t) {
      await t.clientsDone();
      t.heal();
      let items: number[] | undefined;
      while (items === undefined) items = (await t.call(server, 'list', null)) as number[];
      t.expect('nothing is lost', new Set(items).size === 2, () => 'an item was lost');
      t.expect('nothing is repeated', items.length === 2, () => 'an item was stored twice');
    },
  });
}

const quickly = { runs: 150, regressions: false, quiet: true } as const;
const messageOf = (outcome: Promise<unknown>): Promise<string> =>
  outcome.then(
    () => 'passed',
    (error: Error) => error.message,
  );

describe('testProperty', () => {
  test('passes correct code, and reports what it covered', async () => {
    const report = await testProperty(journal(), quickly);

    expect(report).toMatchObject({ runs: 150, seed: '1', messageTypes: ['add'] });
    expect(report.search?.singleFaults.tried).toBe(report.search?.singleFaults.total);
    expect(report.text).toMatch(
      /150 runs tried all \d\d single faults of one schedule, and \d\d c/,
    );
    expect(Object.keys(report.faults).toSorted().join(' ')).toBe(
      'clog crash crash-point cut delay duplicate loss partition pause priorities',
    );
    expect(await testProperty(journal(), quickly)).toEqual(report);
  });

  test('reports each distinct failure', async () => {
    const text = await messageOf(testProperty(journal({ forgets: true, repeats: true }), quickly));

    expect(text).toContain('journal: 2 distinct failures');
    expect(text).toMatch(/\(seed 1\)\n {2}first failure found at run \d+ of \d+\n/);
    expect(text).toContain('an item was lost');
    expect(text).toContain('an item was stored twice');
  });

  test.each<[AutoFaults | boolean, string]>([
    [true, 'an item was lost'],
    [false, 'passed'],
    [{ crash: false }, 'passed'],
    [{ crash: ['nobody'] }, 'autoFaults.crash: unknown node "nobody"; use one of: server, client'],
    [{ maxDown: 0 }, 'autoFaults.maxDown: expected a positive integer, got 0'],
    [{ reboot: true } as AutoFaults, 'autoFaults.reboot: unknown setting'],
  ])('with autoFaults %j, a server that does not save: %s', async (autoFaults, text) => {
    const outcome = testProperty(journal({ forgets: true }), { ...quickly, autoFaults });
    expect(await messageOf(outcome)).toContain(text);
  });

  test('does not pass after a failure that its replay does not repeat', async () => {
    let runs = 0;
    const flaky = defineScenario({
      ...journal(),
      async run(t) {
        await t.sleep(50);
        t.expect('is lucky', t.plan.strategy !== 'triggers' || ++runs > 1, () => 'bad luck');
      },
    });
    const outcome = testProperty(flaky, { ...quickly, runs: 70, repeat: false });

    await expect(outcome).rejects.toThrow(/NONDETERMINISTIC[^]*was replayed[^]*bad\s+luck/);
  });

  test('loses leaders within a small budget, in the run of that name in a sweep', async () => {
    const marked = defineScenario({
      ...journal(),
      async run(t) {
        await t.sleep(50);
        t.expect('has another strategy', t.plan.strategy !== 'lost leaders');
      },
    });
    const text = await messageOf(testProperty(marked, { ...quickly, runs: 20 }));
    const [seed] = /1-1\+\d+/.exec(text)!;
    const sweep = new SeedSearch((one) => startOfSearch(marked, makePlan(marked, one)));
    const { plan } = await sweep.run('1-1', {
      run: (one, how) => runPlan(marked, one, { ...how, host: nodeHost() }),
    });

    expect(plan).toMatchObject({ seed, strategy: 'lost leaders' });
  });

  test("does not call fast-check's global plugins when it draws a plan", async () => {
    let calls = 0;
    fc.installGlobalPlugin(fc.beforeEach(() => void calls++));
    const scenario = journal();
    const generated = fc.constant(makePlan(scenario, '1', {}));
    await testProperty(scenario, { ...quickly, runs: 1, plans: generated, autoFaults: true });

    expect(calls).toBe(0);
  });

  test('distinguishes faults without an effect from those that were never tried', async () => {
    vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
    onTestFinished(() => void vi.restoreAllMocks());
    const faults = [{ id: 'late', kind: 'pause', node: 'server', atMs: 3_000_000 } as const];
    // A generated fault may be idle, unlike one that the test lists.
    const scenario = journal();
    const generated = fc.constant(makePlan(scenario, '1', { faults }));
    const options = { ...quickly, runs: 1, plans: generated, autoFaults: true };
    const { text } = await testProperty(scenario, options);

    expect(text).toContain('faults tried without effect: pause\n');
    expect(text).toMatch(
      /faults not tried: crashes of clients \(client\).* in no run \(crash, partition,/,
    );
  });

  test('fails if a required probe is never reached', async () => {
    const scenario = { ...journal(), probes: [{ name: 'compaction', within: 3 }] };
    await expect(testProperty(scenario, { ...quickly, runs: 3 })).rejects.toThrow(
      '"compaction" happened in no run',
    );
  });

  test('fails if the time ends before the first fault, and warns soon after it', async () => {
    const clock = vi.spyOn(SearchBudget.prototype, 'cpuMs').mockReturnValue(Infinity);
    const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
    onTestFinished(() => void vi.restoreAllMocks());

    await expect(testProperty(journal(), quickly)).rejects.toThrow('before any fault was tried');
    // The budget reads the CPU clock after every run only if almost no time is left.
    for (let run = 1; run < 10; run++) clock.mockReturnValueOnce(999.999);
    await testProperty(journal(), { ...quickly, durationMs: 1000 });
    expect(warn.mock.calls.join(' ')).toContain('10 runs passed, but that is too few');
  });

  test('shrinks a run that never finishes with a shorter time limit', async () => {
    let polls = 0;
    const stuck = defineScenario({
      name: 'stuck',
      description: 'waits forever after a crash',
      setup: (t) =>
        t.addNode('server', (env) => env.serve({ isReady: () => env.incarnation === 1 })),
      async run(t) {
        do await t.sleep(1000);
        while (++polls > 0 && (await t.call('server', 'isReady', null)) !== true);
      },
    });
    const faults = (['pause', 'crash'] as const).map((kind) => ({
      id: kind,
      kind,
      node: 'server',
      atMs: 300,
      untilMs: 700,
      isOptional: true,
    }));
    const text = await messageOf(
      testProperty(stuck, { ...quickly, runs: 1, faults, autoFaults: false }),
    );

    expect(text).toMatch(/not finished after 600000 ms[^]*crash server/);
    expect(text).not.toContain('pause');
    // A whole run polls 600 times. Only the first run, its trace and the smallest plan are whole.
    expect(polls).toBeLessThan(4 * 600);
  });

  test('fails if no operation ran', async () => {
    const idle = defineScenario({
      name: 'idle',
      description: 'draws no clients',
      setup: (t) => t.clients.forEach(({ id }) => t.addClient(id, () => {})),
    });
    await expect(testProperty(idle, quickly)).rejects.toThrow('[no-result] no operation ran');
  });
});

describe('a regression', () => {
  async function saved(): Promise<{ folder: string; file: string }> {
    const folder = mkdtempSync(join(root, 'regressions-'));
    const faults = [{ id: 'c', kind: 'crash', node: 'server', atMs: 11, untilMs: 12 }] as const;
    const options = { ...quickly, regressions: folder, faults, autoFaults: false };
    await expect(testProperty(journal({ forgets: true }), options)).rejects.toThrow('Saved as');
    return { folder, file: join(folder, readdirSync(folder)[0]!) };
  }
  const replayed = (path: string, variant: Variant, update = false): Promise<string> =>
    messageOf(testRegressions(path, { scenarios: [journal(variant)], update }));

  test('is replayed before the search, until the bug is fixed', async () => {
    const { folder, file } = await saved();
    const options = { ...quickly, runs: 1, regressions: folder };

    await expect(testProperty(journal({ forgets: true }), options)).rejects.toThrow(
      `The regression ${file} fails.`,
    );
    expect(await testProperty(journal(), options)).toMatchObject({
      regressions: 1,
      nearbyPlans: 200,
    });
  });

  test('still finds its bug after the timing has changed, and can be updated', async () => {
    const { file } = await saved();
    const moved = { forgets: true, startMs: 13 };
    const verdict = async (): Promise<string> =>
      (await runScenario(journal(moved), readPlan(file))).result.verdict;

    expect(await replayed(file, moved)).toContain(
      'the bug is not fixed: a variation of its plan fails',
    );
    expect(await verdict()).toBe('pass');
    expect(await replayed(file, moved, true)).toContain('The file now holds that plan');
    expect(await verdict()).toBe('violation');
  });

  test('fails with the name of a node or scenario that no longer exists', async () => {
    const { folder, file } = await saved();

    expect(await replayed(folder, { server: 'store' })).toMatch(/cannot run: .*"server"/);
    writeFileSync(file, readFileSync(file, 'utf8').replace('"journal"', '"diary"'));
    expect(await replayed(folder, {})).toContain('cannot run: unknown scenario "diary"');
  });

  test('fails a property test if its scenario file is gone', async () => {
    const { folder, file } = await saved();
    const plan = { ...readPlan(file), scenario: 'diary', code: { scenarioFile: 'diary.ts' } };
    writeFileSync(file, JSON.stringify(plan));

    await expect(testProperty(journal(), { ...quickly, regressions: folder })).rejects.toThrow(
      'the scenario "diary" no longer exists in diary.ts',
    );
  });

  test('is not fixed if a nearby plan fails in another way', async () => {
    const { file } = await saved();
    const fixed = journal();
    const run: Scenario['run'] = (t) =>
      t.plan.streamSeed === 'nearby-2' ? Promise.reject(new Error('boom')) : fixed.run(t, null);

    await expect(
      testRegressions(file, { scenarios: [{ ...fixed, run }], nearby: 3 }),
    ).rejects.toThrow(/a variation of its plan fails in another way[^]*boom/);
  });

  test('belongs to the tests that have its settings', async () => {
    const params = z.object({ size: z.number().default(1) });
    const scenario = { ...journal({ forgets: true }), params };
    const options = { ...quickly, regressions: mkdtempSync(join(root, 'regressions-')) };
    await expect(testProperty(scenario, options)).rejects.toThrow('Saved as');
    const again = async (own: object): Promise<unknown> =>
      (await testProperty(scenario, { ...options, runs: 1, ...own })).skipped?.[0];

    expect(await again({ params: { size: 2 } })).toContain('(size=1)');
    expect(await again({ profile: 'lan' })).toContain('(profile=default)');
    expect(await again({ autoFaults: { crash: ['client'] } })).toContain('(autoFaults)');
    await expect(again({ params: { size: 1 }, autoFaults: { clock: true } })).rejects.toThrow(
      'The regression',
    );
  });

  test('of code that a test defines does not run the reference instead', async () => {
    const scenario = defineScenario({
      name: 'inline',
      description: 'checks a layer',
      layers: { isRight: (): boolean => true },
      setup: (t) =>
        t.addClient('c', (env) => t.expect('right', t.layers(env).isRight(), () => 'wrong')),
    });
    const regressions = mkdtempSync(join(root, 'regressions-'));
    const options = { ...quickly, runs: 1, regressions, layers: { isRight: () => false } };

    await expect(testProperty(scenario, options)).rejects.toThrow('Saved as');
    await expect(testRegressions(regressions, { scenarios: [scenario] })).rejects.toThrow(
      'was defined in a test',
    );
  });

  test('cannot be missing', async () => {
    await expect(testRegressions(join(root, 'none'))).rejects.toThrow('no such file or folder');
    await expect(testRegressions(mkdtempSync(join(root, 'empty-')))).rejects.toThrow(
      'contains no regression',
    );
  });
});

test('aimed plans find a bug, and shrink to the failure that they found first', async () => {
  const scenario = journal({ forgets: true, repeats: true });
  const plans = await aimedPlans(scenario);
  const firsts = new Set<string | undefined>();
  for (let seed = 1; seed <= 12; seed++) {
    const checks: (string | undefined)[] = [];
    const property = fc.property(plans, async (plan) => {
      const run = await runScenario(scenario, plan);
      if (run.result.verdict === 'pass') return;
      checks.push(run.result.check);
      throw new Error(failureText(run));
    });
    const { counterexample } = await checkProperty(property, { seed });

    expect((await runScenario(scenario, counterexample![0])).result.check).toBe(checks[0]);
    firsts.add(checks[0]);
  }
  expect(firsts.size).toBe(2);
});
