import { expect, test } from 'vitest';
import type { Problem } from '../../../sim/index.ts';
import type { LogView, RaftView, Role } from '../../../raft/index.ts';
import { Committed } from './committed.ts';
import { logMatching } from './log-matching.ts';
import { ObservedServer } from './observed-server.ts';
import { stateMachineSafety } from './state-machine-safety.ts';

/** A fake Raft view whose log is given as the terms of its entries, starting at index 1. */
class ShownServer implements RaftView {
  readonly role: Role = 'follower';
  readonly votedFor = undefined;
  currentTerm = 9;
  commitIndex = 0;
  lastApplied = 0;
  private terms: readonly number[] = [];
  private truncations = 0;
  private snapshotIndex = 0;

  get log(): LogView {
    const { terms, truncations, snapshotIndex } = this;
    return {
      snapshotIndex,
      snapshotTerm: terms[snapshotIndex - 1] ?? 0,
      lastIndex: terms.length,
      truncations,
      term: (index) => (index === 0 ? 0 : terms[index - 1]),
      command: (index) => `of term ${terms[index - 1]}`,
    };
  }

  /** Replaces the log and commit index, and counts a truncation if any entry was overwritten. */
  become(terms: readonly number[], commitIndex: number): void {
    if (this.terms.some((term, i) => terms[i] !== term)) this.truncations++;
    this.terms = terms;
    this.commitIndex = commitIndex;
  }

  /** Installs a snapshot that covers the whole log, including entries that the server lacked. */
  install(terms: readonly number[]): void {
    this.terms = terms;
    this.commitIndex = this.snapshotIndex = terms.length;
  }
}

/** Inspects a sequence of server states, and returns the violation found at the last one. */
function problemOf(course: readonly [server: string, terms: number[], commit: number][]) {
  const committed = new Committed();
  const { look } = stateMachineSafety(committed);
  const servers = new Map<string, { view: ShownServer; observed: ObservedServer }>();
  const found = course.map(([id, terms, commitIndex]) => {
    let server = servers.get(id);
    if (server === undefined) {
      const view = new ShownServer();
      const observed = new ObservedServer({ id, view, hashOfSnapshot: 0, isUp: () => true });
      servers.set(id, (server = { view, observed }));
    }
    server.view.become(terms, commitIndex);
    const seen = server.observed.look(committed);
    return seen === undefined ? undefined : look(seen, new Map());
  });
  expect(found.slice(0, -1).every((problem) => problem === undefined)).toBe(true);
  const last = found.at(-1);
  return typeof last === 'object' ? last.message : last;
}

test('servers that commit the same entries up to different indices pass', () => {
  expect(
    problemOf([
      ['s0', [1, 1, 2], 2],
      ['s1', [1, 1, 2, 2], 4],
      ['s0', [1, 1, 2, 2], 3],
    ]),
  ).toBeUndefined();
});

test('different entries at one index are reported, whichever server has committed more', () => {
  expect(
    problemOf([
      ['s0', [1, 1], 2],
      ['s1', [1, 2], 2],
    ]),
  ).toBe('s1 and s0 committed different entries at or before index 2');
  expect(
    problemOf([
      ['s0', [1, 1, 1], 3],
      ['s1', [1, 2], 2],
    ]),
  ).toBe('s1 and s0 committed different entries at or before index 2');
  // s0 has committed fewer entries than s1. The conflicting entry must be reported anyway.
  expect(
    problemOf([
      ['s0', [1, 1], 2],
      ['s1', [1, 2, 2, 2], 4],
    ]),
  ).toBe('s1 and s0 committed different entries at or before index 2');
});

test('a commit index past the end of the log is reported', () => {
  expect(problemOf([['s0', [1, 1], 3]])).toBe('s0 committed index 3, but its log ends at index 2');
  expect(
    problemOf([
      ['s0', [1, 1, 1], 3],
      ['s1', [1, 1], 3],
    ]),
  ).toBe('s1 committed index 3, but its log ends at index 2');
});

test('a server that replaces committed entries is reported, even if it commits nothing new', () => {
  const before: [string, number[], number] = ['s0', [1, 1, 1, 1], 3];
  expect(problemOf([before, ['s0', [1, 1, 1, 2], 3]])).toBeUndefined();
  expect(problemOf([before, ['s0', [1, 1, 2], 3]])).toBe(
    's0 replaced entries that it had already committed, at or before index 3',
  );
  expect(problemOf([before, ['s0', [1, 2, 2, 2], 3]])).toBe(
    's0 replaced entries that it had already committed, at or before index 3',
  );
  expect(problemOf([before, ['s0', [1, 1], 3]])).toBe(
    's0 committed index 3, but its log ends at index 2',
  );
});

test('a snapshot may cover entries that were truncated earlier and committed later', () => {
  const committed = new Committed();
  const matching = logMatching();
  const follower = new ShownServer();
  const leader = new ShownServer();
  const [s0, s1] = [leader, follower].map(
    (view, i) => new ObservedServer({ id: `s${i}`, view, hashOfSnapshot: 0, isUp: () => true }),
  );
  const look = (server: ObservedServer): Problem | undefined => {
    const seen = server.look(committed)!;
    committed.disagreement(server, server.view.commitIndex);
    return matching.look(seen, new Map());
  };

  leader.become([1, 1, 1], 0);
  follower.become([1, 1, 1], 0);
  expect([look(s0!), look(s1!)]).toEqual([undefined, undefined]);
  // A different leader overwrites the follower's second entry.
  follower.become([1, 2], 0);
  expect(look(s1!)).toBeUndefined();
  follower.become([1], 0);
  expect(look(s1!)).toBeUndefined();
  leader.become([1, 1, 1], 3);
  expect(look(s0!)).toBeUndefined();
  follower.install([1, 1, 1]);
  expect(look(s1!)).toBeUndefined();
});
