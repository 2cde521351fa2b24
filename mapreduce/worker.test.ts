import { describe, expect, test } from 'vitest';
import { nodeHost } from '../framework/harness/run/node-host.ts';
import { World, type Env, type Peer } from '../sim/index.ts';
import { decodeInto, encode, type Groups } from './pairs.ts';
import {
  makeWorker,
  sequential,
  sharedFiles,
  wordCount,
  type Application,
  type Files,
} from './index.ts';

/** The coordinator's scripted replies to each kind of request. Undefined means no reply. */
interface Script {
  readonly assign: readonly (object | undefined)[];
  readonly complete?: readonly (object | undefined)[];
  /** Replies to `changes` requests. The last one is repeated. */
  readonly changes?: readonly (object | undefined)[];
  /** The name of the node that serves this worker's map outputs. Default: `all`, a shared disk. */
  readonly holder?: string;
  readonly app?: Application;
  /** Files that exist at the start. */
  readonly files?: Readonly<Record<string, string>>;
  /** Returns the reply of the node `holder` when the worker fetches map outputs from it. */
  readonly fetch?: (holder: string, args: unknown) => unknown;
  /** Slows down the disk, and crashes the worker within 1 ms of its first such request. */
  readonly crashesAt?: string;
}

interface TestRun {
  readonly requests: { method: string; args: unknown; atMs: number }[];
  readonly files: Readonly<Record<string, string>>;
  readonly hasLeft: boolean;
  readonly failure: string | undefined;
}

/** Returns files whose changes take effect late, as over a network. A commit overtakes a write. */
function delayedFiles(env: Env): Files {
  const files = sharedFiles(env);
  return {
    ...files,
    write: (name, content) => env.sleep(10).then(() => files.write(name, content)),
    commit: (from, to) => env.sleep(5).then(() => files.commit(from, to)),
  };
}

/** Runs a worker against a scripted coordinator, which finally says that the job is done. */
async function runScript(script: Script): Promise<TestRun> {
  const { holder = 'all', app = wordCount, crashesAt } = script;
  const hardware = crashesAt === undefined ? 'ideal' : 'cluster-2004';
  const world = new World(1, { host: nodeHost(), plan: { disk: 'lossy', hardware } });
  const requests: TestRun['requests'] = [];
  const asked = new Map<string, number>();
  let hasLeft = false;
  world.addNode('w', async (env) => {
    for (const [name, content] of Object.entries(script.files ?? {})) env.disk.save(name, content);
    const peer = (id: string, answer: (method: string, args: unknown) => unknown): Peer => ({
      ...env.peer(id),
      id,
      async call(method, args) {
        requests.push({
          method: id === 'coordinator' ? method : `${id}.${method}`,
          args,
          atMs: env.now(),
        });
        await env.sleep(1);
        return answer(method, args);
      },
    });
    const coordinator = peer('coordinator', (method) => {
      const n = asked.get(method) ?? 0;
      asked.set(method, n + 1);
      if (method === 'assign')
        return n < script.assign.length ? script.assign[n] : { kind: 'exit' };
      if (method === 'changes') return script.changes?.[Math.min(n, script.changes.length - 1)];
      return method === 'complete' && script.complete !== undefined
        ? script.complete[n]
        : { isFirst: true };
    });
    await makeWorker(
      env,
      {
        coordinator,
        peer: (id) =>
          id === holder ? undefined : peer(id, (_method, args) => script.fetch?.(id, args)),
        input: () => Promise.resolve('b a b'),
        files: delayedFiles(env),
        holder,
      },
      app,
    );
    hasLeft = true;
  });
  const stepMs = crashesAt === undefined ? 60_000 : 1;
  const isDue = (): boolean => requests.some(({ method }) => method === crashesAt);
  for (let untilMs = stepMs; untilMs <= 60_000 && !isDue(); untilMs += stepMs)
    await world.run({ untilMs });
  // Crash the worker, so that only durable files remain.
  world.crash('w');
  const files = [...world.disk('w').files].map(([name, { content }]) => [name, String(content)]);
  const failure = world.failure?.message;
  return { requests, files: Object.fromEntries(files) as TestRun['files'], hasLeft, failure };
}

