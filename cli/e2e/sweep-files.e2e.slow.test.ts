/** Tests sharding, resuming and merging of sweep files. */
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { EXAMPLES, run, start, type Outcome } from '../testing/built-command.ts';

let root = '';
beforeEach(() => (root = mkdtempSync(path.join(tmpdir(), 'faultlab-sweeps-'))));
afterEach(() => rmSync(root, { recursive: true, force: true }));

/** Runs the command in its own folder, as if on a separate machine. */
async function on(machine: string, line: string, env: NodeJS.ProcessEnv = {}): Promise<Outcome> {
  const cwd = path.join(root, machine);
  mkdirSync(cwd, { recursive: true });
  return run(line, { cwd, env });
}

const kept = (name: string): string =>
  readFileSync(path.join(root, name), 'utf8').replaceAll(/"wallMs":\d+/g, '"wallMs":0');

/** Returns the result lines of a sweep file, without the `demands` that each shard repeats. */
function results(name: string): string[] {
  let previous = '';
  const once = (text: string): string => (text === previous ? '' : (previous = text));
  return kept(name)
    .replaceAll(/,"demands":\[.*?\]/g, once)
    .split('\n')
    .slice(1, -2);
}

const WHOLE = 'sweep lock/chaos --count 40 --bug LK1';
const FILE = '.faultlab/lock/chaos/sweep.jsonl';

test('merged shards equal the unsharded sweep', async () => {
  const whole = await on('all', `${WHOLE} --json`);
  const env = (task: number): NodeJS.ProcessEnv => {
    return { SLURM_ARRAY_TASK_ID: String(task), SLURM_ARRAY_TASK_COUNT: '3' };
  };
  for (const task of [0, 1, 2]) await on(`${task}`, `${WHOLE} --shard auto`, env(task));
  const missing = await on('.', 'report merge 0 2 --out merged');
  const merged = await on('.', 'report merge 2 0 1 --out merged --json');
  const again = await on('.', 'report merge 0 1 2 --out merged');

  const told = ({ out }: Outcome): unknown[] =>
    out
      .replaceAll(/"wallMs":\d+/g, '"wallMs":0')
      .split('\n')
      .filter((line) => line !== '')
      .map((line) => JSON.parse(line) as unknown);
  expect(missing.err).toContain('seeds 14..26 are missing (shards 2/3)');
  expect([missing.code, again.code]).toEqual([64, 64]);
  expect(again.err).toContain('already exists');
  expect([merged.code, told(merged)]).toEqual([whole.code, told(whole)]);
  expect(results('merged/lock/chaos/sweep.jsonl')).toEqual(results(`all/${FILE}`));
});

test('a merge whose table cannot be written can be repeated', async () => {
  for (const i of [1, 2])
    await on('full', `sweep kv/reliable-put --count 2 --jobs 1 --shard ${i}/2`);
  const merge = 'report merge .faultlab --out merged --csv table.csv';
  symlinkSync('/dev/full', path.join(root, 'full/table.csv'));
  expect((await on('full', merge)).err).toContain('ENOSPC');

  rmSync(path.join(root, 'full/table.csv'));
  expect((await on('full', merge)).code).toBe(0);
  expect(kept('full/table.csv')).toContain('kv/reliable-put');
});

test("the manual's merge reads the artifacts of shards that --bail has stopped", async () => {
  const doc = readFileSync(new URL('../../docs/sweeps.md', import.meta.url), 'utf8');
  const [merge] = /(?<=^npx faultlab )report merge .*/m.exec(doc)!;
  const sweep = 'sweep kv/chaos --bug KV1 --count 30 --jobs 1 --bail';
  const upload = async (i: number): Promise<void> => {
    await on('job', `${sweep} --shard ${i}/2`);
    renameSync(path.join(root, 'job/.faultlab'), path.join(root, `shards/part-${i}`));
  };
  mkdirSync(path.join(root, 'shards'));
  await on('job', 'sweep kv/chaos --count 1 --reporter html=../report.html');
  await upload(1);
  expect((await on('.', merge)).code).toBe(64);
  expect(kept('report.html')).toContain('are missing');

  await upload(2);
  const merged = await on('.', merge);
  expect([merged.code, merged.err]).toEqual([1, expect.stringContaining('is ignored')]);
  expect(kept('report.html')).toContain('Stopped early because of --bail');
  expect(await on('.', 'report show merged')).toMatchObject({ code: 1, out: merged.out });
});

