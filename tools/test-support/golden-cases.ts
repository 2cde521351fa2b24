/** The commands whose whole output is stored in `golden/`. */
import type { Bug, Program } from '../bench/explain/bugs.ts';
import { PROGRAMS } from '../bench/explain/causes.ts';

interface GoldenRun {
  /** The arguments of `faultlab`. They apply to a copy of the bug's folder or of examples/. */
  readonly command: string;
  /** Why the run fails. Undefined if it passes. */
  readonly cause?: string;
  readonly planted?: { readonly program: Program; readonly bug: Bug };
}

export interface GoldenCase extends GoldenRun {
  /**
   * The question that a reader asks next: the options of `replay`, or a pattern for the line of the
   * timeline whose event to show. Default: none.
   */
  readonly question?: string | RegExp;
  /**
   * The fact that the answer, or else the report, must show, even after its file has been updated.
   * Each series of spaces and line breaks counts as one space.
   */
  readonly shows: RegExp;
}

/**
 * Returns a run with one of the bugs in `tools/bench/explain/`.
 * @param command by default, the run in which the bug is known to fail
 */
function planted(name: string, cause: string, command?: string): GoldenRun {
  const program = PROGRAMS.find(({ bugs }) => bugs.some(([own]) => own === name))!;
  const bug = program.bugs.find(([own]) => own === name)!;
  const [, scenario, seed] = bug;
  const known = ['run', scenario, '--seed', seed, ...program.options].join(' ');
  return { command: command ?? known, cause, planted: { program, bug } };
}

/** Returns the run of a saved plan of the gallery. */
function gallery(plan: string, cause: string): GoldenRun {
  return { command: `run gallery/regressions/${plan}.json`, cause };
}

