/** Finds and replays a failure with the built command. CI also runs this on Windows and macOS. */
import { expect, test } from 'vitest';
import { run } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = scratchFolder('faultlab-smoke-');

test('a replay repeats the failure of a run', async () => {
  const first = await run('run lock/chaos --seed 5 --bug LK1 --json', { cwd });
  const { digest } = JSON.parse(first.out) as { digest: string };
  const replayed = await run('replay .faultlab/latest', { cwd });

  expect([first.code, replayed.code]).toEqual([1, 1]);
  expect(replayed.out).toMatch(/VIOLATION/);
  expect(replayed.out).toContain(digest);
});
