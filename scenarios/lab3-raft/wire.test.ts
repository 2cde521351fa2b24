import { expect, test } from 'vitest';
import type { ObservedMessage } from './invariants/observed-message.ts';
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

const entries = (term: number): ObservedMessage => {
  return { method: 'AppendEntries', args: { term }, reply: undefined, isOwn: true };
};

const vote = (term: number, voteGranted: boolean = true): ObservedMessage => {
  return { method: 'RequestVote', args: { term }, reply: { term, voteGranted }, isOwn: true };
};

test('only one server may send entries in a term', () => {
  const said = (second: string, term: number) => (wire: Wire) => {
    wire.said('s0', entries(3), undefined);
    wire.said(second, entries(term), undefined);
  };

  expect(judged(said('s1', 3))).toEqual(['at most one leader is elected per term']);
  expect(judged(said('s1', 4))).toEqual([]);
  expect(judged(said('s0', 3))).toEqual([]);
});

test('a double vote names the events of the first vote and of the second', () => {
  const [world, subjects] = [{ events: 0 }, [] as unknown[]];
  const wire = new Wire({
    world,
    expect: (_, holds, problem) => void (holds || subjects.push(problem())),
  });
  for (const candidate of ['s1', 's1', 's2']) {
    world.events += 10;
    wire.said('s0', vote(3), candidate);
  }

  expect(subjects).toMatchObject([{ subject: { field: 'votedFor', event: [10, 30] } }]);
});

test('a server may vote for only one candidate per term, even across a crash', () => {
  const votes = (second: ObservedMessage, candidate: string) => (wire: Wire) => {
    wire.said('s0', vote(3), 's1');
    wire.isBack('s0', 3);
    wire.said('s0', second, candidate);
  };

  expect(judged(votes(vote(3), 's2'))).toEqual(['a server votes at most once per term']);
  expect(judged(votes(vote(3), 's1'))).toEqual([]);
  expect(judged(votes(vote(3, false), 's2'))).toEqual([]);
  expect(judged(votes(vote(4), 's2'))).toEqual([]);
});

test('a server must not restart in a term older than one in which it voted', () => {
  const back =
    (term: number, isGranted = true) =>
    (wire: Wire) => {
      wire.said('s0', vote(3, isGranted), 's1');
      wire.isBack('s0', term);
    };

  expect(judged(back(2))).toEqual(["a server's term never decreases"]);
  expect(judged(back(3))).toEqual([]);
  expect(judged(back(2, false))).toEqual([]);
});

test('messages with unknown field names are ignored', () => {
  const other = { method: 'RequestVote', args: { Term: 3 }, reply: { Granted: true }, isOwn: true };
  const said = (wire: Wire): void => {
    wire.said('s0', other, 's1');
    wire.said('s0', other, 's2');
    wire.said('s0', { ...other, args: undefined, reply: undefined }, undefined);
  };

  expect(judged(said)).toEqual([]);
});
