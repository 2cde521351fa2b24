/** Measures simulated Node.js: HTTP requests, restarts, pages of files, and isolation. */
import { writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { defineScenario, type Scenario } from '../../framework/definitions/define/scenario.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import { nodeProgram } from '../../framework/nodejs/index.ts';
import { Snapshot } from '../../framework/nodejs/runtime/snapshot.ts';
import { compiledFile } from '../../framework/nodejs/load/compiled-bundle.ts';
import type { Program } from '../../sim/index.ts';
import { runScenario } from '../testing/run/run-scenario.ts';
import { medianBy, repeat, time, withTempFolder } from './measure.ts';
import type { Table } from './table.ts';

const SERVERS = ['s0', 's1', 's2'];
const CLIENTS = ['c0', 'c1', 'c2', 'c3', 'c4'];
/** Five clients that each send a request every 50 ms make 100 requests per second. */
const PERIOD_MS = 50;
const SECONDS = 30;
const RESTARTS = 20;
const ROUNDS = 5;

const SERVER = `
  require('http').createServer((request, response) => {
    let body = '';
    request.on('data', (chunk) => (body += chunk)).on('end', () => response.end(body));
  }).listen(80);`;

const CLIENT = `
  const http = require('http');
  const senders = {
    fetch: (url, body) => fetch(url, { method: 'POST', body }).then((r) => r.text()).then(done),
    http: (url, body) =>
      http.request(url, { method: 'POST' }, (r) => r.resume().on('end', done)).end(body),
  };
  const done = () => console.log('replied');
  let n = 0;
  const send = senders[process.argv[2]];
  setInterval(() => send('http://s' + (n++ % 3) + '/orders', '{"item":"book"}'), ${PERIOD_MS});`;

/** An uncaught error only crashes its node, so a broken program would look fast. */
function expectCrashes(t: Pick<Tester<unknown, unknown>, 'expect' | 'world'>, count: number): void {
  t.expect('no program crashes by itself', t.world.crashes === count);
}

function cluster(server: Program, client: (replied: () => void) => Program): Scenario {
  return defineScenario({
    name: 'requests',
    description: 'clients send requests to servers at a fixed rate',
    world: { profile: 'lan' },
    setup(t) {
      t.addNodes(SERVERS, server);
      t.addNodes(
        CLIENTS,
        client(() => t.count('replies')),
      );
    },
    async run(t) {
      await t.sleep(SECONDS * 1000);
      expectCrashes(t, 0);
    },
  });
}

/** The baseline: the same requests as RPCs between nodes that use only `env`. */
const rpcCluster = cluster(
  (env) => env.serve({ order: (body: string) => body }),
  (replied) => async (env) => {
    for (let n = 0; ; n++) {
      await env.sleep(PERIOD_MS);
      env.request(SERVERS[n % 3]!, 'order', '{"item":"book"}', replied);
    }
  },
);

/** Returns the median CPU time of a run in ms, and the number of replies in it. */
async function measure(scenario: Scenario): Promise<{ cpuMs: number; replies: number }> {
  const samples = await repeat(ROUNDS, (seed) =>
    time(async () => {
      const { result } = await runScenario(scenario, seed, { repeat: false });
      if (result.verdict !== 'pass') throw new Error(`${scenario.name}: ${result.reason}`);
      return result.activity['replies'] ?? 0;
    }),
  );
  return { cpuMs: medianBy(samples, (s) => s.cpuMs), replies: medianBy(samples, (s) => s.value) };
}

/** Returns the percentage of a run's time that is spent looking for patches of shared objects. */
async function isolationShare(scenario: Scenario): Promise<number> {
  const clock = process.hrtime.bigint.bind(process.hrtime);
  const { value: compare } = Object.getOwnPropertyDescriptor(Snapshot.prototype, 'compare') as {
    value: Snapshot['compare'];
  };
  let comparingNs = 0n;
  Snapshot.prototype.compare = function () {
    const from = clock();
    const differences = compare.call(this);
    comparingNs += clock() - from;
    return differences;
  };
  const { wallMs } = await time(() => measure(scenario));
  Snapshot.prototype.compare = compare;
  return Number(comparingNs) / 1e4 / wallMs;
}

async function requests(write: (name: string, text: string) => string): Promise<Table> {
  const server = nodeProgram(write('server.cjs', SERVER));
  const client = write('client.cjs', CLIENT);
  const baseline = await measure(rpcCluster);
  const rowOf = (name: string, { cpuMs, replies }: typeof baseline): [string, ...number[]] => [
    name,
    replies / SECONDS,
    (SECONDS * 1000) / cpuMs,
    cpuMs / baseline.cpuMs,
  ];
  const rows: [string, ...number[]][] = [[...rowOf('env.request', baseline), 0]];
  for (const api of ['http', 'fetch']) {
    const scenario = cluster(server, (onOutput) => nodeProgram(client, { args: [api], onOutput }));
    rows.push([...rowOf(api, await measure(scenario)), await isolationShare(scenario)]);
  }
  return {
    title: `Three servers and five clients for ${SECONDS} simulated seconds`,
    columns: [
      'client',
      ['replies per s', 0],
      ['simulated s per CPU s', 0],
      ['CPU time ratio', 1],
      ['% isolation', 1],
    ],
    rows,
  };
}

async function restarts(write: (name: string, text: string) => string): Promise<Table> {
  const { resolve } = createRequire(import.meta.url);
  const packages = ['zod', 'commander', 'picomatch'];
  const imports = packages.map((name) => `require(${JSON.stringify(resolve(name))});`).join('');
  const rows: [string, ...number[]][] = [];
  for (const [name, text] of [
    ['none', SERVER],
    [packages.join(', '), imports + SERVER],
  ] as const) {
    const file = write(`restarted-${rows.length}.cjs`, text);
    const scenario = defineScenario({
      name: 'restarts',
      description: 'a server crashes and restarts',
      setup: (t) => t.addNode('server', nodeProgram(file)),
      async run(t) {
        for (let i = 0; i < RESTARTS; i++) {
          await t.sleep(100);
          t.world.crash('server');
          t.world.restart('server');
        }
        expectCrashes(t, RESTARTS);
      },
    });
    const { cpuMs } = await measure(scenario);
    const megabytes = compiledFile(file).bundle.code.length / 1e6;
    rows.push([name, megabytes, cpuMs / RESTARTS, await isolationShare(scenario)]);
  }
  return {
    title: 'Restarting an HTTP server',
    columns: ['dependencies', ['MB of code', 2], ['CPU ms per restart', 1], ['% isolation', 1]],
    rows,
  };
}

const PAGES = `
  const fs = require('fs');
  const fd = fs.openSync('file', 'w+');
  const page = Buffer.alloc(8192, 1);
  const [pages, writes] = process.argv.slice(2).map(Number);
  fs.writeSync(fd, Buffer.alloc(pages * page.length));
  for (let i = 0; i < writes; i++) {
    fs.writeSync(fd, page, 0, page.length, (i % pages) * page.length);
    fs.readSync(fd, page, 0, page.length, ((7 * i) % pages) * page.length);
    if (i % 10 === 0) fs.fsyncSync(fd);
  }`;
const PAGE_WRITES = 5000;

async function pages(write: (name: string, text: string) => string): Promise<Table> {
  const file = write('pages.cjs', PAGES);
  const cpuMsOf = async (disk: string, count: number, writes: number): Promise<number> => {
    const program = nodeProgram(file, { args: [String(count), String(writes)] });
    const scenario = defineScenario({
      name: 'pages',
      description: 'a program writes and reads pages of one file',
      world: { disk },
      setup: (t) => t.addClient('host', program),
      async run(t) {
        await t.clientsDone();
        expectCrashes(t, 0);
      },
    });
    return (await measure(scenario)).cpuMs;
  };
  const pageUs = async (disk: string, count: number): Promise<number> =>
    (1000 * ((await cpuMsOf(disk, count, PAGE_WRITES)) - (await cpuMsOf(disk, count, 0)))) /
    PAGE_WRITES;
  const rows: [string, ...number[]][] = [];
  for (const disk of ['perfect', 'lossy']) {
    const [small, large] = [await pageUs(disk, 8), await pageUs(disk, 2048)];
    rows.push([disk, small, large, large / small]);
  }
  return {
    title: 'Writing and reading a page of 8 KB, with an fsync after every ten',
    columns: ['disk', ['CPU µs, 64 KB file', 0], ['CPU µs, 16 MB file', 0], ['ratio', 1]],
    rows,
  };
}

export function run(): Promise<Table[]> {
  return withTempFolder(async (folder) => {
    const write = (name: string, text: string): string => {
      writeFileSync(join(folder, name), text);
      return join(folder, name);
    };
    return [await requests(write), await restarts(write), await pages(write)];
  });
}
