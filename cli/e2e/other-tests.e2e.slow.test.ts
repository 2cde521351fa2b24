/** Tests the graded tests that a sweep of a lab runs between its seeds. */
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { SweepSummary } from '../../framework/harness/sweep/summary.ts';
import { run, SHRINKING, start } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = scratchFolder('faultlab-hunt-');

const KV = "export { makeKvServer, makeKvClerk } from 'faultlab/kvsrv';\n";
const FILES = {
  'no-lock.ts': KV,
  'bad-lock.ts': `${KV}export const makeLock = () => ({ async acquire() {}, async release() {} });`,
  'careless.ts': `export { makeKvClerk, makeLock } from 'faultlab/kvsrv';
    import { kvServer, serverPorts, serverRules } from 'faultlab/kvsrv';
    function persist(...args) { try { serverPorts.persist(...args); } catch {} }
    export const makeKvServer = kvServer(serverRules, { ...serverPorts, persist });`,
  'then-hangs.ts': `export { makeKvServer } from 'faultlab/kvsrv';
    export const makeKvClerk = () => ({ get() { for (;;); }, put() { for (;;); } });
    export function makeLock() { throw new Error('no lock'); }`,
  'stub-lock.ts': `${KV}import { NotImplemented } from 'faultlab/sim';
    export function makeLock() { throw new NotImplemented('2'); }`,
};
for (const [name, text] of Object.entries(FILES)) writeFileSync(join(cwd, name), text);

const SWEEP = 'sweep kv --impl bad-lock.ts --count 12';

/** Returns the JSON lines of a command without their measured times. */
async function linesOf(command: string): Promise<{ seeds: object[]; summary: SweepSummary }> {
  const { out } = await run(`${command} --json`, { cwd });
  const lines = out
    .trim()
    .split('\n')
    .map(
      (line) => JSON.parse(line, (key, value: unknown) => (key === 'wallMs' ? 0 : value)) as object,
    );
  return { seeds: lines.slice(0, -1), ...(lines.at(-1) as { summary: SweepSummary }) };
}

test("a lab's name finds a bug that its chaos misses, and keeps the chaos seeds", async () => {
  const lab = await linesOf(SWEEP);
  const chaos = await linesOf(SWEEP.replace('kv', 'kv/chaos'));

  expect(lab.summary).toMatchObject({ exitCode: 1, digest: chaos.summary.digest });
  expect(lab.summary.failures).toBe(lab.summary.otherTests!.failed.length);
  expect(lab.seeds).toEqual(chaos.seeds.map((line) => ({ ...line, repro: expect.any(String) })));
  expect(chaos.summary.exitCode).toBe(0);
  expect((await run(`${SWEEP} --resume`, { cwd })).err).toContain('other tests: none, but now');
  expect((await linesOf(`${SWEEP} --faults none`)).summary.otherTests).toBeUndefined();
});

test('the reports name the tests that failed as their commands do', async () => {
  const { out } = await run(SWEEP, { cwd, env: SHRINKING });
  const name = 'TestManyClientsUnreliable';
  const titles = out.match(/(?<=^VIOLATION {2}).*?(?= {2})/gm);

  expect(titles).toEqual([name]);
  expect(out).toMatch(/^Seed 1 of lock\/chaos has failed[^]*^Further failures.*\n +lock\/chaos: /m);
  expect(out).toContain(`npx faultlab run ${name} --seed 1`);
});

test("report finds a failed test in the lab's folder, and where 0.19.0 has saved it", async () => {
  await run(SWEEP, { cwd });
  const foldersOf = async (): Promise<string[]> =>
    (await run('report show .faultlab/kv/chaos/sweep.jsonl', { cwd })).out.match(
      /(?<=npx faultlab view ).*/g,
    ) ?? [];
  const [folder = ''] = await foldersOf();
  expect(folder).toMatch(/^\.faultlab\/kv\/TestManyClientsUnreliable-1$/);

  const earlier = folder.replace('kv/', 'kv/chaos/');
  renameSync(join(cwd, folder), join(cwd, earlier));
  expect(await foldersOf()).toContain(earlier);
});

test('workers, shards and resuming do not change the result', async () => {
  const { summary } = await linesOf(`${SWEEP} --jobs 1`);
  expect((await linesOf(`${SWEEP} --jobs 2`)).summary).toEqual(summary);

  expect((await linesOf(`${SWEEP} --bail`)).summary.isBailed).toBe(true);
  expect((await linesOf(`${SWEEP} --resume`)).summary).toEqual(summary);

  for (const shard of ['1/2', '2/2']) await linesOf(`${SWEEP} --shard ${shard}`);
  const shards = [1, 2].map((i) => `.faultlab/kv/chaos/sweep-${i}-of-2.jsonl`).join(' ');
  expect((await linesOf(`report merge ${shards} --out merged`)).summary).toEqual(summary);

  const again = await linesOf('sweep kv --impl bad-lock.ts --only-failed');
  expect(again.summary.otherTests).toMatchObject({
    failed: summary.otherTests!.failed,
    passed: [],
  });
});

