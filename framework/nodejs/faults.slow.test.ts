/** Tests what programs observe under faults, which real Node.js on loopback cannot show. */
import { existsSync } from 'node:fs';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { falseLines } from '../explain/testing/false-lines.ts';
import { failureTimeline } from '../explain/timeline/timeline.ts';
import type { FaultAction } from '../../sim/index.ts';
import { simulatorOf, writeSources } from './testing/run-sources.ts';

/** One program with many parts, because bundling takes longer than a run. */
const MAIN = `
const fs = require('fs'), http = require('http'), net = require('net'), dgram = require('dgram');
const ms = () => Math.round(performance.now());
const parts = {
  echo: () => net.createServer((socket) => socket.on('error', () => {}).pipe(socket)).listen(7),
  print: () => net.createServer((socket) => socket.on('data', () => console.log('data'))).listen(7),
  once: () => net.connect(7, 'server').on('error', () => {}).write('x'),
  hidden: () => net.createServer().listen(7, 'localhost'),
  count() {
    const socket = net.connect(7, 'server', () => {
      for (let i = 0; i < 100; i++) setTimeout(() => socket.write('<' + i + '>'), 10 * i);
    });
    socket.on('data', (chunk) => console.log(ms(), String(chunk)));
  },
  wait(host = 'server') {
    net.connect(7, host).on('error', ({ code }) => console.log(code, ms())).resume();
  },
  datagrams() {
    const socket = dgram.createSocket('udp4', (data) => console.log(String(data))).bind(9);
    if (process.env.HOSTNAME === 'server') return;
    setTimeout(() => { for (let i = 0; i < 50; i++) socket.send(String(i), 9, 'server'); }, 1);
  },
  web: () => http.createServer((_, response) => response.writeHead(201).end()).listen(80),
  order: () => setTimeout(() => fetch('http://server/orders/17?a=b', { method: 'POST' }), 1),
  list: () => http.createServer((_, response) => response.end('[1,2]')).listen(80),
  async poll() {
    await new Promise((resolve) => setTimeout(resolve, 1));
    for (let i = 0; i < 15; i++) await (await fetch('http://server/items')).text();
  },
  async disk() {
    const names = ['unsynced', 'synced', 'later', 'patched', 'renamed', 'seeded'];
    if (fs.existsSync('synced')) {
      const read = (name) => fs.existsSync(name) && fs.readFileSync(name, 'utf8');
      for (const name of names) console.log(name, read(name));
      return;
    }
    fs.writeFileSync('unsynced', 'a');
    for (const name of ['synced', 'patched', 'old']) fs.writeFileSync(name, 'abc', { flush: true });
    fs.appendFileSync('synced', 'lost');
    fs.writeSync(fs.openSync('patched', 'r+'), 'X', 1);
    fs.renameSync('old', 'renamed');
    const handle = await fs.promises.open('later', 'w');
    await handle.write('d');
    await handle.sync();
  },
  inherit(path) {
    const name = ['old', 'new'].find(fs.existsSync);
    if (name === undefined) {
      fs.writeFileSync('old', 'abc', { flush: true });
      fs.writeSync(fs.openSync('old', 'r+'), 'X', 1);
      return fs.renameSync('old', 'new');
    }
    console.log(name + '=' + fs.readFileSync(name));
    if (fs.existsSync(path)) fs.fsyncSync(fs.openSync(path));
  },
  overwrite() {
    if (fs.existsSync('page')) console.log(fs.readFileSync('page', 'utf8').slice(511, 513));
    fs.writeFileSync('page', 'a'.repeat(1024), { flush: true });
    fs.writeSync(fs.openSync('page', 'r+'), 'b'.repeat(1024), 0);
  },
  entry() {
    if (fs.existsSync('a')) console.log(fs.readFileSync('a', 'utf8') === 'abc');
    fs.writeFileSync('a', 'abc');
    fs.fsyncSync(fs.openSync('.'));
  },
  overlap() {
    if (fs.existsSync('a')) return console.log('kept');
    fs.writeFileSync('a', '');
    fs.fsync(fs.openSync('.'), () => {});
    setTimeout(() => fs.fsyncSync(fs.openSync('.')), 50);
  },
  bystander() {
    if (fs.existsSync('a')) return console.log(fs.readFileSync('a', 'utf8'));
    fs.writeFileSync('a', 'abc');
    fs.fsync(fs.openSync('.'), () => setTimeout(() => fs.fsyncSync(fs.openSync('a')), 50));
  },
  folder(synced) {
    const list = () => ['x/a', 'x/b', 'y/a', 'y/b'].filter(fs.existsSync).join();
    if (list() === '') {
      fs.mkdirSync('x');
      for (const name of ['x/a', 'x/b']) fs.writeFileSync(name, '', { flush: true });
    } else console.log(list());
    try { fs.renameSync(...(fs.existsSync('x') ? 'xy' : 'yx')); } catch { console.log(list()); }
    if (synced) fs.fsyncSync(fs.openSync('.'));
  },
  careless: () => setTimeout(() => { fs.writeFileSync('a', 'b'); console.log('written'); }, 50),
  full: () => setTimeout(() => fs.writeFile('a', 'b', ({ code }) => console.log(code)), 50),
  short() {
    console.log(fs.writeSync(fs.openSync('a', 'w'), 'abcd'), fs.readFileSync('a', 'utf8'));
    fs.appendFile('a', 'e', ({ code }) => console.log(code));
  },
  state() {
    undeclared = (typeof undeclared === 'undefined' ? 0 : undeclared) + 1;
    globalThis.own = (globalThis.own ?? 0) + 1;
    console.log(undeclared, own, Math.random(), new Date().toISOString());
  },
  copied: () => console.log(fs.readFileSync(__dirname + '/views/page.txt', 'utf8')),
  async stubborn() {
    for (;;) try { await new Promise((resolve) => setTimeout(resolve, 500)); } catch {}
  },
  stack: (depth = 30) => (depth > 0 ? parts.stack(depth - 1) : console.log(new Error().stack)),
  noisy() {
    const stream = new (require('stream').PassThrough)();
    console.log('first');
    stream.end('second').on('data', (chunk) => console.log(String(chunk)));
  },
  exit: () => setTimeout(() => { try { process.exit(3); } finally { console.log('after'); } }, 100),
  throws: () => setTimeout(() => { throw new Error('thrown'); }, 100),
  rejects: () => setTimeout(async () => { throw new Error('rejected'); }, 100),
  broken() { missing(); },
  uses: (name) => setTimeout(() => { try { require('needy')[name](); } catch {} }),
  addon: () => require('needy').addon(),
  data() {
    const { data, plugin } = require('needy');
    console.log(data(), plugin('plugin'), fs.existsSync(__filename));
  },
};
parts[process.argv[2]](...process.argv.slice(3));`;

