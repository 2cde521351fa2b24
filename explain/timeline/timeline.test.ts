import { stripVTControlCharacters } from 'node:util';
import { expect, test } from 'vitest';
import type { RunResult } from '../../harness/judge/result.ts';
import { nodeHost } from '../../harness/run/node-host.ts';
import { Trace, World, type Env, type FaultAction, type Subject } from '../../sim/index.ts';
import { failureTimelineLines } from '../../report/text/failure-timeline.ts';
import { failureTimeline, type TracedFailure } from './timeline.ts';
import { decoded } from '../../harness/decoded.ts';
import { differences } from './differences.ts';

interface Setting extends Pick<TracedFailure, 'focus'> {
  readonly disk?: string;
  readonly method?: string;
  readonly subject?: Subject;
  /** The time at which the server crashes and restarts, in ms. */
  readonly crashMs?: number;
  readonly faults?: readonly FaultAction[];
  readonly class?: RunResult['class'];
}

/** Sends a server `put` requests with these arguments, 10 ms apart, and returns the timeline. */
async function timelineOf(
  put: (env: Env, args: never) => unknown,
  requests: readonly unknown[],
  { focus, crashMs, disk = 'perfect', method = 'put', faults = [], ...failure }: Setting = {},
): Promise<string[]> {
  const trace = new Trace();
  const world = new World(1, { host: nodeHost(), trace, plan: { profile: 'lan', disk, faults } });
  world.addNode('s', (env) => env.serve({ put: (args: never) => put(env, args) }));
  world.addNode('c', async (env) => {
    for (const args of requests) {
      await env.sleep(10);
      await env.call('s', method, args);
    }
  });
  if (crashMs !== undefined) {
    await world.run({ untilMs: crashMs });
    world.crash('s');
    world.restart('s');
  }
  await world.run({ untilMs: 10_000 });
  const result = { verdict: 'violation', ...failure } as RunResult;
  const lines = failureTimelineLines({ result, focus, trace: trace.toColumns() }, 100);
  return lines.map((line) =>
    stripVTControlCharacters(line)
      .replace(/^ +(\d\.\d{3} +)?/, '')
      .replace(/ +/g, ' '),
  );
}

const append = ({ disk }: Env, order: unknown): void =>
  disk.append('log', `${JSON.stringify(order)}\n`);

test('shows what was written, what a crash lost, and the final state', async () => {
  const put = async (env: Env, order: { key: string }): Promise<void> => {
    append(env, order);
    if (order.key === 'one') await env.disk.fsync('log');
  };

  expect(
    await timelineOf(put, [{ key: 'one' }, { key: 'two' }], { disk: 'lossy', crashMs: 100 }),
  ).toEqual([
    'Timeline (seconds):',
    's disk log[0] = {key:one} <- put {key:one} from c',
    's disk log[1] = {key:two} <- put {key:two} from c',
    'fault crash s, restart at 0.023',
    's disk log[1] loses {key:two} <- crash',
    'State at 0.023 s:',
    's disk: log=[{key:one}]',
  ]);
});

test('a stall is not explained by a lost request if a later one has arrived', async () => {
  const requests = Array.from({ length: 12 }, (_, i) => ({ key: `k${i}` }));
  const faults: FaultAction[] = [{ id: 'f', kind: 'loss', ppm: 500_000, atMs: 0, untilMs: 100 }];
  const losses = async (kind: RunResult['class']): Promise<string[]> =>
    (await timelineOf(() => 'ok', requests, { faults, class: kind })).filter((line) =>
      line.includes(' lost)'),
    );

  expect(await losses('safety')).not.toEqual([]);
  expect(await losses('liveness')).toEqual([]);
});

test('a subject selects its changes and its refused requests from many others', async () => {
  const keys = ['early', ...Array.from({ length: 40 }, (_, i) => `k${i}`)];
  const requests = [{ key: 'early', isRefused: true }, ...keys.map((key) => ({ key }))];
  const put = (env: Env, args: { isRefused?: true }): unknown =>
    args.isRefused ? 'no' : append(env, args);
  const lines = await timelineOf(put, requests, { subject: { key: 'early' } });

  expect(lines.slice(1, -2)).toEqual([
    's put {key:early isRefused:true} -> no <- c',
    's disk log[0] = {key:early} <- put {key:early} from c',
  ]);
  expect((await timelineOf(put, requests)).join()).not.toContain('= {key:early}');
});