const map = { kind: 'map', task: 3, attempt: 7, split: { file: 'f' }, reduces: 2 };
const reduce = (...holders: string[]): object => {
  return { kind: 'reduce', task: 1, attempt: 9, asOf: 2, holders };
};
/** A reply from the coordinator that lists the valid outputs of two map tasks. */
const changes = {
  asOf: 2,
  changes: [
    { at: 1, output: { map: 0, attempt: 2, worker: 'w' }, counts: true },
    { at: 2, output: { map: 1, attempt: 5, worker: 'v' }, counts: true },
  ],
};
/** An application whose map function throws on any non-empty input. */
const failing: Application = {
  ...wordCount,
  map(_file, content) {
    if (content === '') return [];
    throw new Error('no such word');
  },
};
const methods = ({ requests }: TestRun): string[] => requests.map(({ method }) => method);

describe('a worker', () => {
  test('keeps asking for tasks, and exits when the job is done', async () => {
    const run = await runScript({ assign: [undefined, { kind: 'wait' }, undefined] });

    expect(methods(run)).toEqual(['assign', 'assign', 'assign', 'assign']);
    expect(run.requests.map(({ args }) => args)).toContainEqual({ worker: 'w' });
    expect(run.hasLeft).toBe(true);
    const pauses = run.requests.slice(1).map(({ atMs }, i) => atMs - run.requests[i]!.atMs);
    for (const ms of pauses) expect(ms).toBeGreaterThanOrEqual(50);
  });

  test('durably writes map output to files specific to its attempt', async () => {
    const run = await runScript({ assign: [map] });
    const names = Object.keys(run.files);

    expect(names).toEqual(['mr-3-0.7', 'mr-3-1.7']);
    const groups: Groups = new Map();
    for (const name of names) decodeInto(groups, run.files[name]!);
    expect(groups).toEqual(
      new Map([
        ['a', ['1']],
        ['b', ['2']],
      ]),
    );
    expect(run.requests[1]).toMatchObject({
      method: 'complete',
      args: { kind: 'map', task: 3, attempt: 7, worker: 'w', holder: 'all' },
    });
  });

  test('retries a completion report until it gets a reply', async () => {
    const run = await runScript({
      assign: [map],
      complete: [undefined, undefined, { isFirst: true }],
    });

    expect(methods(run)).toEqual(['assign', 'complete', 'complete', 'complete', 'assign']);
  });

  test('eventually stops retrying a completion report, and continues', async () => {
    const run = await runScript({
      assign: [map],
      complete: Array.from({ length: 99 }, () => undefined),
    });

    expect(methods(run).filter((method) => method === 'complete')).toHaveLength(20);
    expect(run.hasLeft).toBe(true);
  });

  test('fails with the file and position when the application throws', async () => {
    const split = { file: 'f', from: 10, to: 20 };
    const { failure } = await runScript({ assign: [{ ...map, split }], app: failing });

    expect(failure).toContain('map of f, bytes 10 to 20, line 1 of the split: no such word');
  });

  test('reports bad lines and continues if skipping is allowed', async () => {
    const run = await runScript({ assign: [{ ...map, skip: [] }], app: failing });

    expect(run.requests[1]).toMatchObject({
      method: 'gasp',
      args: { kind: 'map', task: 3, attempt: 7, records: [0] },
    });
    expect(methods(run)).toEqual(['assign', 'gasp', 'assign']);
    expect(Object.keys(run.files)).toEqual([]);
  });

  test('skips the lines that the coordinator lists', async () => {
    const run = await runScript({ assign: [{ ...map, skip: [0] }], app: failing });

    expect(methods(run)).toEqual(['assign', 'complete', 'assign']);
    expect(run.files['mr-3-0.7']).toBe(encode([]));
  });
});

