import type { Challenge, Lesson } from '../../harness/index.ts';

const lostWrite: Lesson = {
  name: 'membership-loses-a-write',
  title: 'A membership change that loses a write',
  source: 'Ongaro 2014, §4.1',
  text:
    'Two configurations that differ by one server always have overlapping majorities, so adding ' +
    'or removing one server at a time looks safe. It needs one more rule, which was found in 2015.',
  run: { scenario: 'raft-beyond/disjoint-majorities', seed: '1', specimen: 'RB1' },
  steps: [
    {
      act: 'Add s4, but tell only s4',
      ask: {
        question:
          's0 appends a configuration with s4, but cannot commit it. Which one does s0 use?',
        options: ['The old one, until the commit', 'The new one, at once'],
        answer: 'The new one, at once',
      },
      windowMs: [299, 380],
      say:
        'A server uses the latest configuration in its log, ' +
        'committed or not. s0 and s4 now count ' +
        'five voters, while the other three still count four.',
      highlight: [
        { panel: 'Logs', ids: ['s0', 's4'], indexes: [2], note: 'not committed' },
        { message: 'AppendEntries', from: 's0', note: 'add s4' },
        { panel: 'Configurations', ids: ['s0', 's4'] },
      ],
      reason: 'without the committed entry',
    },
    {
      act: 'Let the next leader remove s0',
      ask: {
        question: 's1 wins term 2 and removes s0. How many servers must then store a write?',
        options: ['Two', 'Three'],
        answer: 'Two',
      },
      windowMs: [380, 1590],
      say:
        'The network drops all entries for s3. But the voters are now s1, s2 and s3, so s1 ' +
        'and s2 alone commit the change and a write. This buggy leader did not wait for an ' +
        'entry of its own term to reach three of the old four.',
      highlight: [
        { panel: 'Logs', ids: ['s1', 's2'], indexes: [3, 4], note: 'committed by two of three' },
        { panel: 'Configurations', ids: ['s1', 's2'] },
        { node: 's3' },
        { message: 'AppendEntries', from: 's1', to: 's3', note: 'entries dropped' },
        { message: 'append.reply', from: 's1', note: 'write committed' },
      ],
      reason: 'without the committed entry',
    },
    {
      act: 'Reconnect s0 with s3',
      ask: {
        question: 's0, s3 and s4 can communicate. None of them has the write. Can one be elected?',
        options: ['No, a majority has the write', 'Yes, they are three of five'],
        answer: 'Yes, they are three of five',
      },
      windowMs: [1590, 3600],
      say:
        's0 counts five voters, so s0, s3 and s4 elect it. s1 counted three, so s1 and s2 ' +
        'committed the write. These majorities do not overlap, and the new leader lacks the ' +
        'acknowledged write.',
      highlight: [
        { node: 's0', note: 'wins term 3' },
        { message: 'RequestVote.reply', to: 's0', note: 'vote' },
        {
          panel: 'Logs',
          ids: ['s1', 's2'],
          indexes: [4],
          note: 'the new leader s0 lacks this committed write',
        },
        { panel: 'Configurations', ids: ['s0', 's1'] },
      ],
      reason: 'without the committed entry',
    },
    {
      act: 'Commit an entry of the new term first',
      change: { specimen: undefined },
      ask: {
        question: 'The correct s1 first needs its no-op on three servers. What does it do?',
        options: ['It removes s0 anyway', 'It neither removes s0 nor commits the write'],
        answer: 'It neither removes s0 nor commits the write',
      },
      windowMs: [380, 1590],
      say:
        'The network still drops all entries for s3, so s1 waits, and each retry of c0 adds ' +
        'an uncommitted write. Waiting is safe: if three of the old four stored the no-op of ' +
        'term 2, s0 could no longer win an election.',
      highlight: [
        { node: 's1', note: 'needs a third copy' },
        { node: 's3' },
        { message: 'AppendEntries', from: 's1', to: 's3', note: 'entries dropped' },
        {
          panel: 'Logs',
          ids: ['s1', 's2'],
          indexes: [2],
          note: 'on two of four voters, so nothing is committed',
        },
      ],
    },
  ],
};

