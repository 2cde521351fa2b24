import { expect, test } from 'vitest';
import { defineScenario } from '../../definitions/define/scenario.ts';
import { makePlan } from '../../harness/run/make-plan.ts';
import { nodeHost } from '../../harness/run/node-host.ts';
import { runPlan } from '../../harness/run/run-plan.ts';
import { Trace, type Env } from '../../../sim/index.ts';
import { falseLines } from '../testing/false-lines.ts';
import { failureTimeline } from './timeline.ts';

/** Runs a client's round every 100 ms until a deadline, and returns the stem and the loop. */
async function stallOf(
  round: (env: Env, n: number) => unknown,
  profile: string = 'lan',
  clients: readonly string[] = ['c'],
): Promise<{ stem: string[]; loop: string[] }> {
  const scenario = defineScenario({
    name: 'stall',
    description: 'a client never finishes',
    world: { profile },
    setup(t) {
      for (const id of ['a', 'b'])
        t.addNode(id, (env) => env.serve({ get: () => 'busy', put: () => 'ok' }));
      for (const id of clients)
        t.addNode(id, async (env) => {
          for (let n = 0; ; n++) {
            round(env, n);
            await env.sleep(100);
          }
        });
    },
    async run(t) {
      await t.sleep(9990);
      t.expectInTime('the client finishes', false, () => 'it has not finished');
    },
  });
  const trace = new Trace();
  const { result } = await runPlan(scenario, makePlan(scenario, '1'), { host: nodeHost(), trace });
  expect(falseLines({ result, trace: trace.toColumns() })).toEqual([]);
  const { lines } = failureTimeline({ result, trace: trace.toColumns() });
  const texts = lines.map(({ nodes, text }) => `${nodes.join()} ${text}`);
  const heading = texts.findIndex((text) => text.includes('these steps repeat'));
  return heading === -1
    ? { stem: texts, loop: [] }
    : { stem: texts.slice(0, heading), loop: texts.slice(heading + 1) };
}

test('shows the step into a loop, and then the loop once, whatever was lost', async () => {
  const { stem, loop } = await stallOf(
    (env, n) => env.call('a', n === 0 ? 'put' : 'get', { key: 'k' }),
    'lab-unreliable',
  );
  const [, answered, lost] =
    /^a receives get \{key:k\} from c: replies busy \((\d+) times; (\d+) more without a reply/.exec(
      loop.join(),
    )!;

  expect([stem, loop.length]).toEqual([[expect.stringContaining('put {key:k}')], 1]);
  expect(Number(answered) + Number(lost)).toBe(99);
});

test('summarizes a loop whose numbers rise', async () => {
  const { loop } = await stallOf((env, n) => env.call('a', 'get', { term: n }));
  expect(loop).toEqual([
    'a receives get {term:0} from c: replies busy ' +
      '(one of 100 similar steps; term goes from 0 to 99)',
  ]);
});

test('a repeated request keeps its small fields, wherever they are', async () => {
  const request = { snapshot: 'x'.repeat(200), lastIncludedIndex: 9, lastIncludedTerm: 3, term: 3 };
  const { loop } = await stallOf((env) => env.call('a', 'get', request));
  expect(loop).toEqual([
    'a receives get {lastIncludedIndex:9 lastIncludedTerm:3 term:3 …} from c: ' +
      'replies busy (100 times)',
  ]);
});

test("a stray request does not stand for another sender's loop", async () => {
  const ask = (env: Env, n: number): unknown =>
    (n === 0) === (env.id === 'c') && env.call('a', 'get', { term: n });
  const { loop } = await stallOf(ask, 'lan', ['c', 'd']);
  expect(loop).toEqual([
    expect.stringMatching(/^a receives get \{term:1\} from d: .*of 100 similar steps from c d;/),
  ]);
});

test('sees no trend in a number that only names its sender', async () => {
  const clients = ['c', 'd', 'e'];
  const takeTurns = (env: Env, n: number): unknown =>
    n < 99 && env.id === clients[n % 3] && env.call('a', 'get', { id: n % 3, term: n });
  const { loop } = await stallOf(takeTurns, 'lan', clients);
  expect(loop).toEqual([
    expect.stringMatching(/\(one of 99 similar steps from c d e; term goes from 0 to 98\)$/),
  ]);
});

test('starts the loop where a number has stopped rising', async () => {
  const { loop } = await stallOf((env, n) => env.call('a', 'get', { index: Math.min(n, 40) }));
  expect(loop).toEqual(['a receives get {index:40} from c: replies busy (60 times)']);
});

test('leaves a repetition that has ended in the stem', async () => {
  const { stem, loop } = await stallOf((env, n) => env.call(n < 50 ? 'a' : 'b', 'get', {}));

  expect(stem[0]).toMatch(/^a receives get .* times until 4\./);
  expect(loop).toEqual(['b receives get {} from c: replies busy (50 times)']);
});

test('does not call a burst at the start and a request at the end a loop', async () => {
  const { loop } = await stallOf((env, n) => (n < 8 || n === 99) && env.call('a', 'get', {}));
  expect(loop).toEqual([]);
});
