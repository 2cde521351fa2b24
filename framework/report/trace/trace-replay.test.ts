import { expect, test } from 'vitest';
import { Trace, World, type FaultAction } from '../../../sim/index.ts';
import { History, NO_ANSWER } from '../../definitions/define/history.ts';
import { nodeHost } from '../../harness/run/node-host.ts';
import { ReplayedState } from '../cluster/replayed-state.ts';
import { statesAfter } from './state-at.ts';

/** Runs one call that takes 10 ms in each direction, and one crash of its server after that. */
async function traceWith(...faults: FaultAction[]): Promise<Trace> {
  const trace = new Trace();
  const slow: FaultAction = { id: 'slow', kind: 'delay', atMs: 0, extraMs: [10, 10] };
  const crash: FaultAction = { id: 'crash', kind: 'crash', atMs: 50, node: 's' };
  const plan = { profile: 'lan', faults: [slow, crash, ...faults] } as const;
  const world = new World(1, { host: nodeHost(), plan, trace });
  world.addNode('s', (env) => {
    env.show({ role: 'leader' });
    env.serve({ vote: () => 'yes' });
  });
  world.addNode('c', async (env) => void (await env.call('s', 'vote', 7, { timeoutMs: 40 })));
  await world.run();
  return trace;
}

function viewedAtEnd(trace: Trace): ReplayedState {
  const state = new ReplayedState({ trace, history: [], revealed: [], params: {} }, ['s'], ['c']);
  for (const event of new Set(trace.records.map((record) => record.event)))
    state.advance(trace.of(event));
  return state;
}

const partitionAt = (atMs: number): FaultAction => ({
  ...{ id: 'partition', kind: 'partition', atMs },
  groups: [['c'], ['s']],
});

test('a view sees a reply with its request', async () => {
  expect(viewedAtEnd(await traceWith()).messages).toMatchObject([
    { type: 'vote', content: 7 },
    { type: 'vote.reply', content: 'yes', request: 7 },
  ]);
});

test.each([
  [5, []],
  [15, ['vote']],
])('a message that a partition drops in flight at %i ms is not delivered', async (atMs, types) => {
  const trace = await traceWith(partitionAt(atMs));
  const lost = trace.records.find(({ kind }) => kind === 'lost')!;

  expect(viewedAtEnd(trace).messages.map(({ type }) => type)).toEqual(types);
  expect(statesAfter(trace, [lost.event])[0]![0]!.calls).toHaveLength(1);
});

test('a view keeps the fields of a node that is down, and a report does not', async () => {
  const trace = await traceWith();

  expect(viewedAtEnd(trace).node('s')).toMatchObject({
    status: 'down',
    fields: { role: 'leader' },
  });
  expect(statesAfter(trace, [Infinity])[0]![1]!.fields).toEqual({});
});

test('only the operations that have neither returned nor been given up are running', async () => {
  const trace = new Trace();
  const world = new World(1, { host: nodeHost(), trace });
  const history = new History(world.kernel);
  world.addNode('c', async (env) => {
    const call = (name: string, ms: number, output: unknown = {}): Promise<unknown> =>
      history.record('c', name, () => env.sleep(ms).then(() => output));
    await call('given up', 5, NO_ANSWER);
    await Promise.all([call('slow', 100), call('fast', 10)]);
  });
  await world.run();
  const events = trace.records
    .filter(({ kind }) => kind === 'completion')
    .map(({ event }) => event);
  const states = statesAfter(trace, events, history.lines);

  expect(states.map(([c]) => c!.operations.map(({ payload }) => payload))).toEqual([['slow'], []]);
});
