import { stripVTControlCharacters } from 'node:util';
import { expect, test } from 'vitest';
import type { RunResult } from '../../definitions/judge/result.ts';
import type { TimelineStyle } from '../../definitions/define/timeline-focus.ts';
import { nodeHost } from '../../harness/run/node-host.ts';
import { Trace, World, type Env, type FaultAction, type Subject } from '../../../sim/index.ts';
import { sum } from '../../common/sum.ts';
import { failureTimelineLines, type TimelineOptions } from '../../report/text/failure-timeline.ts';
import { falseLines } from '../testing/false-lines.ts';
import { failureTimeline, type TracedFailure } from './timeline.ts';

interface Setting
  extends
    Pick<TracedFailure, 'focus' | 'isShrunk'>,
    Pick<RunResult, 'event' | 'story'>,
    TimelineOptions {
  readonly reason?: string;
  readonly disk?: string;
  readonly method?: string;
  readonly subject?: Subject;
  /** The time at which the server crashes and restarts, in ms. */
  readonly crashMs?: number;
  /** The number of times that it does so. Default: 1. */
  readonly crashes?: number;
  readonly faults?: readonly FaultAction[];
  readonly class?: RunResult['class'];
}

/** Sends a server `put` requests with these arguments, 10 ms apart, and returns the timeline. */
async function timelineOf(
  put: (env: Env, args: never) => unknown,
  requests: readonly unknown[],
  setting: Setting = {},
): Promise<string[]> {
  const { focus, crashMs, disk = 'perfect', method = 'put', faults = [], ...failure } = setting;
  const trace = new Trace();
  const world = new World(1, { host: nodeHost(), trace, plan: { profile: 'lan', disk, faults } });
  world.addNode('s', (env) => env.serve({ put: (args: never) => put(env, args) }));
  world.addNode('c', async (env) => {
    for (const args of requests) {
      await env.sleep(10);
      await env.call('s', method, args);
    }
  });
  const crashes = crashMs === undefined ? 0 : (setting.crashes ?? 1);
  for (let i = 0; i < crashes; i++) {
    await world.run({ untilMs: crashMs! });
    world.crash('s');
    world.restart('s');
  }
  await world.run({ untilMs: 10_000 });
  const result = { verdict: 'violation', ...failure } as RunResult;
  const run = { result, focus, isShrunk: setting.isShrunk === true, trace: trace.toColumns() };
  expect(falseLines(run)).toEqual([]);
  // A line that has been wrapped is joined again.
  const text = stripVTControlCharacters(failureTimelineLines(run, 100, setting).join('\n'));
  const lines = text.replaceAll(/\n {24,}/g, ' ').split(/\n+/);
  return lines.map((line) => line.replace(/^ +(\d\.\d{3} +\d* +)?/, '').replace(/ +/g, ' '));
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
    'time event node what happened',
    's receives put {key:one} from c: disk log[0] = {key:one}',
    's receives put {key:two} from c: disk log[1] = {key:two}',
    'fault crash s, restart at 0.023',
    's crash: disk log[1] loses {key:two}',
    'State at 0.023 s:',
    's disk: log=[{key:one}]',
  ]);
});

test('names a node once if it crashes twice at the same time', async () => {
  const lines = await timelineOf(append, [1, 2], { crashMs: 15, crashes: 2 });
  expect(lines).toContain('fault crash s, restart at 0.015');
});

/** Returns a line without its cause. */
const effectOf = (line: string): string => line.replace(/(receives|after receiving) .*: /, '');

const keyed = (count: number): { key: string }[] =>
  Array.from({ length: count }, (_, i) => ({ key: `k${i}` }));

/** Returns a different word without digits for each number, so that no lines form a loop. */
const word = (n: number): string => `${n}`.replaceAll(/\d/g, (digit) => 'abcdefghij'[+digit]!);

const worded = (count: number): { key: string }[] =>
  Array.from({ length: count }, (_, i) => ({ key: i === 1 || i === 50 ? `k${i}` : word(i) }));

