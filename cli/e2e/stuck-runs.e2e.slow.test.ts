/** Tests that a deadlock and an interrupted sweep both say where to look. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { SHORT_HANG, start } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const folder = scratchFolder('faultlab-stuck-');

/** Writes a scenario whose `setup` starts on line 3 of the file. */
function writeScenario(file: string, setup: string): string {
  const head = "import { defineScenario, z } from 'faultlab/scenarios';";
  const fields = "name: 'stuck', description: 'a test', params: z.object({}), layers: {}";
  const plan = "plan: () => ({ profile: 'lab-reliable' })";
  const definition = `{ ${fields}, ${plan}, setup(t) {\n${setup}\n} }`;
  const text = `${head}\nexport default defineScenario(${definition});`;
  writeFileSync(path.join(folder, file), text);
  return file;
}

test.each([
  ['nothing else is running', ''],
  [
    'another task is still running',
    "env.spawn('tick', async () => { for (;;) await env.sleep(1000); });",
  ],
])('a deadlock names the tasks and their lines if %s', async (_name, other) => {
  const setup = `t.addClient('c0', async (env) => { const [a, b] = [env.mutex(), env.mutex()];
    async function forward() { await a.lock();
      await env.sleep(5); await b.lock(); }
    async function backward() { await b.with(async function inner() {
      await env.sleep(5); await a.lock(); }); }
    ${other} await Promise.all([forward(), backward()]); });`;
  const file = writeScenario('deadlock.scenario.ts', setup);
  const { code, out } = await start(`run ${file} --json`, { cwd: folder }).done;
  const { reason, note, signature } = JSON.parse(out) as Record<string, string>;

  expect(code).toBe(1);
  expect(reason).toContain('Probable deadlock: 2 tasks of c0 are stuck waiting for a mutex');
  expect(signature).not.toContain('mutex');
  const places = Array.from(
    note!.matchAll(/(locked|waits for it) in (\w+) \(\S+scenario\.ts:(\d+)/g),
    (found) => found.slice(1).join(' '),
  );
  expect(places.toSorted()).toEqual([
    'locked backward 6',
    'locked forward 4',
    'waits for it forward 5',
    'waits for it inner 7',
  ]);
});

test('a hang in a scenario file has its source line', async () => {
  const file = writeScenario('hang.scenario.ts', "t.addClient('c0', async () => { for (;;); });");
  const { out } = await start(`run ${file}`, { cwd: folder, env: SHORT_HANG }).done;

  expect(out).toMatch(/at .*hang\.scenario\.ts:3:/);
});

const LOOP = "{ name: 'loop', init: () => 0, step() { for (;;); } }";
const STUCK = "t.addClient('stuck', () => new Promise(() => {}));";

test.each([
  [
    'models.counter',
    '',
    2,
    /^unknown[^]*"sums" did not finish within 1\.8 s[^]*functions:\n.*<faultlab>\/porcupine-ts\//,
  ],
  ['models.counter', STUCK, 1, /^VIOLATION[^]*deadlock[^]*"sums"/],
  [LOOP, '', 1, /^CRASH[^]*1800 ms[^]*sums\.ts:3:/],
])(
  'a check of %s that runs out of time after "%s" exits with %i',
  async (model, more, code, text) => {
    // No subset of the concurrent additions has an odd sum, but the search has to try them all.
    const source = `import { defineScenario, linearizable } from 'faultlab/scenarios';
    import { models } from 'faultlab/porcupine-ts';
    const checks = [linearizable(${model}, { name: 'sums', maxSteps: Infinity })];
    export default defineScenario({ name: 'sums', description: 'a test', checks, setup(t) {
      for (let i = 0; i <= 40; i++) t.addClient('c' + i, async (env) => {
        const input = i < 40 ? { op: 'add', delta: 2 * (i + 1) ** 5 } : { op: 'read' };
        await t.record(env, input, () => env.sleep(1), () => (i < 40 ? {} : { value: 400000001 }));
      });
      ${more}
    } });`;
    writeFileSync(path.join(folder, 'sums.ts'), source);
    const outcome = await start('run sums.ts', { cwd: folder, env: SHORT_HANG }).done;

    expect(outcome).toMatchObject({ code, out: expect.stringMatching(text) });
  },
);

test('a call that cannot be interrupted is reported before it returns', async () => {
  const setup = `t.addClient('c0', async () => void new Array(2 ** 31).fill(0));`;
  const file = writeScenario('long.scenario.ts', setup);
  const { child, done } = start(`run ${file}`, { cwd: folder, env: SHORT_HANG });
  child.stdout!.once('data', () => child.kill('SIGKILL'));

  expect((await done).out.replaceAll(/\s+/g, ' ')).toMatch(
    /c0#1 .*FAULTLAB_HANG_MS.*cannot be interrupted/,
  );
});

test('an interrupted sweep names the seed that was still running', async () => {
  const setup = `t.addClient('c0', async () => {
    if (t.plan.seed === '7') { console.log('looping'); for (;;) {} } });`;
  const file = writeScenario('slow.scenario.ts', setup);
  const env = { FAULTLAB_HANG_MS: '3600000' };
  const { child, done } = start(`sweep ${file} --count 30 --jobs 1`, { cwd: folder, env });
  child.stderr!.on('data', (text: string) => text.includes('looping') && child.kill('SIGTERM'));
  const { code, err } = await done;

  expect(code).toBe(130);
  expect(err).toMatch(
    /seed 7 of stuck was still running\. To run it again:\n.*slow\.scenario\.ts --seed 7/,
  );
});
