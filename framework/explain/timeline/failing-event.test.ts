import { expect, test } from 'vitest';
import type { RunResult } from '../../definitions/judge/result.ts';
import { nodeHost } from '../../harness/run/node-host.ts';
import { Trace, World } from '../../../sim/index.ts';
import { sentenceOf } from './lines.ts';
import { failureTimeline } from './timeline.ts';

/** Returns the last line of a run that fails in the last event of its server. */
async function failingLine(check: string, node: string): Promise<string> {
  const trace = new Trace();
  const world = new World(1, { host: nodeHost(), trace, plan: { profile: 'lan' } });
  world.addNode('s', (env) =>
    env.serve({ put: () => env.sleep(1).then(() => new Promise(() => {})) }),
  );
  world.addNode('c', (env) => void env.call('s', 'put', 1));
  await world.run({ untilMs: 10 });
  const { event, timeUs } = trace.records.findLast((one) => one.node === 's')!;
  const result = { verdict: 'crash', check, event, place: { node, timeUs } } as RunResult;
  const last = failureTimeline({ result, trace: trace.toColumns() }).lines.at(-1)!;
  return `${last.nodes.join()} ${sentenceOf(last)}`;
}

test.each([
  ['uncaught error', 's', 's wakes from a sleep: throws the error'],
  ['leak', 's', 's wakes from a sleep (the run ends in this event)'],
  ['leak', 'c', 's wakes from a sleep (the run ends in this event)'],
])('the failing event of "%s" on %s says only what its own node did', async (check, node, line) => {
  expect(await failingLine(check, node)).toBe(line);
});