test('a lower layer is left out, unless the subject has one of its names', async () => {
  const put = (env: Env, term: number): void => env.show({ term, rows: term });
  const focus = { lowerLayerNames: /^term$/ };

  expect((await timelineOf(put, [1], { focus })).join()).not.toContain('term');
  expect((await timelineOf(put, [1], { focus, subject: { term: 1 } })).join()).toContain('term');
});

test.each([
  ['binary', new Uint8Array(300), '<300 bytes>'],
  ['Go state', 'ĀāĂ'.repeat(10), '<30 bytes>'],
  ['huge', 'x'.repeat(1_000_000), '<1000000 bytes>'],
])('a %s file is shown by its size', async (_, content, size) => {
  const lines = await timelineOf((env) => env.disk.save('blob', content), [null]);

  expect(lines[1]).toBe(`s disk blob = ${size} <- put from c`);
});

test('a request without a handler is not called lost', async () => {
  const lines = await timelineOf(append, [{ key: 'one' }], { method: 'putt' });

  expect(lines).toContain('s putt {key:one} (no handler) <- c');
});

test('a deleted file is called that', async () => {
  const put = ({ disk }: Env, text: string): void =>
    text === '' ? disk.remove('file') : disk.save('file', text);

  expect(await timelineOf(put, ['old', ''])).toContain(
    's disk file is deleted, and held old <- put from c',
  );
});

test.each([
  [1, ['b', 'c']],
  [5, ['c']],
])('with %i cuts, the lost messages to %s are listed', (cuts, receivers) => {
  const trace = new Trace();
  const at = { event: 1, cause: 1, timeUs: 0 };
  const payload = { kind: 'cut', to: 'b', types: ['store'] };
  for (let i = 0; i < cuts; i++)
    trace.record({ ...at, kind: 'fault', label: `f${i}`, text: 'cut store of all > b', payload });
  for (const to of ['b', 'c']) {
    trace.record({ ...at, kind: 'start', node: to, label: 'start' });
    trace.record({ ...at, kind: 'lost', node: 'a', from: 'a', to, label: 'store', n: 0 });
  }
  const { lines } = failureTimeline({ result: {} as RunResult, trace: trace.toColumns() });

  const lost = lines.filter(({ text }) => text === 'store (request lost)');
  expect(lost.flatMap(({ nodes }) => nodes).toSorted()).toEqual(receivers);
});

const counts = Array.from({ length: 40 }, (_, i) => i + 1);

test('the write from which a node restarts is shown despite many later ones', async () => {
  const save = ({ disk }: Env, count: number): void => disk.save('count', `${count}`);
  const lines = await timelineOf(save, counts, { crashMs: 100 });

  expect(lines[lines.findIndex((line) => line.includes('crash s')) - 1]).toContain('8 -> 9');
  expect(lines.length).toBeLessThan(12);
});

test('only the changes that can have influenced the failing node are shown', async () => {
  const trace = new Trace();
  const world = new World(1, { host: nodeHost(), trace, plan: { profile: 'lan' } });
  world.addNode('failing', (env) => env.serve({ put: () => env.show({ isWrong: true }) }));
  for (const id of ['sender', 'bystander']) {
    world.addNode(id, async (env) => {
      await env.sleep(10);
      env.show({ [`${id}Before`]: true });
      await env.sleep(10);
      if (id === 'sender') void env.call('failing', 'put', {});
      await env.sleep(10);
      env.show({ [`${id}After`]: true });
    });
  }
  await world.run();
  const result = { subject: { node: 'failing' } } as unknown as RunResult;

  const { lines } = failureTimeline({ result, trace: trace.toColumns() });

  expect(lines.map(({ text }) => text)).toEqual(['senderBefore = true', 'isWrong = true']);
});

test('an entry that only moves to another file is no change', async () => {
  const entry = { term: 1, command: 'x' };
  const put = (env: Env, step: number): void => {
    if (step === 1) return append(env, entry);
    env.disk.save('state', JSON.stringify({ term: 7, entries: [entry] }));
    env.disk.remove('log');
  };

  expect((await timelineOf(put, [1, 2]))[2]).toBe('s disk term = 7 <- put 2 from c');
});

