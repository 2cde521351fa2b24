import { expect, onTestFinished, test } from 'vitest';
import { edited, fixedLeader, hasGo, run } from '../testing/node-solutions.ts';
import { FloodWatch, limitGoOutput } from './flood-watch.ts';

function limitTo(lines: number): void {
  limitGoOutput(lines);
  onTestFinished(() => limitGoOutput(Infinity));
}

test('counts the lines of each second separately', () => {
  limitTo(2);
  const watch = new FloodWatch();
  watch.count(['a', 'b'], 0);
  watch.count(['c', 'd'], 1e9);
  expect(() => watch.count(['e'], 1.9e9)).toThrow(/more than 2 lines .* is: e$/);
});

test.skipIf(!hasGo)('ends a run that prints in a loop', async () => {
  limitTo(5000);
  const start = 'GetState() (int, bool)    {';
  const module = edited(
    fixedLeader,
    'raft1/raft.go',
    start,
    `${start} go func() { for { println("again") } }();`,
  );
  const { verdict, reason } = await run(module, 'raft/initial-election');
  expect([verdict, reason]).toEqual(['crash', expect.stringMatching(/5000 lines .* again/)]);
});
