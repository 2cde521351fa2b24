import { describe, expect, test } from 'vitest';
import {
  answered,
  asked,
  candidate,
  follower,
  installed,
  leader,
  log,
  persisted,
  sent,
  started,
  voted,
} from '../testing/build.ts';

describe('§5.1: terms', () => {
  test('a server that sees a higher term in a request becomes a follower', () => {
    for (const make of [follower, candidate, leader]) {
      for (const deliver of [asked, sent, installed]) {
        const core = make({ currentTerm: 4 });
        const { persist, reply } = deliver(core, { term: 9 });
        expect(core.state).toMatchObject({ currentTerm: 9, role: 'follower' });
        expect(persist).toMatchObject(deliver === installed ? {} : { vote: { currentTerm: 9 } });
        expect(reply).toMatchObject({ term: 9 });
      }
    }
  });

  test('a leader or candidate steps down on a higher term in a reply', () => {
    const asking = candidate({ currentTerm: 4 });
    const effects = voted(asking, 1, { term: 9, voteGranted: false });
    expect(asking.state).toMatchObject({ currentTerm: 9, role: 'follower', votedFor: undefined });
    expect(effects.persist).toMatchObject({ vote: { currentTerm: 9, votedFor: undefined } });

    const leading = leader({ currentTerm: 4 });
    expect(answered(leading, 1, {}, { term: 9, success: false }).requests).toEqual([]);
    expect(leading.state).toMatchObject({ currentTerm: 9, role: 'follower' });

    const sending = leader({ currentTerm: 4 });
    const args = { term: 5, leaderId: 0, lastIncludedIndex: 1, lastIncludedTerm: 1, snapshot: '' };
    sending.step({ type: 'Reply', from: 1, method: 'InstallSnapshot', args, reply: { term: 9 } });
    expect(sending.state).toMatchObject({ currentTerm: 9, role: 'follower' });
  });

  test('a server rejects a request with a stale term, and returns its own term', () => {
    for (const make of [follower, candidate, leader]) {
      const core = make({ currentTerm: 4, entries: log(1) });
      const { currentTerm: term, role } = core.state;
      const vote = asked(core, { term: term - 1, lastLogIndex: 9, lastLogTerm: 9 });
      expect(vote).toMatchObject({ reply: { term, voteGranted: false }, persist: undefined });
      const entries = { prevLogIndex: 1, prevLogTerm: 1, entries: log(1), leaderCommit: 2 };
      const append = sent(core, { term: term - 1, ...entries });
      expect(append).toMatchObject({ reply: { term, success: false }, persist: undefined });
      const install = installed(core, { term: term - 1, lastIncludedIndex: 5 });
      expect(install).toMatchObject({ reply: { term }, persist: undefined, apply: [] });
      for (const { resetElectionTimer } of [vote, append, install]) {
        expect(resetElectionTimer).toBe(false);
      }
      expect(core.state).toMatchObject({ currentTerm: term, role, commitIndex: 0 });
      expect(core.state.log.lastIndex).toBe(1);
    }
  });

  test('a failed request is retried while it is still relevant', () => {
    const core = candidate();
    const { currentTerm: term } = core.state;
    const args = { term, candidateId: 0, lastLogIndex: 0, lastLogTerm: 0 };
    const failed = { type: 'Reply', from: 2, method: 'RequestVote', reply: undefined } as const;
    expect(core.step({ ...failed, args }).requests).toMatchObject([{ to: 2, args }]);
    expect(core.step({ ...failed, args: { ...args, term: 0 } }).requests).toEqual([]);
    voted(core, 1);
    expect(core.step({ ...failed, args }).requests).toEqual([]);
  });
});

