import { describe, expect, test } from 'vitest';
import { makeRaft, type MakeRaft, type RaftLayers } from '../../raft/index.ts';
import { closedRaft } from '../../raft/testing/closed-raft.ts';
import type { FaultAction, Peer } from '../../sim/index.ts';
import type { Implementation } from '../../framework/definitions/define/implementation.ts';
import { userModules } from '../node-catalogue.ts';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { loadUserCode } from '../../framework/loader/user-code/node-user-code.ts';
import { overSeeds } from '../../tools/testing/run/over-seeds.ts';
import { runScenario } from '../../tools/testing/run/run-scenario.ts';
import { raftChaos } from './chaos/chaos.ts';

const SLOW = { timeout: 600_000 };

/** Loads the example Raft that shares no code with the reference, without its `view()` method. */
async function independent(): Promise<Implementation> {
  const code = await loadUserCode(packageFile('examples/raft-async.ts'), userModules);
  return {
    name: 'a closed box',
    evaluate: () => ({ makeRaft: closedRaft((code.evaluate() as unknown as RaftLayers).makeRaft) }),
  };
}

describe('an implementation without a view', () => {
  test.each([3, 5])('passes chaos on %i servers with enough activity', SLOW, async (servers) => {
    const implementation = await independent();
    const atLeast = { operations: 100, crashes: 2, leaders: 3, lost: 100 };
    const summary = await overSeeds(raftChaos(servers), { seeds: 5, implementation, atLeast });

    expect(summary.verdict).toBe('pass');
  });

  test('runs like an implementation whose view is disabled', SLOW, async () => {
    const layers = { makeRaft: closedRaft(makeRaft) };
    const [shown, ...others] = await Promise.all([
      runScenario(raftChaos(5), 7),
      runScenario(raftChaos(5), 7, { params: { view: false } }),
      runScenario(raftChaos(5), 7, { layers, clocks: 'perfect' }),
      runScenario(raftChaos(5), 7, { layers, clocks: 'perfect', params: { view: false } }),
    ]);
    const digests = others.map(({ result }) => result.digest);

    expect(new Set(digests).size).toBe(1);
    expect(digests).not.toContain(shown.result.digest);
  });
});

/** Pauses of the current leader that are too short to cause an election. */
const pauses: readonly FaultAction[] = Array.from({ length: 20 }, (_, i) => ({
  id: `pause${i}`,
  kind: 'pause',
  node: { select: 'leader' },
  atMs: 2000 + 200 * i,
  untilMs: 2020 + 200 * i,
}));

function nodeOf(fault: FaultAction): string {
  return 'node' in fault ? JSON.stringify(fault.node) : '';
}

/** Wraps a Raft to rename the fields of its messages, as a Go implementation might name them. */
function inWords(make: MakeRaft, ours: readonly string[], theirs: readonly string[]): MakeRaft {
  const renamed = (value: unknown, from: readonly string[], to: readonly string[]): unknown => {
    if (typeof value !== 'object' || value === null) return value;
    const fields = Object.entries(value).map(([name, field]) => {
      const place = from.indexOf(name);
      return [to[place] ?? name, field] as const;
    });
    return Object.fromEntries(fields);
  };
  const makeRenamed: MakeRaft = (env, peers, ...rest) => {
    const others = peers.map((peer): Peer => ({
      ...peer,
      request(method, args, done, options) {
        const answered = (reply: unknown): void => done(renamed(reply, theirs, ours));
        peer.request(method, renamed(args, ours, theirs), answered, options);
      },
    }));
    const raft = make(env, others, ...rest);
    const handlers = Object.entries(raft.handlers).map(([method, handle]) => {
      const handler = (args: unknown): unknown =>
        renamed(handle(renamed(args, theirs, ours) as never), ours, theirs);
      return [method, handler] as const;
    });
    return { ...raft, handlers: Object.fromEntries(handlers) };
  };
  return Object.assign(makeRenamed, { isSynchronous: make.isSynchronous === true });
}

describe('servers whose messages use other field names pass', () => {
  test.each([
    { what: 'all fields', ours: ['term', 'candidateId', 'voteGranted', 'success'] },
    { what: 'the answer to a candidate', ours: ['voteGranted'] },
    { what: 'the candidate', ours: ['candidateId'] },
  ])('$what', SLOW, async ({ ours }) => {
    const theirs = ours.map((name) => name[0]!.toUpperCase() + name.slice(1));
    const layers = { makeRaft: inWords(makeRaft, ours, theirs) };
    const { result } = await runScenario(raftChaos(3), 1, { layers });

    expect(result).toMatchObject({ verdict: 'pass' });
    expect(result.activity['leaders']).toBeGreaterThan(1);
  });
});

describe('black-box checks', () => {
  test.each([false, true])(
    'every fault that targets the leader finds it (view %s)',
    SLOW,
    async (view) => {
      const run = await runScenario(raftChaos(5), 1, { faults: pauses, params: { view } });

      expect(run.result).toMatchObject({ verdict: 'pass', activity: { leaders: 1 } });
      expect(run.idleFaults).toEqual([]);
      expect(new Set(run.plan.faults.map(nodeOf)).size).toBe(1);
    },
  );

  test('two leaders in one term are detected', SLOW, async () => {
    const makeBoastful = closedRaft(makeRaft, (raft) => ({
      getState: () => ({ ...raft.getState(), isLeader: true }),
    }));
    const { result } = await runScenario(raftChaos(3), 1, { layers: { makeRaft: makeBoastful } });

    expect(result).toMatchObject({
      class: 'safety',
      checkTitle: 'at most one leader is elected per term',
    });
    expect(result.reason).toMatch(/^s\d and s\d both claimed to be the leader of term 0$/);
  });
});
