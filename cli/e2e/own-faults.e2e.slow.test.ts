/** Tests that the commands and the library keep the faults and settings of a user's scenario. */
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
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
    'autoFaults: false, ' +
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

  test('a row has the seeds of its own sweep', async () => {
    const script = `async run(t) { await t.sleep(500); t.restart('s'); ${CALL} },`;
    const scripted = scenario(`autoFaults: false, ${script}`, COUNTS_ONCE);
    const compare = async (file: string): Promise<string> =>
      (await run(`sweep ${file} --vary disk=lossy --jobs 1 --bail`, { cwd })).out;

    expect(await compare(scripted)).toContain('seeds 1..100\n');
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

describe('a scenario with faults of its own says whether to search', () => {
  const script = (body: string): string => `async run(t) { await t.sleep(500); ${body} },`;
  const restart = script(`t.restart('s'); ${CALL}`);
  const delay = "{ kind: 'delay', atMs: 0, extraMs: [1, 1] }";
  const options = { seed: 1, runs: 20, regressions: false, quiet: true } as const;
  const property = async (file: string, more = {}): Promise<string> =>
    await testProperty(await loadScenario(join(cwd, file)), { ...options, ...more }).then(
      () => 'pass',
      (error: Error) => error.message,
    );
  const question = /has faults of its own[^]*\n {2}autoFaults: \{\},.*\n {2}autoFaults: false,/;

  test.each([
    ['lists one', `world: { faults: [${delay}] },`],
    ['draws one', `plan: () => ({ faults: [${delay}] }),`],
    ['injects one', restart],
    ['injects one after healing', script(`t.heal(); t.restart('s'); ${CALL}`)],
  ])('if it %s', async (_, fields) => {
    const file = scenario(fields, COUNTS_ONCE);
    const { code, err } = await sweep(file);

    expect([code, err]).toEqual([64, expect.stringMatching(question)]);
    expect(await property(file)).toMatch(question);
  });

  test.each([
    ['{}', 1, /counts once/],
    ['false', 0, /^pass$/],
  ])('with autoFaults: %s', async (value, code, outcome) => {
    const file = scenario(`autoFaults: ${value}, ${restart}`, COUNTS_ONCE);

    expect((await sweep(file)).code).toBe(code);
    expect(await property(file)).toMatch(outcome);
  });

  test('unless an option answers, or nothing is searched', async () => {
    const file = scenario(restart, COUNTS_ONCE);

    expect((await sweep(`${file} --faults auto`)).code).toBe(1);
    expect((await sweep(`${file} --faults none`)).code).toBe(0);
    expect((await run(`run ${file}`, { cwd })).code).toBe(0);
    expect(await property(file, { autoFaults: false })).toBe('pass');
  });

  test('but the restart of a node that has exited is no fault', async () => {
    const exits = `t.addNode('job', (env) => { if (env.incarnation === 1) process.exit(0); });`;
    const file = scenario(script(`${exits} await t.sleep(10); t.restart('job');`), COUNTS_ONCE);
    const { code, out } = await sweep(file);

    expect([code, out]).toEqual([1, expect.stringContaining('counts once')]);
  });
});

describe('a seed names one run', () => {
  const file = scenario('', COUNTS_ONCE);
  const resultOf = async (seed: string, more = ''): Promise<{ seed: string; digest: string }> =>
    JSON.parse((await run(`run ${file} --seed ${seed} --json${more}`, { cwd })).out);

  test('in the headline of a search', async () => {
    const { out } = await run(`sweep ${file} --count 4 --shard 2/2 --bail --no-shrink`, { cwd });
    const [, seed, digest] = /^VIOLATION .* seed (\d+\+\d+) .* digest (\w+)$/m.exec(out)!;

    expect(await resultOf(seed!)).toMatchObject({ seed, digest, verdict: 'violation' });
  });

  test.each([1, 2])('in a property with %i threads', async (jobs) => {
    const late = scenario(
      'autoFaults: { all: false, loss: true },',
      'const replies = [await add(), await add(), await add()];' +
        "t.expect('one', replies.some(Boolean));",
    );
    const options = { seed: 7, runs: 500, jobs, regressions: false, quiet: true } as const;
    const message = await testProperty(await loadScenario(join(cwd, late)), options).catch(String);
    const [, seed] = /from seed (7-\d+\+\d+)/.exec(message as string)!;
    const { out } = await run(`run ${late} --seed ${seed} --json`, { cwd });

    expect(JSON.parse(out)).toMatchObject({ seed, verdict: 'violation' });
  });

  test('that never returns', async () => {
    const looping = scenario('', 'if ((await add()) === undefined) for (;;);');
    const options = { cwd, env: { FAULTLAB_HANG_MS: '300' } };
    const { out } = await run(`sweep ${looping} --count 1 --jobs 1 --no-shrink`, options);
    const [, seed] = /^CRASH .* seed (1\+\d+)/m.exec(out)!;

    expect((await run(`run ${looping} --seed ${seed}`, options)).out).toContain(`seed ${seed}`);
  });

  test('and a run that the search does not reach is an error', async () => {
    const passing = scenario(
      'autoFaults: { all: false, pause: true },',
      "await add(); t.expect('runs', true);",
    );
    const errorOf = async (name: string): Promise<unknown> => {
      const { code, err } = await run(`run ${name} --seed 1+9999`, { cwd });
      return [code, /does not reach 1\+9999, because it (.*) 1\+\d+/.exec(err)?.[1]];
    };

    expect(await errorOf(file)).toEqual([64, 'fails earlier, at']);
    expect(await errorOf(passing)).toEqual([64, 'ends at']);
  });

  test('and an edited plan says that it is another run', async () => {
    const { out } = await run(`run ${file} --seed 5 --json`, { cwd });
    const path = join(cwd, (JSON.parse(out) as { folder: string }).folder, 'plan.json');
    writeFileSync(
      path,
      readFileSync(path, 'utf8').replace('"streamSeed": "5"', '"streamSeed": "6"'),
    );

    expect((await run(['replay', path], { cwd })).out).toContain('varied from seed 5');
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

  test('if a test sets autoFaults', async () => {
    const loaded = await loadScenario(join(cwd, scenario(script, 'await add();')));
    const options = { seed: 1, runs: 60, regressions: false, quiet: true } as const;

    await expect(testProperty(loaded, { ...options, autoFaults })).rejects.toThrow('remembers');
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
