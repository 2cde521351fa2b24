import { expect, test } from 'vitest';
import { defineScenario } from '../../framework/authoring/index.ts';
import { runExperiment } from '../../scenarios/testing/run-experiment.ts';
import type { Env } from '../../sim/index.ts';
import { runScenario } from '../../tools/testing/index.ts';
import { checkpointCrashPoints } from '../parts/write-ahead-log.ts';
import { testFake } from '../testing/fakes.ts';
import { testSystem } from '../testing/system-tests.ts';
import { figure3 } from './figure.ts';
import { Placement } from './placement.ts';
import { gfsLayers, settingsOf } from './reference.ts';
import { classifyRegions } from './regions.ts';
import { gfs } from './system.ts';
import { lazy } from './testing/lazy.ts';
import * as noOrder from './testing/no-order.ts';
import { makePlan } from '../../framework/harness/run/make-plan.ts';

// The figure transfers 1 GB per client.
testSystem(gfs, { figures: { [figure3.name]: { set: { megabytes: 64 }, runs: 1 } } });
testFake(gfs, 'gfs/outage', lazy);
testFake(gfs, 'gfs/rival-writes', noOrder);

test('a new master does not place a chunk on the only chunkserver that has reported', async () => {
  // With this seed, the first append reaches the master before two of the three chunkservers have
  // sent a heartbeat. The only chunkserver that the master knows is the one with the faulty disk.
  const bitRot = gfs.scenarios.find(({ name }) => name === 'gfs/bit-rot')!;

  expect((await runScenario(bitRot, 109)).result.verdict).toBe('pass');
});

test('a cached location does not hide the chunks that a file has gained', async () => {
  const { result } = await runExperiment('gfs', { loss: 0, params: { locationCacheMs: 500 } });

  expect(result.verdict).toBe('pass');
  expect(result.brokenAssumptions).toEqual([expect.stringContaining('cached location')]);
});

test('regions are classified as in Table 1', () => {
  const replicas = [
    ['a', 'b', 'c', '', 'e'],
    ['a', 'b', 'x', ''],
  ];

  expect(classifyRegions(replicas, (block) => block === 'b')).toEqual([
    'defined',
    'consistent',
    'inconsistent',
    'inconsistent',
    'inconsistent',
  ]);
});

test('new replicas avoid full disks first, and then chunkservers with recent creations', () => {
  let now = 0;
  const env = { monotonic: () => now, random: { shuffle: (all: string[]) => all } };
  const placement = new Placement(env as unknown as Env, 100);
  const choose = (): string[] =>
    placement.choose(['full', 'a', 'b', 'c'], 2, (server) => (server === 'full' ? 9 : 1));

  expect([choose(), choose()]).toEqual([
    ['a', 'b'],
    ['c', 'a'],
  ]);
  now = 100;
  expect(choose()).toEqual(['a', 'b']);
});

test('invalid paths, offsets and sizes return an error and change nothing', async () => {
  const settings = settingsOf({ leaseMs: 400 });
  const results: unknown[] = [];
  const scenario = defineScenario({
    name: 'gfs/bad-input',
    description: 'a client makes invalid calls',
    setup(t) {
      t.addNode('master', (env) => void gfsLayers.makeGfsMaster(env, settings));
      t.addClient('c0', async (env) => {
        const client = gfsLayers.makeGfsClient(env, settings);
        await client.create('/f');
        for (const path of ['f', '/a//b', '/a/..', '/f'])
          results.push((await client.create(path)).error);
        for (const offset of [-1, 0.5, 1e9])
          results.push((await client.write('/f', offset, ['x'])).error);
        results.push((await client.append('/f', ['x', 'y', 'z'])).error);
        results.push((await client.append('/f', [])).error, (await client.read('/f', 0, -1)).error);
        results.push((await client.append('/g', ['x'])).error, (await client.readAll('/f')).blocks);
      });
    },
  });

  await runScenario(scenario, 1);

  expect(results).toEqual([
    ...Array<string>(3).fill('invalid-path'),
    'exists',
    ...Array<string>(6).fill('invalid-range'),
    'not-found',
    [],
  ]);
});

test('an HDFS append that loses its lease between two packets is not acknowledged', async () => {
  const chaos = gfs.scenarios.find(({ name }) => name === 'hdfs/chaos')!;
  const append = (size: number, thinkMs: number) => ({
    op: 'append',
    path: '/log0',
    size,
    thinkMs,
  });
  const intents = [
    [append(1, 100), append(4, 0)],
    [{ op: 'stat', path: '/log0', thinkMs: 800 }, append(1, 0)],
  ];
  const faults = [
    { id: 'narrow', kind: 'bandwidth', from: 'c0', to: 's0', bytesPerMs: 10, atMs: 100 },
    { id: 'cut', kind: 'cut', between: ['c0'], atMs: 128 },
  ] as const;
  const params = { chunkservers: 3, leaseMs: 400 };
  const plan = makePlan(chaos, '1', { params, faults, profile: 'steady', disk: 'perfect' });
  const clients = intents.map((ops, i) => ({ id: `c${i}`, settings: {}, intents: ops }));

  const { result, history } = await runScenario(chaos, { ...plan, clients, ties: 'fifo' });

  expect(result.verdict).toBe('pass');
  expect(history.filter(({ status }) => status === 'pending')).toMatchObject([{ client: 'c0' }]);
});

test.each(checkpointCrashPoints)('the log stays short across a crash at %s', async (point) => {
  const settings = settingsOf({ leaseMs: 400 });
  const crash = { id: 'crash', kind: 'crash-point', node: 'master', point, nth: 2 } as const;
  const results = new Set<unknown>();
  const scenario = defineScenario({
    name: 'gfs/renames',
    description: 'two clients keep renaming their files',
    plan: () => ({ profile: 'lan', disk: 'reordered', faults: [{ ...crash, atMs: 0, downMs: 1 }] }),
    setup(t) {
      t.addNode('master', (env) => void gfsLayers.makeGfsMaster(env, settings));
      t.addNode(
        's0',
        (env) => void gfsLayers.makeGfsChunkserver(env, { ...settings, report() {} }),
      );
      for (const id of ['c0', 'c1']) {
        t.addClient(id, async (env) => {
          const client = gfsLayers.makeGfsClient(env, settings);
          await client.create(`/${id}-0`);
          await client.append(`/${id}-0`, [id]);
          for (let i = 0; i < 50; i++)
            results.add((await client.rename(`/${id}-${i}`, `/${id}-${i + 1}`)).error);
          results.add((await client.readAll(`/${id}-50`)).blocks?.join());
        });
      }
    },
    async run(t) {
      await t.clientsDone();
      for (const { content } of t.world.disk('master').files.values())
        t.count('stored', content.length);
    },
  });

  const { activity } = (await runScenario(scenario, 1)).result;

  expect([results, activity['crashes']]).toEqual([new Set([undefined, 'c0', 'c1']), 1]);
  // The records of the renames alone take 7,000 bytes.
  expect(activity['stored']).toBeLessThan(2 * settings.checkpointBytes!);
});
