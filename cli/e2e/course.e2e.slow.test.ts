/** Tests the built command on a project with several labs, in various states of completion. */
import { mkdtempSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Grade } from '../../tools/grade/grade-rows.ts';
import { EXAMPLES, run, start } from '../testing/built-command.ts';

let cwd = '';
beforeEach(async () => {
  cwd = mkdtempSync(join(tmpdir(), 'faultlab course-'));
  await run('init labs .', { cwd });
});
afterEach(() => rmSync(cwd, { recursive: true }));

const example = (name: string): string => readFileSync(join(EXAMPLES, `${name}-async.ts`), 'utf8');

/** Saves a file in one step, so that the watcher never sees it empty. */
function save(name: string, text: string): void {
  writeFileSync(join(cwd, '.saving'), text);
  renameSync(join(cwd, '.saving'), join(cwd, name));
}

function finishLab4(): void {
  save('rsm.ts', '');
  save('kvraft.ts', example('kvraft'));
}

async function grade(args: string): Promise<Grade> {
  const { out } = await run(`grade ${args} --count 1 --jobs 1 --json`, { cwd });
  return (JSON.parse(out.trim().split('\n').at(-1)!) as { grade: Grade }).grade;
}

const authors = ({ authorship = [] }: Grade): string[] =>
  authorship.map(({ component, author }) => `${component} ${author}`);

test("lab 4 runs on the project's Raft, despite index.ts and an error in lab 5", async () => {
  finishLab4();
  save('raft.ts', example('raft'));
  save('index.ts', `export { makeRaft } from './raft.ts';\nexport * from './shardkv.ts';`);
  save('shardkv.ts', 'export const makeShardGroup = (;');
  const result = await grade('--lab 4A');

  expect(result).toMatchObject({ score: 100, exitCode: 0 });
  expect(authors(result)).toEqual(['raft user', 'rsm user']);
  expect((await grade('--lab 3A,5B')).parts).toMatchObject([{ counted: 15 }, { counted: 0 }]);
});

test('--reference replaces an unwritten Raft, also when the saved run is replayed', async () => {
  await run('run TestBasic4A --impl . --reference raft', { cwd });
  finishLab4();

  expect((await run('replay .faultlab/latest', { cwd })).code).toBe(0);
  expect((await run('run TestBasic4A --impl .', { cwd })).code).toBe(1);
  const result = await grade('--lab 4A --reference raft');
  expect([result.score, ...authors(result)]).toEqual([100, 'raft reference', 'rsm user']);
});

test('a Raft under the reference RSM earns neither points nor a pass for 4A', async () => {
  save('raft.ts', example('raft'));
  const result = await grade('raft.ts --lab 4A --csv grades.csv');

  expect(result).toMatchObject({ score: 0, verdict: 'vacuous', exitCode: 2 });
  expect(readFileSync(join(cwd, 'grades.csv'), 'utf8')).toContain('raft: user; rsm: reference');
});

test('a misspelled export is rejected even if its file exports no layer', async () => {
  finishLab4();
  save('raft.ts', 'export const makeRAFT = () => {};');

  expect((await run('run TestBasic4A --impl .', { cwd })).err).toContain('Rename it to makeRaft');
});

test('links to a source file and to a folder do not get in the way', async () => {
  save('raft.ts', example('raft'));
  symlinkSync('raft.ts', join(cwd, 'solution.ts'));
  symlinkSync('handouts', join(cwd, 'notes.js'));

  expect(await run('run TestInitialElection3A --impl .', { cwd })).toMatchObject({ code: 0 });
});

test.each([
  `export { makeRaft } from 'faultlab/raft';`,
  `import { packs, Registry } from 'faultlab/scenarios';
   export const { makeRaft } = new Registry(packs).scenario('raft/quiet').layers;`,
])('re-export %# of the reference neither scores nor passes', async (source) => {
  save('raft.ts', source);

  expect(await grade('--lab 3A')).toMatchObject({ score: 0, verdict: 'vacuous' });
});

test.each([
  ['grade --lab 3A', 'raft copy.ts and raft.ts each export makeRaft. Keep the export in only one'],
  ['run raft/quiet --impl .', 'raft copy.ts and raft.ts each export makeRaft'],
  ['run raft/quiet --impl . --reference raft', '--reference replaces all of your code'],
  ['run raft/quiet --impl reference --reference raft', 'so it needs --impl'],
  ['grade --reference paxos', 'Choose from mapreduce, kv'],
])('%s is rejected', async (line, message) => {
  save('raft copy.ts', example('raft'));
  const { code, err } = await run(line, { cwd });

  expect(err).toContain(message);
  expect(code).toBe(64);
});

test('on a terminal, each save gives one screen that says what to do next', async () => {
  const env = { NODE_OPTIONS: '--import=data:text/javascript,process.stdout.isTTY=true' };
  const { child, done } = start('grade --watch --lab 4A --count 1', { cwd, env });
  let output = '';
  child.stdout!.on('data', (text: string) => (output += text));
  const screen = (): string => output.split('\u001b[H').at(-1)!;
  const shows = (pattern: RegExp): Promise<void> =>
    expect.poll(screen, { timeout: 120_000 }).toMatch(pattern);
  try {
    await shows(/To do: lab 3A[^]*raft\.ts:\d+[^]*--reference raft[^]*Waiting/);

    finishLab4();
    save(
      'raft.ts',
      `export const makeRaft = () => ({
      start: () => ({ index: -1, term: 0, isLeader: false }),
      getState: () => ({ term: 0, isLeader: false }),
      snapshot() {},
      handlers: {},
    });`,
    );
    await shows(/FAIL +TestBasic4A[^]*Your lab 3A fails[^]*--reference raft[^]*Waiting/);
    expect(screen().split('\n').length).toBeLessThanOrEqual(40);

    save('raft.ts', example('raft'));
    await shows(/4A done[^]*TestBasic4A now passes[^]*tests pass[^]*Waiting/);

    save('raft.ts', 'export const makeRaft = (;');
    await shows(/cannot load raft\.ts[^]*Waiting/);
    expect(screen()).not.toContain('done');
  } finally {
    child.kill('SIGINT');
    await done;
  }
});

test('a run names the layers that the folder lacks', async () => {
  finishLab4();
  save('raft.ts', '');
  const { err } = await run('run TestBasic4A --impl .', { cwd });

  expect(err).toContain('Faultlab provides makeRaft, which no file exports');
});

test('init names a character of the path with which Vitest cannot run', async () => {
  const { code, err } = await run('init kv lab#2', { cwd });

  expect({ code, err }).toEqual({ code: 0, err: expect.stringContaining('path contains "#"') });
});
