import { describe, expect, test } from 'vitest';
import { UNKNOWN, type Env, type LaterReply, type Peer } from '../sim/index.ts';
import { type ApplyMessage, CommandTooLarge, type Raft } from './contract.ts';
import { ports } from './ports.ts';
import { raftOf } from './server.ts';
import { DamagedState } from './storage/record.ts';
import { MemoryPersister } from './testing/memory-persister.ts';
import { paperRules } from './testing/paper-rules.ts';

interface Sent {
  readonly at: number;
  readonly to: number;
  readonly method: string;
  readonly args: { readonly term: number };
  readonly done: (reply: unknown) => void;
}

/** One server of three, with a manually driven clock and network. */
class Bench {
  now = 0;
  readonly sent: Sent[] = [];
  readonly applied: ApplyMessage[] = [];
  readonly persister = new MemoryPersister();
  /** The range of each random number that the server requested. The fake always returns `from`. */
  readonly drawn: [from: number, to: number][] = [];
  /** Writes that are not yet durable, if the disk is slow. */
  readonly unwritten: (() => void)[] = [];
  private timers: { readonly at: number; readonly fn: () => void }[] = [];
  raft!: Raft;

  boot(isDiskSlow = false): this {
    this.timers = [];
    const persist: typeof ports.persist = (_env, storage, changes, whole, done) => {
      if (isDiskSlow) this.unwritten.push(() => storage.persist(changes, whole, done));
      else storage.persist(changes, whole, done);
    };
    const make = raftOf({ rules: paperRules, ports: { ...ports, persist } });
    const env = {
      // The fake env has no now(), because the election timer must use the monotonic clock.
      monotonic: () => this.now,
      random: {
        between: (from: number, to: number) => {
          this.drawn.push([from, to]);
          return from;
        },
      },
      setTimer: (ms: number, fn: () => void) => this.timers.push({ at: this.now + ms, fn }),
    };
    const peers = [0, 1, 2].map((to) => ({
      request: (method: string, args: Sent['args'], done: Sent['done']) =>
        this.sent.push({ at: this.now, to, method, args, done }),
    }));
    const apply = (message: ApplyMessage): undefined => void this.applied.push(message);
    const all = peers as unknown as Peer[];
    this.raft = make(env as unknown as Env, all, 0, this.persister, apply);
    return this;
  }

  /** Advances the clock to `at`, firing timers that are due. */
  until(at: number): void {
    for (;;) {
      const due = this.timers.filter((timer) => timer.at <= at).sort((a, b) => a.at - b.at)[0];
      if (due === undefined) break;
      this.timers.splice(this.timers.indexOf(due), 1);
      this.now = due.at;
      due.fn();
    }
    this.now = at;
  }

  /** Lets the election timer expire and grants one vote. */
  elect(): void {
    this.until(400);
    const { args, done } = this.sent.find(({ method }) => method === 'RequestVote')!;
    done({ term: args.term, voteGranted: true });
  }

  handle(method: string, args: unknown): unknown {
    return this.raft.handlers[method]!(args as never);
  }
}

const heartbeat = { leaderId: 1, prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 };

describe('timers', () => {
  test('an election starts when the timeout passes without a message', () => {
    const bench = new Bench().boot();
    bench.until(399);
    expect(bench.sent).toEqual([]);
    bench.until(400);
    expect(bench.sent).toMatchObject([{ to: 1, method: 'RequestVote' }, { to: 2 }]);
    bench.until(800);
    expect(bench.sent.map(({ at, args }) => [at, args.term])).toEqual([
      [400, 1],
      [400, 1],
      [800, 2],
      [800, 2],
    ]);
  });

  test('§5.2: each election timeout is drawn afresh from 400 to 800 ms', () => {
    const bench = new Bench().boot();
    bench.until(400 + 400);
    bench.handle('AppendEntries', { term: 3, ...heartbeat });
    // Four timeouts are drawn: one at startup, one for each of two elections, and one when the
    // leader's heartbeat arrives.
    expect(bench.drawn).toEqual([1, 2, 3, 4].map(() => [400, 800]));
  });

  test('a heartbeat from the leader postpones the election', () => {
    const bench = new Bench().boot();
    bench.until(300);
    expect(bench.handle('AppendEntries', { term: 1, ...heartbeat })).toMatchObject({
      success: true,
    });
    bench.until(699);
    expect(bench.sent).toEqual([]);
    bench.until(700);
    expect(bench.sent).toHaveLength(2);
  });

  test('a leader sends heartbeats every 100 ms until it steps down', () => {
    const bench = new Bench().boot();
    bench.elect();
    bench.until(720);
    const beats = bench.sent.filter(({ method, to }) => method === 'AppendEntries' && to === 1);
    expect(beats.map(({ at }) => at)).toEqual([400, 500, 600, 700]);
    bench.handle('AppendEntries', { term: 2, ...heartbeat });
    bench.until(1100);
    expect(bench.sent.filter(({ at }) => at > 720)).toEqual([]);
  });

  test('a leader of a new term does not inherit the heartbeats of the old one', () => {
    const bench = new Bench().boot();
    bench.elect();
    bench.handle('AppendEntries', { term: 2, ...heartbeat });
    bench.sent.length = 0;
    bench.until(800);
    const { args, done } = bench.sent[0]!;
    done({ term: args.term, voteGranted: true });
    bench.until(1050);
    const beats = bench.sent.filter(({ method, to }) => method === 'AppendEntries' && to === 1);
    expect(beats.map(({ at }) => at)).toEqual([800, 900, 1000]);
  });
});

