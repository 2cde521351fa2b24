/**
 * A worker of two-phase commit with two-phase locking: Saltzer and Kaashoek, *Principles of
 * Computer System Design*, chapter 9. It has some of the keys, locks them for transactions, and
 * promises to do whatever their coordinator will say.
 *
 * "Ours" marks what the book leaves open.
 */
import { type Env, LaterReply } from '../../sim/index.ts';
import { retryUntilReply } from '../parts/retry.ts';
import { type LockMode, LockTable } from '../parts/locks.ts';
import { type Age, isOlder, type Step } from '../parts/transaction.ts';
import { WriteAheadLog } from '../parts/write-ahead-log.ts';

/** What a coordinator says of a transaction in the first place. */
export interface Introduction {
  readonly tid: string;
  /** The nodes that can say how it ended. */
  readonly coordinator: readonly string[];
  readonly age: Age;
}

/** The k-th step of a transaction. */
export interface DoRequest extends Introduction {
  readonly k: number;
  readonly step: Step;
  /** From the answer to the first request to this worker; that one has none. */
  readonly ticket?: string | undefined;
}
export type DoReply = { readonly ticket: string; readonly value: number } | 'ABORTED';

export interface PrepareRequest {
  readonly tid: string;
  readonly ticket: string;
  /** Paxos Commit: what to send to the coordinator's group, which agrees on it. */
  readonly vote?: object | undefined;
}
export type Vote = 'PREPARED' | 'ABORTED';
export type Outcome = 'COMMITTED' | 'ABORTED';

/** What a worker must not forget before it votes. */
export interface Prepared extends Introduction {
  readonly is: 'PREPARED';
  readonly ticket: string;
  readonly locks: readonly (readonly [key: string, mode: LockMode])[];
  readonly writes: readonly (readonly [key: string, value: number])[];
}
export type LogRecord = Prepared | { readonly is: Outcome; readonly tid: string };

/** The decisions of a worker. A known mistake is one of them replaced. */
export const workerRules = {
  /**
   * Wait-die (ours): a transaction waits for younger ones only, so that none wait in a circle. One
   * that is not older than all before it aborts.
   */
  mayWait: (age: Age, before: readonly Age[]): boolean => before.every((one) => isOlder(age, one)),
  /** When may a lock be released that was only needed to read? At the very end (§9.5.3). */
  releasesAfterRead: (): boolean => false,
  /** A vote is a promise, so it leaves when its record is on disk (§9.6.3). */
  promise: (log: WriteAheadLog<LogRecord>, record: Prepared, vote: () => void): void =>
    log.force(record, vote),
  /** A worker may abort by itself until it has promised not to (§9.6.3). */
  mayAbortAlone: ({ isPrepared }: { isPrepared: boolean }): boolean => !isPrepared,
  /** Which locks does a prepared transaction have after a restart? All that it had. */
  locksAfterRestart: (locks: Prepared['locks']): Prepared['locks'] => locks,
};
export type WorkerRules = typeof workerRules;

/** How long workers and coordinators wait, in ms. */
export interface Patience {
  /** Before they ask again. */
  readonly repeatMs: number;
  /** Before they give a transaction up. */
  readonly giveUpMs: number;
}

/** A transaction at one worker. */
class Part {
  readonly about: Introduction;
  readonly ticket: string;
  /** By step: a repeated request gets the same answer. */
  readonly replies = new Map<number, LaterReply>();
  /** New values, kept aside until the transaction commits. */
  readonly writes: Map<string, number>;
  vote: LaterReply | undefined;
  acknowledgement: LaterReply | undefined;

  constructor(about: Introduction, ticket: string, writes: Prepared['writes'] = []) {
    this.about = about;
    this.ticket = ticket;
    this.writes = new Map(writes);
  }

  get isPrepared(): boolean {
    return this.vote !== undefined;
  }
}