test('checksummed records, JSON in strings and saved maps are compared as data', () => {
  const saved = (value: string): unknown =>
    decoded(`0badc0de ${JSON.stringify({ state: JSON.stringify([['k', value]]) })}`);

  expect(differences(saved('a'), saved('b'), [])).toEqual([
    { path: ['state', 'k'], old: 'a', value: 'b' },
  ]);
});

test('equal changes share a line only if the first node has not changed again', async () => {
  const trace = new Trace();
  const world = new World(1, { host: nodeHost(), trace });
  for (const [id, startMs] of [
    ['a', 10],
    ['b', 30],
  ] as const) {
    world.addNode(id, async (env) => {
      env.show({ isHolder: false });
      await env.sleep(startMs);
      env.show({ isHolder: true });
      await env.sleep(10);
      env.show({ isHolder: false });
    });
  }
  await world.run();
  const result = { verdict: 'violation' } as RunResult;

  const { lines } = failureTimeline({ result, focus: undefined, trace: trace.toColumns() });

  const takers = lines.filter(({ text }) => text.includes('false -> true'));
  expect(takers.map(({ nodes }) => nodes)).toEqual([['a'], ['b']]);
});

test.each([
  [11, 'timer'],
  [200, 'timer, the last at 0.200'],
])('a change at 10 ms and an equal one at %i ms have the cause "%s"', async (lastMs, cause) => {
  const trace = new Trace();
  const world = new World(1, { host: nodeHost(), trace });
  for (const [id, atMs] of Object.entries({ a: 10, b: lastMs })) {
    world.addNode(id, async (env) => {
      env.show({ isHolder: false });
      await env.sleep(atMs);
      env.show({ isHolder: true });
    });
  }
  await world.run();
  const result = { verdict: 'violation' } as RunResult;

  const { lines } = failureTimeline({ result, focus: undefined, trace: trace.toColumns() });

  expect(lines.at(-1)).toMatchObject({ timeUs: 10_000, nodes: ['a', 'b'], cause });
});

test('a file that is never read is left out, unless only it has the subject', async () => {
  const setting = { subject: { key: 'one' }, crashMs: 100 };
  const logging = (isStored: boolean) => (env: Env, order: unknown) => {
    env.disk.read('log');
    append(env, isStored ? order : 'nothing');
    env.disk.append('access', `${JSON.stringify(order)}\n`);
  };

  expect((await timelineOf(logging(true), [{ key: 'one' }], setting)).join()).not.toContain(
    'access',
  );
  expect((await timelineOf(logging(false), [{ key: 'one' }], setting)).join()).toContain('access');
});

test('a change says whether it was saved, if its node crashes', async () => {
  const put = (env: Env, term: number): void => {
    env.show({ term });
    if (term === 1) env.disk.save('state', JSON.stringify({ currentTerm: term }));
  };

  expect((await timelineOf(put, [1, 2], { crashMs: 100 })).slice(1, 3)).toEqual([
    's term = 1 (saved) <- put 1 from c',
    's term: 1 -> 2 <- put 2 from c',
  ]);
});

test('the changes that requests about another key have caused are left out', async () => {
  const put = ({ disk }: Env, { key }: { key: string }): void => disk.save(key, '1');
  const lines = await timelineOf(put, [{ key: 'one' }, { key: 'two' }], {
    subject: { key: 'one' },
  });

  expect(lines.join()).toContain('disk one = 1');
  expect(lines.join()).not.toContain('two = 1');
});

test("a change that a request for the subject's key has caused is shown", async () => {
  const put = ({ disk }: Env, { value }: { value: number }): void => disk.save('data', `${value}`);
  const requests = [1, 2, 3, 4].map((value) => ({ key: 'k', value }));

  const lines = await timelineOf(put, requests, { subject: { key: 'k' } });

  expect(lines.filter((line) => line.startsWith('s disk data'))).toHaveLength(4);
});

test('a request shows the time of its reply if another line precedes that reply', async () => {
  const put = async (env: Env): Promise<string> => {
    await env.sleep(20);
    env.setTimer(0, () => env.show({ isBusy: true }));
    await env.sleep(20);
    return 'done';
  };
  const lines = await timelineOf(put, [{ key: 'k' }], { subject: { key: 'k', field: 'isBusy' } });

  expect(lines.join('\n')).toMatch(/put \{key:k\} -> done <- c, replied at 0\.05\d\ns isBusy/);
});

