/** Tests MapReduce jobs over a user's own files. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, test } from 'vitest';
import { inputFiles } from '../options/input-files.ts';
import { run, type Outcome } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const folder = scratchFolder('faultlab-job-');
beforeAll(() => {
  mkdirSync(join(folder, 'in'));
  for (let i = 0; i < 3; i++) writeFileSync(join(folder, 'in', `${i}.txt`), text(i));
  const lines = Array.from({ length: 400 }, (_, i) => `${String(i).padStart(4, '0')} löwe\n`);
  writeFileSync(join(folder, 'in', 'lines.txt'), lines.join(''));
  writeFileSync(join(folder, 'binary'), 'text\0');
  writeFileSync(join(folder, 'latin'), Buffer.from('a\nl\u00f6we\n', 'latin1'));
  writeFileSync(join(folder, 'combine.ts'), COMBINER);
  writeFileSync(join(folder, 'lame.ts'), 'export const application = { map: () => [] };');
  writeFileSync(join(folder, 'deaf.ts'), 'export const application = { reduce: () => "" };');
  writeFileSync(join(folder, 'app.ts'), APPLICATION);
  writeFileSync(join(folder, 'ascii.ts'), ASCII_WORDS);
});

const text = (i: number): string => `der Löwe und ${'die Maus '.repeat(i * 900)}\n`.repeat(i + 1);

/** An application that counts words by length. */
const APPLICATION = `
  export const application = {
    map: (file: string, content: string) =>
      content.split(/\\s+/).filter(Boolean)
        .map((word) => ({ key: String(word.length), value: word })),
    reduce: (key: string, words: readonly string[]) => String(new Set(words).size),
  };`;

/** An application that splits words as `tr` does. */
const ASCII_WORDS = `
  export const application = {
    map: (file: string, content: string) =>
      (content.match(/[A-Za-z]+/g) ?? []).map((key) => ({ key, value: '1' })),
    reduce: (key: string, values: readonly string[]) => String(values.length),
  };`;

/** A MapReduce application whose combiner throws a string instead of an Error. */
const COMBINER = `
  export const application = {
    map: () => [{ key: 'a', value: '1' }, { key: 'a', value: '1' }],
    combine: (key: string, values: readonly string[]) => { throw 'no ' + values.length; },
    reduce: () => '',
  };`;

/** An application that throws on one line and on one key. */
const THROWER = `
  export const application = {
    map: (file: string, content: string) => content.split('\\n').filter(Boolean).map((line) => {
      const key = String(Number(line.slice(0, 4)));
      if (key === '300') throw new Error('no ' + key);
      return { key, value: line };
    }),
    reduce: (key: string, lines: readonly string[]) => {
      if (key === '150') throw new Error('nor ' + key);
      return String(lines.length);
    },
  };`;

const inProject = (pattern: string): string =>
  fileURLToPath(new URL('../../', import.meta.url)) + pattern;

const faultlab = (line: string): Promise<Outcome> => run(line, { cwd: folder });

function linesOf(out: string): string[] {
  const files = readdirSync(join(folder, out));
  return files
    .flatMap((file) => readFileSync(join(folder, out, file), 'utf8').split('\n'))
    .filter((line) => line !== '')
    .toSorted();
}

