/** Tests `t.keepHealthy`, `t.eventually` and the time limit, which together check progress. */
import { expect, test } from 'vitest';
import { failureTimeline } from '../../explain/timeline/timeline.ts';
import { planLines } from '../../report/text/shrink.ts';
import { Trace, type Env, type FaultAction } from '../../../sim/index.ts';
import type { Plan } from '../../definitions/define/plan.ts';
import { defineScenario } from '../../definitions/define/scenario.ts';
import type { HealthyNodes, Tester } from '../../definitions/define/tester.ts';
import type { RunResult } from '../../definitions/judge/result.ts';
import { makePlan } from './make-plan.ts';
import { nodeHost } from './node-host.ts';
import { runPlan, type Run } from './run-plan.ts';

type T = Tester<unknown, unknown>;

const NODES = ['a', 'b', 'c'];

async function runOf(
  setup: (t: T) => void,
  run: (t: T) => Promise<void>,
  change: Partial<Plan> = {},
): Promise<Run> {
  const scenario = defineScenario({
    name: 'progress',
    description: 'a test',
    maxSimMs: 1000,
    setup,
    run,
  });
  const plan = { ...makePlan(scenario, '1', { profile: 'lan' }), ...change };
  return await runPlan(scenario, plan, { host: nodeHost() });
}

async function resultOf(
  setup: (t: T) => void,
  run: (t: T) => Promise<void>,
  change?: Partial<Plan>,
): Promise<RunResult> {
  return (await runOf(setup, run, change)).result;
}

/** Returns the links that carry messages after `keepHealthy` at 20 ms, and then after `heal`. */
async function workingLinks(fault: object, change: Partial<Plan> = {}): Promise<string[]> {
  const heard = new Set<string>();
  const phases: string[] = [];
  const gossip = async (env: Env): Promise<void> => {
    env.receive({ hello: (_: null, from: string) => void heard.add(from + env.id) });
    for (; ; await env.sleep(5)) {
      env.disk.append('ticks', '.');
      for (const to of NODES) if (to !== env.id) env.send(to, 'hello', null);
    }
  };
  const listen = async (t: T): Promise<void> => {
    await t.sleep(100);
    heard.clear();
    await t.sleep(50);
    phases.push([...heard].sort().join(' '));
  };
  const faults = [{ id: 'f', atMs: 10, untilMs: 60, ...fault } as FaultAction];
  const run = async (t: T): Promise<void> => {
    await t.sleep(20);
    t.keepHealthy(['a', 'b']);
    await listen(t);
    t.heal();
    await listen(t);
  };
  const { reason } = await resultOf((t) => t.addNodes(NODES, gossip), run, { faults, ...change });
  expect(reason).toBeUndefined();
  return phases;
}

const ALL_LINKS = 'ab ac ba bc ca cb';

test.for([
  [{ kind: 'cut' }, 'ab ba'],
  [{ kind: 'cut', from: 'a' }, 'ab ba bc ca cb'],
  [{ kind: 'clog' }, 'ab ba'],
  [{ kind: 'partition', groups: [['a'], ['b', 'c']] }, 'ab ba bc cb'],
  [{ kind: 'crash', node: NODES }, 'ab ba'],
  [{ kind: 'crash', node: 'a' }, ALL_LINKS],
  [{ kind: 'pause', node: ['b', 'c'] }, 'ab ba'],
  [{ kind: 'crash-point', node: 'c', atMs: 0, call: 3, downMs: 30 }, 'ab ba'],
  [{ kind: 'disk-full', node: NODES, restartMs: 5 }, 'ab ba'],
  [{ kind: 'crash', node: 'c', atMs: 30, untilMs: 500 }, ALL_LINKS],
] as const)('keepHealthy leaves of %j the links %s, until heal', async ([fault, links]) => {
  expect(await workingLinks(fault)).toEqual([links, ALL_LINKS]);
});

test('keepHealthy does not prolong the faults of a plan with endsOnTime', async () => {
  expect(await workingLinks({ kind: 'cut' }, { endsOnTime: true })).toEqual([ALL_LINKS, ALL_LINKS]);
});

test.for([
  ['until the failure', 100, false, 'from 10 ms  crash c, kept until the failure by keepHealthy'],
  ['until heal', 100, true, '10-120 ms  crash c, kept until then by keepHealthy'],
  ['no longer than planned', 20, true, '10-60 ms  crash c'],
] as const)('a plan is printed with a fault that lasts %s', async ([, ms, heals, text]) => {
  const run = async (t: T): Promise<void> => {
    await t.sleep(20);
    t.keepHealthy(['a', 'b']);
    await t.sleep(ms);
    if (heals) t.heal();
    await t.sleep(100);
    t.expect('done', false, () => 'never');
  };
  const faults: FaultAction[] = [{ id: 'f', kind: 'crash', node: 'c', atMs: 10, untilMs: 60 }];
  const { plan, prolongedFaults } = await runOf(addIdleNodes, run, { faults });

  expect(planLines(plan, { prolongedFaults }).at(-1)).toBe(`  ${'f'.padEnd(12)}  ${text}`);
});

const addIdleNodes = (t: T): void => t.addNodes([...NODES, 'client'], () => {});

test('keepHealthy picks any majority, and keeps the other nodes healthy too', async () => {
  const chosen = new Set<string>();
  const run = async (t: T): Promise<void> =>
    void chosen.add(t.keepHealthy({ majorityOf: NODES }).join());
  for (const streamSeed of '123456789') await resultOf(addIdleNodes, run, { streamSeed });

  expect(chosen).toEqual(new Set(['a,b,client', 'a,c,client', 'b,c,client']));
});

