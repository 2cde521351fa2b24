import type { WrongEdit } from './wrong-solution.ts';

/** The edits of lab 3 that do not stand for one numbered rule. */
export const otherLab3Edits: readonly WrongEdit[] = [
  {
    bug: 'an installed snapshot is not persisted',
    changes: [['      this.persist(data);\n', '']],
    shows: ['raft/chaos-5', 2],
    check: 'entries are applied in index order, without gaps',
  },
  {
    bug: 'lastApplied decreases if a snapshot arrives while an entry is being applied',
    changes: [
      [
        'await this.apply(message);',
        'await this.apply(message);\n      this.lastApplied = message.index;',
      ],
    ],
    shows: ['raft/chaos-5', 1],
    check:
      "a server's term and indices never decrease, and it never changes its vote within a term",
    isAdvice: true,
  },
  {
    bug: 'a candidate does not persist its term and its own vote',
    changes: [
      ['    this.votedFor = this.me;\n    this.persist();', '    this.votedFor = this.me;'],
    ],
    shows: ['raft/chaos-3', 11],
    check: 'the term, vote and log entries that a server has acknowledged survive a crash',
    params: { checkRules: false },
  },
  {
    bug: 'granting a vote does not reset the election timer',
    changes: [
      ['      this.persist();\n      this.restartElectionTimer();\n', '      this.persist();\n'],
    ],
    shows: ['raft/failovers', 1],
    check: 'a server resets its election timer when it grants a vote',
    isAdvice: true,
  },
  {
    bug: 'election timeouts are barely longer than the heartbeat interval',
    changes: [
      ['const ELECTION_TICKS = [35, 75] as const;', 'const ELECTION_TICKS = [11, 14] as const;'],
    ],
    shows: ['raft/failovers', 1],
    check: 'electing a new leader takes few terms',
  },
  {
    bug: 'a leader waits for each heartbeat before it sends the next',
    changes: [["this.env.spawn('sender', () => this.send(i, term));", 'await this.send(i, term);']],
    shows: ['raft/idle', 1],
    check: 'a leader keeps its term while a follower is unreachable',
  },
  {
    bug: 'heartbeats of a deposed leader restart the election timer',
    changes: [
      [
        'if (term < this.currentTerm) return false;',
        'this.restartElectionTimer();\n    if (term < this.currentTerm) return false;',
      ],
    ],
    shows: ['raft/stale-leader', 1],
    check: 'a leader is elected within 5 s',
  },
  {
    bug: 'each heartbeat to a dead server leaves a task that retries forever',
    changes: [
      [
        'if (reply === undefined) return false;\n    if (reply.success) {',
        'if (reply === undefined) return true;\n    if (reply.success) {',
      ],
    ],
    shows: ['raft/steady', 1],
    check: 'the rate of RPCs to a crashed server stays bounded',
  },
  {
    bug: 'a leader waits for every server before it sends anything more',
    changes: [
      [
        "for (const i of this.others) this.env.spawn('sender', () => this.send(i, term));",
        'await Promise.all(this.others.map((i) => this.send(i, term)));',
      ],
    ],
    shows: ['raft/steady', 1],
    check: 'the leader and the term do not change while nothing fails',
  },
  {
    bug: 'requests have 256 entries at most, and followers commit beyond them',
    changes: [
      [
        '    // "Set commitIndex = min(leaderCommit, index of last new entry)".\n',
        `    this.commit(Math.min(leaderCommit, log.lastIndex));
    log.from = (index) => Log.prototype.from.call(log, index).slice(0, 256);
    this.nextIndexAfterConflict = ({ xIndex }) => xIndex;
`,
      ],
    ],
    shows: ['raft/long-logs', 1],
    check: 'all servers apply the same commands',
    params: { view: false },
  },
  {
    bug: 'half of the servers are a majority',
    changes: [['if (2 * copies > this.peers.length)', 'if (2 * copies >= this.peers.length)']],
    shows: ['raft/halves', 1],
    check: 'nothing is committed without a quorum',
    params: { view: false },
  },
  {
    bug: 'matchIndex values from an earlier term are reused',
    changes: [
      [
        'this.matchIndex = this.peers.map(() => 0);',
        'if (this.matchIndex.length === 0) this.matchIndex = this.peers.map(() => 0);',
      ],
    ],
    shows: ['raft/old-matches', 1],
    check: 'nothing is committed without a quorum',
    params: { view: false },
  },
  {
    bug: 'an acknowledgement from an earlier term counts, up to the end of the log',
    changes: [
      [
        'this.currentTerm === args.term ? reply',
        "(role === 'leader' || this.currentTerm === args.term) ? reply",
      ],
      [
        'this.acknowledge(to, prevLogIndex + entries.length);',
        'this.acknowledge(to, Math.min(prevLogIndex + entries.length, log.lastIndex));',
      ],
    ],
    shows: ['raft/late-replies', 1],
    check: 'nothing is committed without a quorum',
    params: { view: false },
  },
  {
    bug: 'entries that overwrite others are not persisted',
    changes: [
      [
        `log.replaceFrom(first + firstNew, entries.slice(firstNew));
      this.persist();`,
        `const isLonger = first + firstNew > log.lastIndex;
      log.replaceFrom(first + firstNew, entries.slice(firstNew));
      if (isLonger) this.persist();`,
      ],
    ],
    shows: ['raft/forgotten-entry', 1],
    check: 'all servers apply the same commands',
    params: { view: false },
  },
  {
    bug: 'the trimmed log and the snapshot are saved separately',
    changes: [
      ['    this.persist(snapshot);\n', '    this.persist();\n    this.persist(snapshot);\n'],
    ],
    shows: ['raft/crash-at-save', 1],
    check: 'entries are applied in index order, without gaps',
    params: { checkRules: false },
  },
  {
    bug: 'a snapshot older than the applied state is installed',
    changes: [
      [
        'index > this.commitIndex) {\n      this.log.compact',
        'index > this.log.snapshotIndex) {\n      this.log.compact',
      ],
    ],
    shows: ['raft/slow-snapshots', 1],
    check: 'entries are applied in index order, without gaps',
    params: { view: false, checkRules: false },
  },
  {
    bug: 'a server with an empty log ignores its persisted term and vote',
    changes: [
      [
        '    this.currentTerm = currentTerm;\n    this.votedFor = votedFor;\n',
        `    if (log.entries.length === 1) return;
    this.currentTerm = currentTerm;
    this.votedFor = votedFor;
`,
      ],
    ],
    shows: ['raft/first-votes', 1],
    check: 'a server votes at most once per term',
    params: { view: false },
  },
  {
    bug: 'the mutex is held while the service applies a command',
    changes: [
      [
        '      this.mutex.unlock();\n      await this.apply(message);',
        '      await this.apply(message);\n      this.mutex.unlock();',
      ],
    ],
    shows: ['raft/busy-service', 1],
    check: 'the leader and the term do not change while nothing fails',
  },
  {
    bug: 'a request that starts inside the snapshot is acknowledged, and the view is a copy',
    changes: [
      ['    return this;\n', '    return { ...this };\n'],
      [
        '    const xTerm = log.term(prevLogIndex);',
        `    if (prevLogIndex < log.snapshotIndex) return { term, success: true };
const xTerm = log.term(prevLogIndex);`,
      ],
    ],
    shows: ['raft/snapshot-ahead', 1],
    check: 'a server persists its state before others depend on it',
  },
  {
    bug: 'a deposed leader keeps the mutex',
    changes: [
      [
        'await this.sendable.wait();\n    }\n    this.mutex.unlock();',
        'await this.sendable.wait();\n    }',
      ],
    ],
    shows: ['raft/chaos-3', 1],
    check: 'all servers apply the same log after the faults have ended',
  },
  {
    bug: 'a denied vote resets the election timer, so that no leader is elected',
    changes: [
      [
        '    const isFree =',
        `    if (term === currentTerm) this.restartElectionTimer();
const isFree =`,
      ],
    ],
    shows: ['raft/stale-candidates', 2],
    check: 'a leader is elected within 5 s',
  },
];
