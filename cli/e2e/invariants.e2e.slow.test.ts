/** Tests `--invariants`, and the replay of the failures that a test's own checks have found. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { run, type Outcome } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const root = resolve(import.meta.dirname, '../..');
const cwd = scratchFolder('faultlab-invariants-');
const write = (name: string, text: string): void => writeFileSync(join(cwd, name), text);
const faultlab = (line: string): Promise<Outcome> => run(line, { cwd });

const OWN = `import { raftInvariant } from 'faultlab/raft';
export const noEntry = raftInvariant('no entry', ({ node }) => node.lastIndex === 0);
export const noLeader = raftInvariant('no leader', ({ node }) => node.role !== 'leader');
`;

const FACTORY = `import { raftInvariant } from 'faultlab/raft';
export const termBelow = (n) => raftInvariant('inline', ({ node }) => node.term < n);
export default { safety: [termBelow(1000)] };
`;

const SITUATIONS = `import { sometimes } from 'faultlab';
import { raftInvariant } from 'faultlab/raft';
export const late = sometimes(raftInvariant('late', ({ node }) => node.term >= TERM));
`;

const MATCHERS = `import { raftInvariant } from 'faultlab/raft';
import { expect } from 'vitest';
export const holds = raftInvariant('holds', ({ node }) => expect(node.id).toSatisfy(Boolean));
export const low = raftInvariant('low', ({ node }) => expect(node.term).toBeOneOf([0, 1, 2, 3]));
`;

const RETURNS_TRUE = `import { defineScenario } from 'faultlab';
export default defineScenario({
  name: 'count',
  description: 'a node shows a number',
  invariants: [{ name: 'small', check: (_, { timeMs }) => (timeMs > 0 ? true : undefined) }],
  setup(t) {
    t.addNode('a', (env) => env.show({ n: 1 }));
    t.addClient('c', (env) => env.sleep(100).then(() => env.show({ n: 2 })));
  },
});
`;

/** Runs a script that uses the library, and returns the message of the error that it throws. */
function errorOf(code: string): string {
  write(
    'script.mjs',
    `import { raftInvariant } from 'faultlab/raft';
    import { labScenario, overSeeds, withCluster } from 'faultlab/testing/labs';
    import { noEntry } from './own.mjs';
    import { termBelow } from './factory.mjs';
    try { ${code} } catch (error) { console.log(error.message); }`,
  );
  return execFileSync(process.execPath, ['script.mjs'], { cwd, encoding: 'utf8', stdio: 'pipe' });
}

beforeAll(() => {
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(root, join(cwd, 'node_modules/faultlab'));
  symlinkSync(join(root, 'node_modules/vitest'), join(cwd, 'node_modules/vitest'));
  write('own.mjs', OWN);
  write('never.mjs', SITUATIONS.replace('TERM', '1000'));
  write('rare.mjs', SITUATIONS.replace('TERM', '4'));
  write('common.mjs', SITUATIONS.replace('TERM', '0'));
  write('matchers.mjs', MATCHERS);
  write('true.scenario.ts', RETURNS_TRUE);
  write('factory.mjs', FACTORY);
  write('none.ts', 'export const limit = 3;\n');
  const guide = readFileSync(join(root, 'docs/properties.md'), 'utf8');
  write('guide.ts', /```ts\n(import \{ raftInvariant[^]*?)```/.exec(guide)![1]!);
});

