/** Tests the report of a hang, and the questions about it. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { run } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = scratchFolder('faultlab-hangs-');

const FILES = {
  'vote.scenario.ts': `import { defineScenario } from 'faultlab';
async function elect(env) {
  await env.sleep(100);
  await new Promise(() => {});
}
export default defineScenario({
  name: 'vote',
  description: 'the server becomes ready',
  maxSimMs: 70_000,
  setup(t) {
    t.addNode('s0', (env) => {
      env.spawn('elector', () => elect(env));
      env.serve({ ask: () => false });
    });
    t.addClient('c0', async (env) => {
      while ((await env.call('s0', 'ask', null)) !== true) await env.sleep(5);
    });
  },
});`,
  'queue.scenario.ts': `import { defineScenario } from 'faultlab';
async function turn(previous) {
  await previous;
}
async function job(previous) {
  await turn(previous);
}
export default defineScenario({
  name: 'queue',
  description: 'jobs run in turn',
  setup(t) {
    t.addNode('s0', (env) => {
      let last = new Promise(() => {});
      let raced = new Promise(() => {});
      for (let i = 0; i < 50; i++) raced = turn(Promise.race([raced]));
      const request = async () => await (last = job(last));
      for (let i = 0; i < 500; i++) request();
      const circular = (async () => await job(await null ?? circular))();
      env.serve({ ask: () => new Promise(() => {}) });
    });
    t.addClient('c0', (env) => env.call('s0', 'ask', null));
  },
});`,
  'server.mjs': `import { EventEmitter, once } from 'node:events';
import { createServer } from 'node:http';
const jobs = new EventEmitter();
async function finish(id) {
  jobs.emit('done', id);
  await once(jobs, 'done');
}
createServer(async (request, response) => {
  await (request.url === '/part' ? response.write('a') : finish(request.url));
  if (request.url !== '/part') response.end('ok');
}).listen(3000);
for (;;) await new Promise((resolve) => setTimeout(resolve, 100));`,
  'jobs.scenario.ts': `import { defineScenario } from 'faultlab';
import { nodeProgram } from 'faultlab/nodejs';
export default defineScenario({
  name: 'jobs',
  description: 'a job finishes',
  maxSimMs: 2000,
  setup(t) {
    t.addNode('shop', nodeProgram('./server.mjs'));
    t.addClient('c0', async (env) => {
      await env.sleep(500);
      await fetch('http://shop:3000/a');
    });
    t.addClient('c1', async (env) => {
      await env.sleep(500);
      await (await fetch('http://shop:3000/part')).text();
    });
    t.addClient('c2', async (env) => {
      await env.sleep(500);
      await fetch('http://shop:3000/part').then((response) => response.text());
    });
  },
});`,
};

beforeAll(() => {
  for (const [name, text] of Object.entries(FILES)) writeFileSync(path.join(cwd, name), text);
});

test('the report names the waiting lines of a Node.js program and of its client', async () => {
  const { code, out } = await run('run jobs.scenario.ts', { cwd });

  expect(code).toBe(1);
  expect(out).toMatch(
    /shop: server\.mjs:9 > finish server\.mjs:6\n +waits for once\(\) since 0\.5/,
  );
  expect(out).toMatch(/c0: jobs\.scenario\.ts:11\n +waits for fetch\(\) since 0\.500 s\n/);
  // These clients have their responses, and wait for the bodies.
  expect(out).toMatch(/c1: jobs\.scenario\.ts:15\n +waits for a promise since/);
  expect(out).toMatch(/c2: jobs\.scenario\.ts:19\n +waits for a promise since/);
  expect(out).toContain('Polling: shop in server.mjs:12');
});

test('the report folds a queue of tasks, and lists tasks that await each other', async () => {
  const { out } = await run('run queue.scenario.ts', { cwd });
  const text = out.replaceAll('queue.scenario.ts', '').replaceAll(/\s+/g, ' ');

  expect(text).toContain(
    's0 (500 tasks): request :16 > job :6 (up to 500 calls) > ' +
      'turn :3 (up to 500 calls) > :13 waits for',
  );
  expect(text).toContain(`waits for ${'Promise.race of '.repeat(3)}a promise since`);
  expect(text).toContain('s0: :18 > job :6 > turn :3 waits');
  expect(out.split('\n').length).toBeLessThan(60);
});

test('the shown part of a long hang reaches the last printed line that is new', async () => {
  const printing = FILES['vote.scenario.ts'].replace("'vote'", "'printing'").replace(
    'env.serve({ ask: () => false });',
    `let n = 0;
    env.serve({ ask: () => !!env.log(++n === 800 ? 'the queue is full' : 'request r' + n) });`,
  );
  writeFileSync(path.join(cwd, 'printing.scenario.ts'), printing);
  const { out } = await run('run printing.scenario.ts', { cwd });

  expect(out).toContain('The run is shown up to');
  expect((await run('replay --grep queue', { cwd })).out).toContain('log: the queue is full');
});

describe('a long hang', () => {
  const saved = '.faultlab/vote/1';
  let report = '';
  beforeAll(async () => {
    report = (await run('run vote.scenario.ts', { cwd })).out;
  });

  test('has a report of its start, which names the waiting line once', () => {
    expect(report).toMatch(/after 70000 ms of virtual time; c0 is still waiting/);
    expect(report).toMatch(/The run is shown up to 2\.1\d+ s/);
    expect(report).toMatch(/elect vote\.scenario\.ts:4\n.*since 0\.100 s, and nothing can wake it/);
    expect(report.match(/vote\.scenario\.ts:4\b/g)).toHaveLength(1);
  });

  test('is saved with the result of the whole run, and compares equal to a new run', async () => {
    const result = JSON.parse(readFileSync(path.join(cwd, saved, 'result.json'), 'utf8')) as object;
    const { out } = await run(`run ${saved} --trace off --json`, { cwd });
    const { digest, events } = JSON.parse(out) as { digest: string; events: number };

    expect(result).toMatchObject({ digest, events, simMs: 70_000 });
    expect(await run(`diff ${saved}`, { cwd })).toMatchObject({ code: 0 });
  });

  test('is compared with a changed run only as far as its saved trace reaches', async () => {
    const fixed = FILES['vote.scenario.ts'].replace(
      'ask: () => false',
      'ask: () => env.monotonic() > 9000',
    );
    writeFileSync(path.join(cwd, 'vote.scenario.ts'), fixed);
    onTestFinished(() =>
      writeFileSync(path.join(cwd, 'vote.scenario.ts'), FILES['vote.scenario.ts']),
    );
    const { code, out } = await run(`diff ${saved}`, { cwd });

    expect(code).toBe(1);
    expect(out).toMatch(
      /compared up to event \d+.*\nAll .* are the same; the runs may differ in later/,
    );
  });

  test('says which part of it a search has covered', async () => {
    const { out } = await run(`replay ${saved} --grep absent`, { cwd });

    expect(out).toMatch(/No value or name in the run up to 2\.1\d+ s contains/);
  });

  test.for([
    ['50ms', /Tasks at 0\.050 s:\n +s0: elect vote\.scenario\.ts:3\n +waits for a timer of 100 ms/],
    ['9s', /Tasks at 9\.000 s:\n +s0: elect vote\.scenario\.ts:4\n.*\n\n/],
  ] as const)('shows the tasks of a node at %s', async ([time, tasks]) => {
    const { code, out } = await run(`replay ${saved} --node s0 --until ${time}`, { cwd });

    expect(code).toBe(1);
    expect(out).toMatch(tasks);
  });

  test('answers a question about its loop only if that names a later time', async () => {
    const early = await run(`replay ${saved} --grep ask`, { cwd });
    const late = await run(`replay ${saved} --grep ask --from 60s`, { cwd });

    expect(early.err).toMatch(/shown up to 2\.1\d+ s.*add --until/);
    expect(early.out).toMatch(/times until 2\.\d+/);
    expect(late.err).toBe('');
    expect(late.out).toMatch(/times until (69|70)\.\d+/);
  });
});