test('a small run is shown whole, and the lines about the subject are marked', async () => {
  const requests = [{ key: 'k1', isRefused: true }, ...worded(20)];
  const put = (env: Env, args: { isRefused?: true }): unknown =>
    args.isRefused ? 'no' : append(env, args);
  const lines = await timelineOf(put, requests, { subject: { key: 'k1' } });

  expect(lines.filter((line) => line.includes('disk log['))).toHaveLength(20);
  expect(lines.filter((line) => line.startsWith('*'))).toEqual([
    '* s receives put {key:k1 isRefused:true} from c: replies no',
    '* s receives put {key:k1} from c: disk log[1] = {key:k1}',
  ]);
});

test('a check without a subject marks the items that its message names', async () => {
  const lines = await timelineOf(append, keyed(5), { reason: 'the log lacks k3' });

  expect(lines.filter((line) => line.startsWith('*'))).toEqual([
    '* s receives put {key:k3} from c: disk log[3] = {key:k3}',
  ]);
});

test('a long run shows its subject, its faults and its last steps', async () => {
  const lines = await timelineOf(append, worded(200), { subject: { key: 'k50' }, crashMs: 1000 });

  expect(lines.slice(1, -2).map((line) => line.replace(/receives .*: | = .*/g, '')))
    .toMatchInlineSnapshot(`
      [
        "... 50 lines are left out",
        "* s disk log[50]",
        "... 39 lines are left out",
        "s disk log[90]",
        "fault crash s, restart at 1.000",
        "... 101 lines are left out",
        "s disk log[192]",
        "s disk log[193]",
        "s disk log[194]",
        "s disk log[195]",
        "s disk log[196]",
        "s disk log[197]",
        "s disk log[198]",
        "s disk log[199]",
      ]
    `);
});

test('one row stands for more than three gaps', async () => {
  const requests = worded(200).map(({ key }, i) => ({ key, value: i % 40 === 0 ? 'wanted' : '' }));
  const lines = await timelineOf(append, requests, { subject: { value: 'wanted' } });

  expect(lines.filter((line) => line.startsWith('...'))).toEqual([lines[1]]);
  expect(lines[1]).toBe('... this is a selection: 187 lines are left out');
});

test.each<[number, Setting]>([
  [70, {}],
  [200, { subject: { key: 'k50' } }],
  [200, { maxLines: 20 }],
  [200, { class: 'liveness' }],
])('printed lines displace none of the lines of %i requests with %o', async (count, setting) => {
  const chatty = (env: Env, order: { key: string }): void => {
    for (const step of 'abc') env.log(`${step} of ${order.key} after k50`);
    append(env, order);
  };
  const stepsWith = async (put: typeof chatty): Promise<string[]> =>
    (await timelineOf(put, worded(count), setting))
      .slice(1)
      .filter((line) => !/log: |printed lines/.test(line));

  expect(await stepsWith(chatty)).toEqual(await stepsWith(append));
});

test.each([
  [60, false, 8],
  [60, true, 60],
])('a long run with %i faults (shrunk: %s) shows %i', async (length, isShrunk, shown) => {
  const faults = Array.from({ length }, (_, i): FaultAction => {
    const times = { atMs: 20 * i + 1, untilMs: 20 * i + 2 };
    return { id: `f${i}`, kind: 'disk-slow', node: 's', extraMs: [1, 1], ...times };
  });
  const lines = await timelineOf(append, worded(200), { faults, isShrunk });

  const inGaps = lines.flatMap((line) => /with (\d+) faults?,/.exec(line)?.[1] ?? []);
  expect(lines.filter((line) => line.startsWith('fault'))).toHaveLength(shown);
  expect(sum(inGaps, Number)).toBe(length - shown);
});

test('a long run shows a number that falls', async () => {
  const counts = Array.from({ length: 100 }, (_, i) => (i === 60 ? 7 : i));
  const lines = await timelineOf((env, count) => env.show({ count }), counts);

  expect(lines.map(effectOf)).toContain('s count 59 -> 7');
});

test('a field that the check names is shown, however many others there are', async () => {
  const put = (env: Env, n: number): void =>
    env.show({ ...Object.fromEntries(keyed(30).map(({ key }) => [key, n])), vote: n });
  const lines = await timelineOf(put, [1, 2], { subject: { node: 's', field: 'vote' } });

  expect(lines.join()).toContain('vote 1 -> 2');
  expect(lines.at(-1)).toContain('vote=2');
});

