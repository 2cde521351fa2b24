/** Sends every option that writes a file through the same conditions. */
import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Command } from 'commander';
import { beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { courseTests, hasGo } from '../../tools/go/testing/node-solutions.ts';
import { program } from '../main.ts';
import { zipOf } from '../testing/archives.ts';
import { MAIN, run, start, type Outcome } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

/** A command line that ends in an option, and a file that the command reads, if there is one. */
type Row = readonly [line: string, input?: string | undefined];

const SWEEP = 'sweep kv --count 1 --time 200ms --faults faults.json';
const GRADE = 'grade solution --lab 3A --count 1 --no-shrink';
const FIGURE = 'figure paxos/calls --runs 1';
const SAVED_SWEEP = 'sweeps/kv/chaos/sweep.jsonl';

const withReporters = (line: string, input?: string): Row[] =>
  ['junit', 'html'].map((format) => [`${line} --reporter=${format}`, input]);

/** The options that name a file. The test appends `=FILE` to each line. */
const FILES: readonly Row[] = [
  [`${SWEEP} --csv`, 'faults.json'],
  ...withReporters(SWEEP, 'faults.json'),
  ['replay saved --perfetto', 'saved/plan.json'],
  ['replay saved --shiviz', 'saved/result.json'],
  ['view saved --no-open --out', 'saved/plan.json'],
  ['check saved/history.jsonl --html', 'saved/history.jsonl'],
  ['play kv --no-open --out'],
  [`${GRADE} --csv`, 'solution/settings.json'],
  ...withReporters(GRADE, 'solution/settings.json'),
  [`${GRADE} --reporter=gradescope`],
  ...withReporters('suite --lab 3A'),
  ...withReporters(`test ${courseTests} --run Randomness`),
  ['bugs matrix KV1 --ranges 1 --most 1 --md'],
  [`${FIGURE} --svg`],
  [`${FIGURE} --csv`],
  [`${FIGURE} --html`],
  ['report show sweeps --csv', SAVED_SWEEP],
  ...withReporters('report show sweeps', SAVED_SWEEP),
  ['report merge sweeps --out merged --csv', SAVED_SWEEP],
  ...withReporters('report merge sweeps --out merged', SAVED_SWEEP),
];

/** The options that name a folder, each with a file that it writes there. */
const FOLDERS = [
  ['run mapreduce --input words.txt --loss 0 --out', 'mr-out-0'],
  ['report merge sweeps --out', 'kv/chaos/sweep.jsonl'],
] as const;

const SHRINK = 'shrink kv/chaos --bug KV3 --seed 3';
const SAVE = `${SHRINK} --max-runs 1 --save`;
const UPDATE = 'run regressions/moved.json --update';
const UPGRADE = 'init --upgrade';

/** The options that mention a file or writing, but name no output. */
const OTHERS = new Set(
  `--impl --pack --invariants --faults --input --tests --model --format --watch --log --vary
  --crash --cut --field --trace --serve --seeds --count --json`.split(/\s+/),
);

const root = scratchFolder('faultlab-outputs-');
const template = join(root, 'template');
let cwd = template;

const at = (name: string): string => join(cwd, name);
const read = (name: string): string => fs.readFileSync(at(name), 'latin1');
const faultlab = (line: string): Promise<Outcome> => run(line, { cwd });

function write(name: string, content: string | Buffer): void {
  fs.mkdirSync(dirname(at(name)), { recursive: true });
  fs.writeFileSync(at(name), content);
}

/** Returns the contents of the user's files. */
function userFiles(): Record<string, string> {
  const names = fs
    .readdirSync(cwd, { recursive: true, encoding: 'utf8' })
    .filter((name) => !name.startsWith('.faultlab/') && fs.lstatSync(at(name)).isFile());
  return Object.fromEntries(names.map((name) => [name, read(name)]));
}

/** Expects that a command is refused before it prints a result, and that it changes no file. */
async function expectRefusal(line: string, message: string): Promise<void> {
  const before = userFiles();
  const { code, out, err } = await faultlab(line);
  expect(err).toContain(message);
  expect({ code, out }).toEqual({ code: 64, out: '' });
  expect(userFiles()).toEqual(before);
}

/** Expects that a command changes no file if every write fails, as it does on a full disk. */
function expectFailedWrite(line: string, file: string): void {
  const before = userFiles();
  const words = ['-c', 'ulimit -f 0; exec "$@"', 'sh', process.execPath, MAIN, ...line.split(' ')];
  const env = { ...process.env, FAULTLAB_EVENT_LOG: '' };
  const { status, stderr } = spawnSync('sh', words, { cwd, env, encoding: 'utf8' });
  expect(stderr).toMatch(new RegExp(`^faultlab: .*${file}\\S*: cannot be written: EFBIG`, 'm'));
  expect(status).toBe(64);
  expect(userFiles()).toEqual(before);
}

beforeAll(async () => {
  write('faults.json', '[]');
  write('words.txt', 'a b a');
  write('solution/settings.json', '"todo"');
  write(
    'solution/raft.ts',
    `import text from './settings.json';
    export const makeRaft = () => { throw new Error(text); };`,
  );
  await faultlab('run kv --time 200ms');
  fs.cpSync(at('.faultlab/latest'), at('saved'), { recursive: true, dereference: true });
  await faultlab('sweep kv/chaos --count 1');
  write(SAVED_SWEEP, read('.faultlab/kv/chaos/sweep.jsonl'));
  // With its message fault on a later message, the plan passes and a variation of it fails.
  await faultlab(`${SHRINK} --save moved`);
  const moved = JSON.parse(read('regressions/moved.json')) as {
    plan: { overrides: [{ n: number }] };
  };
  moved.plan.overrides[0].n++;
  write('regressions/moved.json', JSON.stringify(moved));
  fs.rmSync(at('.faultlab'), { recursive: true });
});
beforeEach(() => {
  cwd = fs.mkdtempSync(join(root, 'case-'));
  fs.cpSync(template, cwd, { recursive: true });
});

test('the tables have every option that may write a file', () => {
  const optionsOf = (command: Command, path: string): string[] => [
    ...command.options
      .filter(({ flags }) => flags !== '-V, --version')
      .filter(({ flags, description }) =>
        /\b(file|folder|path|dir|write|save|export|replace|move)/.test(`${flags} ${description}`),
      )
      .filter(({ long }) => !OTHERS.has(long!))
      .map(({ long }) => `${path}${long}`),
    ...command.commands.flatMap((one) => optionsOf(one, `${path}${one.name()} `)),
  ];
  const lines = [...[...FILES, ...FOLDERS].map(([line]) => line), SAVE, UPDATE, UPGRADE];
  const tested = lines.map((line) => line.replace(/^((?:report |bugs )?\w+ ).*(--\w+).*/, '$1$2'));

  expect(new Set(tested)).toEqual(new Set(optionsOf(program(true), '')));
});

const RUNNABLE = FILES.filter(([line]) => hasGo || !line.startsWith('test '));

describe.for(RUNNABLE)('%s', ([line, input]) => {
  test('refuses inputs, source code, archives and paths that cannot be written', async () => {
    write('anna.ts', 'export {};');
    write('ben.ZIP', zipOf([]));
    fs.symlinkSync('anna.ts', at('link'));
    await expectRefusal(`${line}=anna.ts`, 'anna.ts looks like source code');
    await expectRefusal(`${line}=missing/../anna.ts`, 'anna.ts looks like source code');
    await expectRefusal(`${line}=link`, 'link looks like source code');
    await expectRefusal(`${line}=ben.ZIP`, 'ben.ZIP looks like an archive');
    await expectRefusal(`${line}=saved`, 'saved: is a folder');
    await expectRefusal(`${line}=words.txt/x`, 'words.txt/x: cannot be written');
    if (input === undefined) return;
    fs.symlinkSync(input, at('alias'));
    await expectRefusal(`${line}=./${input}`, `./${input} is an input of this command`);
    await expectRefusal(`${line}=alias`, 'alias is an input of this command');
    await expectRefusal(`${line}=missing/../${input}`, 'is an input of this command');
    fs.linkSync(at(input), at('twin'));
    await expectRefusal(`${line}=twin`, 'twin is an input of this command');
  });

  test('overwrites an earlier output through a link, which stays the same file', async () => {
    write('kept/report', 'earlier');
    fs.chmodSync(at('kept/report'), 0o640);
    fs.symlinkSync('kept/report', at('link'));
    // The access control list and a mount belong to the file, just as its other names do.
    fs.linkSync(at('kept/report'), at('twin'));
    await faultlab(`${line}=link`);

    expect(read('link').length).toBeGreaterThan(50);
    expect(read('twin')).toBe(read('link'));
    expect(fs.readlinkSync(at('link'))).toBe('kept/report');
    expect(fs.statSync(at('link')).mode & 0o777).toBe(0o640);
    expect(fs.readdirSync(at('kept'))).toEqual(['report']);
  });

  test('writes to a named pipe', async () => {
    spawnSync('mkfifo', [at('pipe')]);
    // A descriptor that also writes keeps the pipe open between two writes of the command.
    const writer = fs.openSync(at('pipe'), 'r+');
    const received = text(fs.createReadStream(at('pipe')));
    await faultlab(`${line}=pipe`);
    fs.closeSync(writer);

    expect((await received).length).toBeGreaterThan(50);
    expect(fs.lstatSync(at('pipe')).isFIFO()).toBe(true);
  });

  // Without space, Go cannot build the tests, and a merge fails before it writes its report.
  test.skipIf(/^(test|report merge) /.test(line))('leaves the old content on a full disk', () => {
    write('report', 'earlier');
    expectFailedWrite(`${line}=report`, 'report');
  });
});

describe.each(FOLDERS)('%s', (line, file) => {
  test('refuses a folder with an earlier result, and a path that cannot be written', async () => {
    write(`full/${file}`, 'earlier');
    await expectRefusal(`${line}=full`, 'choose a');
    await expectRefusal(`${line}=missing/../full`, 'choose a');
    await expectRefusal(`${line}=words.txt`, 'words.txt: is not a folder');
    await expectRefusal(`${line}=words.txt/x`, 'words.txt/x: cannot be written');
  });

  test('writes through a link, and keeps the permissions of the folder', async () => {
    fs.mkdirSync(at('real'), 0o750);
    fs.symlinkSync('real', at('link'));

    expect((await faultlab(`${line}=link`)).code).toBe(0);
    expect(fs.existsSync(at(`real/${file}`))).toBe(true);
    expect(fs.readlinkSync(at('link'))).toBe('real');
    expect(fs.statSync(at('real')).mode & 0o777).toBe(0o750);
  });

  test('leaves no file on a full disk', () => expectFailedWrite(`${line}=new`, 'new'));
});

/** Runs a command that is killed at the `count`th rename or link whose target matches a pattern. */
function runKilled(line: string, target: RegExp, count = 1): void {
  const hook = join(root, 'kill.cjs');
  fs.writeFileSync(
    hook,
    `const fs = require('fs');
    let left = ${count};
    for (const name of ['renameSync', 'linkSync']) {
      const real = fs[name];
      fs[name] = (from, to) => {
        if (${target}.test(to) && --left === 0) process.kill(process.pid, 'SIGKILL');
        real(from, to);
      };
    }
    require('module').syncBuiltinESMExports();`,
  );
  const words = ['--require', hook, MAIN, ...line.split(' ')];
  expect(spawnSync(process.execPath, words, { cwd }).signal).toBe('SIGKILL');
}

describe.each([FOLDERS[0][0], 'init kv'])('the set of files of %s', (line) => {
  const namesIn = (folder: string): string[] =>
    fs.readdirSync(at(folder), { recursive: true, encoding: 'utf8' }).toSorted();
  // This comes first, because `init` may have to build the library, which a full disk would stop.
  beforeEach(async () => void (await faultlab(`${line} whole`)));
  const expectRepeat = async (): Promise<void> => {
    expect((await faultlab(`${line} new`)).code).toBe(0);
    expect(namesIn('new')).toEqual(namesIn('whole'));
    expect(fs.readdirSync(cwd).filter((name) => name.includes('unfinished'))).toEqual([]);
  };

  test('is absent after a kill or a full disk, and the same command then works', async () => {
    expectFailedWrite(`${line} new`, 'new');
    runKilled(`${line} new`, /unfinished/, 2);
    expect(fs.existsSync(at('new'))).toBe(false);
    await expectRepeat();
  });

  test('is completed after a kill during its move into an existing folder', async () => {
    fs.mkdirSync(at('new'));
    runKilled(`${line} new`, /\/new\/[^/]+$/, 3);
    await expectRepeat();
  });

  test('does not take back a file that the user has edited since the kill', async () => {
    fs.mkdirSync(at('new'));
    runKilled(`${line} new`, /\/new\/[^./][^/]*$/, 2);
    write(`new/${fs.readdirSync(at('new')).find((name) => !name.startsWith('.'))}`, 'my work');
    await expectRefusal(`${line} new`, 'is not empty');
  });
});

describe('a regression', () => {
  test('is refused if it exists or cannot be written', async () => {
    await expectRefusal(`${SAVE} moved`, 'regressions/moved.json already exists');
    fs.rmSync(at('regressions'), { recursive: true });
    write('regressions', '');
    await expectRefusal(`${SAVE} new`, 'regressions/new.json: cannot be written');
    await expectRefusal(SAVE, 'regressions: is not a folder');
  });

  test('is neither emptied nor created on a full disk', () => {
    expectFailedWrite(UPDATE, 'moved.json');
    expectFailedWrite(`${SAVE} new`, 'new.json');
  });

  test('leaves no temporary or empty file after a kill', () => {
    const before = userFiles();
    runKilled(UPDATE, /moved\.json$/);
    runKilled(`${SAVE} new`, /new\.json$/);
    expect(userFiles()).toEqual(before);
  });

  test('is updated through a link, and keeps its permissions', async () => {
    const before = read('regressions/moved.json');
    fs.renameSync(at('regressions/moved.json'), at('real.json'));
    fs.chmodSync(at('real.json'), 0o640);
    fs.symlinkSync('../real.json', at('regressions/moved.json'));
    await faultlab(UPDATE);

    expect(read('real.json')).not.toBe(before);
    expect(fs.statSync(at('real.json')).mode & 0o777).toBe(0o640);
  });

  test('is saved by only one of two simultaneous commands', async () => {
    const outcomes = await Promise.all([1, 2].map(() => start(`${SAVE} new`, { cwd }).done));
    expect(new Set(outcomes.map(({ code }) => code))).toEqual(new Set([1, 64]));
  });
});

test("an upgrade on a full disk leaves the project's files", () => {
  write('package.json', '{ "devDependencies": { "faultlab": "0.1.0" } }');
  expectFailedWrite(UPGRADE, 'package.json');
});

describe("an output in a submission's folder", () => {
  const CLASS = GRADE.replace('solution', 'other solution');
  beforeEach(() => fs.cpSync(at('solution'), at('other'), { recursive: true }));

  test.each([
    `${CLASS} --csv`,
    `${CLASS.replace('solution', 'solution/raft.ts')} --reporter=junit`,
    `${GRADE} --reporter=gradescope`,
    `${GRADE} --unknown --reporter=gradescope`,
  ])("does not replace a student's data file: %s", async (line) => {
    const message = line.includes('--unknown') ? '--unknown' : 'may be a part of the submission';
    await expectRefusal(`${line}=solution/settings.json`, message);
  });

  test.each([
    `${CLASS} --csv=solution/a --reporter=junit=solution/b --reporter=html=solution/c`,
    `${GRADE} --reporter=gradescope=solution/a`,
  ])('replaces an earlier output: %s', async (line) => {
    const { code } = await faultlab(line);
    fs.appendFileSync(at('solution/a'), 'earlier');

    expect((await faultlab(line)).code).toBe(code);
    expect(read('solution/a')).not.toMatch(/earlier$/);
  });
});

test.each([
  ['check --html', 'saved/history.jsonl', 'first.jsonl'],
  ['view --no-open --out', 'regressions/moved.json', 'first.json'],
  ['replay --perfetto', 'regressions/moved.json', 'first.json'],
])('%s does not replace the first match of a pattern', async (line, input, first) => {
  write(first, read(input));
  await expectRefusal(`${line} ${first} ${input}`, `${first} looks like an input, as ${input} is`);
});

test('a trace replaces an earlier one, although a plan has the same extension', async () => {
  const line = 'replay saved/plan.json --perfetto trace.json';
  await faultlab(line);

  expect((await faultlab(line)).code).toBe(0);
});

test('a damaged sweep is not compared, and --resume repairs it', async () => {
  const [sweep, file] = [
    'sweep kv/reliable-put --count 3',
    '.faultlab/kv/reliable-put/sweep.jsonl',
  ];
  await faultlab(sweep);
  const whole = read(file);
  write('whole.jsonl', whole);
  const lines = whole.split('\n');
  for (const damaged of [lines.toSpliced(3, 1), lines.slice(0, 2), [whole.slice(0, -20), '']]) {
    write(file, damaged.join('\n'));
    await expectRefusal(`diff whole.jsonl ${file}`, 'sweep.jsonl: is unfinished or damaged');
    await expectRefusal(`diff ${file}`, 'sweep.jsonl: is unfinished or damaged');
    expect((await faultlab(`${sweep} --resume`)).code).toBe(0);
    expect((await faultlab(`diff whole.jsonl ${file}`)).code).toBe(0);
  }
});

test('a plan that is nested too deeply is refused', async () => {
  const deep = `"params": { "deep": ${'['.repeat(50_000)}${']'.repeat(50_000)},`;
  write('deep.json', read('saved/plan.json').replace('"params": {', deep));
  await expectRefusal(
    'run deep.json',
    'deep.json: has lists or objects that are nested too deeply',
  );
});

test('a table does not replace an archive that has no extension', async () => {
  write('upload', zipOf([{ name: 'lock.ts' }]));
  await expectRefusal(`${GRADE} --csv upload`, 'upload is an archive');
});

test.each([
  ['regressions/moved.json', '.faultlab/pages/moved.html'],
  ['saved', '.faultlab/pages/saved.html'],
])('the page of %s goes to %s', async (what, page) => {
  const before = userFiles();
  const { out } = await faultlab(`view ${what} --no-open`);

  expect(out).toBe(`${page}\n`);
  expect(read(page)).toMatch(/^<!doctype html>/i);
  expect(userFiles()).toEqual(before);
});
