import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { makeRaft, type MakeRaft, type Raft, type RaftLayers } from '../../raft/index.ts';
import { defineScenario, type Scenario } from '../../framework/definitions/define/scenario.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import { runScenario } from '../../tools/testing/run/run-scenario.ts';
import { Cluster, raftLayers } from './cluster.ts';

type Run = Tester<unknown, RaftLayers>;

/** Returns a scenario that starts three servers and then calls `look`. */
function lookingAt(look: (t: Run, cluster: Cluster) => Promise<void> | void): Scenario {
  return defineScenario({
    name: 'test/cluster',
    description: 'three servers for a moment',
    params: z.object({}),
    layers: raftLayers,
    setup: (t) => new Cluster(t, { servers: 3 }),
    run: (t, cluster) => Promise.resolve(look(t, cluster)),
  });
}

/** The reference Raft without the `isSynchronous` flag, so it counts as asynchronous. */
const promising: MakeRaft = (...args) => makeRaft(...args);

describe('whether servers are synchronous', () => {
  const whose = [
    { who: 'the reference implementation', layers: undefined, isSynchronous: true },
    { who: 'one that declares nothing', layers: { makeRaft: promising }, isSynchronous: false },
    {
      who: 'one that declares it',
      layers: { makeRaft: Object.assign(promising.bind(undefined), { isSynchronous: true }) },
      isSynchronous: true,
    },
    { who: 'layers that replace nothing', layers: {}, isSynchronous: true },
  ];

  test.each(whose)('is determined by $who', async ({ layers, isSynchronous }) => {
    const seen: unknown[] = [];
    const scenario = lookingAt((t, { ids }) => {
      for (const id of ids) seen.push(t.world.machine(id).currentIncarnation?.synchronous);
    });
    const { result } = await runScenario(scenario, 1, { layers });

    expect(result.verdict).toBe('pass');
    expect(seen).toEqual([isSynchronous, isSynchronous, isSynchronous]);
  });
});

test('an implementation is evaluated once for its flags, and once per incarnation', async () => {
  let evaluated = 0;
  const evaluate = (): RaftLayers => {
    evaluated++;
    return { makeRaft: promising };
  };
  const scenario = lookingAt(async (t, cluster) => {
    await t.sleep(1);
    cluster.crash(0);
    cluster.restart(0);
    await t.sleep(1);
    expect(t.declaredLayers()).toBe(t.declaredLayers());
  });
  const { result } = await runScenario(scenario, 1, {
    implementation: { name: 'counted', evaluate },
  });

  expect(result.verdict).toBe('pass');
  // The implementation's code is evaluated once to read its flags, and once for each of the four
  // times that a server starts.
  expect(evaluated).toBe(5);
});

describe('an invalid Raft implementation gets an error that names the missing part', () => {
  const ofRaft = (change: (own: Raft) => unknown): RaftLayers => ({
    makeRaft: ((...args) => change(makeRaft(...args))) as MakeRaft,
  });
  const wanted = 'makeRaft must return {start, getState, snapshot, handlers}';

  test.each([
    ['nothing', ofRaft(() => undefined), `${wanted}, not undefined`],
    ['a promise', ofRaft(async (own) => own), `${wanted}: no start`],
    ['no getState', ofRaft(({ start }) => ({ start })), `${wanted}: no getState`],
    ['no handlers', ofRaft((own) => ({ ...own, handlers: undefined })), `${wanted}: no handlers`],
    [
      'no state',
      ofRaft((own) => ({ ...own, getState: () => undefined })),
      'getState() must return {term, isLeader}, not undefined',
    ],
  ])('%s', async (_, layers, message) => {
    const scenario = lookingAt(async (t, cluster) => {
      await t.sleep(1000);
      await cluster.state(0);
    });
    const { result } = await runScenario(scenario, 1, { layers });

    expect([result.verdict, result.reason]).toEqual(['crash', `TypeError: ${message}`]);
  });
});
