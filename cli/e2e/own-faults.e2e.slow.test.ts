/** Tests that the commands and the library keep the faults and settings of a user's scenario. */
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { loadScenario, testProperty } from '../../tools/testing/index.ts';
import { run } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = scratchFolder('faultlab own faults-');
mkdirSync(join(cwd, 'node_modules'));
symlinkSync(packageFile('.'), join(cwd, 'node_modules', 'faultlab'), 'junction');

let files = 0;

/** Writes a scenario with a server `s` that counts its requests, and returns the file's name. */
function scenario(fields: string, client: string): string {
  const name = `s${++files}.scenario.ts`;
  writeFileSync(
    join(cwd, name),
    `import { defineScenario } from 'faultlab';
    export default defineScenario({ name: 's${files}', description: 'a counter', ${fields}
      setup(t) {
        t.addNode('s', (env) => { let count = 0; env.serve({ add: () => ++count }); });
        t.addClient('c', async (env) => {
          const add = () => env.call('s', 'add', null); ${client} });
      },
    });`,
  );
  return name;
}

const sweep = (args: string): ReturnType<typeof run> =>
  run(`sweep ${args} --count 1 --jobs 1 --no-shrink`, { cwd });

/** Holds unless a fault is added. */
const COUNTS_ONCE = "t.expect('counts once', (await add()) === 1);";

const CALL = "await t.call('s', 'add', null);";

const OPTIONS = ['--latency 5ms', '--pause s@0ms..1ms', '--vary disk=lossy,torn'];

describe('an option changes only what it names', () => {
  const isolated = scenario(
    "world: { faults: [{ id: 'apart', kind: 'partition', atMs: 0, groups: [['s'], ['c']] }] },",
    "t.expect('is silent', (await add()) === undefined);",
  );
  const searched = scenario('autoFaults: { all: false, loss: true },', COUNTS_ONCE);

  test.each([...OPTIONS, '--faults none'])("%s keeps the scenario's faults", async (option) => {
    expect((await sweep(`${isolated} ${option}`)).code).toBe(0);
  });

  test.each(OPTIONS)('%s keeps the search', async (option) => {
    expect((await sweep(`${searched} ${option}`)).code).toBe(1);
    expect((await sweep(`${searched} ${option} --faults none`)).code).toBe(0);
  });

  test('a row has the seeds of its own sweep, and says if it is not searched', async () => {
    const script = `async run(t) { await t.sleep(500); t.restart('s'); ${CALL} },`;
    const scripted = scenario(script, COUNTS_ONCE);
    const compare = async (file: string): Promise<string> =>
      (await run(`sweep ${file} --vary disk=lossy --jobs 1 --bail`, { cwd })).out;

    expect(await compare(scripted)).toMatch(/seeds 1\.\.100\n[^]*faults not tried/);
    expect(await compare(searched)).toContain('seeds 1..10\n');
  });

  test('a sweep without a search may have more shards than a search has seeds', async () => {
    expect((await run(`sweep ${isolated} --shard 1/20 --jobs 1`, { cwd })).code).toBe(0);
  });

  test('a named fault applies to every run of the search', async () => {
    const slow = scenario(
      'autoFaults: { all: false, duplicate: true },',
      "await add(); t.expect('is slow', env.monotonic() >= 100);",
    );

    expect((await sweep(`${slow} --latency 100ms`)).code).toBe(0);
  });

  test("only --loss replaces the loss of the scenario's network", async () => {
    const lossy = scenario(
      "world: { profile: 'lab-unreliable' },",
      "for (let i = 0; i < 100; i++) t.expect('replies', (await add()) !== undefined);",
    );

    expect((await run(`run ${lossy} --latency 1ms --no-shrink`, { cwd })).code).toBe(1);
    expect((await run(`run ${lossy} --loss 0`, { cwd })).code).toBe(0);
  });

  test('explore drops a reply', async () => {
    const retried = scenario(
      '',
      "let n; while (!(n = await add())); t.expect('counts once', n === 1);",
    );
    const { code, out } = await run(`explore ${retried} --jobs 1`, { cwd });

    expect([code, out]).toEqual([1, expect.stringContaining('add.reply')]);
  });
});

