/** Tests the built `grade` command on the submissions of a class, most of which are broken. */
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { zipOf } from '../testing/archives.ts';
import { EXAMPLES, SHORT_HANG, run, start, type Outcome } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const folder = scratchFolder('faultlab-grade-');

const raft = `{
    start: () => ({ index: -1, term: 0, isLeader: false }),
    getState: () => ({ term: 0, isLeader: false }),
    snapshot() {},
    handlers: {},
  }`;

/** Returns a Raft that runs the given code when it starts. That code is on line 3 of the file. */
const raftThat = (does: string): string => `// A class of one's own.
export function makeRaft(env: any, peers: any, me: number) {
  ${does}
  return ${raft};
}
`;

/** Returns a correct Raft that also runs the given code. An import of the example earns nothing. */
const ours = (does: string): string => `import { makeRaft as right } from './lib/copy.ts';
let made = 0;
export function makeRaft(...args: Parameters<typeof right>) {
  ${does}
  return right(...args);
}
`;

/** The submissions, each with its source and the result that its row must show. */
const CLASS: Readonly<Record<string, readonly [source: string, says: RegExp]>> = {
  'compile.ts': ['export const makeRaft = (;\n', /cannot load compile\.ts:[^]*compile\.ts:1:\d+/],
  'nothing.ts': [
    'export const answer = 42;\n',
    /nothing\.ts exports answer; the tests of lab 3A need one of makeRaft/,
  ],
  'text.ts': [`export const makeRaft = 'raft';\n`, /makeRaft: expected a function, got string/],
  'lacks.ts': [
    'export const makeRaft = () => ({ start() {} });\n',
    /makeRaft must return \{start, getState, .*getState is missing \(lacks\.ts:1:\d+\)/,
  ],
  'no-error.ts': [
    raftThat(`throw 'no \\u001b[2J room';`),
    /no \\u001b\[2J room \(not an Error: it has no line\)/,
  ],
  'proxy.ts': [
    'throw new Proxy({}, { getPrototypeOf() { throw 2; } });\n',
    /cannot load proxy\.ts: it threw an error/,
  ],
  'steers-名.ts': [
    raftThat(`throw new Error('\\u001b[2J');`),
    /\\u001b\[2J \(steers-名\.ts:3:\d+\)/,
  ],
  // This reaches the host's globals instead of the simulated ones.
  'date.ts': [raftThat('(0, eval)("Date").now();'), /used Date\.now\(\).* \(date\.ts:3:\d+\)/],
  'hangs.ts': [
    // Hang in only one test, because every run that hangs lasts until the time limit.
    ours(`if (args[1].length > 5) args[0].spawn('x', async () => { for (;;) await null; });`),
    /without returning.* an infinite loop \(hangs\.ts:4:\d+\)/,
  ],
  'module.ts': [
    ours('if (made++ > 0) args[0].setTimer(50, () => {});'),
    /variables of a module: made \(module\.ts:2:\d+\)/,
  ],
};

const row = (csv: string, name: string): string =>
  csv.split(/\r\n(?!\s)/).find((line) => line.startsWith(`${name},`))!;

test('every file gets its output and its CSV row, even if other files are broken', async () => {
  cpSync(join(EXAMPLES, 'raft-async.ts'), join(folder, 'lib/copy.ts'));
  for (const [name, [source]] of Object.entries(CLASS)) writeFileSync(join(folder, name), source);
  const line = 'grade *.ts --lab 3A --count 1 --jobs 1 --csv grades.csv';
  const { code, out, err } = await grade(line.split(' '));

  expect(code).toBe(1);
  expect(err).toMatch(/^about \d+ (s|min) for \d+ more submissions\n$/);
  const csv = readFileSync(join(folder, 'grades.csv'), 'utf8');
  expect(csv).toMatch(/^\uFEFFfile,code,/);
  const blocks = new Map(
    out
      .split(/\n(?= \w)/)
      .map((block) => [block.trim().split(' ')[0]!, block.replace(/\n +/g, ' ')]),
  );
  for (const [name, [, says]] of Object.entries(CLASS)) {
    expect(blocks.get(name)).toMatch(says);
    expect(row(csv, name)).toBeDefined();
  }
  // module.ts keeps state in a module variable. It gets a warning, but still scores 100.
  expect(row(csv, 'module.ts')).toMatch(
    /^module\.ts,[0-9a-f]{12},100,15,15,15 of 15,,"keeps state/,
  );
  const report = join(folder, '.faultlab/grade/module.ts/report.txt');
  expect(readFileSync(report, 'utf8')).toContain('16 clean runs: too few');
  expect(row(csv, 'date.ts')).toMatch(
    /^date\.ts,[0-9a-f]{12},0,0,15,0 of 15,"TestInit\w+, seed 1: leak: /,
  );
  expect(row(csv, 'text.ts')).toMatch(/^text\.ts,,,,,,,,"text\.ts: makeRaft: expected a function/);
});

test('an interrupted class resumes, and each solution gets a report', async () => {
  const source = 'export const makeRaft = () => ({ start() {} });\n';
  mkdirSync(join(folder, 'class/ben/src'), { recursive: true });
  writeFileSync(join(folder, 'class/ben/src/raft.ts'), source);
  writeFileSync(join(folder, 'class/=anna.zip'), zipOf([{ name: 'lab/raft.ts', text: source }]));
  writeFileSync(join(folder, 'class/eve.zip'), zipOf([{ name: '../raft.ts', text: source }]));
  const line = ['grade', 'class/*', '--lab', '3A', '--count', '1', '--jobs', '1'];
  line.push('--csv', 'class/grades.csv');
  const { child, done } = start(line, { cwd: folder, env: SHORT_HANG });
  child.stdout?.once('data', () => child.kill('SIGINT'));
  const first = await done;

  expect(first.code).toBe(130);
  const table = (): string => readFileSync(join(folder, 'class/grades.csv'), 'utf8');
  expect(table()).toMatch(/^class\/ben,,not judged,/m);
  const report = join(folder, '.faultlab/grade/class/=anna.zip/report.txt');
  expect(readFileSync(report, 'utf8')).toContain('makeRaft must return');

  // A resumed grade reuses whatever was saved, so no submission is graded twice.
  const kept = join(folder, '.faultlab/grade/class/=anna.zip/grade.json');
  writeFileSync(kept, readFileSync(kept, 'utf8').replace('"score":0', '"score":42'));
  const second = await grade([...line, '--resume']);

  expect(second.code).toBe(1);
  expect(table()).toMatch(/^class\/=anna\.zip,\w+,42,/m);
  expect(table()).toMatch(/^class\/ben,\w+,0,/m);
  expect(table()).toMatch(/^class\/eve\.zip,,.*points outside the archive/m);

  // A saved grade applies only to the settings that produced it.
  await grade([...line.with(1, 'class/*.zip'), '--resume', '--timeout', '200s']);

  expect(table()).toMatch(/^class\/=anna\.zip,\w+,0,/m);

  const alone = await grade([
    'grade',
    'class/=anna.zip',
    ...line.slice(2, 8),
    '--resume',
    '--timeout',
    '200s',
  ]);

  expect(alone.out).toContain('makeRaft must return');
});

test('grading one file prints a table, a score, the violation and the next command', async () => {
  const source = readFileSync(join(EXAMPLES, 'raft-async.ts'), 'utf8');
  const wrong = source.replace('const isFree = votedFor === undefined', 'const isFree = true');
  expect(wrong).not.toBe(source);
  writeFileSync(join(folder, 'votes.mts'), wrong);
  const line = 'grade --impl votes.mts --lab 3A --count 2 --jobs 2';
  const { code, out } = await grade(line.split(' '));

  expect(code).toBe(1);
  expect(out).toMatch(/^ raft\/\S+ {2}.*FAIL \d+\/\d+ seeds: /m);
  expect(out).toMatch(/^ score \d\d?: \d+ of 15 tests pass \(\d of 3 official, \d of 12 extra\)$/m);
  expect(out).not.toContain('clean runs');
  expect(out).toMatch(/rule\s+\d\s+of\s+lab\s+3A/);
  expect(out).not.toMatch(/must hold|consider|^ +source /m);
  const replay = /^ Next: npx faultlab view (\S+)/m.exec(out)![1]!;
  expect((await grade(['replay', replay])).out).toContain('VIOLATION');
});

test('Ctrl-C after the score loses neither the explanation nor the exit code', async () => {
  writeFileSync(join(folder, 'idle.mts'), raftThat(''));
  const { child, done } = start('grade idle.mts --lab 3A --count 1 --jobs 1', { cwd: folder });
  child.stdout!.on('data', (text: string) => text.includes(' Next: ') && child.kill('SIGINT'));
  const { code, out } = await done;

  expect(out).toMatch(/^ 1 {2}TestInitialElection3A, seed 1: [^]*^ score \d+: [^]*^ Next: /m);
  // The signal may also arrive while the process is already exiting.
  expect([1, 'SIGINT']).toContain(code ?? child.signalCode);
});

test('a part that is not written yet takes one line', async () => {
  const { code, out } = await grade(['grade', join(EXAMPLES, 'skeletons/labs'), '--lab', '3A']);

  expect(code).toBe(1);
  expect(out).toMatch(/^ 3A +0\/\d+ +lab 3A is not written yet$[^]*^ Next: write lab 3A/m);
  expect(out).toMatch(/^ Not listed: (\d+) tests that stopped [^]* 0 of \1 tests pass/m);
  expect(out).not.toContain('FAIL');
});

test('a CSV path that would overwrite a solution is rejected', async () => {
  writeFileSync(join(folder, 'mine.mts'), 'export const makeRaft = 1;');
  const { code, err } = await grade(['grade', 'mine.mts', '--csv', './mine.mts']);

  expect(code).toBe(64);
  expect(err).toContain('--csv: ./mine.mts looks like source code');
  expect(readFileSync(join(folder, 'mine.mts'), 'utf8')).toBe('export const makeRaft = 1;');
});

test('a file that cannot be loaded gives exit code 64 and no output on stdout', async () => {
  const { code, out, err } = await grade(['grade', 'nowhere.ts']);

  expect({ code, out }).toEqual({ code: 64, out: '' });
  expect(err).toBe('faultlab: nowhere.ts: cannot be read: no such file\n');
});

async function grade(line: readonly string[]): Promise<Outcome> {
  return await run(line, { cwd: folder, env: { COLUMNS: '100', ...SHORT_HANG } });
}
