import { describe, expect, test } from 'vitest';
import { nodeHost } from '../framework/harness/run/node-host.ts';
import { World, type Env, type WorldPlan } from '../sim/index.ts';
import { fileServer, remoteFiles, sharedFiles, type Files } from './index.ts';

type Kind = 'shared' | 'remote';

/** Runs workers that share one file system. A crash loses everything that is not durable. */
async function together(
  kind: Kind,
  programs: Readonly<Record<string, (files: Files, env: Env) => Promise<void>>>,
  plan: Partial<WorldPlan> = {},
): Promise<World> {
  const world = new World(1, { host: nodeHost(), plan: { disk: 'lossy', ...plan } });
  const at = { disk: 'files' };
  if (kind === 'remote') world.addNode('server', (env) => env.serve(fileServer(env)), at);
  for (const [id, program] of Object.entries(programs)) {
    const files = (env: Env): Files =>
      kind === 'shared' ? sharedFiles(env) : remoteFiles(env, env.peer('server'));
    world.addNode(id, (env) => program(files(env), env), kind === 'shared' ? at : {});
  }
  await world.run({ untilMs: 60_000 });
  expect(world.failure).toBeUndefined();
  return world;
}

const outputOf = (world: World): unknown =>
  world.disk(world.nodeIds()[0]!).files.get('out')?.content;

describe.each<Kind>(['shared', 'remote'])('%s files', (kind) => {
  test('the first of two commits to one name wins', async () => {
    const got: string[] = [];
    const commit =
      (what: string, afterMs: number) =>
      async (files: Files, env: Env): Promise<void> => {
        await files.write(`tmp-${what}`, what);
        await env.sleep(afterMs);
        if (await files.commit(`tmp-${what}`, 'out')) got.push(what);
      };
    const world = await together(kind, { a: commit('late', 20), b: commit('early', 10) });

    expect(got).toEqual(['early']);
    expect(outputOf(world)).toBe('early');
  });

  test('a second commit of the same temporary name is refused', async () => {
    const results: boolean[] = [];
    const world = await together(kind, {
      a: async (files) => {
        for (const content of ['first', 'second']) {
          await files.write('tmp', content);
          results.push(await files.commit('tmp', 'out'));
        }
      },
    });

    expect(results).toEqual([true, false]);
    expect(outputOf(world)).toBe('first');
  });

  test('reading a missing file returns undefined', async () => {
    const read: unknown[] = [];
    await together(kind, {
      a: async (files) => {
        read.push(await files.read('out'));
        await files.write('tmp', '');
        await files.commit('tmp', 'out');
        read.push(await files.read('out'), await files.read('tmp'));
      },
    });

    expect(read).toEqual([undefined, '', undefined]);
  });

  test('a committed file stays visible after a crash', async () => {
    const seen: unknown[] = [];
    await together(
      kind,
      {
        a: async (files, env) => {
          if (env.incarnation > 1) return;
          await files.write('tmp', 'whole');
          await files.commit('tmp', 'out');
          env.point('committed');
          await env.sleep(1000);
        },
        b: async (files, env) => {
          for (let i = 0; i < 30; i++) {
            seen.push(await files.read('out'));
            await env.sleep(2);
          }
        },
      },
      {
        faults: [
          { id: 'c', kind: 'crash-point', atMs: 0, node: 'a', point: 'committed', downMs: 5 },
        ],
      },
    );
    const first = seen.indexOf('whole');

    expect(first).toBeGreaterThan(-1);
    expect(new Set(seen.slice(first))).toEqual(new Set(['whole']));
  });
});

test('a commit whose reply is lost happens once and still reports success', async () => {
  let answers: boolean[] = [];
  const override = { link: 'server>a', type: 'commit.reply', n: 0, fate: 'drop' } as const;
  const world = await together(
    'remote',
    {
      a: async (files) => {
        await files.write('tmp', 'whole');
        answers = [await files.commit('tmp', 'out')];
      },
    },
    { overrides: [override] },
  );

  expect(world.network.overrides.unmatched).toBe(0);
  expect(answers).toEqual([true]);
  expect(outputOf(world)).toBe('whole');
});

test.each(['write', 'commit'])('a late copy of a %s spares a reused name', async (type) => {
  const fate = { delayUs: 1000, and: 'duplicate', copyLaterUs: 500_000 } as const;
  const world = await together(
    'remote',
    {
      a: async (files, env) => {
        await files.write('tmp', 'first');
        await files.commit('tmp', 'other');
        await files.write('tmp', 'second');
        await env.sleep(1000);
        await files.commit('tmp', 'out');
      },
    },
    { overrides: [{ link: 'a>server', type, n: 0, fate }] },
  );

  expect(world.network.overrides.unmatched).toBe(0);
  expect(outputOf(world)).toBe('second');
});

test('a write from before a restart does not replace a later one', async () => {
  const world = await together(
    'remote',
    {
      a: async (files, env) => {
        await files.write('tmp', `incarnation ${env.incarnation}`);
        await env.sleep(1000);
        await files.commit('tmp', 'out');
      },
    },
    {
      overrides: [{ link: 'a>server', type: 'write', n: 0, fate: { delayUs: 500_000 } }],
      faults: [{ id: 'c', kind: 'crash', node: 'a', atMs: 10, untilMs: 20 }],
    },
  );

  expect(outputOf(world)).toBe('incarnation 2');
});

test.each<Kind>(['shared', 'remote'])('a write to %s files is durable on return', async (kind) => {
  const world = new World(1, {
    host: nodeHost(),
    plan: { disk: 'lossy', hardware: 'cluster-2004' },
  });
  let isWritten = false;
  world.addNode('node', async (env) => {
    env.serve(fileServer(env));
    const files = kind === 'shared' ? sharedFiles(env) : remoteFiles(env, env.peer('node'));
    await files.write('out', 'text');
    isWritten = true;
  });
  for (let untilMs = 0; untilMs < 100; untilMs++) if (!isWritten) await world.run({ untilMs });
  world.crash('node');

  expect(outputOf(world)).toBe('text');
});

test('remote files pause before they repeat a request', async () => {
  const sentMs: number[] = [];
  await together('remote', {
    async a(_files, env) {
      const call = async (): Promise<unknown> => (sentMs.push(env.now()) < 3 ? undefined : {});
      await remoteFiles(env, { ...env.peer('server'), call }).write('out', '');
    },
  });

  expect(sentMs).toEqual([0, 50, 100]);
});

test.each<Kind>(['shared', 'remote'])('%s files do not commit a missing file', async (kind) => {
  const world = await together(kind, {
    a: async (files) => expect(await files.commit('missing', 'out')).toBe(false),
  });

  expect(outputOf(world)).toBeUndefined();
});