describe('§5.2: leader election', () => {
  test('servers start as followers with their persisted term, vote and log', () => {
    const { state } = follower({ currentTerm: 3, votedFor: 2, entries: log(1, 2) });
    expect(state).toMatchObject({ role: 'follower', currentTerm: 3, votedFor: 2, commitIndex: 0 });
    expect(state.log).toMatchObject({ lastIndex: 2, lastTerm: 2 });
  });

  test('an election increments the term, votes for itself and asks all servers', () => {
    for (const make of [follower, candidate]) {
      const core = make({ me: 1, size: 5, currentTerm: 3, entries: log(1, 2) });
      const term = core.state.currentTerm + 1;
      const effects = core.step({ type: 'ElectionTimeout' });
      expect(core.state).toMatchObject({ role: 'candidate', currentTerm: term, votedFor: 1 });
      expect(effects.persist).toMatchObject({ vote: { currentTerm: term, votedFor: 1 } });
      expect(effects.persist?.log).toBeUndefined();
      expect(effects.resetElectionTimer).toBe(true);
      const args = { term, candidateId: 1, lastLogIndex: 2, lastLogTerm: 2 };
      const request = { method: 'RequestVote', args };
      expect(effects.requests).toEqual([0, 2, 3, 4].map((to) => ({ to, ...request })));
    }
  });

  test('a leader does not start an election', () => {
    const core = leader();
    expect(core.step({ type: 'ElectionTimeout' })).toMatchObject({
      persist: undefined,
      requests: [],
    });
    expect(core.state).toMatchObject({ role: 'leader', currentTerm: 1 });
  });

  describe('a candidate needs a majority of the votes to win', () => {
    test.each([
      [1, 1],
      [2, 2],
      [3, 2],
      [4, 3],
      [5, 3],
      [7, 4],
    ])('%i servers need %i votes', (size, votes) => {
      const core = follower({ size });
      expect(core.step({ type: 'ElectionTimeout' }).becameLeader).toBe(false);
      expect(persisted(core).becameLeader).toBe(votes === 1);
      for (let from = 1; from < votes; from++) {
        expect(core.state.role).toBe('candidate');
        expect(voted(core, from).becameLeader).toBe(from === votes - 1);
      }
      expect(core.state.role).toBe('leader');
    });
  });

  test('a candidate counts its own vote once it is durable, in that term only', () => {
    const core = follower({ size: 1 });
    core.step({ type: 'ElectionTimeout' });
    core.step({ type: 'ElectionTimeout' });
    expect(core.step({ type: 'Persisted', lastIndex: 0, term: 1 }).becameLeader).toBe(false);
    expect(core.state.role).toBe('candidate');
    expect(core.step({ type: 'Persisted', lastIndex: 0, term: 2 }).becameLeader).toBe(true);
    // When the leader later persists a new entry, it must not report `becameLeader` again.
    expect(started(core).becameLeader).toBe(false);
  });

  test('a granted vote counts once, and a denied vote does not count', () => {
    const core = candidate({ size: 5 });
    for (const reply of [{}, {}, { voteGranted: false }]) voted(core, 1, reply);
    voted(core, 2, { voteGranted: false });
    expect(core.state.role).toBe('candidate');
  });

  test('a vote for an earlier election does not count', () => {
    const core = candidate({ currentTerm: 3 });
    core.step({ type: 'ElectionTimeout' });
    persisted(core);
    voted(core, 1, {}, 4);
    expect(core.state).toMatchObject({ role: 'candidate', currentTerm: 5 });
    expect(core.state.votes).toEqual(new Set([0]));
  });

  test('a vote that arrives after the election changes nothing', () => {
    const leading = leader({ size: 5 });
    started(leading);
    expect(voted(leading, 4)).toMatchObject({ becameLeader: false, requests: [] });
    const following = candidate({ size: 3 });
    sent(following, { term: 1 });
    expect(voted(following, 1)).toMatchObject({ becameLeader: false });
    expect(following.state.role).toBe('follower');
  });

  test('a server votes for at most one candidate per term', () => {
    const core = follower();
    const first = asked(core, { term: 1, candidateId: 2 });
    expect(first).toMatchObject({
      reply: { term: 1, voteGranted: true },
      resetElectionTimer: true,
    });
    expect(first.persist).toMatchObject({ vote: { currentTerm: 1, votedFor: 2 } });
    const second = asked(core, { term: 1, candidateId: 1 });
    expect(second).toMatchObject({ reply: { voteGranted: false }, resetElectionTimer: false });
    expect(second.persist).toBeUndefined();
    // The same candidate may ask again, which needs no new write.
    const again = asked(core, { term: 1, candidateId: 2 });
    expect(again).toMatchObject({ reply: { voteGranted: true }, persist: undefined });
    expect(asked(core, { term: 2, candidateId: 1 }).reply).toMatchObject({ voteGranted: true });
  });

  test('a vote is persisted even if the term does not change', () => {
    const { persist } = asked(follower({ currentTerm: 3 }), { term: 3, candidateId: 2 });
    expect(persist).toMatchObject({ vote: { currentTerm: 3, votedFor: 2 } });
  });

  test('a vote from before a restart still counts', () => {
    const core = follower({ currentTerm: 3, votedFor: 2 });
    expect(asked(core, { term: 3, candidateId: 1 }).reply).toMatchObject({ voteGranted: false });
    expect(asked(core, { term: 3, candidateId: 2 }).reply).toMatchObject({ voteGranted: true });
  });

  test('a candidate or leader has voted for itself', () => {
    for (const make of [candidate, leader]) {
      const reply = { term: 1, voteGranted: false };
      expect(asked(make(), { term: 1, candidateId: 2 }).reply).toEqual(reply);
    }
  });

  test('a candidate steps down for a leader of its term, and keeps its vote', () => {
    for (const deliver of [sent, installed]) {
      const core = candidate({ currentTerm: 3 });
      const effects = deliver(core, { term: 4 });
      expect(core.state).toMatchObject({ role: 'follower', currentTerm: 4, votedFor: 0 });
      expect(effects.resetElectionTimer).toBe(true);
      expect(effects.persist?.vote).toBeUndefined();
    }
  });

  test('only the leader or a granted vote restarts the election timer', () => {
    expect(sent(follower(), { term: 1 }).resetElectionTimer).toBe(true);
    // The timer restarts even if the consistency check fails.
    expect(sent(follower(), { term: 1, prevLogIndex: 5 }).resetElectionTimer).toBe(true);
    expect(installed(follower(), { term: 1 }).resetElectionTimer).toBe(true);
    const ahead = follower({ entries: log(1, 1) });
    expect(asked(ahead, { term: 5 })).toMatchObject({ resetElectionTimer: false });
    expect(voted(candidate({ size: 5 }), 1).resetElectionTimer).toBe(false);
  });

  test('a new leader sends heartbeats immediately, and then on each timeout', () => {
    const core = candidate({ size: 4, currentTerm: 1, entries: log(1, 1) });
    voted(core, 1);
    const { requests, becameLeader } = voted(core, 2);
    const args = { term: 2, prevLogIndex: 2, prevLogTerm: 1, entries: [], leaderCommit: 0 };
    const heartbeats = [1, 2, 3].map((to) => {
      return { to, method: 'AppendEntries', args: { ...args, leaderId: 0 } };
    });
    expect(becameLeader).toBe(true);
    expect(requests).toEqual(heartbeats);
    expect(core.step({ type: 'HeartbeatTimeout' }).requests).toEqual(heartbeats);
    for (const make of [follower, candidate]) {
      expect(make().step({ type: 'HeartbeatTimeout' }).requests).toEqual([]);
    }
  });

  test('a new leader sets nextIndex past its log, and matchIndex to 0', () => {
    const { state } = leader({ entries: log(1, 1, 2) });
    const fresh = { nextIndex: 4, matchIndex: 0, flow: 'idle' };
    expect(state.progress.slice(1)).toMatchObject([fresh, fresh]);
  });
});