const file = writeSources({
  'main.cjs': MAIN,
  'views/page.txt': 'page',
  'syntax.js': 'const = 1;',
  'node_modules/needy/data.txt': 'data',
  'node_modules/needy/plugin.js': 'module.exports = "plugin";',
  'node_modules/needy/index.js': `
    exports.spawn = () => require('child_process').spawn('ls');
    exports.thread = () => new (require('worker_threads').Worker)('');
    exports.tls = () => require('https').get('https://server');
    exports.secure = () => fetch('https://server').catch(() => {});
    exports.watch = () => require('fs').watch('.');
    exports.inspect = () => require('inspector').open();
    exports.socket = () => new WebSocket('wss://server');
    exports.groups = () => process.setgroups([]);
    exports.hooks = () => require('v8').promiseHooks.onInit(() => {});
    exports.atomics = () => Atomics.waitAsync(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
    exports.addon = () => require('./build/fast.node');
    exports.optional = () => require('not-installed');
    exports.data = () => require('fs').readFileSync(__dirname + '/data.txt', 'utf8');
    exports.plugin = (name) => require(require('path').join(__dirname, name));`,
});

const simulate = simulatorOf(file);

const crash = (atMs: number, untilMs: number): FaultAction => ({
  id: 'crash',
  kind: 'crash',
  node: 'server',
  atMs,
  untilMs,
});
const partition = (atMs: number, untilMs: number): FaultAction => ({
  id: 'split',
  kind: 'partition',
  groups: [['server'], ['client']],
  atMs,
  untilMs,
});
const COUNTED = Array.from({ length: 100 }, (_, i) => `<${i}>`).join('');
const chunksOf = (lines: readonly string[]): string[] => lines.map((line) => line.split(' ')[1]!);

