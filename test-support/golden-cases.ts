/** The commands whose whole output is stored in `golden/`. */
import type { Bug, Program } from '../bench/explain/bugs.ts';
import { PROGRAMS } from '../bench/explain/causes.ts';

export interface GoldenCase {
  /** The arguments of `faultlab`. They apply to a copy of the bug's folder or of examples/. */
  readonly command: string;
  /** Why the run fails. Undefined if it passes. */
  readonly cause?: string;
  readonly planted?: { readonly program: Program; readonly bug: Bug };
}

/**
 * Returns a case with one of the bugs in `bench/explain/`.
 * @param command by default, the run in which the bug is known to fail
 */
function planted(name: string, cause: string, command?: string): GoldenCase {
  const program = PROGRAMS.find(({ bugs }) => bugs.some(([own]) => own === name))!;
  const bug = program.bugs.find(([own]) => own === name)!;
  const [, scenario, seed] = bug;
  const known = ['run', scenario, '--seed', seed, ...program.options].join(' ');
  return { command: command ?? known, cause, planted: { program, bug } };
}

/** Returns a case that runs a saved plan of the gallery. */
function gallery(plan: string, cause: string): GoldenCase {
  return { command: `run gallery/regressions/${plan}.json`, cause };
}

/** The cases by the name of their file. */
export const GOLDEN_CASES: Readonly<Record<string, GoldenCase>> = {
  'lab1-early-exit': planted(
    'ends the job early',
    'The coordinator is done once all reduce tasks have started.',
  ),
  'lab2-never-maybe': planted(
    'never returns ErrMaybe',
    'The clerk returns ErrVersion for a retry whose first attempt was applied.',
  ),
  'lab2-unsaved-put': planted(
    'does not save a put',
    'The server replies to a put without saving it.',
  ),
  'lab2-shared-ticket': planted(
    'shares the ticket of a lock',
    'All clients write the same value to the lock.',
  ),
  'lab3-longer-log': planted(
    'compares logs by length',
    'A voter prefers a longer log to one with a later term.',
  ),
  'lab3-refused-votes': planted(
    'counts refused votes',
    'A candidate counts every reply as a vote.',
  ),
  'lab3-old-term': planted(
    'commits entries of old terms',
    'A leader commits an entry of an earlier term by counting its copies.',
  ),
  'lab3-truncation': planted(
    'always truncates',
    'A late AppendEntries removes entries that match.',
  ),
  'lab3-stale-leader': planted(
    'accepts a stale leader',
    'A follower accepts AppendEntries of an earlier term.',
  ),
  'lab3-unsaved-vote': planted(
    'does not save its vote',
    'A voter replies without saving its vote.',
  ),
  'lab3-stale-snapshot': planted(
    'installs a stale snapshot',
    'A follower installs a snapshot that is behind its commit index.',
  ),
  'lab3-type-error': planted(
    'uses a lost reply',
    'A server reads the term of a reply that was lost.',
  ),
  'lab3-grade': planted(
    'stays leader in a new term',
    'A leader adopts a later term without stepping down.',
    'grade raft-async.ts --lab 3A --bail --jobs 1',
  ),
  'lab4-forgotten-attempt': planted(
    'forgets an earlier attempt',
    'The clerk returns ErrVersion although an earlier attempt may have been applied.',
  ),
  'lab4-empty-snapshot': planted('writes empty snapshots', 'A snapshot contains none of the keys.'),
  'lab4-reused-index': planted(
    'matches results by index',
    'A deposed leader returns the result of another command at the same index.',
  ),
  'lab4-local-read': {
    command: 'run kvraft/chaos-3 --seed 2 --bug K11',
    cause: 'A leader serves a get from its own state, which is stale.',
  },
  'lab5-frozen-write': planted(
    'writes to a frozen shard',
    'A group accepts a put after it has frozen the shard.',
  ),
  'lab5-empty-shard': planted(
    'moves an empty shard',
    'A group returns no keys when it freezes a shard.',
  ),

  'stall-lost-task': planted(
    'never reassigns a task',
    'The task of a crashed worker stays assigned to it.',
  ),
  'stall-held-lock': planted(
    'does not unlock after a get',
    'The handler of get returns with the mutex locked.',
  ),
  'stall-election': planted(
    'needs too many votes',
    'A candidate needs more votes than there are servers.',
  ),
  'stall-every-copy': planted(
    'needs every copy',
    'A leader commits an entry only if all servers have it.',
  ),
  'stall-applier': planted(
    'does not wake the applier',
    'The applier is not signalled when the commit index rises.',
  ),
  'stall-one-server': planted('asks one server forever', 'The clerk never tries another server.'),

  'protocol-abd': gallery(
    'abd-read-00608c',
    'A read returns a value that only a minority has, without writing it back.',
  ),
  'protocol-kafka': gallery(
    'kafka-101-3cb0a4',
    'A broker truncates its log to its high watermark, and then becomes the leader.',
  ),
  'protocol-fsync': gallery(
    'postgres-fsync-844d29',
    'A checkpoint retries a failed fsync, and then discards the log.',
  ),
  'protocol-zab': gallery(
    'zab-epoch-4ab2da',
    'A follower crashes after it has stored the epoch, but not the history.',
  ),
  'protocol-deposits': planted(
    'counts a retry',
    'The bank applies a retried deposit again.',
    'sweep deposits.scenario.ts --faults auto --bail --jobs 1',
  ),
  'protocol-paxos': planted(
    'proposes its own value',
    'A proposer ignores the accepted value that a promise reports.',
  ),
  'protocol-chain': planted('applies an update twice', 'A server applies a resent update again.'),

  'nodejs-forgotten-keys': planted(
    'forgets its keys',
    'The server does not restore its idempotency keys after a crash.',
  ),
  'nodejs-no-fsync': planted('does not sync', 'The server replies before its log is durable.'),

  'go-skipped-index': planted('skips an index', 'The leader raises its last index by 2.'),
  'go-forgotten-peer': planted('leaves a peer out', 'The leader sends nothing to server 0.'),

  'pass-run': { command: 'run raft/basic-agree --impl raft-async.ts --seed 1' },
  'pass-sweep': { command: 'sweep kv/chaos --impl kv-async.ts --count 5 --jobs 1' },
  'pass-experiment': { command: 'run kv --time 3s --crash server@1s..2s' },
  'pass-comparison': {
    command: 'sweep kv --time 1s --vary latency=5ms,50ms --vary clients=2,20 --count 3 --jobs 1',
  },
  'pass-search': { command: 'sweep deposits.scenario.ts --faults auto --count 3 --jobs 1' },
};
