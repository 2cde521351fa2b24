import { expect, test } from 'vitest';
import { defineScenario, type Scenario } from '../authoring/index.ts';
import { testProperty } from '../../tools/testing/index.ts';
import { nodeProgram } from './index.ts';
import { writeSources } from './testing/run-sources.ts';

const file = writeSources({
  'server.cjs': `
    const fs = require('fs');
    const [a, b] = process.argv.slice(2);
    const read = (name) => (fs.existsSync(name) ? fs.readFileSync(name, 'utf8') : '');
    if (read(a) !== read(b)) console.log('the copies differ');
    require('http').createServer(({ url }, response) => {
      for (const name of [a, b]) fs.writeFileSync(name, url, { flush: true });
      response.end();
    }).listen(80);`,
  'echo.cjs': `
    require('net').createServer((socket) => {
      if (process.argv[2] === 'careful') socket.on('error', () => {});
      socket.on('data', (data) => console.log('got', String(data)));
    }).listen(7);
    process.on('SIGTERM', () => console.log('terminated'));`,
  'pinger.cjs': `
    const socket = require('net').connect(7, 'server').on('error', () => {});
    for (const n of [1, 2, 3]) setTimeout(() => socket.write('ping' + n), 50 * n);`,
  'reader.cjs': `
    (function connect() {
      const socket = require('net').connect(7, 'server', () => console.log('connected'));
      socket.on('error', () => {}).on('close', () => setTimeout(connect, 100));
    })();`,
  'client.cjs': `
    for (const n of [1, 2, 3]) setTimeout(() => fetch('http://server/' + n).catch(() => {}), 50 * n);`,
});

function scenarioWith(args: string[]): Scenario {
  return defineScenario({
    name: 'copies',
    description: 'a server stores each request in two files',
    setup(t) {
      const lines: string[] = [];
      const onOutput = (line: string): void => void lines.push(line);
      t.addNode('server', nodeProgram(file('server.cjs'), { args, onOutput }));
      t.addNode('client', nodeProgram(file('client.cjs')));
      return lines;
    },
    async run(t, lines) {
      await t.sleep(500);
      t.expect('the copies agree', lines.length === 0, () => lines.join());
    },
  });
}

test('the search crashes a Node.js program between two of its writes', async () => {
  const options = { runs: 70, regressions: false, quiet: true } as const;

  await expect(testProperty(scenarioWith(['a', 'b']), options)).rejects.toThrow(
    /the copies differ[^]*Remaining faults:[^]*crash server after it .*\n +If/,
  );
  await testProperty(scenarioWith(['a', 'a']), options);
});

function echoWith(args: string[]): Scenario {
  return defineScenario({
    name: 'echo',
    description: 'a server survives whatever the network does',
    setup(t) {
      t.addNode('server', nodeProgram(file('echo.cjs'), { args, failOnUncaught: true }));
      t.addNode('client', nodeProgram(file('pinger.cjs')));
    },
    run: (t) => t.sleep(200).then(() => t.expect('no program has thrown', true)),
  });
}

const briefly = { runs: 46, seed: 1, regressions: false, quiet: true } as const;

test('"all" resets connections, and the timeline names both ends', async () => {
  const autoFaults = { all: true, crash: false };

  await expect(testProperty(echoWith([]), { ...briefly, autoFaults })).rejects.toThrow(
    /ECONNRESET[^]*reset the connection between (server and client|client and server)/,
  );
});

test('"all" terminates only programs that may crash, and a pass names what was off', async () => {
  const scenario = echoWith(['careful']);
  const all = await testProperty(scenario, { ...briefly, autoFaults: { all: true } });
  const some = await testProperty(scenario, {
    ...briefly,
    autoFaults: { all: true, crash: false },
  });

  expect(Object.keys(all.faults)).toEqual(expect.arrayContaining(['reset', 'terminate']));
  expect(all.text).toContain('not tried: halfOpen (crashes that TCP peers miss), kinds that');
  expect(some.faults).not.toHaveProperty('terminate');
  expect(some.text).toContain('crash, halfOpen (crashes that TCP peers miss), terminate (SIGTERM)');
});

test('only halfOpen finds a reader that never reconnects, and the timeline says why', async () => {
  const scenario = defineScenario({
    name: 'reader',
    description: 'a client that only reads reconnects after a restart',
    setup(t) {
      const state = { isConnected: false };
      const server = nodeProgram(file('echo.cjs'), { args: ['careful'] });
      t.addNode('server', (env) => {
        state.isConnected = false;
        return server(env);
      });
      const onOutput = (): void => void (state.isConnected = true);
      t.addNode('client', nodeProgram(file('reader.cjs'), { onOutput }));
      return state;
    },
    async run(t, state) {
      await t.sleep(200);
      t.heal();
      await t.sleep(10_000);
      t.expect('the client is connected', state.isConnected);
    },
  });

  await testProperty(scenario, { ...briefly, runs: 20 });
  await expect(
    testProperty(scenario, { ...briefly, autoFaults: { halfOpen: true } }),
  ).rejects.toThrow(/fault +client was never told that server crashed/);
});
