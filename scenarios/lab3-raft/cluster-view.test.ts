import { expect, test } from 'vitest';
import type { ClusterState } from '../../harness/index.ts';
import { electionPanel, type RaftFields } from './cluster-view.ts';

/** Returns an election with opaque messages. Both voters sent `reply`, but only s1's arrived. */
function electionWith(reply: object): ClusterState<RaftFields> {
  const servers = ['s0', 's1', 's2'].map((id) => {
    const fields = { term: 1, role: id === 's0' ? 'candidate' : 'follower' };
    const votes = id === 's0' ? [] : [{ args: { term: 1 }, reply, encoded: ['ask 1', 'yes'] }];
    return { id, fields, updates: [{ atMs: 0, fields }], revealed: () => votes };
  });
  const arrival = { atMs: 1, to: 's0', type: 'RequestVote.reply', content: 'yes' };
  const messages = [
    { ...arrival, from: 's1', request: 'ask 1' },
    // A late reply to an earlier request.
    { ...arrival, from: 's2', request: 'ask 0' },
  ];
  const node = (id: string): unknown => servers.find((server) => server.id === id);
  return { servers, messages, node } as unknown as ClusterState<RaftFields>;
}

test('a vote of a server in Go counts once its reply has arrived', () => {
  expect(electionPanel.read(electionWith({ voteGranted: true }))).toMatchObject({
    counters: [{ yes: ['s0', 's1'] }],
  });
});

test('the panel says why it cannot count replies with unknown fields', () => {
  expect(electionPanel.read(electionWith({ agrees: true }))).toEqual({
    counters: [],
    note: expect.stringContaining('voteGranted') as unknown,
  });
});
