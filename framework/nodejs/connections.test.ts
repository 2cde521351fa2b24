/** Tests the ends of TCP connections under faults that real Node.js on loopback cannot show. */
import { expect, test } from 'vitest';
import type { FaultAction } from '../../sim/index.ts';
import { mayAffect, type AutoFaults } from '../definitions/define/auto-faults.ts';
import { simulatorOf, writeSources } from './testing/run-sources.ts';

const simulate = simulatorOf(
  writeSources({
    'main.cjs': `
      const net = require('node:net');
      const fs = require('node:fs');
      const [part, option] = process.argv.slice(2);
      const say = (text) => console.log(text + ' at ' + Math.floor(performance.now() / 1000));
      const listen = (use) => net.createServer((s) => use(s.on('error', () => {}))).listen(80);
      const connect = () => net.connect(80, 'server').on('error', ({ code }) => say(code));
      const parts = {
        idle: () => listen(() => {}),
        last: () => listen((socket) => setTimeout(() => {
          process.on('SIGTERM', () => {});
          socket.write('x');
          if (option === 'exit') process.exit(0);
        }, 200)),
        read() {
          const socket = connect().on('data', say).on('end', () => say('end'));
          if (option === 'keep') socket.setKeepAlive(true, 3000);
          if (option === 'tuned')
            socket.setKeepAlive({ enable: true, initialDelay: 3000, interval: 2000, count: 2 });
          if (option === 'off') socket.setKeepAlive(true, 3000).setKeepAlive({ enable: false });
          if (option === 'write') setTimeout(() => socket.write('x'), 5000);
        },
        async iterate() {
          for await (const data of connect()) say(data);
        },
        slow: () => listen((s) => s.on('data', () => setTimeout(() => s.resume(), 200, s.pause()))),
        upload() {
          const socket = connect().unref().setTimeout(600, () => say('idle'));
          socket.write(Buffer.alloc(3 << 20), () => console.log('written'));
          setTimeout(() => {}, 100);
        },
        open: () => connect().on('connect', () => console.log('connected')),
        upgrade: () => require('node:http').createServer().on('upgrade', ({ headers }, socket) => {
          const key = headers['sec-websocket-key'] + '258EAFA5-E914-47DA-95CA-C5AB0DC85B11';
          const accept = require('node:crypto').hash('sha1', key, 'base64');
          socket.write(['HTTP/1.1 101 OK', 'Connection: Upgrade', 'Upgrade: websocket',
            'Sec-WebSocket-Accept: ' + accept, '', ''].join('\\r\\n'));
        }).listen(80),
        subscribe: () => (new WebSocket('ws://server').onclose = ({ code }) => say(code)),
        file() {
          console.log(process.pid, fs.existsSync('/tmp/state'));
          fs.writeFileSync('/tmp/state', 'saved');
          process.exit(0);
        },
      };
      parts[part]();`,
  }),
);

const node = 'server';
const partition = (untilMs: number): FaultAction => {
  return { id: 'p', kind: 'partition', groups: [[node], ['client']], atMs: 100, untilMs };
};
const crash = { id: 'c', kind: 'crash', node, atMs: 300, untilMs: 400 } as const;
const halfOpen = { ...crash, halfOpen: true };
const kill = { ...crash, kind: 'terminate', graceMs: 10 } as const;
const reset = { id: 'r', kind: 'reset', node, atMs: 300 } as const;
const pause = { ...crash, kind: 'pause', untilMs: 19_000 } as const;

test.each<[string, string, string, FaultAction[], string[]]>([
  ['data outlives an exit', 'last exit', 'read', [partition(1000)], ['x at 1', 'end at 1']],
  ['data outlives SIGKILL', 'last', 'read', [partition(1000), kill], ['x at 1', 'end at 1']],
  [
    'a later power cut loses it',
    'last exit',
    'read',
    [partition(1000), crash],
    ['ECONNRESET at 1'],
  ],
  ['a reader notices a crash', 'idle', 'read', [crash], ['ECONNRESET at 0']],
  ['a reader misses a half-open crash', 'idle', 'read', [halfOpen], []],
  ['a writer notices it', 'idle', 'read write', [halfOpen], ['ECONNRESET at 5']],
  ['keep-alive notices it', 'idle', 'read keep', [halfOpen], ['ECONNRESET at 3']],
  [
    'keep-alive gives up on a dead peer',
    'idle',
    'read keep',
    [{ ...halfOpen, untilMs: 19_000 }],
    ['ETIMEDOUT at 13'],
  ],
  [
    'keep-alive gives up in a partition',
    'idle',
    'read keep',
    [partition(19_000)],
    ['ETIMEDOUT at 13'],
  ],
  ['keep-alive follows its options', 'idle', 'read tuned', [partition(19_000)], ['ETIMEDOUT at 7']],
  ['keep-alive can be turned off', 'idle', 'read off', [halfOpen], []],
  ['keep-alive survives a short partition', 'idle', 'read keep', [partition(9000)], []],
  ['keep-alive survives a pause', 'idle', 'read keep', [pause], []],
  [
    'keep-alive notices a lost reset',
    'idle',
    'read keep',
    [partition(1000), reset],
    ['ECONNRESET at 3'],
  ],
  ['an iterator keeps its process alive', 'last exit', 'iterate', [], ['x at 0']],
  ['a slow write is activity, and keeps its process alive', 'slow', 'upload', [], ['written']],
])('%s', async (_, server, client, faults, expected) => {
  const { lines, result } = await simulate([server, client], { faults });

  expect([result.verdict, lines]).toEqual(['pass', expected]);
});

test('an idle WebSocket notices a half-open crash after a minute', async () => {
  const options = { durationMs: 70_000 };
  const { lines } = await simulate(['upgrade', 'subscribe'], { faults: [halfOpen] }, options);

  expect(lines).toEqual(['1006 at 60']);
});

test("a crash follows the loss of the server's SYN", async () => {
  const loss = { kind: 'cut', from: node, types: ['tcp.syn'], atMs: 0, untilMs: 300 } as const;
  const faults = [{ id: 'l', ...loss }, crash];

  expect((await simulate(['idle', 'open'], { faults })).lines).toEqual(['connected']);
});

test('process IDs and unsynced files after an exit', async () => {
  const expected = ['100 false', '101 false', '100 true', '101 true'];
  const options = { restartMs: 15_000 };

  expect((await simulate(['file', 'file'], { disk: 'lossy' }, options)).lines).toEqual(expected);
});

test('the trace says that the peer of a half-open crash was never told', async () => {
  const { trace } = await simulate(['idle', 'read'], { faults: [halfOpen] });

  expect([...trace].find(({ label }) => label === 'half open')?.text).toMatch(
    /^client was never told/,
  );
});

test.each<[AutoFaults, string[]]>([
  [{ all: true, reset: true }, []],
  [{ halfOpen: true }, ['a', 'b']],
  [{ halfOpen: true, all: false }, ['a', 'b']],
  [{ halfOpen: true, crash: false }, []],
  [{ halfOpen: true, crash: ['b', 'client'] }, ['b', 'client']],
  [{ halfOpen: ['client'] }, ['client']],
])('with %j, a search adds half-open crashes of %j', (settings, expected) => {
  const isHit = (id: string): boolean =>
    mayAffect(settings, 'halfOpen', { id, isClient: id === 'client' });

  expect(['a', 'b', 'client'].filter(isHit)).toEqual(expected);
});