describe('a job over files', () => {
  test('produces the correct word count despite faults', async () => {
    const set = '--set reduces=3 --set splitKB=4 --crash random';
    const run = `run mapreduce/word-count --input in/?.txt ${set} --out counted --seed 2`;
    const { code, out } = await faultlab(run);
    const counts = new Map<string, number>();
    for (const word of [0, 1, 2].flatMap((i) => text(i).match(/\p{L}+/gu) ?? [])) {
      counts.set(word, (counts.get(word) ?? 0) + 1);
    }

    expect({ code, out }).toEqual({ code: 0, out: expect.stringContaining('crashes') });
    expect(readdirSync(join(folder, 'counted'))).toEqual(['mr-out-0', 'mr-out-1', 'mr-out-2']);
    expect(linesOf('counted')).toEqual([...counts].map(([word, n]) => `${word} ${n}`).toSorted());
  });

  test("runs the guide's job, and says what it has checked and written", async () => {
    const guide = readFileSync(inProject('docs/experiments.md'), 'utf8');
    const [, source, line] = /```ts\n([^`]*)```\n```\nnpx faultlab (.*)/.exec(guide)!;
    writeFileSync(join(folder, 'lines.ts'), source!);
    const { out } = await faultlab(`${line!.replace('docs/*.md', 'in/lines.txt')} --metrics`);

    expect(out).toMatch(/of a sequential run[^]*10 files written to counts/);
    expect(out).toMatch(/^settings\n[^]*splitKB=256,/m);
    expect(linesOf('counts')).toEqual(['in/lines.txt 400']);
  });

  test('makes a job with few splits last long enough to meet its faults', async () => {
    const { code, out } = await faultlab(
      'sweep mapreduce --input in/1.txt --crash w0@5s --count 6 --metrics',
    );

    expect(code).toBe(0);
    expect(out).toContain('still advanced in 6 seeds');
  });

  test('suspects an application whose output differs from a sequential run', async () => {
    const source = APPLICATION.replace('new Set(words).size', 'calls++');
    writeFileSync(join(folder, 'calls.ts'), `let calls = 0; ${source}`);
    const { out } = await faultlab('run mapreduce --impl calls.ts --loss 0 --time 1s --json');

    expect(out).toContain('Your map or reduce may depend on the order');
  });

  test('suspects the combiner, and not map or reduce, if the application has one', async () => {
    const source = `export const application = {
      map: () => [{ key: 'k', value: 'x' }, { key: 'k', value: 'x' }],
      reduce: (_key, values) => String(values.length),
      combine: (_key, values) => String(values.length),
    };`;
    writeFileSync(join(folder, 'combiner.ts'), source);
    const { out } = await faultlab('run mapreduce --impl combiner.ts --loss 0 --time 1s --json');

    expect(out).toContain('your combine may change the result');
    expect(out).not.toContain('map or reduce');
  });

  test('accepts a custom application', async () => {
    const run = 'run mapreduce/word-count --input in/1.txt --impl app.ts --out lengths';

    expect((await faultlab(run)).code).toBe(0);
    expect(linesOf('lengths')).toEqual(['3 3', '4 2']);
  });

  test("counts the project's own documentation as tr, sort and uniq do", async () => {
    const files = inputFiles(['docs/**/*.md', '*.md'].map(inProject));
    const args = files.flatMap(({ file }) => ['--input', file]);
    const words = ['run', 'mapreduce/word-count', '--impl', 'ascii.ts', '--out', 'docs', ...args];
    const pipe = "tr -cs 'A-Za-z' '\\n' | sort | uniq -c";
    const shell = spawnSync('sh', ['-c', pipe], {
      // Separate the files, so that their words are not joined.
      input: files.map(({ file }) => readFileSync(file, 'latin1')).join('\n'),
      env: { ...process.env, LC_ALL: 'C' },
      encoding: 'latin1',
    });
    const expected = [...shell.stdout.matchAll(/(\d+) (\w+)/g)].map(
      ([, n, word]) => `${word} ${n}`,
    );

    expect((await run(words, { cwd: folder })).code).toBe(0);
    expect(expected.length).toBeGreaterThan(2000);
    expect(linesOf('docs')).toEqual(expected.toSorted());
  });

  test('says on which line an application throws, and leaves no output', async () => {
    writeFileSync(join(folder, 'thrower.ts'), THROWER);
    const set = '--set splitKB=1 --set reduces=3';
    const run = `run mapreduce/word-count --input in/lines.txt --impl thrower.ts ${set} --out none`;
    const { code, out, err } = await faultlab(run);

    expect({ code, out }).toEqual({ code: 64, out: '' });
    // The 300 lines before line 301 have 11 bytes each, so that line starts at byte 3300.
    expect(err).toContain('in/lines.txt, line 301, byte 3300: map throws: no 300');
    expect(err).toContain('--set skipBadRecords=true');
    expect(err).toMatch(/at .*thrower\.ts:5/);
    expect(readdirSync(folder)).not.toContain('none');
  });

  test('leaves out lines and keys on which an application throws, if asked', async () => {
    writeFileSync(join(folder, 'skipped.ts'), THROWER);
    const set = '--set splitKB=1 --set reduces=3 --set skipBadRecords=true';
    const run = `run mapreduce/word-count --input in/lines.txt --impl skipped.ts ${set} --out some`;
    const { code, out } = await faultlab(run);

    expect(code).toBe(0);
    expect(out).toContain('2 records skipped');
    const left = Array.from({ length: 400 }, (_, i) => i).filter((i) => i !== 300 && i !== 150);
    expect(linesOf('some')).toEqual(left.map((i) => `${i} 1`).toSorted());
  });

  test.each([
    ['--input no.txt', 'no.txt: cannot be read'],
    ['--input no/*.txt', '--input: no file matches "no/*.txt"'],
    ['--input in/1.txt --out in', '--out: in is not empty'],
    ['--input /dev/null', '/dev/null: is not a regular file'],
    ['--input binary', 'binary: cannot be read: not a text file: it has a zero byte at offset 4'],
    ['--input latin', 'latin: cannot be read: the line at byte 2 is not valid UTF-8'],
    ['--input in/1.txt --impl combine.ts', 'map of in/1.txt, bytes 0 to 16230: no 2'],
    ['--input in/1.txt --impl lame.ts', '"reduce" must be a function'],
    ['--input in/1.txt --impl deaf.ts', '"map" must be a function'],
  ])('%s is rejected', async (options, message) => {
    const { code, out, err } = await faultlab(`run mapreduce/word-count ${options}`);

    expect({ code, out }).toEqual({ code: 64, out: '' });
    expect(err).toContain(message);
    expect(readdirSync(folder).filter((name) => name.includes('unfinished'))).toEqual([]);
  });
});