const challenge: Challenge = {
  title: 'Read from a leader that has handed over',
  text:
    'This leader keeps using its lease after it has sent TimeoutNow. Make it read with its lease ' +
    'after another server has been elected.',
  run: {
    scenario: 'raft-beyond/quiet',
    seed: '1',
    params: { nodes: 3, groups: 1, keys: 1, clients: 1, operations: 1, reads: 'lease' },
  },
  bug: 'RB5',
  goal: { check: 'no leader is elected during a lease' },
  maxMoves: 4,
  startMs: 300,
  hints: [
    'TimeoutNow must reach s1, but s0 must not learn of the election that follows.',
    'Request a transfer, and step until TimeoutNow has arrived. Then separate s0 and read.',
  ],
  diff: {
    file: 'systems/raft-beyond/rules.ts',
    correct: 'mayUseLease: (hasSentTimeoutNow) => !hasSentTimeoutNow,',
    buggy: 'mayUseLease: () => true,',
  },
  solution: [
    { do: 'request', intent: { op: 'transfer', server: 's1', thinkMs: 0 }, atMs: 300 },
    { do: 'partition', sides: [['s0'], ['s1', 's2']], atMs: 301.2 },
    { do: 'request', intent: { op: 'get', key: 'k0', thinkMs: 0 }, atMs: 350 },
  ],
  debrief:
    'The followers had promised not to vote, but TimeoutNow ' +
    'overrides that promise. The old leader ' +
    'never heard of the election, and its lease had not expired.',
};

const slowClock: Lesson = {
  name: 'lease-with-a-slow-clock',
  title: 'A lease with a slow clock',
  source: 'Ongaro 2014, §6.4',
  text:
    'A leader can serve a read without a log entry if it ' +
    'knows that no newer leader exists. It can ' +
    'ask a majority, or it can rely on a lease, which is faster but depends on the clocks.',
  run: { scenario: 'raft-beyond/slow-clock', seed: '1' },
  steps: [
    {
      act: 'Cut the leader off',
      ask: {
        question: 's0 has just been cut off with c0. May it still serve reads?',
        options: ['No', 'Yes, for almost an election timeout'],
        answer: 'Yes, for almost an election timeout',
      },
      windowMs: [299, 340],
      say:
        'A follower ignores candidates for 1000 ms after a ' +
        'heartbeat. s0 therefore reads alone for ' +
        '818 ms, which leaves a margin for clocks that drift by 10%.',
      highlight: [
        { message: 'read.reply', from: 's0', note: 'read served' },
        { panel: 'Configurations', ids: ['s0'], note: 'the lease lets s0 reply alone' },
      ],
      reason: 'c0',
    },
    {
      act: 'Let the clocks drift by 50%',
      ask: {
        question:
          "The clock of s0 is slow, and the others' are fast. What does c0 read after c1 appends?",
        options: ['The new value', 'A stale value', 'Nothing'],
        answer: 'A stale value',
      },
      windowMs: [340, 1841],
      say:
        'The followers have elected a new leader and committed a write, but by its own clock s0 ' +
        'still holds its lease. The code is correct. Its assumption about the clocks is not.',
      highlight: [
        { node: 's0', note: 'slow clock' },
        { message: 'append.reply', from: 's1', note: 'write committed' },
        { message: 'read.reply', from: 's0', note: 'stale value' },
        { panel: 'Logs', ids: ['s1', 's2'], indexes: [3], note: 's0 lacks this write' },
        { panel: 'Configurations', ids: ['s0', 's1'], note: 'two leaders hold a lease at once' },
      ],
      reason: 'c0',
    },
    {
      act: 'Ask a majority instead',
      change: { scenario: 'raft-beyond/slow-clock-round' },
      ask: {
        question: 'Now each read waits for a round of heartbeats. What does c0 read?',
        options: ['The new value', 'A stale value', 'Nothing'],
        answer: 'Nothing',
      },
      windowMs: [299, 1870],
      say:
        'No follower replies to s0, so the read waits. This ' +
        'costs a round trip per read, but it is ' +
        'safe with any clocks.',
      highlight: [
        { node: 'c0', note: 'waiting' },
        { message: 'Heartbeat', from: 's0' },
        {
          panel: 'Logs',
          ids: ['s1', 's2'],
          indexes: [3],
          note: 's0 lacks this write, but does not reply',
        },
      ],
    },
  ],
  challenge,
};

export const lessons: readonly Lesson[] = [lostWrite, slowClock];
