import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { run } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = scratchFolder('faultlab-experiments-');
const faultlab = (line: string): ReturnType<typeof run> => run(line, { cwd });
const hasTrace = (): boolean => existsSync(join(cwd, '.faultlab/latest/trace.ndjson'));

test('a failure saves its trace, and its command repeats the options', async () => {
  const options = '--clients 2 --time 2s --loss 20% --loss 5%@1s --bug KV1';
  const { code, out } = await faultlab(`run kv ${options} --json`);

  expect([code, hasTrace()]).toEqual([1, true]);
  expect(out).toContain(`npx faultlab run kv --seed 1 ${options}`);
});

test('a passing experiment saves a trace only on request', async () => {
  await faultlab('run kv --time 1s');
  expect(hasTrace()).toBe(false);
  await faultlab('run kv --time 1s --trace full');
  expect(hasTrace()).toBe(true);
});

test('a headline with a file of faults has all options, and its path from any folder', async () => {
  writeFileSync(join(cwd, 'loss.json'), '[{"kind": "loss", "ppm": 100000, "atMs": 0}]');
  const options = 'kv/chaos --set keys=1 --profile lan --faults';
  const { out } = await faultlab(`run ${options} loss.json --seed 2`);
  const again = await run('run 2/plan.json', { cwd: join(cwd, '.faultlab/kv/chaos') });

  expect(out).toContain(`pass  ${options} loss.json  seed 2`);
  expect(again.out).toContain(`pass  ${options} ${realpathSync(join(cwd, 'loss.json'))}  seed 2`);
});

test('a sweep says what it has checked, before the rest', async () => {
  const { out } = await faultlab('sweep kv --time 3s --loss 20% --crash random --count 2 --jobs 1');

  expect(out).toMatch(
    /^pass .*\n {2}checked +the history is linearizable.*\n {2}progress[^]*service/,
  );
});

test('a file of faults needs no IDs, and adds to the named faults', async () => {
  writeFileSync(join(cwd, 'pause.json'), '[{"kind": "pause", "node": "server", "atMs": 500}]');
  const { out } = await faultlab('run kv --time 1s --loss 0.1 --faults pause.json');

  expect(out).toMatch(
    /^ {2}faults +lose 10% of the messages until [\d.]+ s, pause server from 0.5 s to [\d.]+ s$/m,
  );
});

test('a sweep does not demand the probes that one server cannot reach', async () => {
  const { code } = await faultlab(
    'sweep raft --servers 1 --time 1s --rate 9 --crash random --count 25 --jobs 1',
  );

  expect(code).toBe(0);
});

test.for([
  'mapreduce --input in/a.txt in/more/b.txt',
  'mapreduce --input in',
  '--input in/**/*.txt mapreduce/word-count',
])('run %s counts the words of the files', async (words) => {
  mkdirSync(join(cwd, 'in/more'), { recursive: true });
  const files = { 'a.txt': 'one two', 'more/b.txt': 'two', '.DS_Store': '\0' };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, 'in', name), text);
  const out = join(cwd, 'out');
  rmSync(out, { recursive: true, force: true });
  await faultlab(`run ${words} --out out`);
  const lines = readdirSync(out).flatMap((name) =>
    readFileSync(join(out, name), 'utf8').split('\n'),
  );

  expect(lines.filter(Boolean).toSorted()).toEqual(['one 1', 'two 2']);
});

test.for([
  ['run shardkv --groups 2', 'use --set groups=2'],
  ['sweep --max-raft-state=500 kvraft', 'use --set maxRaftState=500'],
  ['run kv --keyz 7', 'Did you mean --set keys=7?'],
  ['run raft --server 3', 'Did you mean --servers 3?'],
  ['run raft --delay 35ms', 'use --latency 35ms'],
  ['run raft --duplicate 10%', 'a file for --faults'],
  ['run raft --nodes 3', 'Options of an experiment: --servers, --clients'],
  ['run kv --nodes 3', 'Options of an experiment: --clients, --time'],
  ['run shardkv --nodes 3', '--join'],
  ['replay --key k0', 'Options of replay for a saved run: --from,'],
  ['shrink plan.json --sett keys=2', 'A saved run fixes its seed and all settings'],
  ['replay --gep k0', 'Did you mean --grep?'],
  ['run my.scenario.ts --accounts 4', 'use --set accounts=4'],
  ['run raft --bug stale-snapshot', 'such as:\n  R12   Stale snapshots are installed\n'],
  ['run kvraft --bug nonsense', 'such as:\n  K1 '],
] as const)('%s names what is valid', async ([line, advice]) => {
  const { code, err } = await faultlab(line);

  expect(code).toBe(64);
  expect(err).toContain(advice);
});
