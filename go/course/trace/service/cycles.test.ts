import { expect, test } from 'vitest';
import type { Rpc } from '../rpcs.ts';
import { describeLeaderCycle } from './cycles.ts';

const leader = { node: 's0', incarnation: 1, isServer: true, isUp: true };

/** Describes 5 s in which s0 sends one RPC, by default AppendEntries, to s1 every 100 ms. */
function cycleOf(
  success: boolean,
  prevLogIndexOf: (n: number) => number,
  changes: Partial<Rpc> = {},
): string[] {
  const rpcs = Array.from({ length: 50 }, (_, n): Rpc => {
    const origin = ['labs/raft.(*Raft).AppendEntries labs/raft/raft.go:7'];
    return {
      ...{ caller: leader, to: 's1', method: 'AppendEntries', n, invocation: 0, isAnswered: true },
      args: { prevLogIndex: prevLogIndexOf(n), entries: [n] },
      stack: ['labs/raft.(*Raft).replicate labs/raft/raft.go:30'],
      sentNs: n * 1e8,
      reply: { success },
      replier: { server: { ...leader, node: 's1' }, ns: n * 1e8, origin },
      ...changes,
    };
  });
  const empty = { invocations: new Map(), starts: new Map(), downSinceNs: new Map() };
  return describeLeaderCycle({ ...empty, module: 'labs', rpcs, endNs: 5e9 });
}

test('a request that a follower keeps rejecting is shown once, with its count', () => {
  expect(cycleOf(false, () => 4)).toEqual([
    's0 keeps repeating these RPCs to s1. From 0.000 s on:',
    '  50 x AppendEntries {"prevLogIndex":4}, sent at raft/raft.go:30 (Raft.replicate), ' +
      'returned {"success":false}, set at raft/raft.go:7 (Raft.AppendEntries)',
  ]);
});

test('heartbeats and a leader that backs up are not cycles', () => {
  expect(cycleOf(true, () => 4)).toEqual([]);
  expect(cycleOf(false, (n) => 100 - n)).toEqual([]);
});

test("a repeated snapshot is shown without a line for its reply's term", () => {
  const [, line] = cycleOf(true, () => 4, { method: 'InstallSnapshot', reply: { term: 3 } });
  expect(line).toMatch(/^ {2}50 x InstallSnapshot .* returned {"term":3}$/);
});