test.each([
  ['run kvraft --time 1s --invariants guide.ts', 0, /\n +1 of your invariants held\n/],
  ['sweep raft/chaos-3 --count 1 --invariants guide.ts', 0, /\n +1 of your invariants held\n/],
  ['run kv --invariants guide.ts', 2, /^vacuous[^]*not checked: your invariant "a term has/],
  ['sweep kv/chaos --count 1 --invariants guide.ts', 2, /^vacuous[^]*no Raft server has run/],
  ['run raft --time 1s --invariants factory.mjs', 0, /\n +1 of your invariants held\n/],
  ['run raft --invariants none.ts', 64, /none\.ts exports no invariant; found limit/],
  ['run raft --impl guide.ts', 64, /use --invariants guide\.ts/],
  ['sweep raft --count 1 --invariants common.mjs', 0, /"late" occurred in (\d+) of \1 runs/],
  ['run true.scenario.ts', 64, /"small" returned both true and nothing/],
  ['run raft --time 1s --invariants never.mjs', 0, /"late" was not observed in this run/],
  ['sweep raft/chaos-3 --count 2 --invariants never.mjs', 2, /^vacuous[^]*observed in no run/],
  ['sweep raft/chaos-3 --count 8 --no-shrink --invariants matchers.mjs', 1, /\n +1 of your inv/],
])('%s exits with %i', async (line, code, text) => {
  const outcome = await faultlab(line);
  expect(outcome.out + outcome.err).toMatch(text);
  expect(outcome.code).toBe(code);
});

test('only the merged shards of a sweep demand a situation, and count it alike', async () => {
  const sweep = 'sweep raft/chaos-3 --count 4 --invariants';
  const shards = [1, 2].map((i) => `.faultlab/raft/chaos-3/sweep-${i}-of-2.jsonl`).join(' ');
  const countIn = ({ out }: Outcome): string => /"late" .* \d+ seeds/.exec(out)![0];
  for (const [file, code] of [
    ['rare.mjs', 0],
    ['never.mjs', 2],
  ] as const) {
    rmSync(join(cwd, '.faultlab'), { recursive: true, force: true });
    const whole = await faultlab(`${sweep} ${file}`);
    for (const shard of ['1/2', '2/2'])
      expect((await faultlab(`${sweep} ${file} --shard ${shard}`)).code).toBe(0);
    const merged = await faultlab(`report merge ${shards} --out merged-${code}`);
    expect([merged.code, countIn(merged)]).toEqual([code, countIn(whole)]);
  }
});

test('a script fails at its end if a situation has occurred in none of its runs', () => {
  const code = `const { late } = await import('./never.mjs');
    await withCluster('raft', { invariants: [late] }, (cluster) => cluster.leader());`;
  expect(() => errorOf(code)).toThrow(
    'vacuous: [unreached] your situation "late" was observed in no run',
  );
});

test('a saved regression finds its invariant, and never passes without it', async () => {
  write('saved.ts', OWN);
  expect((await faultlab('run raft/chaos-3 --bug R2 --invariants saved.ts')).code).toBe(1);
  const { out } = await faultlab('shrink .faultlab/latest --save --max-runs 10');
  const replay = `replay ${/regressions\/\S+\.json/.exec(out)![0]}`;
  expect(await faultlab(replay)).toMatchObject({
    code: 1,
    out: expect.stringContaining('no leader') as string,
  });

  write('saved.ts', OWN.replace('no leader', 'renamed'));
  const { code, err } = await faultlab(replay);
  expect(err).toContain('your invariant "no leader", which is not loaded');
  expect(code).toBe(64);
});

test("the replay of a test checks only those of a file's invariants that it has used", async () => {
  const report = errorOf(
    `await withCluster('raft', { invariants: [noEntry] }, (c) => c.submit(1))`,
  );
  const { code, out } = await faultlab(/rerun +npx faultlab (replay \S+)/.exec(report)![1]!);
  expect(out).toContain('failed check: "no entry"');
  expect(code).toBe(1);
});

test.each([
  `const invariants = [raftInvariant('inline', ({ node }) => node.term < 1)];
  await withCluster('raft', { invariants }, (cluster) => cluster.leader());`,
  `await withCluster('raft', { invariants: [termBelow(1)] }, (cluster) => cluster.leader());`,
  `const invariants = [{ name: 'inline', check: (_, c) => c.fields.term ? 'no' : undefined }];
  await overSeeds({ ...(await labScenario('raft/chaos-3')), invariants }, { seeds: 1 });`,
])('a check that only a test has gets a timeline, and a replay says so (%#)', async (script) => {
  const report = errorOf(script);
  expect(report).toContain('what happened');
  expect(report).not.toContain('npx faultlab');

  const { code, err } = await faultlab('replay');
  expect(err).toMatch(/"inline".*un that test/);
  expect(code).toBe(64);
});

test("a coordinator's invariant shows the statement that has changed a task", async () => {
  write(
    'tasks.ts',
    `import { coordinatorInvariant } from 'faultlab/mapreduce';
    export const open = coordinatorInvariant('open', (s) => s.node.maps[2].status !== 'done');`,
  );
  const impl = join(root, 'examples/mapreduce-async.ts');
  const { out } = await faultlab(`run mapreduce --impl ${impl} --invariants tasks.ts --no-shrink`);
  expect(out).toMatch(/> +\d+ \| +row\.state = 'done';/);
});
