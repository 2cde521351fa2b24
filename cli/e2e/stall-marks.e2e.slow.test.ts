/** Tests which lines and calls the report of a stall names. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { withChanges, type Change } from '../../scenarios/source-changes.ts';
import { EXAMPLES, run } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = scratchFolder('faultlab-marks-');

/** Runs a scenario on an example with some changes, and returns the report of its failure. */
async function reportOf(words: string, example: string, ...changes: Change[]): Promise<string> {
  const file = `${words.replaceAll(/\W+/g, '-')}.ts`;
  const text = withChanges(readFileSync(path.join(EXAMPLES, example), 'utf8'), changes);
  writeFileSync(path.join(cwd, file), text);
  const { code, out } = await run(`run ${words} --impl ${file}`, { cwd });
  expect(code).toBe(1);
  return out;
}

test('repeated rejections show the code of both servers', async () => {
  const stale = '// Ignore a stale rejection,';
  const change: Change = [stale, `if (entries.length === 0) return false;\n${stale}`];
  const out = await reportOf('raft/catch-up --seed 1', 'raft-async.ts', change);

  expect(out).toMatch(/last test after the\s+rejection[^]*> +\d+ \| +if \(entries\.length === 0\)/);
  expect(out).toMatch(/in appendEntries, .* produced the rejection[^]*> .*success: false/);
});

test('a repeated snapshot shows why it is sent, and its first turn is suggested', async () => {
  const out = await reportOf(
    'raft --seed 1',
    'raft-async.ts',
    [
      'this.nextIndex[to]! <= this.log.snapshotIndex;',
      'this.log.snapshotIndex > 0 && this.nextIndex[to]! - 1 <= this.log.snapshotIndex;',
    ],
    ['lastIncludedIndex);\n    return true;', 'lastIncludedIndex);\n    return false;'],
  );
  const [, first] = /these steps.* repeat:\n +(\d+) /.exec(out)!;

  expect(out).toMatch(/built the snapshot\s+request[^]*lacksSnapshot = true/);
  expect(out).toMatch(new RegExp(`--event ${first}\\b`));
});

test('a request that has only just arrived is not listed as stuck', async () => {
  const change: Change = ['if (value === this.ticket) return;', ''];
  const out = await reportOf('lock/one-client-unreliable --seed 6', 'kv-async.ts', change);

  expect(out).toMatch(/Polling: c0 in acquire \S+:\d+/);
  expect(out).not.toContain('On server');
});
