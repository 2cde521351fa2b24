/** Tests the widened windows, client restarts and broken assumptions. */
import { expect, test } from 'vitest';
import type { Env, FaultAction } from '../../../sim/index.ts';
import { firstRequestNumber } from '../../../sim/index.ts';
import { runScenario } from '../../../tools/testing/index.ts';
import { fleet } from '../../definitions/define/fleet.ts';
import type { Scenario } from '../../definitions/define/scenario.ts';
import { gradedTests } from '../../../tools/grade/grading.ts';
import type { RunResult } from '../../definitions/judge/result.ts';
import { makePlan } from '../../harness/run/make-plan.ts';
import { stringWorkload } from '../workload/string-workload.ts';
import { defineSystem } from './define-system.ts';
import { lastFaultEndMs, type CrashTolerance } from './standard-faults.ts';

interface Request {
  readonly number: number;
  readonly key: string;
  readonly text: string;
}

interface Options {
  readonly crashes?: CrashTolerance;
  readonly clientsRestart?: boolean;
  /** The number from which a client counts its requests. */
  readonly first?: (env: Env) => number;
}

/** Serves strings from the disk, and executes only requests with a new number. */
function serve(env: Env): void {
  const state = env.disk.load<Record<string, string>>('state', {});
  env.serve({
    run({ number, key, text }: Request, client: string) {
      if (number > Number(state[client] ?? -1)) {
        Object.assign(state, { [client]: String(number), [key]: (state[key] ?? '') + text });
        env.disk.save('state', JSON.stringify(state));
      }
      return state[key] ?? '';
    },
  });
}

function storeWith({ crashes, clientsRestart, first = firstRequestNumber }: Options) {
  return defineSystem({
    name: 'store',
    defaults: { operations: 20, convergeMs: 3000 },
    layers: { serve },
    contract: { serve: [] },
    workload: stringWorkload(),
    roles: { server: { nodes: () => fleet('s', 2), start: serve, crashes } },
    client(env) {
      let number = first(env);
      const run = async (key: string, text: string): Promise<string> => {
        const request: Request = { number: number++, key, text };
        for (; ; await env.sleep(10)) {
          const reply = await env.call('s0', 'run', request, { timeoutMs: 100 });
          if (reply !== undefined) return String(reply);
        }
      };
      return { get: (key) => run(key, ''), append: async (...args) => void (await run(...args)) };
    },
    clientsRestart,
    timeouts: () => ({ retry: 100 }),
  });
}

function scenarioOf(kind: string, options: Options = {}): Scenario {
  return storeWith(options).scenarios.find(({ name }) => name === `store/${kind}`)!;
}

const SEEDS = Array.from({ length: 30 }, (_, i) => String(i + 1));

function faultsOf(scenario: Scenario): FaultAction[] {
  return SEEDS.flatMap((seed) => makePlan(scenario, seed).faults);
}

test.each([/^slow fsyncs/, / again$/, /^loss before/, /^late types/, /^repeated types/])(
  'a standard scenario gets faults named %s',
  (id) => {
    const ids = faultsOf(scenarioOf('short-windows')).map((fault) => fault.id);

    expect(ids).toContainEqual(expect.stringMatching(id));
  },
);

test('slow fsyncs come with a lossy disk, and late messages arrive before healing', () => {
  for (const { faults, disk } of SEEDS.map((seed) => makePlan(scenarioOf('short-windows'), seed))) {
    const late = faults.find((fault) => fault.kind === 'delay');
    const arrivalMs = late === undefined ? 0 : late.untilMs! + late.extraMs[1];

    expect(disk !== 'perfect' || faults.every(({ kind }) => kind !== 'disk-slow')).toBe(true);
    expect(arrivalMs).toBeLessThanOrEqual(Math.max(1550, lastFaultEndMs(faults)));
  }
});

test('a role whose state is in memory gets no second crash', () => {
  const faults = faultsOf(scenarioOf('short-windows', { crashes: 'one-at-a-time' }));

  expect(faults.filter(({ kind }) => kind === 'crash')).toHaveLength(SEEDS.length);
});

test.each([
  ['continues its request numbers', firstRequestNumber, 'pass'],
  ['reuses its request numbers', () => 0, 'violation'],
])('restart-clients checks a client that %s', async (_, first, verdict) => {
  const scenario = scenarioOf('restart-clients', { clientsRestart: true, first });

  expect((await runScenario(scenario, 1)).result.verdict).toBe(verdict);
});

test('restart-clients is an optional part, and only of a system that declares it', () => {
  const tests = gradedTests([storeWith({ clientsRestart: true })], ['store'], ['serve']);

  expect(tests.at(-1)).toMatchObject({ missingExports: ['survivesClientRestarts'] });
  expect(scenarioOf('restart-clients')).toBeUndefined();
});

async function resultWith(options: Options, ...nodes: string[]): Promise<RunResult> {
  const scenario = scenarioOf('slow-network', options);
  const faults = nodes.map((node, i): FaultAction => {
    return { id: `crash${i}`, kind: 'crash', node, wipe: true, atMs: 400 + i, untilMs: 410 };
  });
  return (await runScenario(scenario, makePlan(scenario, '1', { faults }))).result;
}

test.each([
  [{ crashes: 'never' }, ['s0'], 'assumption that s0 never crashes'],
  [{ crashes: 'one-at-a-time' }, ['s0', 's1'], 'crashes of s0, s1 are 500 ms apart'],
  [{ first: () => 0 }, ['c0'], 'a client does not restart'],
] as const)('a failure names the broken assumption: %j', async (options, nodes, text) => {
  expect((await resultWith(options, ...nodes)).note).toContain(text);
});

test('a failure under tolerated crashes has no note on assumptions', async () => {
  const { verdict, note } = await resultWith({ crashes: 'one-at-a-time' }, 's0');

  expect({ verdict, note }).toEqual({ verdict: 'violation', note: undefined });
});
