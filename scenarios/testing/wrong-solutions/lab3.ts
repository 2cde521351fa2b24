import { otherLab3Edits } from './lab3-other.ts';
import type { WrongEdits } from './wrong-solution.ts';

export const lab3Edits: WrongEdits = {
  file: 'examples/raft-async.ts',
  edits: [
    {
      rule: 'rule 1 of lab 3A',
      bug: 'half of the votes win an election',
      changes: [
        [
          'reply !== undefined && 2 * votes.size > this.peers.length',
          'reply !== undefined && 2 * votes.size >= this.peers.length',
        ],
      ],
      shows: ['raft/election-chaos servers=4', 1],
    },
    {
      rule: 'rule 2 of lab 3A',
      bug: 'a heartbeat clears the vote',
      changes: [
        [
          `    this.role = 'follower';
    this.restartElectionTimer();`,
          `    this.role = 'follower';
this.votedFor = undefined;
this.restartElectionTimer();`,
        ],
      ],
      shows: ['raft/useless-requests', 1],
    },
    {
      rule: 'rule 3 of lab 3A',
      bug: 'the term of a reply is ignored',
      changes: [
        ['    this.adoptTerm(reply.term);', '    if (reply.term > args.term) return undefined;'],
      ],
      shows: ['raft/deaf-leader', 1],
    },
    {
      rule: 'rule 4 of lab 3A',
      bug: 'a candidate of an earlier term gets a vote',
      changes: [['term === currentTerm && isFree', 'isFree']],
      shows: ['raft/old-requests', 1],
    },
    {
      rule: 'rule 5 of lab 3A',
      bug: 'a candidate does not step down for the winner',
      changes: [
        [
          `return false;
    this.role = 'follower';`,
          'return false;',
        ],
      ],
      shows: ['raft/election-chaos', 3],
      isAdvice: true,
    },
    {
      rule: 'rule 6 of lab 3A',
      bug: 'a denied vote resets the election timer',
      changes: [
        [
          '    const isFree =',
          `    if (term === currentTerm) this.restartElectionTimer();
const isFree =`,
        ],
      ],
      shows: ['raft/useless-requests', 1],
      isAdvice: true,
    },
    {
      rule: 'rule 7 of lab 3A',
      bug: 'an idle leader resigns after three seconds',
      changes: [
        [
          `    while (this.isLeading(term)) {
      await this.env.sleep`,
          `    for (let beats = 0; this.isLeading(term) && beats < 30; beats++) {
      await this.env.sleep`,
        ],
      ],
      shows: ['raft/idle', 1],
    },
    {
      rule: 'rule 8 of lab 3A',
      bug: 'the heartbeat task of a term runs in later terms',
      changes: [
        [
          `while (this.isLeading(term)) {
      await this.env.sleep`,
          `for (;;) {
      await this.env.sleep`,
        ],
      ],
      shows: ['raft/many-terms', 1],
    },
    {
      rule: 'rule 1 of lab 3B',
      bug: 'a new leader appends a no-op entry',
      changes: [
        [
          "    env.spawn('replicator'",
          `    this.start(null);
env.spawn('replicator'`,
        ],
      ],
      shows: ['TestBasicAgree3B', 1],
    },
    {
      rule: 'rule 2 of lab 3B',
      bug: 'a falsy command is not applied',
      changes: [
        [
          '      await this.apply(message);',
          "      if (message.kind === 'snapshot' || message.command) await this.apply(message);",
        ],
      ],
      shows: ['raft/any-value', 1],
    },
    {
      rule: 'rule 3 of lab 3B',
      bug: 'a rejected heartbeat starts no repair',
      changes: [
        [
          '    // Ignore a stale rejection,',
          `    if (entries.length === 0) return false;
// Ignore a stale rejection,`,
        ],
      ],
      shows: ['raft/catch-up', 1],
    },
    {
      bug: 'entries are sent once, and the reply to a heartbeat acknowledges nothing',
      changes: [
        [
          'const entries = log.from(prevLogIndex + 1);',
          'const entries = log.from(prevLogIndex + 1); this.nextIndex[to] += entries.length;',
        ],
        ['if (prevLogIndex !== this.nextIndex[to]! - 1) return false;', ''],
        [
          'this.acknowledge(to, prevLogIndex',
          'if (entries.length > 0) this.acknowledge(to, prevLogIndex',
        ],
      ],
      shows: ['raft/catch-up', 1],
      check: 'a leader commits without a new command',
    },
    {
      rule: 'rule 4 of lab 3B',
      bug: 'a vote ignores the length of the log',
      changes: [
        ['lastLogTerm === ownTerm && lastLogIndex >= log.lastIndex', 'lastLogTerm === ownTerm'],
      ],
      shows: ['raft/catch-up', 2],
    },
    {
      rule: 'rule 5 of lab 3B',
      bug: 'a leader commits entries of earlier terms by counting',
      changes: [['      if (this.log.term(n) !== this.currentTerm) return;\n', '']],
      shows: ['raft/figure-8-by-hand', 1],
    },
    {
      rule: 'rule 6 of lab 3B',
      bug: 'matchIndex becomes the current end of the log',
      changes: [
        [
          'this.acknowledge(to, prevLogIndex + entries.length);',
          'this.acknowledge(to, log.lastIndex);',
        ],
      ],
      shows: ['raft/late-replies', 1],
      cites: 'rule 5 of lab 3B',
    },
    {
      rule: 'rule 7 of lab 3B',
      bug: 'a follower truncates after the last entry of a request',
      changes: [
        [
          '    // "Set commitIndex = min',
          `    const end = Math.max(prevLogIndex + entries.length, this.commitIndex);
if (end < log.lastIndex) { log.replaceFrom(end + 1, []); this.persist(); }
// "Set commitIndex = min`,
        ],
      ],
      shows: ['raft/late-replies', 1],
    },
    {
      rule: 'rule 8 of lab 3B',
      bug: 'an old request lowers commitIndex',
      changes: [
        [
          `    if (index <= this.commitIndex) return;
    this.commitIndex = index;`,
          '    this.commitIndex = Math.max(index, this.lastApplied - 1);',
        ],
      ],
      shows: ['raft/network-chaos', 1],
      isAdvice: true,
    },
    {
      rule: 'rule 9 of lab 3B',
      bug: 'a leader waits for a heartbeat while a follower is silent',
      changes: [
        [
          `    this.sendable.broadcast();
    return {`,
          `if (this.others.every((i) => this.matchIndex[i] >= index - 3))
  this.sendable.broadcast();
    return {`,
        ],
      ],
      shows: ['raft/steady', 1],
    },
    {
      rule: 'rule 1 of lab 3C',
      bug: 'a leader does not persist a new command',
      changes: [
        [
          `    log.replaceFrom(index, [{ term, command }]);
    this.persist();`,
          '    log.replaceFrom(index, [{ term, command }]);',
        ],
      ],
      shows: ['raft/forgotten-entry', 1],
    },
    {
      rule: 'rule 2 of lab 3C',
      bug: 'a restarted server skips the entries that it had applied',
      changes: [
        [
          'JSON.stringify({ currentTerm, votedFor, log })',
          'JSON.stringify({ currentTerm, votedFor, log, applied: this.lastApplied })',
        ],
        [
          '    this.lastApplied = log.snapshotIndex;',
          '    this.commitIndex = this.lastApplied = JSON.parse(text).applied;',
        ],
      ],
      shows: ['raft/forgotten-entry', 1],
      cites: 'rule 3 of lab 3B',
    },
    {
      rule: 'rule 3 of lab 3C',
      bug: 'a leader backs up one entry per round trip',
      changes: [['this.nextIndexAfterConflict(reply, prevLogIndex),', 'prevLogIndex,']],
      shows: ['raft/backup-unreliable', 1],
      cites: 'the Limits table of lab 3B',
    },
    {
      rule: 'rule 1 of lab 3D',
      bug: 'snapshot() keeps the log',
      changes: [
        [
          `    this.log.compact(index, this.log.term(index)!);
    this.persist(snapshot);`,
          '',
        ],
      ],
      shows: ['raft/growth', 1],
      cites: 'rule 8 of lab 3D',
    },
    {
      rule: 'rule 2 of lab 3D',
      bug: 'a save without a new snapshot erases the old one',
      changes: [
        [
          'snapshot: string | undefined = this.persister.readSnapshot()',
          'snapshot: string | undefined = this.latest',
        ],
        [
          `    const { currentTerm, votedFor, log } = this;
    this.persister`,
          `    this.latest = snapshot;
const { currentTerm, votedFor, log } = this;
    this.persister`,
        ],
      ],
      shows: ['raft/catch-up-by-snapshot', 1],
    },
    {
      rule: 'rule 3 of lab 3D',
      bug: 'a restarted server applies the last entry of its snapshot',
      changes: [
        [
          '    this.lastApplied = log.snapshotIndex;',
          '    this.lastApplied = Math.max(0, log.snapshotIndex - 1);',
        ],
      ],
      shows: ['raft/catch-up-by-snapshot', 1],
      cites: 'rule 3 of lab 3B',
    },
    {
      bug: 'a late rejection makes the leader send the same snapshot forever',
      changes: [
        ['    if (prevLogIndex !== this.nextIndex[to]! - 1) return false;\n', ''],
        ['      this.matchIndex[to]! + 1,\n', ''],
        [
          '    this.acknowledge(to, lastIncludedIndex);',
          'if (lastIncludedIndex <= this.matchIndex[to]) return false;\n' +
            'this.acknowledge(to, lastIncludedIndex);',
        ],
      ],
      shows: ['raft/catch-up-by-snapshot', 1],
      check: 'a command is committed within 10 s',
    },
    {
      rule: 'rule 4 of lab 3D',
      bug: 'an old snapshot replaces a newer one',
      changes: [
        [
          `&& index > this.commitIndex) {
      this.log.compact(index, term);`,
          `) {
      this.log.compact(index, term);`,
        ],
      ],
      shows: ['raft/slow-snapshots', 1],
      cites: 'rule 3 of lab 3B',
    },
    {
      rule: 'rule 5 of lab 3D',
      bug: 'installing a snapshot does not wake the applier',
      changes: [
        [
          `snapshot: data };
      this.applicable.signal();`,
          'snapshot: data };',
        ],
      ],
      shows: ['raft/catch-up-by-snapshot', 1],
      cites: 'rule 3 of lab 3B',
    },
    {
      rule: 'rule 6 of lab 3D',
      bug: 'installing a snapshot discards the whole log',
      changes: [
        [
          '      this.log.compact(index, term);',
          `      this.log.replaceFrom(Math.min(index, this.log.lastIndex + 1), []);
this.log.compact(index, term);`,
        ],
      ],
      shows: ['raft/slow-snapshots', 1],
    },
    {
      rule: 'rule 7 of lab 3D',
      bug: 'a candidate with an empty log sends lastLogTerm 0',
      changes: [
        [
          'const lastLogTerm = this.log.term(lastLogIndex)!;',
          'const lastLogTerm = this.log.entries.length > 1 ? this.log.term(lastLogIndex) : 0;',
        ],
      ],
      shows: ['raft/catch-up-by-snapshot', 1],
      cites: 'the Limits table of lab 3A',
    },
    {
      rule: 'rule 8 of lab 3D',
      bug: 'every snapshot gets a file of its own',
      changes: [
        [
          '    this.persist(snapshot);\n',
          `    this.env.disk.save(\`archive \${index}\`, this.persister.readState());
this.persist(snapshot);
`,
        ],
      ],
      shows: ['raft/growth', 1],
    },
    ...otherLab3Edits,
  ],
};