describe('TCP', () => {
  test.each([1, 2, 3])('keeps the order despite loss and duplication (seed %i)', async (seed) => {
    const { lines } = await simulate(['echo', 'count'], { profile: 'jepsen' }, { seed });
    const chunks = chunksOf(lines);
    expect(chunks.join('')).toBe(COUNTED);
    expect(chunks.some((chunk) => chunk.includes('><'))).toBe(true);
  });

  test('splits writes even on a perfect network', async () => {
    const { lines } = await simulate(['echo', 'count']);
    expect(chunksOf(lines).some((chunk) => !chunk.endsWith('>'))).toBe(true);
  });

  test('late copies of an old connection are not delivered to a restarted server', async () => {
    const copies: FaultAction = {
      id: 'copies',
      kind: 'duplicate',
      ppm: 1_000_000,
      laterMs: [150, 150],
      atMs: 0,
      untilMs: 50,
    };
    const { lines } = await simulate(['print', 'once'], { faults: [copies, crash(100, 110)] });
    expect(lines).toEqual(['data']);
  });

  test('stalls in a partition, and then continues', async () => {
    const { lines } = await simulate(['echo', 'count'], { faults: [partition(300, 5000)] });
    expect(lines.map((line) => parseInt(line)).filter((ms) => ms > 300 && ms < 5000)).toEqual([]);
    expect(chunksOf(lines).join('')).toBe(COUNTED);
  });

  test.each([
    ['a crash', { faults: [crash(1000, 9000)] }, 1000],
    ['the restart, if crashes are silent', { profile: 'vopr', faults: [crash(3000, 9000)] }, 9000],
    [
      'a restart after the partition ends',
      { faults: [partition(500, 9000), crash(1000, 1100)] },
      9000,
    ],
  ])('an idle connection is reset by %s', async (_name, world, fromMs) => {
    const [code, ms] = (await simulate(['echo', 'wait'], world)).lines[0]!.split(' ');
    expect(code).toBe('ECONNRESET');
    expect(Number(ms)).toBeGreaterThanOrEqual(fromMs);
    expect(Number(ms)).toBeLessThan(fromMs + 6500);
  });

  test.each([
    ['ECONNREFUSED', ['web', 'wait'], []],
    ['ECONNREFUSED', ['hidden', 'wait'], []],
    ['ECONNREFUSED', ['echo', 'wait'], [crash(0, 9000)]],
    ['ENOTFOUND', ['echo', 'wait other'], []],
  ])('connect fails with %s for %j', async (code, parts, faults) => {
    expect((await simulate(parts, { faults })).lines).toEqual([expect.stringContaining(code)]);
  });

  test('a timeline quotes whole HTTP messages, although TCP splits them', async () => {
    const { result, trace, labels } = await simulate(['list', 'poll']);
    const run = { result, trace: trace.toColumns() };

    expect([...labels]).toContain('tcp');
    expect(failureTimeline(run).lines.map(({ text }) => text)).toEqual([
      expect.stringMatching(/^receives GET \/items from client \(/),
      expect.stringMatching(/^receives HTTP 200 \[1 2\] from server \(/),
      'log: exited with code 0',
    ]);
    expect(falseLines(run)).toEqual([]);
  });

  test('HTTP messages are named in the trace', async () => {
    const { labels } = await simulate(['web', 'order']);
    expect([...labels]).toEqual(expect.arrayContaining(['POST /orders/:id', 'HTTP 201']));
  });
});

test('datagrams are lost and duplicated', async () => {
  const { lines } = await simulate(['datagrams', 'datagrams'], { profile: 'vopr' });
  expect(new Set(lines).size).toBeLessThan(Math.min(50, lines.length));
});

describe('files', () => {
  const afterCrash = async (disk: string): Promise<string[]> =>
    (await simulate(['disk'], { disk, faults: [crash(100, 200)] }, { files: { seeded: 'e' } }))
      .lines;

  test('a crash loses what was not synced', async () => {
    expect((await afterCrash('lossy')).join()).toBe(
      'unsynced false,synced abc,later d,patched abc,renamed false,seeded e',
    );
  });

  test('a perfect disk loses nothing, and no real file is written', async () => {
    expect((await afterCrash('perfect')).join()).toBe(
      'unsynced a,synced abclost,later d,patched aXc,renamed abc,seeded e',
    );
    expect([existsSync(file('synced')), existsSync('synced')]).toEqual([false, false]);
  });

  const stop: FaultAction = {
    id: 'stop',
    kind: 'terminate',
    node: 'server',
    graceMs: 0,
    atMs: 50,
    untilMs: 60,
  };

  test.each([
    ['nothing', 'old=abc'],
    ['.', 'new=aXc'],
    ['new', 'new=aXc'],
  ])('after terminate, the next process syncs %s', async (path, kept) => {
    const world = { disk: 'lossy', faults: [stop, crash(100, 200)] };
    const { lines } = await simulate([`inherit ${path}`], world);
    expect(lines).toEqual(['new=aXc', kept]);
  });

  const crashes = Array.from({ length: 40 }, (_, i) => ({
    ...crash(10 * i + 5, 10 * i + 6),
    id: `c${i}`,
  }));
  const error = {
    id: 'error',
    kind: 'disk-error',
    node: 'server',
    atMs: 0,
    untilMs: 20,
    ppm: 1_000_000,
  } as const;

  test('with writeback, an fsync of a directory does not sync the data of a new file', async () => {
    const { lines } = await simulate(['entry'], { disk: 'writeback', faults: crashes });
    expect(lines).toHaveLength(crashes.length);
    expect(new Set(lines)).toEqual(new Set(['true', 'false']));
  });

  test('an fsync of a directory covers the entries that another one is still writing', async () => {
    const faults: FaultAction[] = [
      { id: 'slow', kind: 'disk-slow', node: 'server', atMs: 0, untilMs: 20, extraMs: [500, 500] },
      crash(100, 200),
    ];
    expect((await simulate(['overlap'], { disk: 'lossy', faults })).lines).toEqual(['kept']);
  });

  test('a failed fsync of a directory loses no data of its files', async () => {
    const faults: FaultAction[] = [{ ...error, ops: ['fsync'] }, crash(100, 200)];
    expect((await simulate(['bystander'], { disk: 'lossy', faults })).lines).toEqual(['abc']);
  });

  test.each([
    ['folder', 'x/a,x/b'],
    ['folder synced', 'y/a,y/b'],
  ])('a renamed directory needs an fsync of its parent: %s', async (part, kept) => {
    const world = { disk: 'lossy', faults: [crash(100, 200)] };
    expect((await simulate([part], world)).lines).toEqual([kept]);
  });

  test.each(['torn', 'writeback'])('the rename of a directory is atomic with %s', async (disk) => {
    const points = Array.from({ length: 12 }, (_, i): FaultAction => ({
      id: `p${i}`,
      kind: 'crash-point',
      node: 'server',
      atMs: 0,
      life: i + 2,
      call: i + 1,
      when: 'after',
      downMs: 1,
    }));
    const errors: FaultAction = { ...error, ops: ['write'], atMs: 300, untilMs: 400, ppm: 300_000 };
    const { lines } = await simulate(['folder'], { disk, faults: [...crashes, ...points, errors] });
    expect(new Set(lines)).toEqual(new Set(['x/a,x/b', 'y/a,y/b']));
  });

  test('the writeback profile tears an overwrite at a block boundary', async () => {
    const { lines } = await simulate(['overwrite'], { disk: 'writeback', faults: crashes });
    expect(new Set(lines)).toEqual(new Set(['aa', 'ab', 'ba', 'bb']));
  });

  test("a fault's restartMs restarts a program that does not catch the error", async () => {
    const full: FaultAction = {
      id: 'full',
      kind: 'disk-full',
      node: 'server',
      atMs: 10,
      untilMs: 80,
      restartMs: 5,
    };
    expect((await simulate(['careless'], { faults: [full] })).lines.at(-1)).toBe('written');
  });

  test('a full disk gives ENOSPC', async () => {
    const faults: FaultAction[] = [{ id: 'full', kind: 'disk-full', node: 'server', atMs: 10 }];
    expect((await simulate(['full'], { faults })).lines).toEqual(['ENOSPC']);
  });

  test('a disk that fills up cuts one write short', async () => {
    const faults: FaultAction[] = [
      { id: 'full', kind: 'disk-full', node: 'server', atMs: 0, shortWrite: true },
    ];
    expect((await simulate(['short'], { faults })).lines).toEqual(['2 ab', 'ENOSPC']);
  });

  test('the timeline shows the result and the caller of a call that a fault has hit', async () => {
    const faults: FaultAction[] = [
      { id: 'full', kind: 'disk-full', node: 'server', atMs: 0, shortWrite: true },
    ];
    const { result, trace } = await simulate(['short'], { faults });
    const { lines } = failureTimeline({ result, trace: trace.toColumns() });
    const line =
      MAIN.split('\n').findIndex((text) => text.includes("fs.writeSync(fs.openSync('a'")) + 1;

    expect(lines.map(({ text }) => text).filter((text) => text.startsWith('on server'))).toEqual([
      `on server, write of /app/a wrote 2 of 4 bytes, called at main.cjs:${line}`,
      `on server, write of /app/a fails with ENOSPC, called at main.cjs:${line + 1}`,
    ]);
  });

  test('copied files are there again after the disk is wiped', async () => {
    const faults = [{ ...crash(100, 200), wipe: true }];
    expect((await simulate(['copied'], { faults }, { copy: ['views'] })).lines).toEqual([
      'page',
      'page',
    ]);
  });

  test('only installed packages can be read from the real disk', async () => {
    expect((await simulate(['data'])).lines).toEqual(['data plugin false']);
  });
});

describe('processes', () => {
  test('each incarnation has its own globals and random numbers, and a seed repeats', async () => {
    const run = () => simulate(['state', 'state'], { faults: [crash(100, 200)] });
    const { lines } = await run();
    expect(lines.map((line) => line.slice(0, 4))).toEqual(['1 1 ', '1 1 ', '1 1 ']);
    expect(new Set(lines.map((line) => line.split(' ')[2])).size).toBe(3);
    expect(lines[2]).toContain('2025-01-01T00:00:00.200Z');
    expect((await run()).lines).toEqual(lines);
  });

  test('process.exit crashes the node, and restartMs starts it again', async () => {
    const stopped = await simulate(['exit'], {}, { failOnUncaught: false });
    expect([stopped.result.activity['crashes'], stopped.lines]).toEqual([1, []]);
    const restarted = await simulate(['exit'], {}, { restartMs: 4900 });
    expect(restarted.result.activity['crashes']).toBe(4);
  });

  test('code that catches every error stops at a crash point', async () => {
    const faults: FaultAction[] = [
      {
        id: 'point',
        kind: 'crash-point',
        node: 'server',
        atMs: 0,
        call: 5,
        when: 'before',
        downMs: 10,
      },
    ];
    const { result } = await simulate(['stubborn'], { faults });
    expect(result).toMatchObject({ verdict: 'pass', activity: { crashes: 1 } });
  });

  test("the scenario may print a program's output", async () => {
    const print = vi.spyOn(console, 'log').mockImplementation(() => {});
    onTestFinished(() => print.mockRestore());
    await simulate(['noisy'], {}, { onOutput: (line) => console.log(line) });
    expect(print.mock.calls).toEqual([['first'], ['second']]);
  });

  test("a stack trace does not depend on the host's settings or paths", async () => {
    const { stackTraceLimit } = Error;
    onTestFinished(() => void (Error.stackTraceLimit = stackTraceLimit));
    Error.stackTraceLimit = 50;
    const { lines } = await simulate(['stack']);
    expect(lines.slice(1)).toEqual(Array(10).fill(expect.stringContaining('(/app/main.cjs:')));
  });

  test.each(['throws', 'rejects'])('a program that %s can crash only its node', async (part) => {
    const { result, lines } = await simulate([part], {}, { failOnUncaught: false });
    expect(result).toMatchObject({
      verdict: 'pass',
      activity: { crashes: 1, 'uncaught exceptions': 1 },
    });
    expect(lines.slice(0, 2).join()).toMatch(/^Error: \w+, +at .*\/app\/main\.cjs:\d+/);
  });

  test('a program that throws while it is first loaded fails the run', async () => {
    const { result } = await simulate(['broken']);
    expect(result).toMatchObject({ verdict: 'crash', reason: expect.stringContaining('missing') });
  });
});

describe('bad input', () => {
  test.each([
    ['uses spawn', 'child_process.spawn'],
    ['uses thread', 'worker_threads.Worker'],
    ['uses tls', 'TLS (https.get)'],
    ['uses secure', 'TLS (fetch of https://server)'],
    ['uses watch', 'fs.watch'],
    ['uses inspect', 'inspector.open'],
    ['uses socket', 'TLS (WebSocket to server)'],
    ['uses groups', 'process.setgroups'],
    ['uses hooks', 'v8.promiseHooks.onInit'],
    ['uses atomics', 'Atomics.waitAsync'],
    ['addon', 'the native add-on fast.node'],
  ])('"%s" ends the run with an error that names the package', async (part, feature) => {
    const error: unknown = await simulate([part]).catch((thrown: unknown) => thrown);
    expect(String(error)).toMatch(/^UserCodeError: node server: the package needy \(.*index.js:\d/);
    expect(String(error)).toContain(`uses ${feature}, which Faultlab does not simulate`);
  });

  test.each([
    ['none.js', /cannot run .*none.js: no such file/],
    ['syntax.js', /syntax.js:1:7: Expected identifier/],
  ])('the entry file %s is rejected', async (entry, message) => {
    await expect(simulate([''], {}, { entry })).rejects.toThrow(message);
  });
});