test.each([1, 2])('--bail %i ends at that failure, with any number of workers', async (limit) => {
  const { summary } = await linesOf(`${SWEEP} --bail ${limit} --jobs 1`);

  expect(summary.otherTests!.failed).toHaveLength(limit);
  expect((await linesOf(`${SWEEP} --bail ${limit} --jobs 2`)).summary).toEqual(summary);
  expect((await linesOf(`${SWEEP} --bail --resume`)).summary).toEqual(summary);
});

test('a failed test is in every report, with a command that repeats it', async () => {
  const files = '--reporter junit=r.xml --reporter html=r.html --csv r.csv';
  const { out } = await run(`${SWEEP} ${files}`, { cwd });
  const [, command, runs] = /npx faultlab (run .*?) +#[^]*of (\d+) runs failed/.exec(out)!;
  const read = (file: string): string => readFileSync(join(cwd, file), 'utf8');

  expect((await run(command!, { cwd })).code).toBe(1);
  for (const file of ['r.xml', 'r.html', 'r.csv']) expect(read(file)).toContain(command);
  expect(read('r.csv').match(/npx faultlab run/g)).toHaveLength(Number(runs));
  expect(read('r.xml').match(/<testcase[^>]*seed \d/g)).toHaveLength(Number(runs));
});

test('the first failure is printed while the sweep runs, and Ctrl-C explains it', async () => {
  const { child, done } = start('sweep kv --impl bad-lock.ts --count 100000 --jobs 1', { cwd });
  child.stdout!.once('data', () => child.kill('SIGINT'));
  const { code, out } = await done;

  expect(out).toMatch(
    /^Seed \d+ of \S+ has failed\. The sweep continues[^]*^VIOLATION[^]*what happened[^]*rerun /m,
  );
  expect(code).toBe(130);
});

test('a failure is saved if Ctrl-C comes before the first seed', async () => {
  const { child, done } = start('sweep kv --impl then-hangs.ts --jobs 1', { cwd });
  child.stdout!.once('data', () => child.kill('SIGINT'));
  await done;
  const { summary } = await linesOf('report show .faultlab/kv/chaos/sweep.jsonl');

  expect(summary).toMatchObject({ seeds: 0, failures: 1, isInterrupted: true });
});

test('a seed runs even if the tests before it have used up --duration', async () => {
  const { summary } = await linesOf('sweep kv --duration 0.001ms --jobs 1');

  expect(summary).toMatchObject({ seeds: 1, verdict: 'pass' });
});

test('a sweep that ends with its first failure names it before the report', async () => {
  const { out } = await run('sweep kv --impl bad-lock.ts --bail --jobs 1', { cwd });

  expect(out).toMatch(/^Seed \d+ of \S+ has failed\.\n\nVIOLATION/);
});

test.each([
  ['no-lock.ts', 'the solution does not export makeLock'],
  ['stub-lock.ts', 'lab 2 is not written yet'],
])('the tests of the lock are skipped in %s', async (file, reason) => {
  const { code, out } = await run(`sweep kv --impl ${file} --count 12`, { cwd });

  expect(out.replaceAll(/\s+/g, ' ')).toMatch(
    new RegExp(`not run .*\\d+ tests? because ${reason}`),
  );
  expect(out.trim().split('\n').length).toBeLessThanOrEqual(6);
  expect(code).toBe(0);
});

test("a sweep of a user's system names the variants that it leaves out", async () => {
  const impl = join(import.meta.dirname, '../../examples/systems/chain-replication.ts');
  const { out } = await run(
    ['sweep', 'chain-replication', '--count', '1', '--impl', impl, '--metrics'],
    {
      cwd,
    },
  );

  expect(out).toMatch(/not run [^]*\d+ tests because\s+--impl leaves out variants/);
  expect(out).toMatch(/^ {2}skipped [^]*craq\/chaos/m);
});

test('a sweep of a solution finds an ignored disk error, which no graded test does', async () => {
  const { otherTests } = (await linesOf('sweep kv --impl careless.ts --count 12')).summary;

  expect(otherTests!.failed).toEqual(['kv/disk-errors']);
});

test('a sweep of our own lab also runs its ungraded scenarios, and names the rest', async () => {
  const { otherTests } = (await linesOf('sweep mapreduce --count 1')).summary;

  expect(otherTests!.passed).toContain('mapreduce/known-output');
  expect(otherTests!.skipped).toMatchObject([{ test: 'mapreduce/cluster-sort' }]);
  expect((await linesOf('sweep mapreduce/known-output --count 10')).summary.exitCode).toBe(0);
});
