import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { run } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = scratchFolder('faultlab-counters-');

writeFileSync(
  join(cwd, 'counting.ts'),
  `import { makeRaft as reference } from 'faultlab/raft';
  export function makeRaft(env, ...rest) {
    env.count('starts', 2);
    env.probe('my path ran');
    return reference(env, ...rest);
  }`,
);
const SWEEP = 'sweep raft --servers 3 --time 1s --rate 10 --count 2 --jobs 1';

test("--metrics reports a user's counters and probes, also of a saved sweep", async () => {
  const { out } = await run(`${SWEEP} --impl counting.ts --metrics`, { cwd });
  const saved = await run('report show --json', { cwd });

  expect(out).toContain('"starts": 12 in 2 of 2 seeds');
  expect(out).toContain('"my path ran": 6 in 2 of 2 seeds');
  expect(saved.out).toContain('"starts":{"total":12,"seeds":2}');
});

test('they can be columns, in which other code has 0', async () => {
  const line = `${SWEEP} --vary impl=counting.ts,reference --measure starts,myPathRan`;
  const { out } = await run(`${line} --csv runs.csv`, { cwd });

  expect(out).toMatch(/counting\.ts +pass +6 +3\n +reference +pass +0 +0\n/);
  const [heading, ...rows] = readFileSync(join(cwd, 'runs.csv'), 'utf8').trim().split(/\r?\n/);
  const column = heading!.split(',').indexOf('starts');
  expect(rows.map((row) => row.split(',')[column])).toEqual(['6', '6', '0', '0']);
});