/** The cases by the name of their file. */
export const GOLDEN_CASES: Readonly<Record<string, GoldenCase>> = {
  'lab1-early-exit': {
    ...planted('ends the job early', 'The coordinator is done once all reduce tasks have started.'),
    shows: /ran last before the exit.*kind === 'exit'.*state !== 'idle'/,
  },
  'lab2-never-maybe': {
    ...planted(
      'never returns ErrMaybe',
      'The clerk returns ErrVersion for a retry whose first attempt was applied.',
    ),
    shows: /> 120 \| return err;.*replies OK \(reply lost/,
  },
  'lab2-unsaved-put': {
    ...planted('does not save a put', 'The server replies to a put without saving it.'),
    shows: /67 \| this\.table\.set.*> 69 \| return \{ err: 'OK' \}/,
  },
  'lab2-shared-ticket': {
    ...planted('shares the ticket of a lock', 'All clients write the same value to the lock.'),
    shows: /(value = locked, ticket = locked.*){2}/,
  },
  'lab3-longer-log': {
    ...planted('compares logs by length', 'A voter prefers a longer log to one with a later term.'),
    shows: /isUpToDate = true 278 \| lastLogIndex >= log\.lastIndex;/,
  },
  'lab3-refused-votes': {
    ...planted('counts refused votes', 'A candidate counts every reply as a vote.'),
    shows: /votes\.has\(\d\): false -> true, reply = \{term:\d+ voteGranted:false\}/,
  },
  'lab3-old-term': {
    ...planted(
      'commits entries of old terms',
      'A leader commits an entry of an earlier term by counting its copies.',
    ),
    shows: /if \(2 \* copies > this\.peers\.length\).*commitIndex: 1 -> 2/,
  },
  'lab3-truncation': {
    ...planted('always truncates', 'A late AppendEntries removes entries that match.'),
    shows: /firstNew = 0.*entries\[2\] loses \{term:1/,
  },
  'lab3-stale-leader': {
    ...planted('accepts a stale leader', 'A follower accepts AppendEntries of an earlier term.'),
    shows: /args\.term = 1, acceptLeader\(args\.term\) = true.*term = 2/,
  },
  'lab3-unsaved-vote': {
    ...planted('does not save its vote', 'A voter replies without saving its vote.'),
    shows: /the last save before the crash.*votedFor = undefined/,
  },
  'lab3-stale-snapshot': {
    ...planted(
      'installs a stale snapshot',
      'A follower installs a snapshot that is behind its commit index.',
    ),
    question: /commitIndex 182 -> 179/,
    shows: /raft-async\.ts:446 .*182 -> 179/,
  },
  'lab3-type-error': {
    ...planted('uses a lost reply', 'A server reads the term of a reply that was lost.'),
    shows: /if \(reply\.success\) \{ \| \^ reply = undefined/,
  },
  'lab3-grade': {
    ...planted(
      'stays leader in a new term',
      'A leader adopts a later term without stepping down.',
      'grade raft-async.ts --lab 3A --bail --jobs 1',
    ),
    question: /\* s1 +receives reply \{term:2/,
    shows: /raft-async\.ts:217 adoptTerm this\.currentTerm = term; \/\/ 1 -> 2/,
  },
  'lab4-forgotten-attempt': {
    ...planted(
      'forgets an earlier attempt',
      'The clerk returns ErrVersion although an earlier attempt may have been applied.',
    ),
    shows: /isMaybe = attempt\.isMaybe;.*misses put .*\(lost/,
  },
  'lab4-empty-snapshot': {
    ...planted('writes empty snapshots', 'A snapshot contains none of the keys.'),
    shows: /rows = Map \{\}, snapshot = "\[\]"/,
  },
  'lab4-reused-index': {
    ...planted(
      'matches results by index',
      'A deposed leader returns the result of another command at the same index.',
    ),
    question: '--field end --node s0 --from 2s',
    shows: /AppendEntries .*from s2: operations\[s0\/1\/19\]\.end undefined -> \{result:\{\}\}/,
  },
  'lab4-local-read': {
    command: 'run kvraft --servers 3 --time 3s --rate 10 --partition leader@1s..3s --bug K11',
    cause: 'A leader serves a get from its own state, which is stale.',
    shows:
      /(s\d) receives put \{key:k1 .*replies OK.*(?!\1)s\d receives get \{key:k1\}[^}]*ErrNoKey/,
  },
  'lab5-frozen-write': {
    ...planted('writes to a frozen shard', 'A group accepts a put after it has frozen the shard.'),
    question: /\* g\S+ +applies put .*version:4\}/,
    shows: /126 put if \(status === 'absent'\) .*\(frozen\).*131 put return \{ err: 'OK' \};/,
  },
  'lab5-empty-shard': {
    ...planted('moves an empty shard', 'A group returns no keys when it freezes a shard.'),
    question: /applies freezeShard/,
    shows: /:142 .*Object\.entries\(own\.entries\).*\[\]/,
  },

  'stall-lost-task': {
    ...planted('never reassigns a task', 'The task of a crashed worker stays assigned to it.'),
    shows: /map task 0 idle -> running on w2.*crash w2.*these steps repeat.*kind:wait/,
  },
  'stall-held-lock': {
    ...planted('does not unlock after a get', 'The handler of get returns with the mutex locked.'),
    shows: /it was locked in AsyncServer\.get/,
  },
  'stall-election': {
    ...planted('needs too many votes', 'A candidate needs more votes than there are servers.'),
    shows: / 265 \|.*votes\.size = 2, peers\.length = 3/,
  },
  'stall-every-copy': {
    ...planted('needs every copy', 'A leader commits an entry only if all servers have it.'),
    question: '--field copies --from 1.19s --until 1.2s',
    shows: /raft-async\.ts:381 .*copies = 2/,
  },
  'stall-applier': {
    ...planted(
      'does not wake the applier',
      'The applier is not signalled when the commit index rises.',
    ),
    shows: /had committed index 1 .* its lastApplied is still 1 behind/,
  },
  'stall-one-server': {
    ...planted('asks one server forever', 'The clerk never tries another server.'),
    shows: /these steps repeat: .* s0 receives put .*ErrWrongLeader.*leader:4/,
  },

  'protocol-abd': {
    ...gallery(
      'abd-read-00608c',
      'A read returns a value that only a minority has, without writing it back.',
    ),
    shows: /if \(fixed\) await round\(env, 'store', cell\); \| \^ fixed = false/,
  },
  'protocol-kafka': {
    ...gallery(
      'kafka-101-3cb0a4',
      'A broker truncates its log to its high watermark, and then becomes the leader.',
    ),
    shows: /s1 .*disk log\[3\] loses .*leader s0 -> s1/,
  },
  'protocol-fsync': {
    ...gallery(
      'postgres-fsync-844d29',
      'A checkpoint retries a failed fsync, and then discards the log.',
    ),
    shows: /fsync of users fails.*disk users loses \[c0-0 c0-1\]/,
  },
  'protocol-zab': {
    ...gallery(
      'zab-epoch-4ab2da',
      'A follower crashes after it has stored the epoch, but not the history.',
    ),
    shows: /s0 .*disk currentEpoch 1 -> 3.*crash s0 after it saved currentEpoch/,
  },
  'protocol-deposits': {
    ...planted(
      'counts a retry',
      'The bank applies a retried deposit again.',
      'sweep deposits.scenario.ts --faults auto --bail --jobs 1',
    ),
    shows: /deposit \{number:1 amount:10\} from c0: replies ok \S+ \d+ bank disk balance 40 -> 50/,
  },
  'protocol-paxos': {
    ...planted(
      'proposes its own value',
      'A proposer ignores the accepted value that a promise reports.',
    ),
    shows: /const value = own;.*accepted:\{n:/,
  },
  'protocol-chain': {
    ...planted('applies an update twice', 'A server applies a resent update again.'),
    shows: /(s1 receives updates \{updates:\[\{[^}]*sn:1\b.*){2}/,
  },

  'nodejs-forgotten-keys': {
    ...planted(
      'forgets its keys',
      'The server does not restore its idempotency keys after a crash.',
    ),
    shows: /After the restart .* is undefined.*> 14 \| const writes = new Map/,
  },
  'nodejs-no-fsync': {
    ...planted('does not sync', 'The server replies before its log is durable.'),
    shows: /accepted order ann-0.*orders\.log is deleted, and held/,
  },
  'nodejs-zeroed-log': {
    ...planted(
      'does not sync',
      'The server replies before its log is durable, and a crash leaves zeros in the log.',
      'run orders/orders.scenario.ts --seed 2 --set server=server-fixed.js --disk writeback',
    ),
    shows: /orders\.log has zeros in bytes \d+-\d+/,
  },

  'go-skipped-index': {
    ...planted('skips an index', 'The leader raises its last index by 2.'),
    question: /Apply \{index:2/,
    shows: /s0 sent Apply to s0 .*raft\.go:\d+.*the message/,
  },
  'go-forgotten-peer': {
    ...planted('leaves a peer out', 'The leader sends nothing to server 0.'),
    shows: / s1 s2 receives Apply \{index:1/,
  },

  'pass-run': {
    command: 'run raft/basic-agree --impl raft-async.ts --seed 1',
    shows: /faults none .*checked/,
  },
  'pass-sweep': {
    command: 'sweep kv/chaos --impl kv-async.ts --count 5 --jobs 1',
    shows: /5 seeds.*checked the history is linearizable.*a typical seed/,
  },
  'pass-experiment': {
    command: 'run kv --time 3s --crash server@1s..2s',
    shows: /crash server from 1 s to 2 s/,
  },
  'pass-comparison': {
    command: 'sweep kv --time 1s --vary latency=5ms,50ms --vary clients=2,20 --count 3 --jobs 1',
    shows: /5 ?ms +2 .*50 ?ms +20 /,
  },
  'pass-search': {
    command: 'sweep deposits.scenario.ts --faults auto --count 3 --jobs 1',
    shows: /\d+ runs/,
  },
};
