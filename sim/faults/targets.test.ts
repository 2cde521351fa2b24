import { describe, expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import {
  PlanError,
  World,
  type FaultAction,
  type NodeTarget,
  type WorldOptions,
} from '../index.ts';

const ids = ['a', 'b', 'c'];

/** Runs three nodes in two zones, and returns the ones that crashed. */
async function crashed(
  node: NodeTarget,
  options: Partial<WorldOptions> = {},
): Promise<{ readonly lives: string; readonly world: World }> {
  const faults: FaultAction[] = [{ id: 'x', kind: 'crash', atMs: 10, untilMs: 20, node }];
  const plan = { profile: 'steady', faults };
  const world: World = new World('targets', { host: nodeHost(), plan, ...options });
  for (const [i, id] of ids.entries()) {
    world.addNode(id, () => {}, { labels: { zone: i < 2 ? 'west' : 'east' } });
  }
  await world.run();
  const lives = ids.filter((id) => world.machine(id).lives > 1).join('');
  return { lives, world };
}

test('a selector cuts off only the node that is the leader when the fault starts', async () => {
  const faults: FaultAction[] = [
    { id: 'i', kind: 'cut', atMs: 10, untilMs: 20, between: [{ select: 'leader' }, ids] },
  ];
  const selectors = { leader: () => 'b' };
  const plan = { profile: 'steady', faults };
  const world: World = new World(1, { host: nodeHost(), plan, selectors });
  const got: Record<'during' | 'after', string[]> = { during: [], after: [] };
  for (const id of ids) {
    world.addNode(id, (env) => {
      const phase = (): 'during' | 'after' => (env.now() < 20 ? 'during' : 'after');
      env.receive({ m: (_, from) => void got[phase()].push(`${from}${id}`) });
      const others = ids.filter((other) => other !== id);
      for (const ms of [15, 25]) {
        env.setTimer(ms, () => others.forEach((other) => env.send(other, 'm', {})));
      }
    });
  }
  await world.run();
  expect(got.during.toSorted()).toEqual(['ac', 'ca']);
  expect(got.after.toSorted()).toEqual(['ab', 'ac', 'ba', 'bc', 'ca', 'cb']);
});

describe('a target', () => {
  const selectors = { leader: () => 'c', followers: () => ['a', 'b'], nobody: () => undefined };
  const targets: readonly [NodeTarget, string][] = [
    ['b', 'b'],
    [['a', 'c'], 'ac'],
    [{ label: 'zone', is: 'west' }, 'ab'],
    [{ select: 'leader' }, 'c'],
    [{ select: 'followers' }, 'ab'],
  ];
  test.each(targets)('%j is resolved, and recorded', async (target, names) => {
    const { lives, world } = await crashed(target, { selectors });
    expect(lives).toBe(names);
    expect(world.idleFaults).toEqual([]);
    const recorded = world.faultsStarted[0] as { node: string | string[] };
    expect([recorded.node].flat().join('')).toBe(names);
    // The recorded action names the selected node directly, so it reproduces the same run without
    // the selector.
    const again = await crashed(recorded.node);
    expect(again.world.digest()).toBe(world.digest());
  });

  const vain: NodeTarget[] = [[], { label: 'zone', is: 'north' }, { label: 'rack', is: 'west' }];
  test.each([...vain, { select: 'nobody' }])(
    '%j matches no node, which is reported',
    async (target) => {
      const { lives, world } = await crashed(target, { selectors });
      expect([lives, world.idleFaults]).toEqual(['', ['x']]);
      expect(world.faultsStarted[0]).toMatchObject({ node: [] });
    },
  );

  test('is resolved when the fault starts', async () => {
    let leader = 'a';
    const chosen: string[] = [];
    const faults: FaultAction[] = [10, 30].map((atMs) => ({
      ...{ id: `x${atMs}`, kind: 'pause', atMs, untilMs: atMs + 5, node: { select: 'leader' } },
    }));
    const plan = { profile: 'steady', faults };
    const world = new World(1, { host: nodeHost(), plan, selectors: { leader: () => leader } });
    for (const id of ids) world.addNode(id, () => {});
    world.addNode('n', (env) => void env.setTimer(20, () => void (leader = 'b')));
    await world.run();
    for (const action of world.faultsStarted)
      chosen.push(...(action as unknown as { node: string[] }).node);
    expect(chosen).toEqual(['a', 'b']);
  });

  test('is resolved in every field of a message fault', async () => {
    const faults: FaultAction[] = [
      { id: 'f', kind: 'cut', atMs: 0, from: { select: 'leader' }, to: { label: 'zone', is: 'w' } },
      { id: 'b', kind: 'clog', atMs: 0, between: [{ select: 'leader' }, 'b'] },
    ];
    const plan = { profile: 'steady', faults };
    const world = new World(1, { host: nodeHost(), plan, selectors });
    for (const id of ids) world.addNode(id, () => {}, { labels: { zone: id === 'a' ? 'w' : 'e' } });
    await world.run();
    expect(world.faultsStarted).toEqual([
      { id: 'f', kind: 'cut', atMs: 0, from: ['c'], to: ['a'] },
      { id: 'b', kind: 'clog', atMs: 0, between: [['c'], 'b'] },
    ]);
  });

  test('whose crash point is never reached is reported', async () => {
    const point = { kind: 'crash-point', node: 'a', atMs: 0, downMs: 1 } as const;
    const faults: FaultAction[] = [
      { ...point, id: 'never', point: 'nowhere' },
      { ...point, id: 'late', call: 99 },
      { ...point, id: 'other life', life: 7, call: 1 },
    ];
    const world = new World(1, { host: nodeHost(), plan: { profile: 'steady', faults } });
    world.addNode('a', (env) => env.sleep(5));
    await world.run();
    expect(world.idleFaults).toEqual(['never', 'late', 'other life']);
  });
});

test.each([
  [['a', 'b', 'c'], 'b'],
  [{ select: 'others' }, 'c'],
] satisfies [NodeTarget, string][])(
  '%j: the first node to reach the crash point crashes',
  async (node, who) => {
    const point = {
      id: 'p',
      kind: 'crash-point',
      atMs: 0,
      point: 'takes over',
      downMs: 5,
    } as const;
    const plan = { profile: 'steady', faults: [{ ...point, node }] };
    const selectors = { others: () => ['a', 'c'] };
    const world = new World(1, { host: nodeHost(), plan, selectors });
    const atMs = { a: 30, b: 10, c: 20 };
    for (const [id, ms] of Object.entries(atMs)) {
      world.addNode(id, (env) => void env.setTimer(ms, () => env.point('takes over')));
    }
    await world.run();

    expect(ids.filter((id) => world.machine(id).lives > 1)).toEqual([who]);
  },
);

describe('a validation error names the entry and field', () => {
  const at = { id: 'f', atMs: 1 };
  const bad = (fields: object): FaultAction => ({ ...at, ...fields }) as unknown as FaultAction;
  const ppm = 1_000_001;
  const wrong: readonly [field: string, FaultAction, why: string][] = [
    ['ppm', bad({ kind: 'loss', ppm }), 'expected parts per million'],
    ['ppm', bad({ kind: 'loss', ppm: Number.NaN }), 'expected parts per million'],
    ['ppm', bad({ kind: 'loss', ppm: -1 }), 'expected parts per million'],
    ['burstPpm', bad({ kind: 'loss', ppm: 1, burstPpm: 0.5 }), 'expected parts per million'],
    ['ppm', bad({ kind: 'duplicate', ppm }), 'expected parts per million'],
    ['laterMs', bad({ kind: 'duplicate', ppm: 1, laterMs: [5, 4] }), 'expected [min, max]'],
    ['extraMs', bad({ kind: 'delay', extraMs: [-1, 4] }), 'expected [min, max]'],
    ['extraMs', bad({ kind: 'delay', extraMs: [1, Infinity] }), 'expected [min, max]'],
    ['ppm', bad({ kind: 'delay', extraMs: [1, 2], ppm }), 'expected parts per million'],
    ['windowMs', bad({ kind: 'reorder', windowMs: 0 }), 'expected an integer from 1'],
    ['ppm', bad({ kind: 'corrupt', ppm }), 'expected parts per million'],
    [
      'flapMs',
      bad({ kind: 'partition', groups: [['a'], ['b']], flapMs: [0, 1] }),
      '[on, off] durations',
    ],
    ['flapMs', bad({ kind: 'cut', flapMs: [1, Number.NaN] }), 'expected [on, off] durations'],
    ['messages', bad({ kind: 'capacity', messages: 0 }), 'expected a positive integer'],
    ['bytesPerMs', bad({ kind: 'bandwidth', bytesPerMs: 0.5 }), 'expected a positive integer'],
    [
      'call',
      bad({ kind: 'crash-point', node: 'a', downMs: 1 }),
      'exactly one of "call" and "point"',
    ],
    ['call', bad({ kind: 'crash-point', node: 'a', downMs: 1, call: 0 }), 'a positive integer'],
    [
      'nth',
      bad({ kind: 'crash-point', node: 'a', downMs: 1, point: 'p', nth: 0 }),
      'a positive integer',
    ],
    ['downMs', bad({ kind: 'crash-point', node: 'a', downMs: -1, call: 1 }), 'milliseconds'],
    ['stepMs', bad({ kind: 'slow', node: 'a', stepMs: [0.5, 1] }), 'expected [min, max]'],
    [
      'offsetMs',
      bad({ kind: 'clock', node: 'a', offsetMs: Number.NaN }),
      'expected an offset from',
    ],
    [
      'driftPpm',
      bad({ kind: 'clock', node: 'a', driftPpm: 500_001 }),
      'an integer from -500000 to 500000',
    ],
    ['atMs', bad({ kind: 'pause', node: 'a', atMs: Number.NaN }), 'got NaN'],
    ['atMs', bad({ kind: 'pause', node: 'a', atMs: -1 }), 'got -1'],
    ['untilMs', bad({ kind: 'pause', node: 'a', untilMs: Infinity }), 'got Infinity'],
    ['untilMs', bad({ kind: 'pause', node: 'a', untilMs: 0.5 }), 'must be later than atMs'],
    ['node', bad({ kind: 'pause', node: ['a', 'z'] }), 'unknown node "z"; use one of: a, b, c'],
    ['from', bad({ kind: 'cut', from: 'z' }), 'unknown node "z"'],
    ['between[1]', bad({ kind: 'clog', between: ['a', 'z'] }), 'unknown node "z"'],
    [
      'node',
      bad({ kind: 'pause', node: { select: 'king' } }),
      'has no selector "king"; available selectors: none',
    ],
  ];
  test.each(wrong)('%s of %j', async (field, fault, why) => {
    const good: FaultAction = { id: 'good', kind: 'pause', node: 'a', atMs: 0 };
    const plan = { profile: 'steady', faults: [good, fault] };
    const world = new World(1, { host: nodeHost(), plan });
    for (const id of ids) world.addNode(id, () => {});
    const refusal = await world.run().catch((error: unknown) => error);
    expect(refusal).toBeInstanceOf(PlanError);
    expect((refusal as PlanError).message).toContain(`faults[1].${field} (f): `);
    expect((refusal as PlanError).message).toContain(why);
    // No fault was started.
    expect([world.events, world.faultsBegun]).toEqual([0, 0]);
  });
});
