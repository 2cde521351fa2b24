import { describe, expect, test } from 'vitest';
import { logView, type RaftView } from '../../../../raft/index.ts';
import type { RaftRequest } from './raft-requests.ts';
import { arrivalAt, checkAcceptance, checkRequest, RPC_RULES } from './rpc-rules.ts';

function viewOf(terms: readonly number[]): RaftView {
  const log = logView([0, ...terms].map((term) => ({ term, command: null })));
  return { role: 'candidate', currentTerm: 3, commitIndex: 0, log } as RaftView;
}

describe.each([0, 1])('an accepted second entry of term 3, with index offset %i', (offset) => {
  const request: RaftRequest = {
    method: 'AppendEntries',
    term: 3,
    prevLogIndex: 1 - offset,
    prevLogTerm: 1,
    entries: [{ Term: 3 }],
  };
  test.each([
    ['is appended', [1], [1, 3], undefined],
    ['replaces a conflict', [1, 2, 2], [1, 3], undefined],
    ['is a late copy', [1, 3, 3], [1, 3, 3], undefined],
    ['removes later entries', [1, 3, 3], [1, 3], RPC_RULES.truncation],
    ['is appended twice', [1, 3], [1, 3, 3], RPC_RULES.storage],
    ['leaves a conflict', [1, 2], [1, 2], RPC_RULES.storage],
    ['follows another term', [2], [2, 3], RPC_RULES.consistency],
    ['follows a gap', [], [3], RPC_RULES.consistency],
  ])('%s', (_, before, after, rule) => {
    const arrival = arrivalAt(viewOf(before), request, offset);
    expect(checkAcceptance(arrival, viewOf(after), request, offset)?.rule).toBe(rule);
  });
});

test("a candidate must send its last entry's term, unless its log is empty", () => {
  const request: RaftRequest = { method: 'RequestVote', term: 3, lastLogTerm: -1 };
  expect(checkRequest(viewOf([2]), request, 0)?.action).toContain('last entry had term 2');
  expect(checkRequest(viewOf([]), request, 0)).toBeUndefined();
});