describe('a reduce task', () => {
  const pairs = (...keys: string[]): string => encode(keys.map((key) => [key, ['1']]));

  test('merges and sorts its map outputs from the shared disk', async () => {
    const files = { 'mr-0-1.2': pairs('b', 'a'), 'mr-1-1.5': pairs('b'), 'mr-1-1.4': pairs('c') };
    const run = await runScript({ assign: [reduce('all')], changes: [changes], files });

    expect(run.files['mr-out-1']).toBe('a 1\nb 2\n');
    expect(methods(run)).toEqual(['assign', 'changes', 'complete', 'assign']);
    expect(run.requests[2]).toMatchObject({ args: { kind: 'reduce', attempt: 9 } });
  });

  test('fetches output locations once, and only the changes after that', async () => {
    const later = { at: 3, output: { map: 1, attempt: 5, worker: 'v' }, counts: false };
    const again = { at: 4, output: { map: 1, attempt: 6, worker: 'v' }, counts: true };
    const next = { ...reduce('all'), task: 0, attempt: 10, asOf: 4 };
    const files = { 'mr-0-1.2': pairs('b'), 'mr-1-1.5': pairs('a'), 'mr-0-0.2': pairs('c') };
    const run = await runScript({
      assign: [reduce('all'), reduce('all'), next],
      changes: [changes, { asOf: 4, changes: [later, again] }],
      files: { ...files, 'mr-1-0.6': pairs('d') },
    });

    const asked = run.requests.filter(({ method }) => method === 'changes');
    expect(asked.map(({ args }) => args)).toEqual([
      { holder: 'all', known: 0 },
      { holder: 'all', known: 2 },
    ]);
    expect(run.files['mr-out-0']).toBe('c 1\nd 1\n');
  });

  test('is abandoned if the coordinator does not list the valid outputs', async () => {
    const run = await runScript({ assign: [reduce('all')], changes: [undefined] });

    expect(methods(run)).toEqual(['assign', 'changes', 'assign']);
  });

  test('fetches its input once from each other holder', async () => {
    const run = await runScript({
      holder: 'w',
      assign: [reduce('w', 'other')],
      changes: [{ asOf: 2, changes: changes.changes.slice(0, 1) }],
      files: { 'mr-0-1.2': pairs('b') },
      fetch: () => ({ contents: [pairs('a', 'b'), pairs('a')] }),
    });

    expect(run.files['mr-out-1']).toBe('a 2\nb 2\n');
    const fetches = run.requests.filter(({ method }) => method === 'other.fetch');
    expect(fetches.map(({ args }) => args)).toEqual([{ reduce: 1, asOf: 2 }]);
  });

  test.each([
    ['answers no more', undefined, 5, {}],
    ['cannot tell what it holds', {}, 5, {}],
    ['has lost it', { gone: [5] }, 1, { gone: [5] }],
  ])('tells the coordinator if another holder %s', async (_why, answer, fetches, told) => {
    const run = await runScript({ holder: 'w', assign: [reduce('other')], fetch: () => answer });

    expect(methods(run).filter((method) => method === 'other.fetch')).toHaveLength(fetches);
    const lost = run.requests.filter(({ method }) => method === 'lost');
    const losses = [{ holder: 'other', ...told }];
    const args = { kind: 'reduce', task: 1, attempt: 9, asOf: 2, losses };
    expect(lost.map((request) => request.args)).toEqual([args]);
    expect(methods(run)).not.toContain('complete');
    expect(Object.keys(run.files)).not.toContain('mr-out-1');
  });

  test('reports all lost outputs in one message', async () => {
    const fetch = (holder: string): unknown =>
      holder === 'u' ? { contents: [] } : { gone: [holder.length] };
    const run = await runScript({ holder: 'w', assign: [reduce('x', 'u', 'yy')], fetch });

    const lost = run.requests.filter(({ method }) => method === 'lost');
    const { losses } = lost[0]!.args as { losses: unknown };
    const both = [
      { holder: 'x', gone: [1] },
      { holder: 'yy', gone: [2] },
    ];
    expect(losses).toEqual(expect.arrayContaining(both));
    expect(lost).toHaveLength(1);
  });

  test('reports outputs that are missing from its own disk', async () => {
    const files = { 'mr-0-1.2': pairs('b') };
    const run = await runScript({ assign: [reduce('all')], changes: [changes], files });

    const lost = run.requests.filter(({ method }) => method === 'lost');
    expect(lost.map(({ args }) => args)).toMatchObject([
      { losses: [{ holder: 'all', gone: [5] }] },
    ]);
  });

  test('keeps an output that was already committed, and reports completion', async () => {
    const files = { 'mr-0-1.2': pairs('b'), 'mr-1-1.5': pairs('b'), 'mr-out-1': 'made before' };
    const run = await runScript({ assign: [reduce('all')], changes: [changes], files });

    expect(run.files['mr-out-1']).toBe('made before');
    expect(methods(run)).toContain('complete');
  });

  test('fails on a truncated intermediate file', async () => {
    const torn = pairs('a', 'b').slice(0, 9);
    const files = { 'mr-0-1.2': torn, 'mr-1-1.5': pairs('a') };
    const run = await runScript({ assign: [reduce('all')], changes: [changes], files });

    expect(run.failure).toContain('is truncated');
  });
});

