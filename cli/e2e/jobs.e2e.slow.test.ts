/** Tests that the number of workers does not affect the results of a sweep. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { run } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = scratchFolder('faultlab-jobs-');

const untimed = (text: string): string =>
  text.replaceAll(/"wallMs":\d+/g, '"wallMs":0').replaceAll(/(runs?|failed) in [\d.]+ m?s/g, '');

async function sweptBy(jobs: number, words: string): Promise<unknown> {
  const { code, out, err } = await run(`sweep ${words} --jobs ${jobs}`, { cwd });
  const [scenario = ''] = words.split(' ');
  const lines = readFileSync(path.join(cwd, '.faultlab', scenario, 'sweep.jsonl'), 'utf8');
  return { code, err, out: untimed(out), lines: untimed(lines) };
}

test.each(['kv/chaos --count 20', 'lock/chaos --count 12 --bug LK1 --json'])(
  'sweep %s: the same results in the same order with one and three workers',
  async (words) => {
    const alone = await sweptBy(1, words);
    expect(await sweptBy(3, words)).toEqual(alone);
  },
);

test('an invalid number of workers is rejected', async () => {
  for (const jobs of ['0', '-1', '1.5', 'many', '1000']) {
    const { code, err } = await run(['sweep', 'kv/chaos', '--jobs', jobs], { cwd });
    expect([code, err]).toEqual([
      64,
      `faultlab: --jobs: expected an integer from 1 to 256, not "${jobs}"\n`,
    ]);
  }
});
