/** Tests the `figure` command. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { run, type Outcome } from '../testing/built-command.ts';

let cwd = '';
beforeAll(() => (cwd = mkdtempSync(join(tmpdir(), 'faultlab-figure-'))));
afterAll(() => rmSync(cwd, { recursive: true }));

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
  ['figure chain-replication/4 --svg no/such.svg', 'no/such.svg: cannot be written'],
])('%s is rejected', async (line, message) => {
  const { code, err } = await faultlab(line);

  expect(code).toBe(64);
  expect(err).toContain(message);
});