test('keepHealthy restarts only the healthy nodes that the script has crashed', async () => {
  let up: readonly string[] = [];
  await resultOf(addIdleNodes, async (t) => {
    for (const id of ['b', 'c']) t.crash(id);
    t.keepHealthy(['a', 'b']);
    await t.sleep(10);
    up = NODES.filter((id) => t.world.machine(id).currentIncarnation?.alive === true);
  });

  expect(up).toEqual(['a', 'b']);
});

test('keepHealthy keeps more than half of an even number of nodes', async () => {
  let healthy: readonly string[] = [];
  await resultOf(addIdleNodes, async (t) => {
    healthy = t.keepHealthy({ majorityOf: [...NODES, 'client'] });
  });

  expect(healthy).toHaveLength(3);
});

test.for([
  [['a', 'z'], 'unknown node "z"; use one of: a, b, c, client'],
  [{ majorityOf: ['z'] }, 'unknown node "z"'],
  ['majority', 'expected a list of nodes or { majorityOf: nodes }, got "majority"'],
] as const)('keepHealthy rejects %j', async ([nodes, message]) => {
  const run = async (t: T): Promise<void> => void t.keepHealthy(nodes as HealthyNodes);

  expect((await resultOf(addIdleNodes, run)).reason).toContain(message);
});

test('eventually sees a state that lasts for less than one event', async () => {
  const flash = (env: Env): void =>
    void env.setTimer(77, () => ['on', 'off'].forEach((light) => env.show({ light })));
  const result = await resultOf(
    (t) => t.addNode('a', flash),
    (t) =>
      t.eventually('on', 500, (state) =>
        state.get('a')?.get('light') === 'on' ? undefined : 'off',
      ),
  );

  expect(result).toMatchObject({ verdict: 'pass', simMs: 77 });
});

test.for([
  [100, 'pass'],
  [101, 'violation'],
] as const)(
  'with a limit of 100 ms, a condition that takes %i ms is a %s',
  async ([ms, verdict]) => {
    const result = await resultOf(addIdleNodes, (t) =>
      t.eventually('in time', 100, () => t.sleep(ms).then(() => undefined)),
    );

    expect([result.verdict, Math.floor(result.simMs)]).toEqual([verdict, 100]);
  },
);

test('eventually ends at a deadline that has a rounding error', async () => {
  const run = async (t: T): Promise<void> => {
    await t.sleep(0.1);
    await t.eventually('never', 0.2, () => 'no');
  };

  expect(await resultOf(addIdleNodes, run)).toMatchObject({ check: 'never', simMs: 0.3 });
});

test.for([
  // A client that backs off may pause for twice as long as the search's outage has lasted.
  ['auto-1', 10_900, 'pass'],
  ['auto-1', 11_100, 'violation'],
  ['own', 900, 'violation'],
] as const)(
  'after the outage %s, work of %i ms within a limit of 1,000 is a %s',
  async ([id, ms, verdict]) => {
    const faults: FaultAction[] = [{ id, kind: 'pause', node: 'c', atMs: 0, untilMs: 5000 }];
    const setup = (t: T): void => t.addClient('c', (env) => env.sleep(ms));
    const result = await resultOf(setup, (t) => t.clientsDone(), { faults, flushOnHeal: true });

    expect(result.verdict).toBe(verdict);
  },
);

test.for([
  ['a timer', (env: Env): void => void env.setTimer(1, () => env.disk.save('x', '1'))],
  [
    'a promise that is not awaited',
    (env: Env): void => void env.sleep(1).then(() => env.disk.save('x', '1')),
  ],
] as const)('with restartMs, a disk error in %s restarts the node', async ([, program]) => {
  const outcome = async (restartMs?: number): Promise<unknown> => {
    const faults: FaultAction[] = [
      { id: 'f', kind: 'disk-full', node: 'a', atMs: 0, untilMs: 25, restartMs },
    ];
    const result = await resultOf(
      (t) => t.addNode('a', program),
      (t) => t.sleep(50),
      { faults },
    );
    return [result.verdict, result.activity['crashes']];
  };

  expect([await outcome(10), await outcome()]).toEqual([
    ['pass', 3],
    ['crash', 0],
  ]);
});

test.each([
  [{ call: 3 }, 'crash a after it sent vote to b'],
  [{ point: 'voted' }, 'crash a after it sent vote to b (at "voted")'],
])('the crash point %j is printed with its last step and its real end', async (place, text) => {
  const scenario = defineScenario({
    name: 'kept',
    description: 'a node stays down',
    world: {
      faults: [
        {
          id: 'f',
          kind: 'crash-point',
          node: 'a',
          atMs: 0,
          ...place,
          downMs: 50,
          isOptional: true,
        },
      ],
    },
    setup(t) {
      t.addNode('b', (env) => env.receive({ vote() {} }));
      t.addNode('a', async (env) => {
        await env.sleep(5);
        env.send('b', 'vote', 1);
        env.point('voted');
        env.disk.save('vote', '1');
      });
    },
    async run(t) {
      await t.sleep(20);
      t.keepHealthy(['b']);
      await t.sleep(100);
      t.expect('done', false);
    },
  });
  const trace = new Trace();
  const run = await runPlan(scenario, makePlan(scenario, '1'), { host: nodeHost(), trace });

  expect(planLines(run.plan, { ...run, trace: trace.toColumns() }).at(-1)).toContain(
    `from 5 ms  ${text}, kept until the failure by keepHealthy`,
  );
  const { lines } = failureTimeline({
    result: run.result,
    crashEvents: run.crashEvents,
    trace: trace.toColumns(),
  });
  expect(lines.map((line) => line.text)).toContain(text);
});
