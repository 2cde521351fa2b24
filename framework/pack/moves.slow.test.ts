import { describe, expect, test } from 'vitest';
import { packs } from '../../scenarios/catalogue.ts';
import { Trace } from '../../sim/index.ts';
import { Registry } from './registry.ts';
import { makePlan } from '../harness/run/make-plan.ts';
import { nodeHost } from '../harness/run/node-host.ts';
import { gradeAttempt, type Challenge } from './challenge.ts';
import { executeSpec, type SpecOutcome } from '../loader/live/execute-spec.ts';
import { applyMoves, type Move } from './moves.ts';
import { parseRunSpec } from '../loader/live/parse-run-spec.ts';

const registry = new Registry(packs);
const platform = { host: nodeHost(), clockMs: () => 0 };

function run(scenario: string, ...moves: Move[]): Promise<SpecOutcome> {
  const spec = { scenario, seed: '1', edits: { withoutFaults: true }, moves };
  return executeSpec(registry, spec, 'picture', platform);
}

test('removing one fault does not change where a later move ends', () => {
  const sides = [['s0'], ['s1']] as const;
  const { plan } = applyMoves(makePlan(registry.scenario('raft/quiet'), '1'), [
    { do: 'pause', node: 's2', atMs: 500 },
    { do: 'partition', sides, atMs: 2000 },
    { do: 'heal', atMs: 3000 },
    { do: 'remove', fault: 'move-1', atMs: 500 },
    { do: 'partition', sides, atMs: 1000 },
  ]);

  expect(plan.faults.map(({ atMs, untilMs }) => `${atMs}-${untilMs}`)).toEqual([
    '1000-2000',
    '2000-3000',
  ]);
});

test.each([
  [1000, undefined],
  [1_000_000, 'The partition at 1000.000 s had no effect: the run has already ended.'],
])('a partition at %i ms between two idle followers has the problem %s', async (atMs, problem) => {
  const sides = [['s1'], ['s2']] as const;
  const { report, lastMoveProblem } = await run('raft/quiet', { do: 'partition', sides, atMs });
  expect(report.idleFaults).toEqual(['move-1']);
  expect(lastMoveProblem).toBe(problem);
});

test('a fault lasts until the move that ends it, in any order of moves', async () => {
  const { drawn, remarks } = await run(
    'raft/quiet',
    { do: 'restart', node: 's0', atMs: 300 },
    { do: 'crash', node: 's0', atMs: 100 },
    { do: 'partition', sides: [['s0'], ['s1']], atMs: 400 },
    { do: 'partition', sides: [['s0'], ['s2']], atMs: 500 },
    { do: 'heal', atMs: 600 },
  );
  expect(drawn.faults.map(({ kind, atMs, untilMs }) => [kind, atMs, untilMs])).toEqual([
    ['crash', 100, 300],
    ['partition', 400, 500],
    ['partition', 500, 600],
  ]);
  expect(remarks.filter((text) => !text.startsWith('The partition'))).toEqual([]);
});

test.each<[Move, string]>([
  [{ do: 'restart', node: 's0', atMs: 100 }, '"Restart s0" had no effect'],
  [{ do: 'crash', node: 's0', atMs: 90_000 }, 'the run has already ended'],
  [{ do: 'crash', node: 's9', atMs: 100 }, 'unknown node "s9"'],
  [{ do: 'drop', from: 's0', to: 's1', type: 'Nothing', n: 0 }, 'is no longer sent'],
])('a move that cannot apply is reported: %j', async (move, warning) => {
  expect((await run('raft/quiet', move)).remarks.join()).toContain(warning);
});

// In kv/chaos each client is a node of its own. In raft/quiet the clients run on the tester node.
test.each(['kv/chaos', 'raft/quiet'])(
  'a request in %s starts on time, and changes nothing before',
  async (scenario) => {
    const [before, after] = [
      await run(scenario),
      await run(scenario, { do: 'request', atMs: 700 }),
    ];
    const added = after.drawn.clients.at(-1)!.id;
    const operations = after.report.history.filter(({ client }) => client === added);
    expect(operations.map(({ invokedUs, status }) => [invokedUs, status])).toEqual([
      [700_000, 'ok'],
    ]);
    const earlySends = ({ report }: SpecOutcome): string[] =>
      Trace.from(report.trace)
        .records.filter(({ kind, timeUs }) => kind === 'send' && timeUs < 700_000)
        .map(({ timeUs, from, to, label }) => `${timeUs} ${from} ${to} ${label}`)
        .toSorted();
    expect(earlySends(after)).toEqual(earlySends(before));
  },
);

test('an invalid move from a URL names its field', () => {
  const spec = { scenario: 'raft/quiet', seed: '1', moves: [{ do: 'heal', atMs: -1 }] };
  expect(() => parseRunSpec(spec)).toThrow('moves.0.atMs');
});

describe('an attempt at a challenge', () => {
  const challenge = {
    run: { scenario: 'a/b', seed: '1' },
    bug: 'B1',
    goal: { check: 'safety' },
    maxMoves: 1,
  } as Challenge;
  const heal: Move = { do: 'heal', atMs: 1 };

  test.each([
    ['solved', 1, 'violation', 'safety', 'pass'],
    ['open', 1, 'pass', undefined, 'pass'],
    ['other-failure', 1, 'violation', 'liveness', 'pass'],
    ['other-failure', 1, 'unknown', 'safety', 'pass'],
    ['not-the-bug', 1, 'violation', 'safety', 'violation'],
    ['too-many-moves', 2, 'violation', 'safety', 'pass'],
  ] as const)(
    'is %s with %i moves and the verdict %s',
    async (outcome, count, verdict, check, correct) => {
      const moves = Array.from({ length: count }, () => heal);
      const graded = await gradeAttempt(challenge, moves, { verdict, check }, (spec) => {
        expect(spec).toEqual({ ...challenge.run, moves });
        return Promise.resolve({ verdict: correct });
      });
      expect(graded).toBe(outcome);
    },
  );
});

test('a forced timeout warns only if the node sends no request', async () => {
  const timeout: Move = { do: 'timeout', node: 's1', atMs: 1000, untilSend: true };
  expect((await run('raft/quiet', timeout)).remarks).toEqual([]);
  const { remarks } = await run('raft/quiet', { do: 'pause', node: 's1', atMs: 900 }, timeout);
  expect(remarks).toEqual([expect.stringContaining('s1 sent no request')]);
});

test('a one-way cut drops requests and replies in its direction, until it is healed', async () => {
  const cut = { do: 'cut', from: ['s1', 's2'], to: ['s0'], atMs: 1000 } as const;
  const { report } = await run('raft/quiet', cut, { do: 'heal', atMs: 3000 });
  const arrivals = Trace.from(report.trace).records.filter(
    ({ kind, from = '' }) => (kind === 'message' || kind === 'answer') && /^s[012]$/.test(from),
  );
  const during = arrivals.filter(({ timeUs }) => timeUs > 1_010_000 && timeUs < 3_000_000);

  expect(during.filter(({ node }) => node === 's0')).toEqual([]);
  expect(during.some(({ from }) => from === 's0')).toBe(true);
  expect(arrivals.some(({ node, timeUs }) => node === 's0' && timeUs > 3_000_000)).toBe(true);
});
