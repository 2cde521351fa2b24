/** Tests the faults and reports that matter to services: deployments, resets and exceptions. */
import { describe, expect, test } from 'vitest';
import { summarise } from '../harness/sweep/tally.ts';
import { runLine } from '../report/text/run.ts';
import type { FaultAction } from '../../sim/index.ts';
import { simulatorOf, writeSources } from './testing/run-sources.ts';
import { sweepBlock } from '../report/text/sweep.ts';

const MAIN = String.raw`
const fs = require('fs'), http = require('http'), net = require('net');
const now = () => Date.now() % 100_000;
const parts = {
  web(onSignal) {
    console.log('start', now(), fs.existsSync('log'));
    fs.writeFileSync('log', 'not synced');
    const server = http.createServer((_, response) => setTimeout(() => response.end(), 200));
    server.listen(80);
    if (onSignal === 'drain') process.on('SIGTERM', () => server.close(() => process.exit(0)));
    if (onSignal === 'fail') process.on('SIGTERM', () => process.exit(3));
    if (onSignal === 'throw') process.on('SIGTERM', () => server.shutdown());
    if (onSignal === 'ignore') process.on('SIGTERM', () => {});
  },
  get() {
    const request = () => http.get('http://server', { agent: false })
      .on('response', (response) => console.log(response.resume().statusCode))
      .on('error', ({ code }) => console.log(code));
    setTimeout(request, 10);
  },
  listen: () => net.createServer((socket) => {
    socket.on('error', ({ code }) => console.log('server', code)).resume();
  }).listen(7),
  connectTwice() {
    for (const name of ['a', 'b']) {
      net.connect(7, 'server').on('error', ({ code }) => console.log(name, code)).resume();
    }
  },
  async race() {
    const order = [];
    const make = (name) => fs.promises.mkdir(name).then(() => order.push(name));
    await Promise.all(['a', 'b', 'c'].map(make));
    console.log(order.join(''));
  },
  queries() {
    const socket = net.connect(7, 'server');
    const query = (sql) => 'Q\0\0\0' + String.fromCharCode(sql.length + 5) + sql + '\0';
    const messages = [
      '*2\r\n$3\r\nget\r\n$1\r\nk\r\n',
      query('update "account" set x = 1'),
      'P\0\0\0\x20\0SELECT x FROM item\0',
    ];
    messages.forEach((message, i) => setTimeout(() => socket.write(message), 100 * (i + 1)));
  },
  fails: () => (process.exitCode = 1),
  exits: (code) => process.exit(Number(code)),
  throws: () => setTimeout(function late() { throw new Error('thrown'); }, 100),
};
parts[process.argv[2]](...process.argv.slice(3));`;

const simulate = simulatorOf(writeSources({ 'main.cjs': MAIN }));
const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8];

describe('terminate', () => {
  test.each([
    ['drain', 500, '200'],
    ['drain', 50, 'ECONNRESET'],
    ['default', 500, 'ECONNRESET'],
    ['ignore', 500, '200'],
  ])('a request to a server that does "%s" within %i ms gets %s', async (mode, graceMs, reply) => {
    const faults: FaultAction[] = [
      { id: 'deploy', kind: 'terminate', node: 'server', atMs: 100, untilMs: 1000, graceMs },
    ];
    const { lines } = await simulate([`web ${mode}`, 'get'], { disk: 'lossy', faults });
    // The machine keeps its power, so the file is there although it was not synced.
    expect(lines).toEqual(['start 0 false', reply, 'start 1000 true']);
  });

  test.each([
    ['fail', 'pass'],
    ['throw', 'crash'],
  ])('a server that does "%s" gets the verdict %s', async (mode, verdict) => {
    const faults: FaultAction[] = [
      { id: 'deploy', kind: 'terminate', node: 'server', atMs: 100, untilMs: 1000, graceMs: 50 },
    ];

    expect((await simulate([`web ${mode}`, 'get'], { faults })).result.verdict).toBe(verdict);
  });
});

describe('reset', () => {
  const reset: FaultAction = { id: 'proxy', kind: 'reset', node: 'server', atMs: 100 };
  const run = async (fault: FaultAction, seed: number): Promise<string> =>
    (await simulate(['listen', 'connectTwice'], { faults: [fault] }, { seed })).lines.join();

  test('both ends of one connection get ECONNRESET, and the seed picks it', async () => {
    const outputs = new Set<string>();
    for (const seed of SEEDS) outputs.add(await run(reset, seed));
    expect([...outputs].toSorted()).toEqual([
      'server ECONNRESET,a ECONNRESET',
      'server ECONNRESET,b ECONNRESET',
    ]);
  });

  test('leaves the connections to other peers alone', async () => {
    expect(await run({ ...reset, peer: 'tester' }, 1)).toBe('');
  });
});

test('concurrent file operations finish in any order', async () => {
  const orders = async (options: { version?: string }): Promise<Set<string>> => {
    const seen = new Set<string>();
    for (const seed of SEEDS)
      seen.add((await simulate(['race'], {}, { seed, ...options })).lines[0]!);
    return seen;
  };
  expect((await orders({})).size).toBeGreaterThan(2);
});

test('SQL statements and Redis commands are named', async () => {
  const { labels } = await simulate(['listen', 'queries'], {});
  const named = [...labels].filter((label) => /^(SQL|REDIS) /.test(label));
  expect(named).toEqual(['REDIS GET', 'SQL UPDATE account', 'SQL SELECT item']);
});

const TOLERANT = { failOnUncaught: false };

test.each([
  ['fails', ['the program on server exited with code 1']],
  ['exits 2', ['the program on server exited with code 2']],
  ['exits 0', undefined],
])('a program that %s has the warnings %j', async (part, warnings) => {
  expect((await simulate([part], {}, TOLERANT)).result.warnings).toEqual(warnings);
});

test('an uncaught exception is a failure, or a warning with a stack on request', async () => {
  expect((await simulate(['throws'], {}, TOLERANT)).result).toMatchObject({
    verdict: 'pass',
    warnings: [expect.stringMatching(/^uncaught exception on server: Error: thrown\n.*late.*main/)],
  });
  expect(
    (await simulate(['throws'], {}, { failOnUncaught: true, restartMs: 9 })).result,
  ).toMatchObject({
    verdict: 'crash',
    reason: expect.stringContaining('thrown'),
  });
});

test('a passing run and a passing sweep print the stack of an uncaught exception', async () => {
  const results = [];
  for (const [seed, part] of ['race', 'throws', 'race', 'throws', 'race'].entries()) {
    results.push((await simulate([part], {}, { seed, ...TOLERANT })).result);
  }
  expect(runLine(results[1]!)).toMatch(/warning: uncaught exception on server.*\n.*at late/);
  expect(sweepBlock(summarise('programs', results, [], false))).toMatch(
    /warning: in 2 seeds, first in seed 1: uncaught exception on server.*\n.*at late/,
  );
});
