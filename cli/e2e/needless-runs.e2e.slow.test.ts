/** Counts simulated events, to test that a failure costs no needless run. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { sum } from '../../framework/common/sum.ts';
import type { OtherRun } from '../../framework/harness/sweep/other-tests.ts';
import { run, SHRINKING, type Outcome } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = scratchFolder('faultlab-needless-');

const CLERK = `import { makeKvClerk as make } from 'faultlab/kvsrv';
export { makeKvServer, makeLock } from 'faultlab/kvsrv';
export function makeKvClerk(...args) {
  const clerk = make(...args);
  return { get: (key) => clerk.get(key), put: (...put) => clerk.put(...put).then(() => 'OK') };
}`;
writeFileSync(join(cwd, 'clerk.ts'), CLERK);
writeFileSync(
  join(cwd, 'gate.ts'),
  `import { defineScenario } from 'faultlab/scenarios';
export default defineScenario({ name: 'gate', description: 'a stall', maxSimMs: 25000, setup(t) {
  t.addNode('gate', (env) => {
    const gate = { isOpen: true };
    env.setTimer(1, () => void (gate.isOpen = false));
    env.serve({ pass: () => (gate.isOpen ? 'yes' : 'no') });
  });
  for (let i = 0; i < 8; i++) t.addClient('c' + i, async (env) => {
    await env.sleep(10 + i);
    await t.record(env, { op: 'pass' }, async function pass() {
      while ((await env.call('gate', 'pass', {})) === 'no') await env.sleep(100);
    });
  });
} });`,
);

/** Runs a command that must fail, and returns the number of events in each of its runs. */
async function failing(line: string, env = {}): Promise<Outcome & { runs: number[] }> {
  // tools/test-support/costs.ts names this file.
  const log = (): string =>
    readFileSync(process.env['FAULTLAB_EVENT_LOG']!, { encoding: 'utf8', flag: 'a+' });
  const start = log().length;
  const outcome = await run(line, { cwd, env });
  expect(outcome).toMatchObject({ code: 1 });
  return { ...outcome, runs: log().slice(start).trim().split('\n').map(Number) };
}

test('--bail ends at the first failing run, confirms it, and starts nothing else', async () => {
  const { out, runs } = await failing('sweep kv --impl clerk.ts --bail --jobs 1 --json');
  const { otherRuns } = JSON.parse(out) as { otherRuns: OtherRun[] };
  const events = otherRuns.map((one) => one.events);

  expect(otherRuns.findIndex(({ failure }) => failure)).toBe(otherRuns.length - 1);
  expect(runs).toEqual([...events, events.at(-1)]);
});

test('a rerun shrinks again only after an edit, or if the saved result is damaged', async () => {
  const rerun = (): ReturnType<typeof failing> =>
    failing('run kv --impl clerk.ts --time 1s --rate 50 --loss 0.1', SHRINKING);
  const [first, second] = [await rerun(), await rerun()];
  expect(second.out).toBe(first.out);
  expect(second.runs.length).toBeLessThanOrEqual(5);
  expect(first.runs.length).toBeGreaterThan(5);

  const saved = join(cwd, '.faultlab/.shrinking');
  for (const name of readdirSync(saved)) writeFileSync(join(saved, name), '{"saved":{}}');
  expect(await rerun()).toEqual(first);

  writeFileSync(join(cwd, 'clerk.ts'), `${CLERK}\nexport const edited = true;`);
  expect((await rerun()).runs).toEqual(first.runs);
});

test('a rerun reuses a shrunk plan with values that JSON lacks', async () => {
  writeFileSync(
    join(cwd, 'values.ts'),
    `import { defineScenario } from 'faultlab';
    const intents = [1n, 2n, 3n].map((n) => ({ op: 'x', n, limit: Infinity }));
    export default defineScenario({
      name: 'values',
      description: 'made for a test',
      clients: () => [{ id: 'a', settings: {}, intents }],
      setup() {},
      async run(t) {
        const own = t.clients[0]?.intents ?? [];
        for (let i = 0; i < 30 * own.length; i++) await t.sleep(1);
        t.expect('finite', own[0]?.limit !== Infinity);
      },
    });`,
  );
  const first = await failing('run values.ts', SHRINKING);
  const second = await failing('run values.ts', SHRINKING);
  expect(second.out).toBe(first.out);
  expect(second.runs.length).toBeLessThan(first.runs.length);
});

test('a stall is recorded until its loop has repeated, and names all who wait', async () => {
  const { out, runs } = await failing('sweep gate.ts --count 1 --jobs 1 --faults none');
  const code = out.slice(out.search(/^ +Tasks at/m), out.search(/^ +time +event/m));

  expect(sum(runs, Number)).toBeLessThan(2.5 * runs[0]!);
  expect(new Set(code.match(/\bc\d\b/g)).size).toBe(8);
});

test('a question about an event records nothing after it', async () => {
  const { out, runs } = await failing('replay gate.ts --event 40');

  expect(out).toMatch(/gate\.ts:\d/);
  expect(runs.slice(1)).toEqual([41, 41]);
});
