import { expect, test } from 'vitest';
import type { RawRecord } from './raw-trace.ts';
import { describeRejected } from './rejected.ts';

const records = ['AppendEntries', 'RequestVote'].map((name, i): RawRecord => {
  const stack = [`labs/raft.(*Raft).send${name} labs/raft/raft.go:${i + 1}`];
  const common = { ns: i, owner: 1, invocation: 0, cause: 0, end: '', value: {} };
  return { ...common, kind: 'call', method: `Raft.${name}`, stack };
});

test('a dispatch error names the call of its method, and another failure names none', () => {
  const panic = 'panic: reflect: Call using raft.AppendEntriesArgs as type *raft.AppendEntriesArgs';
  expect(describeRejected(records, panic, 'labs')).toBe(
    'Raft.AppendEntries was last called at raft/raft.go:1 (Raft.sendAppendEntries)',
  );
  expect(describeRejected(records, 'too many AppendEntries', 'labs')).toBeUndefined();
});
