import { describe, expect, test } from 'vitest';
import { Trace, type Env, type FaultAction } from '../../../sim/index.ts';
import { defineScenario, type Scenario } from '../../definitions/define/scenario.ts';
import { makePlan } from '../run/make-plan.ts';
import { nodeHost } from '../run/node-host.ts';
import { runPlan, type Run } from '../run/run-plan.ts';
import { hangLoop } from './hang-loop.ts';
import { shrinkPlan } from './shrink-plan.ts';
import { trialRunOf, type RunPlan } from './trial-run.ts';

const LIMIT_MS = 30_000;

/** Returns a scenario whose client polls until the server's `ask` returns true. */
function polled(server: (env: Env) => () => unknown): Scenario {
  return defineScenario({
    name: 'polled',
    description: 'the server becomes ready',
    maxSimMs: LIMIT_MS,
    world: { profile: 'lab-reliable' },
    setup(t) {
      t.addNode('s0', (env) => env.serve({ ask: server(env) }));
      t.addClient('c0', async (env) => {
        while ((await env.call('s0', 'ask', null, { timeoutMs: 50 })) !== true) await env.sleep(5);
      });
    },
  });
}

async function hang(
  scenario: Scenario,
  faults: FaultAction[] = [],
): Promise<Run & { readonly loopMs: number | undefined }> {
  const trace = new Trace();
  const plan = { ...makePlan(scenario, '1'), faults };
  const run = await runPlan(scenario, plan, { host: nodeHost(), trace });
  expect(run.result.simMs).toBe(LIMIT_MS);
  return { ...run, loopMs: hangLoop({ ...run, trace: trace.toColumns() })?.ms };
}

describe('the part of a hang that is repeated', () => {
  const tick = (env: Env, untilMs: number): void =>
    void env.spawn('ticker', async () => {
      while (env.monotonic() < untilMs) await env.sleep(100);
      await new Promise(() => {});
    });

  test.for<[string, number, (env: Env) => () => unknown]>([
    ['the same reply', 2000, () => () => false],
    ['a reply that always differs', 2000, (env) => () => env.monotonic()],
    ['a reply that changes once', 8000, (env) => () => (env.monotonic() < 8000 ? 'a' : 'b')],
    ['a reply that stops changing', 8000, (env) => () => Math.min(env.monotonic(), 8000)],
    ['one of two tasks stops', 8000, (env) => (tick(env, 8000), tick(env, Infinity), () => false)],
  ])('%s: includes the first %i ms', async ([, newMs, server]) => {
    const { loopMs } = await hang(polled(server));

    expect(loopMs).toBeGreaterThanOrEqual(newMs);
    expect(loopMs).toBeLessThan(3 * newMs);
  });

  test('is the whole run if something new happens late', async () => {
    const late = polled((env) => () => (env.monotonic() < 20_000 ? 'a' : 'b'));

    expect((await hang(late)).loopMs).toBeUndefined();
  });
});

describe('shrinking a hang', () => {
  const crash = (id: string, atMs: number): FaultAction => ({
    id,
    kind: 'crash',
    node: 's0',
    atMs,
    untilMs: atMs + 1,
  });

  /** Shrinks a plan with two crashes. Counts its faults, and the runs that reach the limit. */
  async function shrunk(readyMs: readonly number[]): Promise<{ faults: number; whole: number }> {
    // The server needs a time that depends on the number of its crashes.
    const scenario = polled((env) => {
      const crashes = env.disk.load<number>('starts', 0);
      env.disk.save('starts', String(crashes + 1));
      return () => env.monotonic() > readyMs[crashes]!;
    });
    const { plan, loopMs, ...first } = await hang(scenario, [crash('a', 20), crash('b', 40)]);
    let whole = 0;
    const run: RunPlan = async (candidate, how) => {
      const trial = await runPlan(scenario, candidate, { host: nodeHost(), ...how });
      whole += Number(trial.result.simMs === LIMIT_MS);
      return trialRunOf(trial);
    };
    const failure = { plan, failed: trialRunOf(first), run, sizes: [], loopMs };
    const smallest = await shrinkPlan(failure, { maxRuns: 12 });
    expect(smallest.signature).toBe(first.result.signature);
    return { faults: smallest.plan.faults.length, whole };
  }

  test('runs only the smallest plan to the limit', async () => {
    expect(await shrunk([100, Infinity, Infinity])).toEqual({ faults: 1, whole: 1 });
  });

  test('does not mistake a slow plan for the hang', async () => {
    expect(await shrunk([100, 10_000, Infinity])).toMatchObject({ faults: 2 });
  });
});
