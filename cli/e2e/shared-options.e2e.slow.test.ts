/** Tests that `test`, `grade`, `suite` and `sweep` treat their shared options alike. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import { courseTests, hasGo, withFiles } from '../../tools/go/testing/node-solutions.ts';
import { run, type Outcome } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = scratchFolder('faultlab-options-');

const read = (name: string): string => readFileSync(path.join(cwd, name), 'utf8');

/** A string literal in both languages, with markup, a terminal escape and a workflow command. */
const MESSAGE = JSON.stringify('<img> & \u001b[2J\n::warning::injected');

function typeScript(name: string, body: string): string {
  writeFileSync(path.join(cwd, name), `export function makeRaft() { ${body} }`);
  return name;
}

function go(body: string): string {
  const tests = ['TestA2A', 'TestB2A'].map((name) => `func ${name}(t *testing.T) { ${body} }`);
  const source = ['package raft', 'import "testing"', ...tests].join('\n');
  return withFiles(courseTests, { 'raft/test_test.go': source });
}

const solutions = {
  failing: typeScript('failing.ts', `throw new Error(${MESSAGE})`),
  broken: typeScript('broken.ts', '('),
};
const COMMANDS = [
  { line: 'sweep raft/quiet raft/chaos-3 --impl', ...solutions },
  { line: 'suite --lab 2A --impl', ...solutions },
  { line: 'grade --lab 2A', ...solutions },
  ...(hasGo && process.platform !== 'win32'
    ? [{ line: 'test --lab 2A', failing: go(`t.Fatal(${MESSAGE})`), broken: go('undefined()') }]
    : []),
];

describe.each(COMMANDS)('$line', ({ line, failing, broken }) => {
  const env = { GITHUB_STEP_SUMMARY: path.join(cwd, 'summary.md') };
  const faultlab = (options: string, code: string = failing): Promise<Outcome> =>
    run([...line.split(' '), code, '--bail', '--jobs', '1', ...options.split(' ')], { cwd, env });

  test('stops at the first failure, whose text stays text in every reporter', async () => {
    rmSync(env.GITHUB_STEP_SUMMARY, { force: true });
    const files = '--reporter junit=j.xml --reporter html=p.html';
    const { code, out } = await faultlab(`--seed 1 --reporter github ${files}`);

    expect(code).toBe(1);
    expect(read('j.xml').match(/<testcase/g)).toHaveLength(1);
    expect(read('j.xml')).toMatch(/<(error|failure) message="[^"]*&lt;img&gt; &amp;/);
    expect(read('p.html')).toContain('&lt;img&gt;');
    expect(read('j.xml') + read('p.html')).not.toContain('<img>');
    expect(read('summary.md')).toMatch(/^```\n.*<img>/m);
    expect(out + read('j.xml')).not.toContain('\u001b');
    const commands = out.replaceAll(/^::stop-commands::(\w+)\n[^]*?^::\1::\n/gm, '');
    expect(commands).toMatch(/^::error title=.*\n$/);
  });

  test('prints dots', async () => {
    const { out } = await faultlab('--seed 1 --reporter dot');
    expect(out).toMatch(/^[CV]$[^]*<img>/m);
    expect(out).not.toContain('\u001b');
  });

  test('draws a new seed, and prints JSON', async () => {
    const { out, err } = await faultlab('--seed random --reporter json');
    const [, seed] = /^Using --seed (\d+)$/m.exec(err)!;
    expect(JSON.parse(out.split('\n')[0]!)).toMatchObject({ format: 1 });
    expect(out).toContain(`"seed":"${seed}"`);
  });

  test('replaces an earlier report if the code does not compile', async () => {
    writeFileSync(path.join(cwd, 'j.xml'), '<testsuites/>');
    expect((await faultlab('--reporter junit=j.xml', broken)).code).toBe(64);
    expect(read('j.xml')).toContain('<error ');
  });

  test.each([
    ['--reporter tap', 'unknown reporter "tap"'],
    ['--reporter junit', '--reporter junit needs a file'],
    ['--reporter dot --json', 'only one reporter can print'],
    ['--reporter junit=a --reporter html=./a', 'junit and --reporter html both name ./a'],
    ['--reporter junit=.', 'is a folder'],
    ['--seed 1 --count 2', '--count'],
    ['--seeds 3..1', '--seeds: the range ends'],
    ['--bail 0', '--bail: expected'],
    ['--jobs 0', '--jobs: expected'],
    ['--lab 9', '--lab'],
  ])('rejects %s', async (options, message) => {
    const expected = { code: 64, out: '', err: expect.stringContaining(message) };
    expect(await faultlab(options)).toEqual(expected);
  });
});

test('suite runs every selected lab, in the order of the course', async () => {
  const { out } = await run('suite --lab 3D,3B --lab 3A --impl failing.ts --json', { cwd });
  expect([...new Set(out.match(/(?<="part":")\w+/g))]).toEqual(['3A', '3B', '3D']);
});

test.each([
  ['--impl', 'broken.ts', 'failing.ts'],
  ['--bug', 'R4', 'R2'],
  ['--faults', 'first.json', 'none'],
])('a second %s is refused', async (option, first, second) => {
  const { code, err } = await run(`run raft/quiet ${option} ${first} ${option} ${second}`, { cwd });
  expect([code, err]).toEqual([64, expect.stringContaining(`${option} ${first} cannot`)]);
});

test('the same file may be named twice, and the last seed wins', async () => {
  const words = '--impl failing.ts --impl failing.ts --seed 1 --seed 2 --json';
  const { code, out } = await run(`run raft/quiet ${words}`, { cwd });
  expect([code, out]).toEqual([1, expect.stringMatching(/"seed": ?"2"/)]);
});