describe('§5.4.1: election restriction', () => {
  const cases: [what: string, lastLogIndex: number, lastLogTerm: number, voteGranted: boolean][] = [
    ['the same', 3, 4, true],
    ['longer', 4, 4, true],
    ['shorter', 2, 4, false],
    ['of a later term, though shorter', 1, 5, true],
    ['of an earlier term, though longer', 9, 3, false],
    ['empty', 0, 0, false],
  ];
  test.each(cases)(
    'a candidate whose log is %s',
    (_what, lastLogIndex, lastLogTerm, voteGranted) => {
      const core = follower({ entries: log(1, 1, 4) });
      expect(asked(core, { term: 9, lastLogIndex, lastLogTerm }).reply).toEqual({
        term: 9,
        voteGranted,
      });
      expect(core.state.votedFor).toBe(voteGranted ? 1 : undefined);
    },
  );

  test('§7: entries covered by the snapshot count as part of the log', () => {
    const core = follower({ snapshotIndex: 5, snapshotTerm: 2, snapshot: '[]' });
    const reply = (lastLogIndex: number, term: number) =>
      asked(core, { term, lastLogIndex, lastLogTerm: 2 }).reply;
    expect(reply(4, 8)).toMatchObject({ voteGranted: false });
    expect(reply(5, 9)).toMatchObject({ voteGranted: true });
  });
});
