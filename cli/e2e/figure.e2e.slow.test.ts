/** Tests the `figure` command. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { run, type Outcome } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = scratchFolder('faultlab-figure-');

const faultlab = (line: string): Promise<Outcome> => run(line, { cwd });

test('without a name, it lists the figures', async () => {
  const { code, out } = await faultlab('figure');

  expect(code).toBe(0);
  expect(out).toMatch(/^chain-replication\/4 +Throughput/m);
});

test.each([
  [
    'figure raft/5',
    'unknown figure "raft/5"; choose one of lab1-mapreduce/3, lab3-raft/16, chain-replication/4, ',
  ],
  ['figure chain-replication/4 --runs 0', '--runs: '],
])('%s is rejected', async (line, message) => {
  const { code, err } = await faultlab(line);

  expect(code).toBe(64);
  expect(err).toContain(message);
});

test('a figure without a number of runs is rejected', async () => {
  writeFileSync(
    join(cwd, 'pack.mjs'),
    `import { definePack, defineScenario } from 'faultlab/scenarios';
    export default definePack({
      name: 'own',
      title: 'Own',
      scenarios: [defineScenario({ name: 'own/one', description: 'empty', setup() {} })],
      figures: [{
        name: '1', title: 'One', source: 'none', scenario: 'own/one', measure: 'n',
        axes: { x: 'x', y: 'y' },
        curves: [{ name: 'a', set: {}, points: [[50, 1]], tolerance: 0 }],
      }],
    });`,
  );
  const { code, err } = await faultlab('figure own/1 --pack pack.mjs');

  expect(err).toContain('figure "1": "runs" must be at least 1, but is undefined');
  expect(code).toBe(64);
});
