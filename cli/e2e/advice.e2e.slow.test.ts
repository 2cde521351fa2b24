/** Follows the advice in the errors of every command, which must then accept it. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { run } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = scratchFolder('faultlab-advice-');
beforeAll(async () => {
  const line = { client: 1, call: 0, return: 1, op: 'put', key: 'k', value: 'a' };
  writeFileSync(join(cwd, 'h.jsonl'), JSON.stringify(line));
  await run('run kv/reliable-put', { cwd });
});

const USAGE = 64;

/** A quick use of each command, or one that fails at once. None starts a server. */
const COMMANDS: Readonly<Record<string, string>> = {
  run: 'kv --time 100ms',
  sweep: 'kv --time 100ms --count 8 --jobs 1',
  replay: 'kv/reliable-put',
  shrink: 'kv/reliable-put',
  view: 'kv/reliable-put --out page.html',
  check: 'h.jsonl',
  diff: 'kv/reliable-put --seed 1 --seed 2',
  init: 'kv starter',
  test: '.',
  grade: 'absent.ts',
  bugs: 'list kv',
  demo: '',
  report: 'absent',
  doctor: '',
  play: 'kv --out play.html',
  suite: '--lab 2 --count 1',
  list: 'kv',
  figure: 'absent',
  explore: 'kv/reliable-put',
  verify: 'kv/reliable-put --count 1',
};

/** Options that a user may try with any command: those of other commands, and near misses. */
const GUESSES = [
  ...['--sedd 3', '--seeds 5', '--seeds 1..2', '--cont 2', '--jsn 1', '--bial 1', '--shard auto'],
  ...['--delay 20ms', '--delay 20', '--los 5%', '--crashes 2', '--server 3', '--client 2'],
  ...['--keys 2', '--kyes 2', '--thinkMs 5', '--chaosMs 500', '--operations 5', '--nodes 3'],
  ...['--clock ntp', '--duration 100ms', '--timeouts 5', '--formt json', '--models register'],
];

/** Matches an option with a value, unlike `--seed`, `--pack FILE` or `--time or`. */
const COMPLETE =
  /(?<![\w-])--[a-z-]+ (?:(?![a-z]+\b[^=?]|[a-z]+$|--|<|\S*\b[A-Z]+\b)[^\s"]*[\w%])/g;

/** Returns the errors that follow from the advice on some bad options, and counts the advice. */
async function follow(command: string, bad: string): Promise<{ count: number; errors: string[] }> {
  const { code, err } = await run(`${command} ${bad}`, { cwd });
  const options =
    code === USAGE ? (err.replaceAll(/"faultlab [^"]*"/g, '').match(COMPLETE) ?? []) : [];
  // An error also quotes the options that it rejects.
  const recommended = options.filter((option) => !`${command} ${bad}`.includes(option));
  const errors: string[] = [];
  for (const option of recommended) {
    const next = await run(`${command} ${option}`, { cwd });
    if (next.code === USAGE) errors.push(`${command} ${bad}: ${err} -> ${next.err}`);
  }
  return { count: recommended.length, errors };
}

test('every command is covered', async () => {
  const { out } = await run('--help-all', { cwd });
  const names = out.match(/(?<=^ {2})[a-z]+(?= \[options\])/gm)!;

  expect(names.length).toBeGreaterThan(10);
  expect(Object.keys(COMMANDS)).toEqual(expect.arrayContaining(names));
});

test('each command accepts the complete options that its errors recommend', async () => {
  const results = [];
  for (const [name, args] of Object.entries(COMMANDS))
    for (const guess of GUESSES) results.push(await follow(`${name} ${args}`.trim(), guess));

  expect(results.flatMap(({ errors }) => errors)).toEqual([]);
  expect(results.filter(({ count }) => count > 0).length).toBeGreaterThan(15);
});

test('the advice for a disk error on a shared disk works', async () => {
  const command = 'run mapreduce --set files=2 --disk-error w0=20%';
  const { err } = await run(command, { cwd });

  expect((await run(`${command} ${/--set \S+/.exec(err)![0]}`, { cwd })).code).toBe(0);
});
