import { expect, test } from 'vitest';
import type { Spoken } from './invariants/spoken.ts';
import { Wire } from './wire.ts';

/** Feeds messages to a `Wire`, and returns the names of the checks that fail. */
function judged(happens: (wire: Wire) => void): string[] {
  const failed: string[] = [];
  const t = {
    count() {},
    probe() {},
    expect(check: string, isTrue: boolean) {
      if (!isTrue) failed.push(check);
    },
  };
  happens(new Wire(t));
  return failed;
}

const entries = (term: number): Spoken => {
  return { method: 'AppendEntries', args: { term }, reply: undefined, isOwn: true };
};

const vote = (term: number, voteGranted: boolean = true): Spoken => {
  return { method: 'RequestVote', args: { term }, reply: { term, voteGranted }, isOwn: true };
};

test('entries of a term have one sender', () => {
  const said = (second: string, term: number) => (wire: Wire) => {
    wire.said('s0', entries(3), undefined);
    wire.said(second, entries(term), undefined);
  };

  expect(judged(said('s1', 3))).toEqual(['one leader a term']);
  expect(judged(said('s1', 4))).toEqual([]);
  expect(judged(said('s0', 3))).toEqual([]);
});

test('a server votes for one candidate a term, also after a crash', () => {
  const votes = (second: Spoken, candidate: string) => (wire: Wire) => {
    wire.said('s0', vote(3), 's1');
    wire.isBack('s0', 3);
    wire.said('s0', second, candidate);
  };

  expect(judged(votes(vote(3), 's2'))).toEqual(['one vote a term']);
  expect(judged(votes(vote(3), 's1'))).toEqual([]);
  expect(judged(votes(vote(3, false), 's2'))).toEqual([]);
  expect(judged(votes(vote(4), 's2'))).toEqual([]);
});

test('a server that has answered in a term is not back in an earlier one', () => {
  const back = (term: number) => (wire: Wire) => {
    wire.said('s0', vote(3, false), 's1');
    wire.isBack('s0', term);
  };

  expect(judged(back(2))).toEqual(['terms only grow']);
  expect(judged(back(3))).toEqual([]);
});

test('messages in other words are not understood, and break nothing', () => {
  const other = { method: 'RequestVote', args: { Term: 3 }, reply: { Granted: true }, isOwn: true };
  const said = (wire: Wire): void => {
    wire.said('s0', other, 's1');
    wire.said('s0', other, 's2');
    wire.said('s0', { ...other, args: undefined, reply: undefined }, undefined);
  };

  expect(judged(said)).toEqual([]);
});
