/** Runs every command once. The other files of this folder test them in depth. */
import { expect, test } from 'vitest';
import { EXAMPLES, run } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = scratchFolder('faultlab-commands-');

/** Later commands read the files of earlier ones. */
const COMMANDS: readonly (readonly [line: string, exitCode: number, output: RegExp])[] = [
  // This command is slow, so only demo.e2e.slow.test.ts runs it.
  ['demo --help', 0, /Usage: faultlab demo/],
  // The results of all rows start in the same column.
  ['doctor', 0, /worker:\n(.{48}the same\n)+.*digest/],
  ['run kv/chaos', 0, /^pass/],
  ['check .faultlab/kv/chaos/1/history.jsonl', 0, /^pass +\d+ operations/],
  ['sweep lock/chaos --bug LK1 --count 5 --jobs 1', 1, /VIOLATION/],
  ['report show', 1, /lock\/chaos/],
  ['shrink lock/chaos --seed 5 --bug LK1', 1, /^ +Shrunk lock\/chaos/m],
  ['replay .faultlab/latest', 1, /VIOLATION/],
  ['view --no-open', 0, /page\.html/],
  ['diff .faultlab/latest', 0, /digest/],
  ['explore raft/quiet --messages 1 --jobs 1', 0, /pass/],
  ['verify kv/reliable-put', 0, /pass  in a main thread/],
  ['suite --lab 3A --jobs 1', 0, /TestInitialElection3A/],
  // The tests of tools/go/ run this command on a solution, which needs Go.
  ['test no-such-folder', 64, /no-such-folder/],
  ['play --no-open --out playground.html', 0, /playground\.html/],
  ['init kv my-kv', 0, /^Created in my-kv/],
  ['list', 0, /ZooKeeper/],
  ['bugs', 0, /LK1/],
  ['figure pbft/messages --jobs 1', 0, /1 of 1 curves match/],
  [`grade ${EXAMPLES}raft-async.ts --lab 3A --count 1 --jobs 1`, 0, /TestInitialElection3A/],
  ['completion bash', 0, /complete /],
  ['help run', 0, /Usage: faultlab run/],
];

test.each(COMMANDS)('%s', async (line, exitCode, output) => {
  const { code, out, err } = await run(line, { cwd });

  expect(out + err).toMatch(output);
  expect(code).toBe(exitCode);
});

test('the table above has every command', async () => {
  const { out } = await run('--help-all', { cwd });
  const listed = new Set(Array.from(out.matchAll(/^ {2}([a-z]+) /gm), ([, name]) => name));

  expect(new Set(COMMANDS.map(([line]) => line.split(' ')[0]))).toEqual(listed);
});