export class Worker {
  readonly locks: LockTable = new LockTable();
  private readonly env: Env;
  private readonly rules: WorkerRules;
  private readonly patience: Patience;
  private readonly log: WriteAheadLog<LogRecord>;
  private readonly values = new Map<string, number>();
  private readonly parts = new Map<string, Part>();
  private readonly firstValue: number;
  private tickets = 0;

  /** @param firstValue of every key */
  constructor(env: Env, firstValue: number, patience: Patience, rules: WorkerRules) {
    this.env = env;
    this.firstValue = firstValue;
    this.patience = patience;
    this.rules = rules;
    this.log = new WriteAheadLog(env);
    this.recover();
    env.serve({
      do: (request: DoRequest) => this.do(request),
      prepare: (request: PrepareRequest) => this.prepare(request),
      commit: ({ tid }: { tid: string }) => this.commit(tid),
      abort: ({ tid }: { tid: string }) => this.abort(tid),
    });
  }

  // --- the transaction does its work ------------------------------------------------------------

  /** Each use of a key comes after its lock (§9.5.3). */
  private do(request: DoRequest): LaterReply | DoReply {
    const { tid, k, ticket, step } = request;
    const part = this.parts.get(tid) ?? (ticket === undefined ? this.begin(request) : undefined);
    // A part that was aborted, and has begun again for a late request, has another ticket (ours).
    if (part === undefined || (ticket ?? part.ticket) !== part.ticket) return 'ABORTED';
    const repeated = part.replies.get(k);
    if (repeated !== undefined) return repeated;
    // A late request: all steps were done before the vote, even if that was before a crash.
    if (part.isPrepared) return 'ABORTED';
    const reply = new LaterReply();
    part.replies.set(k, reply);
    const mode = step.add === undefined ? 'shared' : 'exclusive';
    const before = this.locks.conflicts(tid, step.key, mode);
    if (
      before.length > 0 &&
      !this.rules.mayWait(
        request.age,
        before.map((id) => this.ageOf(id)),
      )
    ) {
      this.end(part, 'ABORTED');
      return 'ABORTED';
    }
    this.locks.claim(tid, step.key, mode, () => reply.answer(this.use(part, step)));
    return reply;
  }

  private begin(about: Introduction): Part {
    const { tid, coordinator, age } = about;
    const ticket = `${this.env.incarnation}.${this.tickets++}`;
    const part = new Part({ tid, coordinator, age }, ticket);
    this.parts.set(tid, part);
    this.askLater(part);
    this.giveUpLater(part);
    return part;
  }

  private use(part: Part, { key, add }: Step): DoReply {
    const { ticket, writes, about } = part;
    const value = writes.get(key) ?? this.read(key);
    if (add !== undefined) writes.set(key, value + add);
    else if (this.rules.releasesAfterRead()) this.locks.release(about.tid, key);
    return { ticket, value };
  }

  /** Nothing may come any more, so it is over at some time, unless it is prepared. */
  private giveUpLater(part: Part): void {
    this.env.setTimer(this.patience.giveUpMs, () => {
      if (this.isHere(part) && this.rules.mayAbortAlone(part)) this.end(part, 'ABORTED');
    });
  }

  // --- phase one --------------------------------------------------------------------------------

  private prepare({ tid, ticket, vote: agreed }: PrepareRequest): LaterReply | Vote {
    const part = this.parts.get(tid);
    if (part?.ticket !== ticket) return 'ABORTED';
    if (part.vote !== undefined) return part.vote;
    const vote = (part.vote = new LaterReply());
    const { env, locks, log } = this;
    env.point('worker:before-prepared');
    const record: Prepared = {
      is: 'PREPARED',
      ...part.about,
      ticket,
      locks: locks.heldBy(tid),
      writes: [...part.writes],
    };
    this.rules.promise(log, record, () => {
      if (!this.isHere(part)) return;
      this.show(part, 'PREPARED');
      vote.answer('PREPARED');
      if (agreed !== undefined) this.vote(part, agreed);
      env.point('worker:after-prepared');
    });
    return vote;
  }

