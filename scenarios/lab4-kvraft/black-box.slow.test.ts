/**
 * Tests the checks that observe Raft only from outside. The reference key/value service runs on a
 * Raft that does not expose its internal state.
 */
import { describe, expect, test } from 'vitest';
import { makeRaft, type ApplyMessage, type MakeRaft } from '../../raft/index.ts';
import { closedRaft } from '../../raft/testing/closed-raft.ts';
import { packs } from '../catalogue.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { overSeeds } from '../../tools/testing/run/over-seeds.ts';
import { runScenario } from '../../tools/testing/run/run-scenario.ts';

const registry = new Registry(packs);
const chaos = registry.scenario('kvraft/chaos-3');
const SLOW = { timeout: 600_000 };

const closed = closedRaft(makeRaft);

describe('a Raft without a view under the service', () => {
  test.each(['kvraft/chaos-3', 'kvraft/lock-chaos'])(
    'passes %s with enough activity',
    SLOW,
    async (name) => {
      const implementation = { name: 'a closed box', evaluate: () => ({ makeRaft: closed }) };
      const atLeast = { operations: 50, crashes: 2, leaders: 3, lost: 50 };
      const options = { seeds: 4, implementation, atLeast };
      const summary = await overSeeds(registry.scenario(name), options);

      expect(summary.groups).toEqual([]);
      expect(summary.verdict).toBe('pass');
    },
  );

  test('is found by every fault that targets the leader', SLOW, async () => {
    const faults = Array.from({ length: 10 }, (_, i) => {
      const atMs = 2000 + 200 * i;
      const node = { select: 'leader' };
      return { id: `pause${i}`, kind: 'pause' as const, node, atMs, untilMs: atMs + 20 };
    });
    const run = await runScenario(chaos, 1, { faults, layers: { makeRaft: closed } });

    expect(run.result).toMatchObject({ verdict: 'pass', activity: { leaders: 1 } });
    expect(run.idleFaults).toEqual([]);
  });
});

/**
 * Returns a version of the reference Raft that hides its internal state. Each message that it would
 * deliver to the service is replaced by the messages that `change` returns.
 */
function raftWithChangedApplies(
  change: (id: string, message: ApplyMessage) => readonly ApplyMessage[],
): MakeRaft {
  const changed: MakeRaft = (env, peers, me, persister, apply) =>
    makeRaft(env, peers, me, persister, (message) => {
      for (const each of change(env.id, message)) void apply(each);
      return undefined;
    });
  return closedRaft(Object.assign(changed, { isSynchronous: true }));
}

describe('black-box checks', () => {
  test.each([
    {
      what: 'leads a term that another one leads',
      make: closedRaft(makeRaft, (raft) => ({
        getState: () => ({ ...raft.getState(), isLeader: true }),
      })),
      check: 'at most one leader is elected per term',
      says: /^s\d and s\d both claimed to be the leader of term 0$/,
    },
    {
      what: 'hands an entry over twice',
      make: raftWithChangedApplies((_id, message) => [message, message]),
      check: 'Raft delivers each index once, and in order',
      says: /^s\d called apply with index 1; expected index 2$/,
    },
    {
      what: 'leaves an entry out',
      make: raftWithChangedApplies((_id, message) => (message.index === 3 ? [] : [message])),
      check: 'Raft delivers each index once, and in order',
      says: /^s\d called apply with index 4; expected index 3$/,
    },
    {
      what: 'hands over what others do not',
      make: raftWithChangedApplies((id, message) =>
        id === 's1' && message.kind === 'command' && message.index === 5
          ? [{ ...message, command: { id: '?', request: { op: 'get', key: 'k0' } } }]
          : [message],
      ),
      check: 'all servers apply the same commands',
      says: /^s\d applied \{.* at index 5, but another server applied \{/,
    },
    {
      what: 'takes the service back to an old snapshot',
      make: raftWithChangedApplies((_id, message) =>
        message.index === 9
          ? [message, { kind: 'snapshot', index: 4, term: 1, snapshot: '4 []' }]
          : [message],
      ),
      check: 'Raft delivers each index once, and in order',
      says: /^s\d called apply with a snapshot up to index 4, after index 9$/,
    },
  ])('a Raft that $what is caught', SLOW, async ({ make, check, says }) => {
    const { result } = await runScenario(chaos, 1, { layers: { makeRaft: make }, faults: [] });

    expect(result).toMatchObject({ class: 'safety', checkTitle: check });
    expect(result.reason).toMatch(says);
  });
});
