import { expect, test } from 'vitest';
import { paperMethod } from './rpc-names.ts';

test.each([
  ['Raft.AppendEntries', 'AppendEntries'],
  ['heart_beat', 'AppendEntries'],
  ['requestVote', 'RequestVote'],
  ['PreRequestVote', undefined],
  ['install_snapshot', 'InstallSnapshot'],
  ['get', undefined],
])('the method %s counts as %s', (method, expected) => {
  expect(paperMethod(method)).toBe(expected);
});
