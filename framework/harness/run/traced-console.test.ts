import { expect, test, vi } from 'vitest';
import { Trace, World } from '../../../sim/index.ts';
import { nodeHost } from './node-host.ts';
import { withConsoleIn } from './traced-console.ts';

test('a printed line belongs to its node, which is looked up once per event', async () => {
  const trace = new Trace();
  const world = new World(1, { host: nodeHost(), trace });
  for (const id of ['a', 'b']) {
    world.addNode(id, () => {
      for (const n of [1, 2]) console.log(n);
    });
  }
  const lookups = vi.spyOn(trace, 'of');

  await withConsoleIn(trace, () => world.run({ untilMs: 1 }));

  const lines = trace.records.filter(({ kind }) => kind === 'log');
  expect(lines.map(({ node, text }) => `${node} ${text}`)).toEqual(['a 1', 'a 2', 'b 1', 'b 2']);
  expect(lookups).toHaveBeenCalledTimes(2);
});