test('each of several concurrent requests is shown with its own reply', async () => {
  const trace = new Trace();
  const world = new World(1, { host: nodeHost(), trace, plan: { profile: 'lan' } });
  const waiting: (() => void)[] = [];
  const echo = (n: number): Promise<number> =>
    new Promise((resolve) => {
      if (waiting.push(() => resolve(n)) === 3) for (const i of [1, 0, 2]) waiting[i]!();
    });
  world.addNode('s', (env) => env.serve({ echo }));
  world.addNode('c', (env) => [1, 2, 3].forEach((n) => void env.call('s', 'echo', n)));
  await world.run();
  const result = { verdict: 'violation' } as RunResult;

  const { lines } = failureTimeline({ result, trace: trace.toColumns() });

  expect(lines.map(({ text }) => text.replace('later ', '')).toSorted()).toEqual(
    [1, 2, 3].map((n) => `receives echo ${n} from c: replies ${n}`),
  );
});

test('sharing a line does not move a message ahead of the one that caused it', async () => {
  const trace = new Trace();
  const world = new World(1, { host: nodeHost(), trace, plan: { profile: 'lan' } });
  world.addNode('s', (env) => env.receive({ ask: (_, from) => env.send(from, 'grant', 1) }));
  for (const [i, id] of ['a', 'b'].entries()) {
    world.addNode(id, (env) => {
      env.receive({ grant() {} });
      env.setTimer(10 * i, () => env.send('s', 'ask', id));
    });
  }
  await world.run();
  const result = { verdict: 'violation' } as RunResult;

  const { lines } = failureTimeline({ result, trace: trace.toColumns() });

  expect(lines.map(({ nodes }) => nodes.join())).toEqual(['s', 'a', 's', 'b']);
});

test('repeated requests are counted, and one that differs keeps its line', async () => {
  const lines = await timelineOf((_, n) => n, [1, 1, 1, 2, 1, 1]);

  expect(lines.slice(1)).toEqual([
    expect.stringMatching(/^s receives put 1 from c: replies 1 \(3 times until 0\.03\d\)$/),
    's receives put 2 from c: replies 2',
    expect.stringMatching(/^s receives put 1 from c: replies 1 \(2 times until 0\.06\d\)$/),
  ]);
});

test('a burst of steps that only raise a counter shares a line', async () => {
  const put = async (env: Env): Promise<void> => {
    for (const length of [1, 2, 3, 4, 2, 3]) {
      env.show({ length });
      await env.sleep(0.1);
    }
  };
  const texts = (await timelineOf(put, [null])).slice(1, -2).map(effectOf);

  expect(texts).toEqual([
    's length = 1',
    's length 1 -> 4 (in 3 steps)',
    's length 4 -> 2',
    's length 2 -> 3',
  ]);
});

test('what a node logs is shown, but a long run keeps only the end of it', async () => {
  const log = (env: Env, { key }: { key: string }): void => {
    for (const step of 'abcdefghij') env.log(`${step} of ${key}`);
  };
  const printed = async (count: number): Promise<string[]> =>
    (await timelineOf(log, keyed(count))).filter((line) => / printed| log: /.test(line));

  expect(await printed(3)).toHaveLength(30);
  const long = await printed(30);
  expect(long).toHaveLength(21);
  expect(long.slice(-2)).toEqual([
    's log: j of k29',
    'Not shown: all but the last 20 printed lines.',
  ]);
});

