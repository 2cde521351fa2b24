/** Tests `sweep`, `run` and `withCluster` on solutions that still have a stub of a lab's part. */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { run } from '../testing/built-command.ts';
import { withCluster } from '../../tools/testing/labs.ts';
import { loadCode } from '../../tools/testing/code/node-loader.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = scratchFolder('faultlab-half-');

/** For each part, its lab and a method that the lab's skeleton leaves to it. */
const STUBS = {
  '1': ['mapreduce', 'done'],
  '2': ['kv', 'constructor'],
  '3A': ['raft', 'requestVote'],
  '3B': ['raft', 'start'],
  '3C': ['raft', 'persist'],
  '3D': ['raft', 'snapshot'],
  '4A': ['kvraft', 'submit'],
  '4B': ['kvraft', 'doOp'],
  '4C': ['kvraft', 'snapshot'],
  '5A': ['shardkv', 'initConfig'],
  '5B': ['shardkv', 'initController'],
} as const;

type Part = keyof typeof STUBS;

/** Writes a lab's example with one stub to a folder of its own, and returns the folder. */
function without(part: Part, error: string = `NotImplemented('${part}')`): string {
  const [lab, method] = STUBS[part];
  const start = new RegExp(`^  (private )?(async )?${method}\\([^]*?\\{$`, 'm');
  // Nothing calls the stub of persistence before that part is written.
  const body = `${part === '3C' ? 'if (this.env) return;' : ''}\nthrow new ${error};`;
  const example = readFileSync(packageFile(`examples/${lab}-async.ts`), 'utf8');
  const folder = mkdtempSync(join(cwd, part));
  const source = `import { NotImplemented } from 'faultlab/sim';\n${example}`;
  writeFileSync(join(folder, `${lab}.ts`), source.replace(start, `$&${body}`));
  return folder;
}

test.each<[Part, number, string, string?]>([
  ['1', 2, '(mapreduce skipped)'],
  ['2', 2, '(kv, lock skipped)'],
  ['3A', 2, '(3A, 3B, 3C, 3D skipped)'],
  ['3B', 0, '(3A passed; 3B, 3C, 3D skipped)', 'raft/election-chaos'],
  ['3C', 0, '(3A, 3B passed; 3C, 3D skipped)', 'raft/network-chaos'],
  ['3D', 0, '(3A, 3B, 3C passed; 3D skipped)', 'raft/chaos-5'],
  ['4A', 2, '(4A, 4B, 4C skipped)'],
  ['4B', 0, '(4A passed; 4B, 4C skipped)', 'rsm/index-again'],
  ['4C', 0, '(4A, 4B passed; 4C skipped)', 'kvraft/appends'],
  ['5A', 2, '(5A, 5B, 5C skipped)'],
  ['5B', 0, '(5A passed; 5B, 5C skipped)', 'shardkv/interrupted-moves'],
])('a sweep without part %s exits with %d, and says %s', async (part, exitCode, parts, swept) => {
  const command = `sweep ${STUBS[part][0]} --impl . --count 1 --jobs 1`;
  const { code, out } = await run(command, { cwd: without(part) });

  expect(out.split('\n')[0]).toContain(parts);
  expect(out.split('\n')[0]).toContain(swept ?? 'no test ran');
  expect(code).toBe(exitCode);
});

test.each<[string, Part, string?]>([
  ['sweep raft/chaos-3 --count 1', '3D'],
  ...(['1', '2', '3A', '3B', '4A', '4B', '5A', '5B'] as const).map((part): [string, Part] => [
    `run ${STUBS[part][0]} --time 1s`,
    part,
  ]),
  ['sweep raft --count 1', '3B', "Error('lab 3B is not implemented yet')"],
])('%s fails when it calls into part %s', async (command, part, error) => {
  const { code, out } = await run(`${command} --impl . --json`, { cwd: without(part, error) });

  expect(out).toContain(`lab ${part} is not implemented yet`);
  expect(code).toBe(1);
});

test.each<[string, Part]>([
  ['raft', '3D'],
  ['kvraft', '4C'],
  ['shardkv', '4C'],
])('an experiment on %s without part %s takes no snapshots, and says so', async (lab, part) => {
  const { code, err } = await run(`run ${lab} --time 1s --impl .`, { cwd: without(part) });

  expect(err).toContain(`lab ${part} is not written yet, so the run takes no snapshots`);
  expect(code).toBe(0);
});

test('an experiment without crashes passes without part 3C', async () => {
  // This solution sends the snapshot that it has persisted, so its part 3D needs 3C.
  const line = 'run raft --time 1s --loss 0 --set snapshotEvery=0 --impl .';

  expect((await run(line, { cwd: without('3C') })).code).toBe(0);
});

test('a property that runs a job without lab 1 fails', async () => {
  const { implementation } = await loadCode({ scenario: 'mapreduce', impl: without('1') });
  const job = withCluster('mapreduce', { implementation }, (cluster) => cluster.run(['a b']));

  await expect(job).rejects.toThrow('lab 1 is not');
});

test.each<[Part, 'passes' | 'fails']>([
  ['2', 'fails'],
  ['3A', 'fails'],
  ['3B', 'fails'],
  ['3C', 'passes'],
  ['3D', 'passes'],
  ['4A', 'fails'],
  ['4B', 'fails'],
  ['4C', 'passes'],
  ['5A', 'fails'],
  ['5B', 'passes'],
])('a property that reads a key without part %s %s', async (part, outcome) => {
  const lab = part < '3' ? 'kv' : part < '5' ? 'kvraft' : 'shardkv';
  const { implementation } = await loadCode({ scenario: lab, impl: without(part) });
  const read = withCluster(lab, { implementation }, (cluster) => cluster.client().get('k'));

  expect(await read.then(({ err }) => err, String)).toContain(
    outcome === 'passes' ? 'ErrNoKey' : `lab ${part} is not`,
  );
});
