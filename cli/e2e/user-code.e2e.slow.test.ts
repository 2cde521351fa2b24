import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { EXAMPLES, SHORT_HANG, run, start, type Outcome } from '../testing/built-command.ts';
import { jsonLines } from '../testing/json-lines.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const folder = scratchFolder('faultlab-user-');

const faultlab = (line: string, cwd = folder): Promise<Outcome> => run(line, { cwd });

function fileOf(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return name;
}

/** Returns a server that runs extra code in each put. */
const serverThat = (put: string): string => `
export const makeKvServer = (env) => ({ handlers: {
  get: () => ({ value: '', version: 0, err: 'ErrNoKey' }),
  put: () => { ${put} },
} });`;

describe('user code', () => {
  test('a scenario by its path', async () => {
    const { code, out } = await faultlab(`sweep --metrics examples/counter.scenario.ts --count 10`);

    expect(out).toMatch(/^pass {2}counter\/exactly-once {2}10 seeds/);
    expect(out).toMatch(/probes +1 of 1 reached/);
    expect(code).toBe(0);
  });

  test('an implementation passes; the command has its path, and the plan its hash', async () => {
    const impl = 'examples/kv-async.ts';
    const { code, out } = await faultlab(`run lock/chaos --impl ${impl} --json`);
    const { verdict, repro } = JSON.parse(out) as Record<string, string>;

    expect([code, verdict]).toEqual([0, 'pass']);
    expect(repro).toContain(`--impl ${impl}`);
    expect(repro).toMatch(/# faultlab \S+$/);
    expect(
      JSON.parse(readFileSync(join(folder, '.faultlab/latest/plan.json'), 'utf8')),
    ).toMatchObject({
      code: { hash: expect.stringMatching(/^\S+-[0-9a-f]{12}$/) },
    });
  });

  test('a pattern skips the parts that a solution lacks, and reports them', async () => {
    const source = readFileSync(join(EXAMPLES, 'systems/paxos.ts'), 'utf8');
    const partial = source.replace('export const survivesClientRestarts = true;', '');
    const sweep = 'sweep paxos/qui* paxos/restart-c* --count 1 --impl';
    const { code, out, err } = await faultlab(`${sweep} ${fileOf('partial.ts', partial)}`);

    expect(err).toContain(
      'Skipping 1 scenario that cannot run partial.ts: paxos/restart-clients\n',
    );
    expect(out).toMatch(/^pass {2}paxos\/quiet/m);
    expect(out).not.toContain('paxos/restart-clients');
    expect(code).toBe(0);

    const complete = await faultlab(`${sweep} ${fileOf('complete.ts', source)}`);
    expect(complete.err).not.toContain('Skipping');
    expect(complete.out).toMatch(/^pass {2}paxos\/restart-clients/m);
  });

  test('a pattern skips the scenarios that cannot run the implementation', async () => {
    const impl = '--impl examples/raft-async.ts --count 1';
    const { code, out, err } = await faultlab(`sweep raft/lea* raft/initial* kv/ch* ${impl}`);

    expect(err).toMatch(/^Skipping \d+ scenarios that cannot run .*kv\/chaos, .*raft\/leaderless/);
    expect(out).toMatch(/^pass {2}raft\/initial/m);
    expect(code).toBe(0);
    for (const [words, message] of [
      ['kv/*', /no scenario in kv\/\* can run examples\/raft-async.ts, which exports .*makeRaft/],
      ['raft/lea* raft/initial* raft/leaderless', /raft\/leaderless does not support --impl/],
    ] as const) {
      expect(await faultlab(`sweep ${words} ${impl}`)).toMatchObject({
        code: 64,
        err: expect.stringMatching(message),
      });
    }
  });

  test('run and sweep reject a plan that is not plain data', async () => {
    const source = readFileSync(join(EXAMPLES, 'counter.scenario.ts'), 'utf8');
    const planless = source.replace(/plan\([^)]*\) \{/, '$& return { clients: [() => 1] };');
    expect(planless).not.toBe(source);
    const file = fileOf('function.scenario.ts', planless);
    for (const command of ['run', 'sweep']) {
      const { code, err } = await faultlab(`${command} ./${file}`);

      expect(err).toContain('plan() must return plain data');
      expect(code).toBe(64);
    }
  });

  test('a failed assertion is reported like a built-in one', async () => {
    const source = readFileSync(join(EXAMPLES, 'counter.scenario.ts'), 'utf8');
    const file = fileOf(
      'twice.scenario.ts',
      source.replace('done.set(id, by);', 'done.set(id + env.now(), by);'),
    );
    const { code, out } = await faultlab(`sweep ./${file} --count 5`);

    expect(code).toBe(1);
    expect(out).toContain('every addition counts once');
    expect(out).toMatch(/npx faultlab view \.faultlab\/counter\/exactly-once\/\d/);
  });

  test('a crash has its stack, node, incarnation and time, and the sweep continues', async () => {
    const impl = fileOf('throws.ts', serverThat(`throw new TypeError('no such thing');`));
    const { code, out } = await faultlab(`sweep kv/reliable-put --impl ${impl} --count 3`);

    expect(code).toBe(1);
    expect(out).toMatch(/^CRASH {2}kv\/reliable-put {2}seed 1 [^]*^Sweep: 3 of 3 seeds failed/m);
    expect(out).toContain('TypeError: no such thing');
    expect(out).toMatch(/in put, on server at 0\.\d{3} s/);
    expect(out).toMatch(/at put \(throws\.ts:4:\d+\)/);
    // The saved result also has Faultlab's own frames, mapped to their sources.
    const kept = readFileSync(join(folder, '.faultlab/kv/reliable-put/1/result.json'), 'utf8');
    expect(kept).toMatch(/"where": "server#1 at 0\.\d{6} s"/);
    expect(kept).toMatch(/<faultlab>\/sim\/\S+\.ts:\d+:\d+/);
  });

  test('that kills its worker is a crash with a location, and the next seed runs', async () => {
    // `process` is simulated and its `exit` is guarded, so reach the host's internal function.
    const impl = fileOf('exits.js', serverThat('Function("return process")().reallyExit(0);'));
    const { code, out } = await faultlab(`sweep kv/chaos --impl ${impl} --count 3 --json`);
    const runs = jsonLines({ out }).filter((line) => 'seed' in line);

    expect(runs.map(({ seed }) => seed)).toEqual(['1', '2', '3']);
    for (const run of runs) {
      expect(run).toMatchObject({ verdict: 'crash', check: 'worker exited' });
      expect(run['reason']).toMatch(/^server#1 at \d\.\d{6} s ended its worker with code 0$/);
      expect(run['event']).toBeGreaterThan(0);
    }
    expect(code).toBe(1);
  });

  test('that sometimes kills its worker crashes only those seeds and loses none', async () => {
    const now = 'if (env.now() < 0.15) Function("return process")().reallyExit(0);';
    const impl = fileOf('exits-early.js', serverThat(`${now} return { err: 'OK' };`));
    const { out } = await faultlab(`sweep kv/chaos --impl ${impl} --count 9 --jobs 1 --json`);
    const runs = jsonLines({ out }).filter((line) => 'seed' in line);
    const crashed = runs.filter(({ check }) => check === 'worker exited');

    expect(runs.map(({ seed }) => seed)).toEqual(Array.from({ length: 9 }, (_, i) => `${i + 1}`));
    expect(crashed.map(({ seed }) => seed)).toEqual(['2', '4', '9']);
    for (const { reason } of crashed) expect(reason).toMatch(/^server#\d+ at \d\.\d{6} s/);
    for (const run of runs.filter((one) => !crashed.includes(one))) {
      expect(run['digest']).toMatch(/^[0-9a-f]{16}$/);
    }
  });

  test('that throws an unprintable value is a crash, and the next seed runs', async () => {
    const impl = fileOf('odd.js', serverThat('throw Object.create(null);'));
    const { code, out } = await faultlab(`sweep kv/chaos --impl ${impl} --count 3 --json`);
    const runs = jsonLines({ out }).filter((line) => 'seed' in line);

    expect(runs.map(({ verdict }) => verdict)).toEqual(['crash', 'crash', 'crash']);
    expect(runs[0]?.['reason']).toBe(
      'something that cannot be shown (not an Error: it has no line)',
    );
    expect(code).toBe(1);
  });

  test('does not see state left by other code in the same process', async () => {
    const put = serverThat(`return { err: 'OK' };`);
    const leaves = fileOf('leaves.js', `globalThis.left = true;\n${put}`);
    const finds = fileOf('finds.js', `if (globalThis.left) throw new Error('found');\n${put}`);
    await faultlab(`run kv/reliable-put --impl ${leaves}`);
    const { err } = await faultlab(`run kv/reliable-put --impl ${finds}`);

    expect(err).toBe('');
  });

  test('with a nondeterministic check is caught by verify, although digests agree', async () => {
    const judge = `({ verdict: 'violation', message: 'side ' + 'ab'[side()] })`;
    const path = fileOf(
      'coin.scenario.js',
      `import { defineScenario, z } from 'faultlab/scenarios';
      const side = ((tosses) => () => tosses++ % 2)(0);
      const checks = [{ name: 'coin', description: '', judge: () => ${judge} }];
      export default defineScenario({ name: 'own/coin', description: '', layers: {}, checks,
        params: z.object({}), setup(t) { t.addClient('c', () => {}); } });`,
    );
    const { code, out } = await faultlab(`verify ${path}`);

    expect(out).toMatch(/^NONDETERMINISTIC/);
    expect(code).toBe(3);
  });

  test('prints to stderr, so that stdout contains only results', async () => {
    const impl = fileOf('prints.ts', serverThat(`console.log('hello'); return { err: 'OK' };`));
    const line = `run kv/reliable-put --impl ${impl} --json`;
    const { out, err } = await start(line, { cwd: folder }).done;

    expect(() => JSON.parse(out) as unknown).not.toThrow();
    expect(err).toContain('hello');
  });
});

describe('code that hangs', () => {
  test('an infinite loop is a crash with a location, and the next seed runs', async () => {
    // The server hangs if a put arrives between 0.3 and 0.7 ms. That happens with seed 1. With seed
    // 2, the first put arrives earlier.
    const impl = fileOf(
      'loops.ts',
      serverThat(`if (env.now() > 0.3 && env.now() < 0.7) for (;;) {} return { err: 'OK' };`),
    );
    const line = `sweep kv/reliable-put --impl ${impl} --count 2 --json`;
    const { code, out } = await run(line, { cwd: folder, env: SHORT_HANG });
    const [first, second, last] = jsonLines({ out });

    expect(code).toBe(1);
    expect(first).toMatchObject({ seed: '1', verdict: 'crash', check: 'hang' });
    expect(first?.['where']).toMatch(/^server#1 at 0\.\d{6} s$/);
    expect(first?.['repro']).toContain('--seed 1 --impl loops.ts');
    expect(second).toMatchObject({ seed: '2', verdict: 'violation' });
    expect(last).toMatchObject({ summary: { verdict: 'crash', seeds: 2, failures: 2 } });
  });

  test('that blocks while loading is rejected with its location', async () => {
    const wait = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);';
    const impl = fileOf('blocks.ts', `${wait}\nexport const makeKvServer = 1;`);
    const line = `run kv/reliable-put --impl ${impl}`;
    const { code, err } = await run(line, { cwd: folder, env: SHORT_HANG });

    expect(err).toMatch(
      /^faultlab: blocks\.ts: .* limit of 300 ms .*without returning.*\n +at blocks\.ts:1:/,
    );
    expect(code).toBe(64);
  });

  test('an invalid hang limit is rejected', async () => {
    const env = { FAULTLAB_HANG_MS: 'soon' };
    const { code, err } = await run('run kv/reliable-put', { cwd: folder, env });

    expect(err).toMatch(/^faultlab: FAULTLAB_HANG_MS: expected an integer .*, not "soon"$/m);
    expect(code).toBe(64);
  });

  test.each([
    ['in small arrays', 'new Array(1000).fill(0)'],
    ['in many arrays', 'new Array(100_000).fill(all.length + 0.5)'],
    // V8 would abort the whole process if one of these allocations did not fit.
    ['in large arrays', 'new Array(10_000_000).fill(all.length + 0.5)'],
    ['outside of the heap', 'new Uint8Array(50_000_000).fill(1)'],
  ])('running out of memory, %s, is a crash too', async (_where, what) => {
    const impl = fileOf('eats.ts', serverThat(`const all = []; for (;;) all.push(${what});`));
    const env = { FAULTLAB_MEMORY_MB: '150' };
    const line = `run kv/reliable-put --impl ${impl} --json`;
    const { code, out } = await run(line, { cwd: folder, env });
    const [result] = jsonLines({ out });

    expect(code).toBe(1);
    expect(result).toMatchObject({ verdict: 'crash', check: 'out of memory' });
    expect(result?.['reason']).toMatch(/used \d+ MB of memory; the limit is 150 MB/);
    expect(result?.['where']).toMatch(/^server#1 at 0\.\d{6} s$/);
  });
});

/** Resolves once the process has written this much output, or has exited. */
async function untilOutput(child: ChildProcess, bytes: number): Promise<void> {
  let seen = 0;
  while (seen < bytes && child.exitCode === null) {
    const [chunk] = (await once(child.stdout!, 'data')) as [string];
    seen += chunk.length;
  }
}

/** A preload module that writes one character once the command listens for Ctrl-C. */
const TELLS_OF_LISTENING =
  "data:text/javascript,process.on('newListener',(e)=>e==='SIGINT'&&process.stderr.write('c'))";

describe('Ctrl-C', () => {
  test.each(['SIGINT', 'SIGTERM'] as const)(
    '%s during a sweep stops at once with partial results, exit 130',
    async (signal) => {
      const { child, done } = start('sweep kv/chaos --count 100000 --json', { cwd: folder });
      await untilOutput(child, 2000);
      child.kill(signal);
      const { code, out } = await done;
      const lines = jsonLines({ out });
      const { summary } = lines.at(-1) as { summary: Record<string, unknown> };

      expect(code).toBe(130);
      expect(lines.length).toBeGreaterThan(2);
      expect(summary).toMatchObject({
        isInterrupted: true,
        exitCode: 130,
        seeds: lines.length - 1,
      });
    },
  );

  test.each([
    ['runs', serverThat('for (;;) {}')],
    ['is loaded', 'for (;;) {}\nexport const makeKvServer = 1;'],
  ])('works while code is in a loop that %s', async (_what, text) => {
    const { child, done } = start(`run kv/reliable-put --impl ${fileOf('stuck.ts', text)}`, {
      cwd: folder,
      // Only Ctrl-C can end this run.
      env: { NODE_OPTIONS: `--import=${TELLS_OF_LISTENING}`, FAULTLAB_HANG_MS: '3600000' },
    });
    await once(child.stderr!, 'data');
    // Wait half a second, so that the worker is in its infinite loop or about to enter it.
    await new Promise((resolve) => setTimeout(resolve, 500));
    child.kill('SIGINT');
    const { code } = await done;

    expect(code).toBe(130);
  });
});

test('a closed output pipe stops the command without an error message', async () => {
  const { child, done } = start('sweep kv/reliable-put --count 5000 --json', { cwd: folder });
  await untilOutput(child, 1);
  child.stdout?.destroy();
  const { code, err } = await done;

  expect(err).toBe('');
  // The sweep was started but not finished.
  expect(code).toBe(130);
});

test('only commands that save a run create a folder', async () => {
  const cwd = mkdtempSync(join(folder, 'clean-'));
  await faultlab('list', cwd);
  await faultlab('run kv/chos', cwd);

  expect(existsSync(join(cwd, '.faultlab'))).toBe(false);
});