test('a sweep of a lab fails if one of its files does not load', async () => {
  const source = readFileSync(path.join(EXAMPLES, 'kv-async.ts'), 'utf8');
  writeFileSync(path.join(root, 'kv.ts'), source.replace('export const makeLock', 'const unused'));
  writeFileSync(path.join(root, 'lock.ts'), 'export const makeLock = () => { return {{ };');
  const { code, err } = await on('.', 'sweep kv --impl . --count 1');

  expect([code, err]).toEqual([64, expect.stringContaining('lock.ts:1')]);
});

test('a killed sweep resumes and gives the same result', async () => {
  await on('whole', 'sweep kv/chaos --count 150 --jobs 2');
  const cwd = path.join(root, 'killed');
  mkdirSync(cwd);
  const file = path.join(cwd, '.faultlab/kv/chaos/sweep.jsonl');
  const { child, done } = start('sweep kv/chaos --count 150 --jobs 2', { cwd });
  while (!existsSync(file) || readFileSync(file, 'utf8').split('\n').length < 20) await sleep(10);
  child.kill('SIGKILL');
  await done;
  const left = readFileSync(file, 'utf8').split('\n').length;
  appendFileSync(file, '{"seed":"9","verd');
  const shown = await on('killed', 'report show');
  const other = await on('killed', 'sweep kv/chaos --count 150 --profile lan --resume');
  const resumed = await on('killed', 'sweep kv/chaos --count 150 --resume');

  expect(left).toBeLessThan(150);
  expect(shown).toMatchObject({ code: 130, out: expect.stringContaining('interrupted') as string });
  expect(other.code).toBe(64);
  expect(other.err).toMatch(/its options differ: settings: none .*, but now --profile lan/);
  expect(resumed.code).toBe(0);
  expect(kept('killed/.faultlab/kv/chaos/sweep.jsonl')).toBe(
    kept('whole/.faultlab/kv/chaos/sweep.jsonl'),
  );
});

/** The variables that each CI system sets for the second of four machines. */
const SYSTEMS: readonly (readonly [name: string, NodeJS.ProcessEnv])[] = [
  ['a matrix of GitHub', {}],
  ['GitLab', { CI_NODE_INDEX: '2', CI_NODE_TOTAL: '4' }],
  [
    'a Slurm array',
    { SLURM_ARRAY_TASK_ID: '2', SLURM_ARRAY_TASK_COUNT: '4', SLURM_ARRAY_TASK_MIN: '1' },
  ],
  ['GNU parallel', {}],
  ['an Indexed Job of Kubernetes', { JOB_COMPLETION_INDEX: '1' }],
];

