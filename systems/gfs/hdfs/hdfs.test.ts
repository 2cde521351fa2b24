import { expect, test } from 'vitest';
import { defineScenario } from '../../../framework/authoring/index.ts';
import type { FaultAction } from '../../../sim/index.ts';
import { runScenario } from '../../../tools/testing/index.ts';
import { runFor } from '../../testing/run-for.ts';
import type { GfsResult } from '../client.ts';
import { settingsOf } from '../reference.ts';
import { HdfsClient } from './client.ts';
import { DataNode } from './data-node.ts';
import { NameNode } from './name-node.ts';

const settings = settingsOf({ leaseMs: 400, locationCacheMs: 0, racks: 1 });

/** Lets one client per entry of `times` append "ok", and reads the file after all faults. */
async function appendAt(times: readonly number[], faults: readonly FaultAction[]) {
  const results: GfsResult[] = [];
  let stored: readonly string[] | undefined;
  const scenario = defineScenario({
    name: 'adhoc',
    description: 'made for a test',
    maxSimMs: 10_000,
    plan: () => ({ profile: 'steady', faults }),
    setup(t) {
      t.addNode('master', (env) => void new NameNode(env, settings));
      t.addNodes(['s0', 's1', 's2'], (env) => void new DataNode(env, { ...settings, report() {} }));
      for (const [i, atMs] of times.entries()) {
        t.addClient(`c${i}`, async (env) => {
          const client = new HdfsClient(env, settings);
          await client.create('/log');
          await env.sleep(Math.max(0, atMs - t.now()));
          results[i] = await client.append('/log', ['ok']);
        });
      }
      t.addClient('reader', async (env) => {
        await env.sleep(3000);
        stored = (await new HdfsClient(env, settings).readAll('/log')).blocks;
      });
    },
    run: (t) => t.clientsDone(),
  });
  await runScenario(scenario, 1);
  return { results, stored };
}

test("a writer does not take another writer's equal record for its own", async () => {
  const { results, stored } = await appendAt(
    [200, 900],
    [
      { id: 'packets', kind: 'cut', from: 'c0', types: ['packet'], atMs: 100, untilMs: 1500 },
      { id: 'away', kind: 'cut', between: ['c0'], atMs: 300, untilMs: 1500 },
    ],
  );

  expect(stored).toEqual(['ok']);
  expect(results).toEqual([{ isIncomplete: true }, { offset: 0 }]);
});

test('a restarted NameNode waits for all replicas, so that one disk can be lost', async () => {
  const { stored } = await appendAt(
    [200, 605],
    [
      { id: 'late', kind: 'cut', from: ['s1', 's2'], to: 'master', atMs: 500, untilMs: 660 },
      { id: 'restart', kind: 'crash', node: 'master', atMs: 500, untilMs: 550 },
      { id: 'disk', kind: 'crash', node: 's0', atMs: 900, untilMs: 1000, wipe: true },
    ],
  );

  expect(stored).toEqual(['ok', 'ok']);
});

test('a restarted writer does not share a pipeline with its earlier packets', async () => {
  const { results, stored } = await appendAt(
    [200],
    [
      { id: 'slow', kind: 'delay', from: 'c0', types: ['packet'], extraMs: [30, 30], atMs: 100 },
      { id: 'restart', kind: 'crash', node: 'c0', atMs: 215, untilMs: 220 },
    ],
  );

  expect(stored).toEqual(['ok', 'ok']);
  expect(results).toEqual([{ offset: 1 }]);
});

test("a late copy of a close does not end the writer's next lease", async () => {
  const pipelines: unknown[] = [];
  await runFor(300, (t) => {
    t.addNode('master', (env) => void new NameNode(env, settings));
    t.addNodes(['s0', 's1', 's2'], (env) => void new DataNode(env, { ...settings, report() {} }));
    t.addNode('c0', async (env) => {
      const open = (writer: string) =>
        env.call('master', 'locate', { path: '/log', isMutation: true, writer });
      await new HdfsClient(env, settings).create('/log');
      const close = { ...((await open('a')) as object), writer: 'a', isDone: true };
      await env.call('master', 'close', close);
      pipelines.push(await open('a'));
      await env.call('master', 'close', close);
      pipelines.push(await open('b'));
    });
  });

  expect(pipelines).toMatchObject([{ version: 2 }, undefined]);
});