describe('a worker with a disk of its own', () => {
  test('serves its outputs, reports lost ones, or replies empty if unsure', async () => {
    const world = new World(1, { host: nodeHost() });
    let isAnswering = false;
    world.addNode('coordinator', (env) => {
      env.serve({
        assign: () => ({ kind: 'wait' }),
        changes: async () => {
          if (isAnswering) return changes;
          return await new Promise(() => undefined);
        },
      });
    });
    world.addNode('w', async (env) => {
      env.disk.save('mr-0-1.2', encode([]));
      env.disk.save('mr-1-1.5', encode([]));
      env.disk.save('mr-0-0.2', encode([]));
      const coordinator: Peer = {
        ...env.peer('coordinator'),
        id: 'coordinator',
        call: (method, args) => env.call('coordinator', method, args, { timeoutMs: 20 }),
      };
      const host = { coordinator, peer: (id: string) => env.peer(id), holder: 'w' };
      const input = (): Promise<string> => Promise.resolve('');
      await makeWorker(env, { ...host, input, files: sharedFiles(env) }, wordCount);
    });
    const replies: unknown[] = [];
    world.addNode('reader', async (env) => {
      const fetch = (reduce: number): Promise<unknown> =>
        env.call('w', 'fetch', { reduce, asOf: 2 });
      // Two concurrent fetches share one request to the coordinator.
      replies.push(...(await Promise.all([fetch(1), fetch(1)])));
      isAnswering = true;
      replies.push(await fetch(1), await fetch(0));
    });
    await world.run({ untilMs: 2000 });

    const whole = { contents: [encode([]), encode([])] };
    expect(replies).toEqual([{}, {}, whole, { gone: [5] }]);
    expect(world.network.counters.byType.get('changes')).toBe(2);
  });
});

describe('a worker reports a task only after', () => {
  const fetch = (): object => ({ contents: [encode([['a', ['1']]])] });

  test('its map output is durable', async () => {
    const { files } = await runScript({ assign: [map], crashesAt: 'complete' });

    expect(Object.keys(files)).toEqual(['mr-3-0.7', 'mr-3-1.7']);
  });

  test('its reduce output is committed', async () => {
    const { files, requests } = await runScript({
      assign: [reduce('v')],
      fetch,
      crashesAt: 'complete',
    });

    expect(files['mr-out-1']).toBe('a 1\n');
    expect(requests.at(-1)!.args).toMatchObject({ kind: 'reduce', task: 1, attempt: 9 });
  });
});

test.each<[string, Script]>([
  ['complete', { assign: [reduce()], complete: [undefined, { isFirst: true }] }],
  ['v.fetch', { assign: [reduce('v')] }],
])('a worker pauses, and takes no other task, before it repeats %s', async (method, script) => {
  const [, first, second] = (await runScript(script)).requests;

  expect([first!.method, second!.method]).toEqual([method, method]);
  expect(second!.atMs - first!.atMs).toBeGreaterThanOrEqual(20);
});

describe('a key on which reduce throws', () => {
  const app: Application = {
    ...wordCount,
    reduce(key) {
      if (key === 'bad') throw new Error('no such word');
      return 'fine';
    },
  };
  const contents = [encode(['bad', 'good'].map((key) => [key, ['1']]))];
  const runWith = (skip?: string[]): Promise<TestRun> =>
    runScript({ assign: [{ ...reduce('v'), skip }], app, fetch: () => ({ contents }) });

  test('fails a job that does not skip records', async () => {
    expect((await runWith()).failure).toContain('no such word');
    await expect(sequential(app, [{ file: 'f' }], () => 'bad')).rejects.toThrow('no such word');
  });

  test('is otherwise reported, and the attempt writes nothing', async () => {
    const { requests, files } = await runWith([]);

    expect(requests[2]).toMatchObject({
      method: 'gasp',
      args: { kind: 'reduce', task: 1, attempt: 9, records: ['bad'] },
    });
    expect(files).toEqual({});
  });

  test('is left out once the coordinator says so', async () => {
    expect((await runWith(['bad'])).files['mr-out-1']).toBe('good fine\n');
  });
});
