import { expect, test } from 'vitest';
import type { ClusterState } from '../../framework/authoring/index.ts';
import { electionPanel } from './cluster-view.ts';
import type { RaftFields } from './raft-look.ts';
import { raftWords } from './message-labels.ts';

test.each([
  [{ term: 1 }, { agrees: true }],
  [{ epoch: 1 }, { voteGranted: true }],
])('the panel says why it cannot count the votes of %j and %j', (request, content) => {
  const state = { servers: [], messages: [{ type: 'RequestVote.reply', request, content }] };
  expect(electionPanel.read(state as unknown as ClusterState<RaftFields>)).toEqual({
    counters: [],
    note: expect.stringContaining('voteGranted') as unknown,
  });
});

test('a label claims nothing that depends on a missing field', () => {
  const sent = { to: 's0', request: { term: 1 }, sender: { log: { index: 0, group: 0 } } };
  const label = (type: string, content: object): unknown =>
    raftWords.words[type]!({ term: 1, ...content } as never, sent as never);

  expect(() => label('RequestVote.reply', { agrees: true })).toThrow('voteGranted');
  expect(() => label('AppendEntries.reply', { agrees: true })).toThrow('success');
  expect(label('AppendEntries', { entries: [1, 2] })).toBe('2 entries');
  expect([true, false].map((voteGranted) => label('RequestVote.reply', { voteGranted }))).toEqual([
    { short: 'yes', told: 'votes for s0 in term 1' },
    { short: 'no', told: 'denies its vote to s0' },
  ]);
});