test.each(SYSTEMS)('the line for %s runs its shard', async (name, env) => {
  const doc = readFileSync(new URL('../../docs/sweeps.md', import.meta.url), 'utf8');
  const row = doc.split('\n').find((line) => line.startsWith(`| ${name}`))!;
  const [, words = ''] =
    /npx faultlab (sweep .*? --shard \S*?(?:\{\{.*?\}\}|\{\})?[/\w]*)["` ]/.exec(row)!;
  const line = words
    .replace('raft/chaos-5 --count 10000', 'kv/chaos --count 4')
    .replace(/\$\{\{ matrix.shard \}\}|\{\}/, '2');
  const { code, err } = await on('one', line, env);

  expect([code, err]).toEqual([0, '']);
  expect(kept('one/.faultlab/kv/chaos/sweep-2-of-4.jsonl')).toContain('"seeds":"2..2"');
});

test('a sweep that was killed before it saved anything starts again', async () => {
  for (const left of ['', '{"format":1,"kind":"swe']) {
    mkdirSync(path.join(root, 'a/.faultlab/lock/chaos'), { recursive: true });
    writeFileSync(path.join(root, `a/${FILE}`), left);
    expect((await on('a', 'sweep lock/chaos --count 1 --resume')).code).toBe(0);
  }
});

test('a sweep of another release is left for that release to finish', async () => {
  await on('a', 'sweep lock/chaos --count 1');
  const file = path.join(root, 'a', FILE);
  const old = readFileSync(file, 'utf8').replace(/"faultlab":"[^"]*"/, '"faultlab":"0.20.0"');
  writeFileSync(file, old);
  const { code, err } = await on('a', 'sweep lock/chaos --count 1 --resume');

  expect(code).toBe(64);
  expect(err).toMatch(/started with Faultlab 0\.20\.0, .* Finish it with that version/);
  expect(readFileSync(file, 'utf8')).toBe(old);
});

test('--only-failed names the release in which the same command had other defaults', async () => {
  await on('a', 'sweep lock/chaos --count 1');
  const file = path.join(root, 'a', FILE);
  const old = readFileSync(file, 'utf8').replace(/"faultlab":"[^"]*"/, '"faultlab":"0.20.0"');
  writeFileSync(file, old.replace(/"settings":"\w+"/, '"settings":"000000000000"'));
  const { code, err } = await on('a', 'sweep lock/chaos --only-failed');

  expect(code).toBe(64);
  expect(err).toContain('other defaults in Faultlab 0.20.0');
});

test('a sweep that cannot be resumed is reported before any other is resumed', async () => {
  await on('a', 'sweep kv/chaos --count 1');
  const before = kept('a/.faultlab/kv/chaos/sweep.jsonl');
  const { code, out, err } = await on('a', 'sweep lock/chaos kv/chaos --count 2 --resume');

  expect([code, out]).toEqual([64, '']);
  expect(err).toContain('its options differ: seed range: 1..1, but now 1..2');
  expect(kept('a/.faultlab/kv/chaos/sweep.jsonl')).toBe(before);
});

test('a changed scenario file counts as a different scenario', async () => {
  mkdirSync(path.join(root, 'a'));
  const file = path.join(root, 'a/own.scenario.ts');
  const text = readFileSync(`${EXAMPLES}counter.scenario.ts`, 'utf8');
  writeFileSync(file, text);
  await on('a', 'sweep ./own.scenario.ts --count 1');
  writeFileSync(file, `${text}\nexport const changed = true;\n`);
  const { code, err } = await on('a', 'sweep ./own.scenario.ts --count 1 --resume');

  expect(code).toBe(64);
  expect(err).toMatch(/the code has changed\. Omit/);
});

test('--bail stops at the n-th failure for any number of workers', async () => {
  const one = await on('one', `${WHOLE} --bail 2 --jobs 1`);
  await on('three', `${WHOLE} --bail 2 --jobs 3`);
  const more = await on('one', `${WHOLE} --resume --bail 3`);
  const less = await on('one', `${WHOLE} --resume --bail`);

  expect(one.out).toContain('then --bail stopped it');
  expect(results(`three/${FILE}`).length).toBe(5);
  // Resuming keeps all saved results.
  expect(more.out).toContain('3 of 8 seeds failed');
  expect(less.out).toContain('3 of 8 seeds failed');
  expect(results(`one/${FILE}`).slice(0, 5)).toEqual(results(`three/${FILE}`));
});

test('the dot, GitHub and file reporters can be combined', async () => {
  const files = '--reporter junit=out/j.xml --reporter html=out/page.html';
  const dots = await on('a', `${WHOLE} --reporter dot ${files}`);
  const env = { GITHUB_STEP_SUMMARY: path.join(root, 'summary.md') };
  const github = await on('a', 'report show --reporter github', env);

  expect(dots.out).toMatch(
    /^lock\/chaos {2}1\.\.40\n\.\.V\nSeed 3 .* failed.*\n\n\.V\.\.V[.V]{32}\nVIOLATION/,
  );
  expect(kept('a/out/j.xml')).toMatch(/<testsuite name="lock\/chaos" tests="40" failures="1\d"/);
  expect(kept('a/out/page.html')).toContain('at most one client holds a lock at a time');
  const annotation = /^::error .*/m.exec(github.out)?.[0];
  expect(annotation).toContain('::error title=lock/chaos seed 5%3A failed check%3A "at most ');
  expect(annotation).toMatch(/::client c\d acquired lock "l\d"/);
  expect(kept('summary.md')).toContain('| lock/chaos | VIOLATION | 40 |');
  expect((await on('a', 'report show --reporter gradescope=out/j.xml')).code).toBe(64);
  expect(kept('a/out/j.xml')).toContain('<testsuite ');
});

test('a full disk is reported, and does not change the verdict', async () => {
  const folder = path.join(root, 'full/.faultlab/kv/chaos');
  mkdirSync(folder, { recursive: true });
  symlinkSync('/dev/full', path.join(folder, 'sweep.jsonl'));
  const { code, err } = await on('full', 'sweep kv/chaos --count 5');

  expect(code).toBe(0);
  expect(err).toMatch(/sweep\.jsonl: cannot be written: ENOSPC/);
});
