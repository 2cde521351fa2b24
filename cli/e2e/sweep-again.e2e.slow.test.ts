/** Tests `sweep --only-failed` and `sweep --watch`. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync, mkdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { beforeEach, expect, test, onTestFinished } from 'vitest';
import { EXAMPLES, run, start } from '../testing/built-command.ts';

let cwd = '';
beforeEach(() => {
  cwd = mkdtempSync(path.join(tmpdir(), 'faultlab-again-'));
  // These hooks run in reverse order, so a test has stopped its command before the folder goes.
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
});

const seedsOf = (out: string): string[] =>
  out.split('\n').flatMap((line) => {
    const { seed, verdict } = JSON.parse(line === '' ? '{}' : line) as Record<string, string>;
    return seed === undefined || verdict === 'pass' ? [] : [seed];
  });

test('--only-failed reruns the failed seeds and leaves the saved sweep unchanged', async () => {
  const sweep = 'sweep lock/chaos --bug LK1 --json';
  const failed = seedsOf((await run(`${sweep} --count 20`, { cwd })).out);
  expect(failed.length).toBeGreaterThan(0);
  expect(failed.length).toBeLessThan(20);
  const file = path.join(cwd, '.faultlab/lock/chaos/sweep.jsonl');
  const kept = readFileSync(file, 'utf8');
  const again = await run(`${sweep} --only-failed`, { cwd });
  expect([again.code, seedsOf(again.out)]).toEqual([1, failed]);
  expect(again.out.split('\n').filter((line) => line.includes('"seed"')).length).toBe(
    failed.length + 1,
  );
  expect(readFileSync(file, 'utf8')).toBe(kept);
  const other = await run('sweep lock/chaos --only-failed', { cwd });
  expect(other).toMatchObject({ code: 64, err: expect.stringContaining('--bug LK1') });
});

test('--only-failed warns that seeds of another version may give other runs', async () => {
  const sweep = 'sweep lock/chaos --bug LK1';
  await run(`${sweep} --count 20`, { cwd });
  expect((await run(`${sweep} --only-failed`, { cwd })).err).not.toContain('other runs');
  const file = path.join(cwd, '.faultlab/lock/chaos/sweep.jsonl');
  const saved = readFileSync(file, 'utf8');
  writeFileSync(file, saved.replace(/"faultlab":"[^"]*"/, '"faultlab":"0.4.0"'));

  expect(await run(`${sweep} --only-failed`, { cwd })).toMatchObject({
    code: 1,
    err: expect.stringContaining('failed with Faultlab 0.4.0. They may give other runs'),
  });
});

test('--only-failed reports that nothing failed, or that no sweep was saved', async () => {
  const none = await run('sweep kv/chaos --only-failed', { cwd });
  expect(none).toMatchObject({
    code: 64,
    err: expect.stringContaining('no saved sweep of kv/chaos'),
  });
  await run('sweep kv/chaos --count 2', { cwd });
  const { code, err } = await run('sweep kv/chaos --only-failed', { cwd });
  expect([code, err]).toEqual([0, 'kv/chaos: no seed failed in the last sweep\n']);
});

test.for([
  'lock/chaos --seeds abc/1..12',
  'lock/chaos --count 24 --shard 2/2 --resume',
  'lock/chaos lock/nested --count 12 --bail',
])('sweep %s repeats its failures with --only-failed added', async (args) => {
  const sweep = `sweep ${args} --bug LK1 --jobs 1 --json`;
  const failed = seedsOf((await run(sweep, { cwd })).out);
  const again = await run(`${sweep} --only-failed`, { cwd });

  expect([again.code, seedsOf(again.out)]).toEqual([1, failed]);
});

test('a comparison repeats the seeds that failed in any row, in every row', async () => {
  const sweep = 'sweep lock/chaos --vary bug=none,LK1 --loss 5% --time 1s --count 6 --json';
  const failed = seedsOf((await run(sweep, { cwd })).out);
  const { code, out } = await run(`${sweep} --only-failed`, { cwd });

  expect(failed.length).toBeLessThan(6);
  expect([code, seedsOf(out)]).toEqual([1, failed]);
  expect(out.match(/"summary":.*?"seeds":\d+/g)?.map((text) => text.split(':').at(-1))).toEqual(
    [failed.length, failed.length].map(String),
  );
});

test('--watch sweeps again when the code has changed, and ends with Ctrl-C', async () => {
  const file = path.join(cwd, 'counter.scenario.ts');
  const source = readFileSync(path.join(EXAMPLES, 'counter.scenario.ts'), 'utf8');
  writeFileSync(file, source);
  const { child, done } = start('sweep counter.scenario.ts --count 1 --json --watch', { cwd });
  let heard = '';
  const waits = new Promise<void>((resolve) =>
    child.stderr?.on('data', (text: string) => {
      heard += text;
      if (heard.includes('Waiting')) resolve();
    }),
  );
  await waits;
  writeFileSync(file, `${source}\nthis is no code`);
  await expect.poll(() => heard.split('Waiting').length, { timeout: 30_000 }).toBe(3);
  expect(heard).toContain('counter.scenario.ts');
  child.kill('SIGINT');
  expect((await done).code).toBe(64);
  expect(heard).toContain('Expected');
});

const PRINTING_SCENARIO = `
  import { defineScenario } from 'faultlab';
  import { nodeProgram } from 'faultlab/nodejs';
  import { word } from '../lib/word.js';
  export default defineScenario({
    name: 'printing',
    description: 'fails with the output of a program',
    setup(t) {
      const lines = [];
      t.addClient('c', nodeProgram(PROGRAM, { onOutput: (line) => lines.push(line) }));
      return lines;
    },
    async run(t, lines) {
      await t.clientsDone();
      t.expect('never', false, () => 'saw ' + lines + ' ' + word);
    },
  });`;

test('--watch follows imports and programs in other folders, even missing ones', async () => {
  const save = (name: string, text: string): void => {
    mkdirSync(path.dirname(path.join(cwd, name)), { recursive: true });
    writeFileSync(path.join(cwd, name), text);
  };
  save(
    'test/a.scenario.js',
    PRINTING_SCENARIO.replace('PROGRAM', JSON.stringify(path.join(cwd, 'src/main.js'))),
  );
  save('src/main.js', "require('./print.js')");
  save('src/print.js', "console.log('first')");
  const { child, done } = start('sweep test/a.scenario.js --count 1 --json --watch', { cwd });
  onTestFinished(async () => void (child.kill('SIGINT') && (await done)));
  let output = '';
  for (const stream of [child.stdout!, child.stderr!])
    stream.on('data', (text) => (output += text));
  const polling = { timeout: 60_000 };
  await expect.poll(() => output, polling).toContain('Could not resolve');
  save('lib/word.js', "export const word = 'one'");
  await expect.poll(() => output.split('Waiting').length, polling).toBe(3);
  save('src/print.js', "console.log('second')");
  await expect.poll(() => output, polling).toContain('saw second one');
});

test('--only-failed without a seed to run passes only after a finished sweep', async () => {
  const sweep = 'sweep lock/chaos';
  await run(`${sweep} --count 2`, { cwd });
  expect((await run(`${sweep} --only-failed`, { cwd })).code).toBe(0);
  const file = path.join(cwd, '.faultlab/lock/chaos/sweep.jsonl');
  const saved = readFileSync(file, 'utf8');
  const interrupted = saved.replace('"isInterrupted":false', '"isInterrupted":true');
  for (const text of [interrupted, `${saved.split('\n')[0]}\n`]) {
    writeFileSync(file, text);
    expect(await run(`${sweep} --only-failed`, { cwd })).toMatchObject({
      code: 2,
      err: expect.stringMatching(/unfinished.*--resume/),
    });
  }
});
