import { expect, test } from 'vitest';
import { withBug } from '../../../harness/define/implementation.ts';
import { Registry } from '../../../harness/define/registry.ts';
import { makePlan } from '../../../harness/run/make-plan.ts';
import { nodeHost } from '../../../harness/run/node-host.ts';
import { runPlan, type Run } from '../../../harness/run/run-plan.ts';
import { shrink } from '../../../harness/shrink/shrink.ts';
import { overSeeds } from '../../../testing/over-seeds.ts';
import { packs } from '../../catalogue.ts';

const registry = new Registry(packs);
const chaos = registry.scenario('raft/chaos-5');

/** Runs a plan in which the leader crashes, on a network with random latencies. */
function runWithCrash(polls: boolean): Promise<Run> {
  const node = { select: 'leader' };
  const faults = [{ id: 'c', kind: 'crash', node, atMs: 1200.5, untilMs: 2000.5 }] as const;
  const params = { polls, clients: 1, chaosMs: 2000, operations: 20 };
  const plan = makePlan(chaos, '1', { faults, params, profile: 'lan' });
  return runPlan(chaos, { ...plan, ties: 'fifo' }, { host: nodeHost() });
}

test('without polling, a client gets the same results at the same times', async () => {
  const [polling, waiting] = [await runWithCrash(true), await runWithCrash(false)];
  const operationsOf = ({ history }: Run): unknown[] =>
    history
      .filter(({ client }) => client === 'c0')
      .map(({ output, invokedUs }) => [output, invokedUs]);

  expect(operationsOf(polling)).toHaveLength(20);
  expect(operationsOf(waiting)).toEqual(operationsOf(polling));
  expect(waiting.result.messages).toBe(polling.result.messages);
  expect(waiting.result.events).toBeLessThan(0.7 * polling.result.events);
});

test.each(['raft/chaos-5', 'raft/hunt-5', 'raft/everything-5'])(
  'the reference implementation passes %s without polling',
  async (name) => {
    const options = { seeds: 4, params: { polls: false } };
    expect(await overSeeds(registry.scenario(name), options)).toMatchObject({ verdict: 'pass' });
  },
);

test('shrinking turns off the polling and most extra commands', async () => {
  const options = { host: nodeHost(), implementation: withBug(registry.bug('R18')) };
  const shrunk = await shrink(chaos, makePlan(chaos, '1'), options);

  expect(shrunk?.plan.params).toMatchObject({ polls: false, pumpMs: 1000 });
  expect(shrunk?.after.events).toBeLessThan(300);
});