describe('a scenario whose script', () => {
  const script = (body: string): string => `async run(t) { await t.sleep(500); ${body} },`;
  const afterClients = (body: string): string => script(`await t.clientsDone(); ${body}`);

  test.each([
    ['calls after a fault is not searched', script(`t.restart('s'); ${CALL}`), true],
    ['asserts after it is not searched', script("t.restart('s'); t.expect('up', true);"), true],
    ['calls around it is not searched', script(`${CALL} t.restart('s'); t.heal(); ${CALL}`), true],
    ['restarts after its clients is not searched', afterClients(`t.restart('s'); ${CALL}`), true],
    ['sets autoFaults is searched', `autoFaults: {}, ${script(`t.restart('s'); ${CALL}`)}`, false],
    ['ends with a fault is searched', script(`${CALL} t.restart('s');`), false],
    ['calls only after heal is searched', script(`t.restart('s'); t.heal(); ${CALL}`), false],
    ['restarts after heal is searched', script(`${CALL} t.heal(); t.restart('s'); ${CALL}`), false],
    [
      'restarts after keepHealthy is searched',
      script(`${CALL} t.keepHealthy(['s']); t.restart('s'); ${CALL}`),
      false,
    ],
  ])('%s', async (_, fields, passes) => {
    const file = scenario(fields, COUNTS_ONCE);
    const { code, out } = await sweep(file);
    const options = { seed: 1, runs: 20, regressions: false, quiet: true } as const;
    const report = await testProperty(await loadScenario(join(cwd, file)), options).catch(() => {});

    expect([code === 0, report !== undefined]).toEqual([passes, passes]);
    for (const text of passes ? [out, report!.text] : [])
      expect(text).toContain('faults not tried');
  });
});

describe("the search's faults continue during a final restart", () => {
  const autoFaults = { all: false, crash: ['s'] };
  // Only a second crash, after the script's own, makes the server forget a request.
  const script = `async run(t) {
    await t.clientsDone();
    t.restart('s');
    const first = await t.call('s', 'add', null);
    await t.sleep(10);
    const second = await t.call('s', 'add', null);
    t.expect('remembers', first === undefined || second !== first);
  },`;

  test('if the scenario sets autoFaults', async () => {
    const file = scenario(`autoFaults: ${JSON.stringify(autoFaults)}, ${script}`, 'await add();');

    expect((await sweep(file)).code).toBe(1);
  });

  test('if the command asks for a search', async () => {
    expect((await sweep(`${scenario(script, 'await add();')} --faults auto`)).code).toBe(1);
  });

  test('if a test sets autoFaults, and not otherwise', async () => {
    const loaded = await loadScenario(join(cwd, scenario(script, 'await add();')));
    const options = { seed: 1, runs: 60, regressions: false, quiet: true } as const;

    await expect(testProperty(loaded, { ...options, autoFaults })).rejects.toThrow('remembers');
    expect((await testProperty(loaded, options)).search).toBeUndefined();
  });
});

describe('the search of a lab', () => {
  test('is refused if the checks hold only under the faults of the scenario', async () => {
    const { code, err } = await sweep('kv/put-concurrent-reliable --faults auto');

    expect([code, err]).toEqual([64, expect.stringContaining('cannot be searched')]);
  });

  test("duplicates none of a clerk's puts in a chaos scenario", async () => {
    const { code, out } = await sweep('kv/chaos --faults auto --set operations=5');

    expect([code, out]).toEqual([0, expect.stringMatching(/faults not tried:[^;]*duplicate/)]);
  });

  test.each([
    'kv/in-memory --set operations=2',
    'lock/in-memory --set rounds=1',
    'raft/election-chaos --set servers=3 --set chaosMs=500',
    'raft/network-chaos --set servers=3 --set chaosMs=500',
  ])('crashes no server that may lack persistence, as in %s', async (line) => {
    const { code, out } = await sweep(`${line} --faults auto`);

    expect([code, out]).toEqual([0, expect.stringContaining('faults not tried: crash,')]);
  });
});

test('a random fault that injects nothing has met no target', async () => {
  const options = '--crash random --latency 50ms..150ms --rate 10 --seed 6';
  const { code, out } = await run(`run vm-ft ${options}`, { cwd });

  expect([code, out]).toEqual([2, expect.stringContaining('"crash random" had no effect')]);
});