/** Lets a client try the servers a, b and c, of which only c accepts, and returns the timeline. */
async function retryTimeline(subject: Subject): Promise<string[]> {
  const trace = new Trace();
  const world = new World(1, { host: nodeHost(), trace, plan: { profile: 'lan' } });
  const input = { op: 'put', key: 'one' };
  for (const id of ['a', 'b', 'c'])
    world.addNode(id, (env) => env.serve({ put: () => (id === 'c' ? 'ok' : 'elsewhere') }));
  world.addNode('client', async (env) => {
    for (const id of ['a', 'b', 'c']) await env.call(id, 'put', { key: 'one' });
    world.show('client', { isDone: true });
  });
  await world.run();
  const event = trace.records.find(({ kind }) => kind === 'state')!.event;
  const { lines } = failureTimeline({
    result: { verdict: 'violation', subject, event } as RunResult,
    trace: trace.toColumns(),
    history: [{ id: 0, client: 'client', invoked: 0, invokedUs: 0, status: 'pending', input }],
  });
  return lines.map(({ nodes, text }) => `${nodes.join()} ${text}`);
}

test('all attempts of the failing operation are shown, but only the last of another', async () => {
  expect(await retryTimeline({ node: 'client', key: 'one' })).toEqual([
    'client calls put {key:one}',
    'a put {key:one} -> elsewhere',
    'b put {key:one} -> elsewhere',
    'c put {key:one} -> ok',
    'client isDone = true',
  ]);
  expect(await retryTimeline({ key: 'one' })).toEqual([
    'c put {key:one} -> ok',
    'client isDone = true',
  ]);
});

test('every request of a type that the subject names is shown', async () => {
  const lines = await timelineOf(() => 'ok', counts.slice(0, 8), { subject: { request: 'put' } });

  expect(lines.slice(1)).toEqual(counts.slice(0, 8).map((n) => `s put ${n} -> ok <- c`));
});

test('a misdirected write says where it has landed', async () => {
  const put = async ({ disk }: Env, file: string): Promise<void> => {
    disk.save(file, `${file}-data`);
    await disk.fsync(file);
  };
  const faults: FaultAction[] = [
    { id: 'f', kind: 'misdirected-write', node: 's', ppm: 1_000_000, atMs: 0, untilMs: 1000 },
  ];
  const lines = await timelineOf(put, ['a', 'b'], { faults });

  expect(lines).toContain('s disk b = b-data (misdirected to a) <- put "b" from c');
  expect(lines.join()).not.toContain('b=b-data');
});

test("a request for the subject's file is shown if it never got a reply", async () => {
  const put = ({ disk }: Env, { name, text }: { name: string; text?: string }): void =>
    text === undefined ? undefined : disk.save(name, text);
  const writes = [
    { name: 'one', text: 'wanted' },
    { name: 'two', text: 'other' },
  ];
  const faults: FaultAction[] = [{ id: 'f', kind: 'loss', ppm: 1_000_000, atMs: 0, untilMs: 9000 }];
  const trace = new Trace();
  const world = new World(1, { host: nodeHost(), trace, plan: { profile: 'lan', faults } });
  world.addNode('s', (env) => writes.forEach((one) => put(env, one)));
  world.addNode('c', async (env) => {
    for (const { name } of writes) await env.call('s', 'fetch', { name });
  });
  await world.run();
  const result = { subject: { value: 'wanted' } } as unknown as RunResult;

  const { lines } = failureTimeline({ result, trace: trace.toColumns() });

  expect(lines.map(({ text }) => text).filter((text) => text.startsWith('fetch'))).toEqual([
    'fetch {name:one} (request lost)',
  ]);
});

test('a stall shows the write from which a node has restarted', async () => {
  const trace = new Trace();
  const world = new World(1, { host: nodeHost(), trace });
  world.addNode('s', async (env) => {
    env.show({ count: env.disk.load('count', 0) });
    if (env.incarnation === 1) env.disk.save('count', '7');
    for (const name of 'abcdefghijklmnopqrstuvwxyz') {
      await env.sleep(2);
      env.show({ [name]: env.incarnation });
    }
  });
  await world.run({ untilMs: 5 });
  world.crash('s');
  world.restart('s');
  await world.run();
  const result = { class: 'liveness' } as RunResult;

  const { lines } = failureTimeline({ result, trace: trace.toColumns() });

  expect(lines.map(({ text }) => text)).toContain('disk count = 7');
});