describe('a command', () => {
  test('is rejected if it exceeds the size limit, even by a follower', () => {
    const bench = new Bench().boot();
    const largest = 'x'.repeat((1 << 20) - 2);
    expect(bench.raft.start(largest)).toMatchObject({ isLeader: false });
    expect(() => bench.raft.start(`${largest}x`)).toThrow(CommandTooLarge);
    bench.elect();
    const stateSize = bench.persister.stateSize();
    expect(() => bench.raft.start(`${largest}x`)).toThrow(
      'the command has 1048577 bytes; at most 1048576 are accepted',
    );
    expect(bench.persister.stateSize()).toBe(stateSize);
    expect(bench.raft.start(largest)).toEqual({ index: 1, term: 1, isLeader: true });
  });

  test('is applied when a majority has it', () => {
    const bench = new Bench().boot();
    bench.elect();
    expect(bench.raft.getState()).toEqual({ term: 1, isLeader: true, leader: 0 });
    bench.raft.start('x');
    expect(bench.applied).toEqual([]);
    bench.sent.at(-1)!.done({ term: 1, success: true });
    expect(bench.applied).toEqual([{ kind: 'command', index: 1, command: 'x' }]);
    expect(bench.raft.view!()).toMatchObject({ commitIndex: 1, lastApplied: 1 });
  });
});

describe('the effects of a step wait for the disk', () => {
  test('requests', () => {
    const bench = new Bench().boot(true);
    bench.until(400);
    expect(bench.sent).toEqual([]);
    bench.unwritten.shift()!();
    expect(bench.sent).toHaveLength(2);
  });

  test('replies, including those to duplicate requests', () => {
    const bench = new Bench().boot(true);
    const ask = { term: 1, candidateId: 1, lastLogIndex: 0, lastLogTerm: 0 };
    const answers = [bench.handle('RequestVote', ask), bench.handle('RequestVote', ask)];
    const given: unknown[] = [];
    for (const answer of answers) (answer as LaterReply).whenAnswered((reply) => given.push(reply));
    expect(given).toEqual([]);
    bench.unwritten.shift()!();
    const granted = { term: 1, voteGranted: true };
    expect(given).toEqual([granted, granted]);
    // With no pending writes, the reply is immediate.
    expect(bench.handle('RequestVote', ask)).toEqual(granted);
  });

  test('the leader counts its own entry only once it is durable', () => {
    const bench = new Bench().boot(true);
    bench.until(400);
    bench.unwritten.shift()!();
    const { done } = bench.sent[0]!;
    done({ term: 1, voteGranted: true });
    bench.raft.start('x');
    expect(bench.raft.view!().commitIndex).toBe(0);
    bench.unwritten.shift()!();
    bench.sent.at(-1)!.done({ term: 1, success: true });
    expect(bench.applied).toHaveLength(1);
  });
});

describe('a crash', () => {
  test('preserves the term, the vote, the log and the snapshot', () => {
    const bench = new Bench().boot();
    bench.elect();
    for (const command of ['x', 'y']) {
      bench.raft.start(command);
      const { done } = bench.sent.findLast(({ to }) => to === 1)!;
      done({ term: 1, success: true });
    }
    bench.raft.snapshot(1, 'x');
    bench.boot();
    const view = bench.raft.view!();
    expect(view).toMatchObject({ role: 'follower', currentTerm: 1, votedFor: 0, lastApplied: 1 });
    expect(view.log).toMatchObject({ snapshotIndex: 1, snapshotTerm: 1, lastIndex: 2 });
    expect(view.log.command(2)).toBe('y');
    expect(bench.persister.readSnapshot()).toBe('x');
  });

  test('with damaged state prevents the server from starting', () => {
    const bench = new Bench().boot();
    bench.elect();
    bench.persister.state = bench.persister.state.replace('[1,0]', '[0,0]');
    expect(() => bench.boot()).toThrow(DamagedState);
    expect(() => bench.boot()).toThrow('raft state: record 1 does not match its checksum');
  });
});

describe('a request whose arguments are not an object', () => {
  const methods = ['RequestVote', 'AppendEntries', 'InstallSnapshot'];
  const nonsense = [undefined, null, 7, 'term 9', true, [{ term: 9 }]];

  test.each(methods)('is dropped as unknown by %s, and changes nothing', (method) => {
    const bench = new Bench().boot();

    expect(nonsense.map((args) => bench.handle(method, args))).toEqual(nonsense.map(() => UNKNOWN));
    expect(bench.raft.getState()).toEqual({ term: 0, isLeader: false });
    expect(bench.persister.state).toBe('');
  });
});
