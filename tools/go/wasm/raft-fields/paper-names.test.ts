import { expect, test } from 'vitest';
import { withPaperNames } from './paper-names.ts';

test("common synonyms get the paper's names, and other fields keep theirs", () => {
  expect(withPaperNames('RequestVote.reply', { Term: 2, Granted: true })).toEqual({
    term: 2,
    voteGranted: true,
  });
  expect(withPaperNames('AppendEntries', { PrevIndex: 4, Logs: [], Round: 3 })).toEqual({
    prevLogIndex: 4,
    entries: [],
    round: 3,
  });
});

test('a name that two fields could have is given to neither', () => {
  const reply = { Ok: true, IsSuccess: false };
  expect(withPaperNames('AppendEntries.reply', reply)).toEqual({ ok: true, isSuccess: false });
});