test('equal printed lines are folded only until their node changes its state', async () => {
  const put = (env: Env, role: string | null): void =>
    role === null ? env.log('retry') : env.show({ role });

  const lines = await timelineOf(put, [null, null, 'leader', null]);

  expect(lines.filter((line) => line.includes('log: '))).toEqual([
    expect.stringMatching(/^s log: retry \(2 times/),
    's log: retry',
  ]);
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

  expect(lines[1]).toBe(`s receives put from c: disk blob = ${size}`);
});

test('a request without a handler is not called lost', async () => {
  const lines = await timelineOf(append, [{ key: 'one' }], { method: 'putt' });

  expect(lines).toContain('s receives putt {key:one} from c: has no handler for it at this time');
});

test.each([
  ['no reply yet', {}],
  ['no reply', { crashMs: 100 }],
])('a request whose handler has not returned has "%s" with %o', async (fate, setting) => {
  const put = (_: Env, n: number): unknown => (n === 1 ? n : new Promise(() => {}));
  const lines = await timelineOf(put, [1, 2], { ...setting, class: 'liveness' });

  expect(lines).toContain(`s receives put 2 from c: ${fate}`);
});

test('the state includes every line, if the check lists an operation after its event', async () => {
  const story = [{ timeUs: 30_000, who: 'c', text: 'reads 1' }];
  const lines = await timelineOf((env, n) => env.show({ n }), [1, 2, 3], { event: 5, story });

  expect(lines.at(-4)).toContain('n 1 -> 2');
  expect(lines.at(-1)).toBe('s n=2');
});

function partition(atMs: number, untilMs: number): FaultAction {
  return { id: `at ${atMs}`, kind: 'partition', groups: [['s'], ['c']], atMs, untilMs };
}

test('a brief partition is shown, unless it only leads to the next one', async () => {
  const faults = [partition(1, 1.1), partition(4.9, 5), partition(5, 8)];
  const lines = await timelineOf(append, [1], { faults });

  expect(lines.filter((line) => line.startsWith('fault'))).toEqual([
    'fault partition s | c, until 0.001',
    'fault partition s | c, until 0.008',
  ]);
});

test('a timeline that ends at an earlier event says that it lacks later faults', async () => {
  const setting = { subject: { event: 5 }, faults: [partition(50, 60)] };

  expect((await timelineOf(append, [1], setting)).join()).toMatch(
    /Not shown: the faults after 0\.01/,
  );
});

test('a deleted file is called that', async () => {
  const put = ({ disk }: Env, text: string): void =>
    text === '' ? disk.remove('file') : disk.save('file', text);

  expect(await timelineOf(put, ['old', ''])).toContain(
    's receives put from c: disk file is deleted, and held old',
  );
});

test('an entry that only moves to another file is no change', async () => {
  const entry = { term: 1, command: 'x' };
  const put = (env: Env, step: number): void => {
    if (step === 1) return append(env, entry);
    env.disk.save('state', JSON.stringify({ term: 7, entries: [entry] }));
    env.disk.remove('log');
  };

  expect((await timelineOf(put, [1, 2]))[2]).toBe('s receives put 2 from c: disk state.term = 7');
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

test('a long timeline gives its room to the key of the failure', async () => {
  const trace = new Trace();
  const world = new World(1, { host: nodeHost(), trace });
  world.addNode('c', async (env) => {
    for (let n = 0; n < 120; n++) {
      await env.sleep(10);
      const name = n < 60 ? 'a' : 'b';
      const payload = { op: 'acquire', name };
      trace.record({ ...trace.at(trace.length - 1), kind: 'invocation', payload });
      env.show({ [name]: word(n) });
    }
  });
  await world.run();
  const result = { verdict: 'violation', subject: { key: 'a' } } as Partial<RunResult> as RunResult;

  const { lines } = failureTimeline({ result, focus: undefined, trace: trace.toColumns() });

  expect(lines.filter(({ text }) => text.startsWith('a '))).toHaveLength(8);
  expect(lines.filter(({ text }) => text.startsWith('b '))).toHaveLength(8);
});

test.each([
  [11, 'isHolder false -> true'],
  [200, 'isHolder false -> true (once each, until 0.200)'],
])('a change at 10 ms and an equal one at %i ms share the line "%s"', async (lastMs, text) => {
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

  expect(lines.at(-1)).toMatchObject({
    timeUs: 10_000,
    nodes: ['a', 'b'],
    cause: 'a timer fires',
    text,
  });
});

test('a change says whether it was saved, if its node crashes', async () => {
  const put = (env: Env, term: number): void => {
    env.show({ term });
    if (term === 1) env.disk.save('state', JSON.stringify({ currentTerm: term }));
  };

  expect((await timelineOf(put, [1, 2], { crashMs: 100 })).slice(1, 3)).toEqual([
    's receives put 1 from c: term = 1 (written)',
    's receives put 2 from c: term 1 -> 2',
  ]);
});

test("a change that a request for the subject's key has caused is marked", async () => {
  const put = ({ disk }: Env, { value }: { value: number }): void => disk.save('data', `${value}`);
  const requests = [1, 2, 3, 4, 5, 6, 7, 8].map((value) => ({
    key: value > 4 ? 'other' : 'k',
    value,
  }));

  const lines = await timelineOf(put, requests, { subject: { key: 'k' } });

  expect(lines.filter((line) => /^\* s .*disk data/.test(line))).toHaveLength(4);
});

test('a request shows the time of its reply if another line precedes that reply', async () => {
  const put = async (env: Env): Promise<string> => {
    await env.sleep(20);
    env.setTimer(0, () => env.show({ isBusy: true }));
    await env.sleep(20);
    return 'done';
  };
  const lines = await timelineOf(put, [{ key: 'k' }], { subject: { key: 'k', field: 'isBusy' } });

  expect(lines.join('\n')).toMatch(
    /put \{key:k\} from c: replies done \(replied at 0\.05\d\)\n.*isBusy/,
  );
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

test('equal replies from several servers share a line', async () => {
  expect(await retryTimeline({ node: 'client', key: 'one' })).toEqual([
    'client calls put {key:one} (unfinished)',
    'a,b receives put {key:one} from client: replies elsewhere',
    'c receives put {key:one} from client: replies ok',
    'client isDone = true',
  ]);
});

/** A server replies to each write of a client only when a replica has acknowledged it. */
async function replicatedTimeline(writes: number): Promise<string[]> {
  const trace = new Trace();
  const world = new World(1, { host: nodeHost(), trace, plan: { profile: 'lan' } });
  world.addNode('replica', (env) =>
    env.serve({ copy: (key: string) => void (env.show({ key }), env.call('s', 'ack', key)) }),
  );
  world.addNode('s', (env) => {
    let acknowledged = (): void => {};
    env.serve({
      ack: () => acknowledged(),
      put(key: string) {
        env.show({ key });
        void env.call('replica', 'copy', key);
        return new Promise((resolve) => (acknowledged = () => resolve('ok')));
      },
    });
  });
  world.addNode('c', async (env) => {
    for (const { key } of keyed(writes)) await env.call('s', 'put', key);
  });
  await world.run();
  const result = { verdict: 'violation', subject: { key: 'k1' } } as unknown as RunResult;
  const { lines, omissions } = failureTimeline({ result, trace: trace.toColumns() });
  return [
    ...omissions,
    ...lines.flatMap(({ text }) => /^receives (ack \w+)/.exec(text)?.[1] ?? []),
  ];
}

test('messages that change nothing are left out only of a longer run, which says so', async () => {
  expect(await replicatedTimeline(3)).toEqual(['ack k0', 'ack k1', 'ack k2']);
  expect(await replicatedTimeline(30)).toEqual(['messages without a visible effect', 'ack k1']);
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

  expect(lines).toContain('s receives put "b" from c: disk b = b-data (misdirected to a)');
  expect(lines.join()).not.toContain('b=b-data');
});

const EARLY_CRASH: FaultAction = { id: 'f', kind: 'crash', node: 's', atMs: 15, untilMs: 16 };

test('a published value does not survive a crash', async () => {
  const roles = ['leader', 'follower'];
  const lines = await timelineOf((env, role) => env.show({ role }), roles, {
    faults: [EARLY_CRASH],
  });

  expect(lines).toContainEqual(expect.stringContaining(': role = follower'));
});

test('a request keeps its reply if it appears only as the cause of a change', async () => {
  const trace = new Trace();
  const world = new World(1, { host: nodeHost(), trace });
  world.addNode('a', (env) =>
    env.serve({
      vote(term: number) {
        env.disk.save('term', `${term}`);
        return 'denied';
      },
    }),
  );
  world.addNode('b', async (env) => {
    env.show({ role: 'candidate' });
    await env.call('a', 'vote', 2);
  });
  await world.run({ untilMs: 1000 });
  const run = { result: { verdict: 'violation' } as RunResult, trace: trace.toColumns() };

  expect(failureTimelineLines(run, 100).join('\n')).toContain(
    'receives vote 2 from b: disk term = 2; replies denied',
  );
});

test.for<[string, (env: Env) => void]>([
  ['a request', (env) => env.receive({ ping() {} })],
  ['a printed line', (env) => void env.setTimer(15, () => env.log('still old'))],
])('equal changes do not share a line across %s of one of their nodes', async ([name, act]) => {
  const trace = new Trace();
  const world = new World(1, { host: nodeHost(), trace, plan: { profile: 'lan' } });
  for (const [id, atMs] of Object.entries({ a: 10, b: 20 })) {
    world.addNode(id, (env) => {
      env.show({ version: 1 });
      env.setTimer(atMs, () => env.show({ version: 2 }));
      if (id === 'b') act(env);
    });
  }
  if (name === 'a request')
    world.addNode('c', (env) => void env.setTimer(15, () => env.send('b', 'ping', 1)));
  await world.run();
  const result = { verdict: 'violation' } as RunResult;

  const { lines } = failureTimeline({ result, trace: trace.toColumns() });

  expect(lines.map(({ nodes }) => nodes.join())).toEqual(['a', 'b', 'b']);
});

test('a change precedes the loss of a message that its event has sent', async () => {
  const put = (env: Env): void => {
    env.show({ role: 'leader' });
    env.send('c', 'hello', 1);
  };
  const faults: FaultAction[] = [
    { id: 'f', kind: 'loss', from: 's', ppm: 1_000_000, atMs: 0, untilMs: 100 },
  ];

  expect((await timelineOf(put, [1], { faults })).join('\n')).toMatch(
    /role = leader\nc misses hello/,
  );
});

test('a role is not given to a node that sends a message with the name of that role', async () => {
  const nodeRoles = { writer: { name: /^put$/ }, server: { name: /^s$/ } };
  const linesWith = (roles: NonNullable<TimelineStyle['nodeRoles']>): Promise<string[]> =>
    timelineOf(append, [1], { focus: { timelineStyle: { nodeRoles: roles } } });

  expect(await linesWith(nodeRoles)).toContain('Roles: server "s".');
  expect(await linesWith({ writer: { name: /^w$/, calls: /^put$/ } })).toContain(
    'Roles: writer "c".',
  );
});

test('shows a reply that was held where it arrives', async () => {
  const faults = [{ id: 'f', kind: 'clog', from: 's', to: 'c', atMs: 0, untilMs: 60 } as const];
  const lines = await timelineOf(() => 'ok', [{ key: 'k' }], { faults });

  expect(lines.at(-1)).toMatch(/^c receives reply ok to put \{key:k\} from s \(delayed 49 ms\)$/);
});

test('a line for several held replies says how long they were held', async () => {
  const trace = new Trace();
  const faults = [{ id: 'f', kind: 'clog', from: 's', to: 'c', atMs: 0, untilMs: 60 } as const];
  const world = new World(1, { host: nodeHost(), trace, plan: { profile: 'lan', faults } });
  world.addNode('s', (env) => env.serve({ put: () => 'ok' }));
  world.addNode('c', async (env) => {
    for (const key of ['a', 'b', 'c']) {
      await env.sleep(10);
      void env.call('s', 'put', { key });
    }
  });
  await world.run({ untilMs: 1000 });
  const run = { result: { verdict: 'violation' } as RunResult, trace: trace.toColumns() };

  expect(falseLines(run)).toEqual([]);
  expect(failureTimelineLines(run, 200, {}).join('\n')).toMatch(/delayed at least 29 ms.*3 times/);
});

test('a paused server does not seem to answer during its pause', async () => {
  const faults: FaultAction[] = [{ id: 'p', kind: 'pause', node: 's', atMs: 5, untilMs: 40 }];
  const lines = await timelineOf(() => 'ok', [1, 1], { faults });

  expect(lines.filter((line) => line.includes('replies ok'))).toEqual([
    's receives put 1 from c: replies ok (waits while s is paused, replied at 0.040)',
    's receives put 1 from c: replies ok',
  ]);
});

test('a bulk file that a wipe has erased is created again', async () => {
  const faults: FaultAction[] = [
    { id: 'wipe', kind: 'crash', node: 's', wipe: true, atMs: 15, untilMs: 16 },
  ];
  const focus = { timelineStyle: { hasBulkFiles: true } };
  const lines = await timelineOf(append, ['a', 'b', 'c'], { faults, focus });

  const writes = lines.flatMap((line) => /(creates|appends to) .*/.exec(line)?.[0] ?? []);
  expect(writes).toEqual([
    'creates log (4 bytes)',
    'creates log (4 bytes)',
    'appends to the existing file log (4 -> 8 bytes)',
  ]);
});

test('a handler that waits has one arrival, and replies after its later steps', async () => {
  const put = async (env: Env): Promise<string> => {
    env.show({ step: 1 });
    await env.sleep(1);
    env.show({ step: 2 });
    return 'ok';
  };

  expect((await timelineOf(put, [7])).slice(1, 4)).toEqual([
    's receives put 7 from c: later replies ok',
    's step = 1',
    's after receiving put 7 from c: step 1 -> 2',
  ]);
});

test("a user's values keep their form", async () => {
  const put = (env: Env, pin: string): unknown => {
    env.show({ pin });
    return { notes: pin };
  };
  const text = (await timelineOf(put, ['', '007', '7'])).join('\n');

  expect(text).toContain('pin "007" -> "7"');
  expect(text).toContain('replies {notes:"007"}');
});

test('a run of 50 lines is shown whole if nothing says which of them matter', async () => {
  const lines = await timelineOf(append, keyed(50));
  expect(lines.filter((line) => line.includes('receives put'))).toHaveLength(50);
});

test.for<[string, (disk: Env['disk']) => void, string]>([
  ['a rename', (disk) => disk.rename('tmp', 'out'), 'writes tmp and renames it to out (2 bytes)'],
  [
    'a copy and a deletion',
    (disk) => {
      disk.write('out', 'ab');
      disk.remove('tmp');
    },
    'writes tmp, then creates out (2 bytes), and deletes tmp',
  ],
])('%s of a bulk file names both files', async ([, move, text]) => {
  const put = ({ disk }: Env): void => {
    disk.write('tmp', 'ab');
    move(disk);
  };
  const focus = { timelineStyle: { hasBulkFiles: true } };

  expect((await timelineOf(put, [1], { focus })).join('\n')).toContain(text);
});

test('a fault that flaps is not shown as continuous', async () => {
  const faults: FaultAction[] = [
    { id: 'f', kind: 'partition', groups: [['s'], ['c']], flapMs: [15, 20], atMs: 0, untilMs: 90 },
  ];

  expect(await timelineOf(() => 'ok', [1, 2], { faults })).toContain(
    'fault partition s | c (repeatedly on for 15 ms and off for 20 ms), until 0.090',
  );
});

test("a line for several servers does not put a slow one's reply before its write", async () => {
  const trace = new Trace();
  const world = new World(1, { host: nodeHost(), trace, plan: { profile: 'lan' } });
  for (const [id, waitMs] of Object.entries({ quick: 2, slow: 5 })) {
    world.addNode(id, (env) =>
      env.serve({
        put: async () => {
          await env.sleep(waitMs);
          if (id === 'slow') env.show({ isWritten: true });
          return 'ok';
        },
      }),
    );
  }
  world.addNode('c', async (env) => {
    const first = env.call('quick', 'put', 1);
    await env.sleep(1);
    await Promise.all([first, env.call('slow', 'put', 1)]);
  });
  await world.run({ untilMs: 1000 });
  const run = { result: { verdict: 'violation' } as RunResult, trace: trace.toColumns() };

  expect(failureTimelineLines(run, 200, {}).join('\n')).toMatch(
    /quick slow +receives put 1 from c: later replies ok/,
  );
});