  private vote(part: Part, vote: object): void {
    const { coordinator, tid } = part.about;
    const take = (outcome: Outcome): void => {
      if (outcome === 'COMMITTED') this.commit(tid);
      else this.abort(tid);
    };
    const isOver = (): boolean => !this.isHere(part);
    const { repeatMs } = this.patience;
    retryUntilReply(this.env, coordinator, 'vote', vote, take, { repeatMs, isOver });
  }

  /** Ask how it has ended. A prepared transaction can do nothing else: its keys are blocked. */
  private askLater(part: Part): void {
    const { coordinator, tid } = part.about;
    const { repeatMs } = this.patience;
    const take = (outcome: unknown): void => {
      if (outcome === 'COMMITTED') this.commit(tid);
      if (outcome === 'ABORTED') this.abort(tid);
    };
    this.env.setTimer(repeatMs, () => {
      if (!this.isHere(part)) return;
      if (part.isPrepared) this.show(part, 'BLOCKED');
      const node = this.env.random.pick(coordinator);
      this.env.request(node, 'outcome', { tid }, take, { timeoutMs: 10 * repeatMs });
      this.askLater(part);
    });
  }

  // --- phase two --------------------------------------------------------------------------------

  /** Acknowledged when it is on disk. */
  private commit(tid: string): LaterReply | 'DONE' {
    const part = this.parts.get(tid);
    if (part?.isPrepared !== true) {
      // It was committed before; a late request has begun it again.
      if (part !== undefined) this.end(part, 'ABORTED');
      return 'DONE';
    }
    if (part.acknowledgement !== undefined) return part.acknowledgement;
    const acknowledgement = (part.acknowledgement = new LaterReply());
    this.env.point('worker:before-committed');
    this.log.force({ is: 'COMMITTED', tid }, () => {
      this.end(part, 'COMMITTED');
      this.env.point('worker:before-ack');
      acknowledgement.answer('DONE');
    });
    return acknowledgement;
  }

  private abort(tid: string): void {
    const part = this.parts.get(tid);
    if (part === undefined) return;
    // It need not be on disk: whoever asks for a transaction without a record hears the same.
    if (part.isPrepared) this.log.write({ is: 'ABORTED', tid });
    this.end(part, 'ABORTED');
  }

  private end(part: Part, outcome: Outcome): void {
    const { tid } = part.about;
    if (outcome === 'COMMITTED') this.install(part.writes);
    this.parts.delete(tid);
    if (part.isPrepared) this.show(part, outcome);
    this.locks.release(tid);
  }

  private install(writes: Iterable<readonly [key: string, value: number]>): void {
    for (const [key, value] of writes) this.values.set(key, value);
  }

  // --- after a crash ----------------------------------------------------------------------------

  /**
   * Install what is committed, in the order of the log, and lock what is only prepared (§9.6.3).
   */
  private recover(): void {
    const prepared = new Map<string, Prepared>();
    for (const record of this.log.found) {
      if (record.is === 'PREPARED') prepared.set(record.tid, record);
      else {
        if (record.is === 'COMMITTED') this.install(prepared.get(record.tid)?.writes ?? []);
        prepared.delete(record.tid);
      }
    }
    for (const { tid, coordinator, age, ticket, locks, writes } of prepared.values()) {
      const part = new Part({ tid, coordinator, age }, ticket, writes);
      part.vote = new LaterReply();
      part.vote.answer('PREPARED');
      this.parts.set(tid, part);
      for (const [key, mode] of this.rules.locksAfterRestart(locks)) {
        this.locks.claim(tid, key, mode, () => {});
      }
      this.askLater(part);
    }
  }

  // --- small things -----------------------------------------------------------------------------

  private read(key: string): number {
    return this.values.get(key) ?? this.firstValue;
  }

  private ageOf(tid: string): Age {
    return this.parts.get(tid)!.about.age;
  }

  /** Is it the same part still, and not another one under its name? */
  private isHere(part: Part): boolean {
    return this.parts.get(part.about.tid) === part;
  }

  private show(part: Part, state: Vote | Outcome | 'BLOCKED'): void {
    this.env.show({ transaction: part.about.tid, state });
  }
}
