/**
 * A worker of two-phase commit with two-phase locking (Saltzer and Kaashoek, *Principles of
 * Computer System Design*, §9.5.3 and §9.6.3). It stores some of the keys and locks them for
 * transactions. By voting PREPARED, it promises to follow the coordinator's decision.
 */
import { type Env, LaterReply } from '../../sim/index.ts';
import { type LockMode, LockTable } from '../parts/locks.ts';
import { type Age, isOlder, type Step } from '../parts/transaction.ts';
import { WriteAheadLog } from '../parts/write-ahead-log.ts';
import type { CommitWorker, CommitWorkerConfig, Outcome } from './contract.ts';
import type { DoReply, DoRequest, PrepareRequest, TransactionInfo, Vote } from './messages.ts';

/**
 * The PREPARED log record. It holds everything that a worker needs to commit or abort the
 * transaction after a crash.
 */
interface PreparedRecord extends TransactionInfo {
  readonly is: 'PREPARED';
  readonly ticket: string;
  readonly locks: readonly (readonly [key: string, mode: LockMode])[];
  readonly writes: readonly (readonly [key: string, value: number])[];
}

type LogRecord = PreparedRecord | { readonly is: Outcome; readonly tid: string };

/** The worker's key decisions, one method each. Tests override a method to inject a bug. */
export interface WorkerRules {
  /**
   * Returns true if a transaction with the priority `age` may wait for a lock, and false if it must
   * abort. `conflicting` has the ages of the transactions that it would wait for.
   */
  mayWait(age: Age, conflicting: readonly Age[]): boolean;
  /** Logs the PREPARED record, and calls `vote` when the vote may be sent. */
  promise(log: WriteAheadLog<LogRecord>, record: PreparedRecord, vote: () => void): void;
  /** Returns true if the worker may abort a transaction without asking the coordinator. */
  mayAbortAlone(transaction: { readonly isPrepared: boolean }): boolean;
  /**
   * Given the locks that a prepared transaction held, returns the ones that the worker must restore
   * after a crash.
   */
  locksAfterRestart(locks: PreparedRecord['locks']): PreparedRecord['locks'];
}

export const workerRules: WorkerRules = {
  // Wait-die (not in the book): transactions wait only for younger ones, so no cycle can form.
  mayWait: (age, conflicting) => conflicting.every((other) => isOlder(age, other)),
  promise: (log, record, vote) => log.force(record, vote),
  mayAbortAlone: ({ isPrepared }) => !isPrepared,
  locksAfterRestart: (locks) => locks,
};

/** The part of a transaction that runs at one worker. */
export class Subtransaction {
  readonly info: TransactionInfo;
  readonly ticket: string;
  /** The reply to each transaction step, by index, so that a retransmitted step runs only once. */
  readonly replies: Map<number, LaterReply> = new Map();
  /**
   * The transaction's buffered writes. They are applied only when it commits, so the worker needs
   * no undo log.
   */
  readonly writes: Map<string, number>;
  /** The reply to PREPARE. Undefined until a PREPARE has arrived. */
  vote: LaterReply | undefined;
  /** The reply to COMMIT. Undefined until a COMMIT has arrived. */
  acknowledgement: LaterReply | undefined;

  constructor(info: TransactionInfo, ticket: string, writes: PreparedRecord['writes'] = []) {
    this.info = info;
    this.ticket = ticket;
    this.writes = new Map(writes);
  }

  get isPrepared(): boolean {
    return this.vote !== undefined;
  }
}

export class Worker implements CommitWorker {
  protected readonly env: Env;
  protected readonly config: CommitWorkerConfig;
  protected readonly locks: LockTable = new LockTable();
  private readonly rules: WorkerRules;
  private readonly log: WriteAheadLog<LogRecord>;
  private readonly values = new Map<string, number>();
  /** The transactions that have not ended, by ID. */
  private readonly active = new Map<string, Subtransaction>();
  private nextTicket = 0;

  constructor(env: Env, config: CommitWorkerConfig, rules: WorkerRules) {
    this.env = env;
    this.config = config;
    this.rules = rules;
    this.log = new WriteAheadLog(env);
    this.recover();
    env.serve({
      do: (request: DoRequest) => this.onDo(request),
      prepare: (request: PrepareRequest) => this.onPrepare(request),
      commit: ({ tid }: { tid: string }) => this.onCommit(tid),
      abort: ({ tid }: { tid: string }) => this.onAbort(tid),
    });
  }

  lockedKeys(): string[] {
    return this.locks.keys;
  }

  // --- Execution with two-phase locking (§9.5.3) ------------------------------------------------

  /** Locks the step's key, and then executes the step. */
  private onDo(request: DoRequest): LaterReply | DoReply {
    const { tid, k, ticket, step, age } = request;
    const sub = this.active.get(tid) ?? (ticket === undefined ? this.start(request) : undefined);
    if (sub === undefined || (ticket ?? sub.ticket) !== sub.ticket) return 'ABORTED';
    const earlierReply = sub.replies.get(k);
    if (earlierReply !== undefined) return earlierReply;
    // The transaction is already prepared, so all its steps have run. This request must be a
    // delayed duplicate of a step whose reply the worker forgot in a crash.
    if (sub.isPrepared) return 'ABORTED';
    const mode = step.add === undefined ? 'shared' : 'exclusive';
    const ages = this.locks.conflicts(tid, step.key, mode).map((other) => this.ageOf(other));
    if (ages.length > 0 && !this.rules.mayWait(age, ages)) {
      this.end(sub, 'ABORTED');
      return 'ABORTED';
    }
    const reply = new LaterReply();
    sub.replies.set(k, reply);
    this.locks.claim(tid, step.key, mode, () => reply.answer(this.execute(sub, step)));
    return reply;
  }

  private start({ tid, coordinator, age }: TransactionInfo): Subtransaction {
    const ticket = `${this.env.incarnation}.${this.nextTicket++}`;
    const sub = new Subtransaction({ tid, coordinator, age }, ticket);
    this.active.set(tid, sub);
    this.pollOutcome(sub);
    this.env.setTimer(this.config.giveUpMs, () => {
      if (this.isActive(sub) && this.rules.mayAbortAlone(sub)) this.end(sub, 'ABORTED');
    });
    return sub;
  }

  /**
   * Executes a transaction step whose lock is held. The lock is held until the transaction ends.
   */
  protected execute({ ticket, writes }: Subtransaction, { key, add }: Step): DoReply {
    const value = writes.get(key) ?? this.values.get(key) ?? this.config.initialValue;
    if (add !== undefined) writes.set(key, value + add);
    return { ticket, value };
  }

  // --- Phase one (§9.6.3) -----------------------------------------------------------------------

  private onPrepare(request: PrepareRequest): LaterReply | Vote {
    const { tid, ticket } = request;
    const sub = this.active.get(tid);
    if (sub?.ticket !== ticket) return 'ABORTED';
    if (sub.vote !== undefined) return sub.vote;
    sub.vote = new LaterReply();
    const { env, locks, log } = this;
    env.point('worker:before-prepared');
    const record: PreparedRecord = {
      is: 'PREPARED',
      ...sub.info,
      ticket,
      locks: locks.heldBy(tid),
      writes: [...sub.writes],
    };
    this.rules.promise(log, record, () => {
      if (!this.isActive(sub)) return;
      this.config.report({ type: 'prepared', tid });
      this.show(sub, 'PREPARED');
      this.sendVote(sub, request);
      env.point('worker:after-prepared');
    });
    return sub.vote;
  }

  /** Votes PREPARED. From now on, only the coordinator can end the transaction. */
  protected sendVote(sub: Subtransaction, _request: PrepareRequest): void {
    sub.vote!.answer('PREPARED');
  }

  /**
   * Polls the coordinator for the outcome until the transaction has ended. A prepared transaction
   * cannot end in any other way, so its keys stay locked while the coordinator is unreachable.
   */
  private pollOutcome(sub: Subtransaction): void {
    const { coordinator, tid } = sub.info;
    const { repeatMs } = this.config;
    this.env.setTimer(repeatMs, () => {
      if (!this.isActive(sub)) return;
      if (sub.isPrepared) this.show(sub, 'BLOCKED');
      const node = this.env.random.pick(coordinator);
      const onReply = (outcome: unknown): void => this.onOutcome(tid, outcome as Outcome);
      this.env.request(node, 'outcome', { tid }, onReply, {
        timeoutMs: 10 * repeatMs,
        backsOff: true,
      });
      this.pollOutcome(sub);
    });
  }

  // --- Phase two (§9.6.3) -----------------------------------------------------------------------

  /**
   * Commits or aborts a transaction according to the coordinator's reply.
   * @param outcome undefined if the request failed, or if the coordinator has not decided yet
   */
  protected onOutcome(tid: string, outcome: Outcome | undefined): void {
    if (outcome === 'COMMITTED') this.onCommit(tid);
    if (outcome === 'ABORTED') this.onAbort(tid);
  }

  /**
   * Commits a transaction. The acknowledgement waits until the COMMITTED record is on disk, because
   * the coordinator may then forget the transaction.
   */
  protected onCommit(tid: string): LaterReply | 'DONE' {
    const sub = this.active.get(tid);
    if (sub?.isPrepared !== true) {
      // COMMIT is sent only to workers that have prepared. Since the transaction is not prepared
      // here now, this worker has already committed it. If a delayed duplicate of a step has
      // started the transaction again, discard that copy.
      if (sub !== undefined) this.end(sub, 'ABORTED');
      return 'DONE';
    }
    if (sub.acknowledgement !== undefined) return sub.acknowledgement;
    const acknowledgement = (sub.acknowledgement = new LaterReply());
    this.env.point('worker:before-committed');
    this.log.force({ is: 'COMMITTED', tid }, () => {
      this.end(sub, 'COMMITTED');
      this.env.point('worker:before-ack');
      acknowledgement.answer('DONE');
    });
    return acknowledgement;
  }

  private onAbort(tid: string): void {
    const sub = this.active.get(tid);
    if (sub === undefined) return;
    // The ABORTED record is not forced. If a crash loses it, the worker polls the coordinator and
    // gets ABORTED again.
    if (sub.isPrepared) this.log.write({ is: 'ABORTED', tid });
    this.end(sub, 'ABORTED');
  }

  private end(sub: Subtransaction, outcome: Outcome): void {
    const { tid } = sub.info;
    if (outcome === 'COMMITTED') this.install(sub.writes);
    this.active.delete(tid);
    if (sub.isPrepared) {
      this.show(sub, outcome);
      this.config.report({ type: 'outcome', tid, outcome });
    }
    this.locks.release(tid);
  }

  private install(writes: Iterable<readonly [key: string, value: number]>): void {
    for (const [key, value] of writes) this.values.set(key, value);
  }

  // --- Recovery (§9.6.3) ------------------------------------------------------------------------

  /** Installs the committed transactions in log order, and locks the keys of the prepared ones. */
  private recover(): void {
    const prepared = new Map<string, PreparedRecord>();
    for (const record of this.log.found) {
      if (record.is === 'COMMITTED') this.install(prepared.get(record.tid)?.writes ?? []);
      if (record.is === 'PREPARED') prepared.set(record.tid, record);
      else prepared.delete(record.tid);
    }
    for (const { tid, coordinator, age, ticket, locks, writes } of prepared.values()) {
      const sub = new Subtransaction({ tid, coordinator, age }, ticket, writes);
      sub.vote = new LaterReply();
      sub.vote.answer('PREPARED');
      this.active.set(tid, sub);
      for (const [key, mode] of this.rules.locksAfterRestart(locks)) {
        this.locks.claim(tid, key, mode, () => {});
      }
      this.pollOutcome(sub);
    }
  }

  // --- Helpers ----------------------------------------------------------------------------------

  private ageOf(tid: string): Age {
    return this.active.get(tid)!.info.age;
  }

  /**
   * Returns true if `sub` has not ended. It compares objects instead of IDs, because a delayed
   * request can start a new `Subtransaction` with the same ID.
   */
  protected isActive(sub: Subtransaction): boolean {
    return this.active.get(sub.info.tid) === sub;
  }

  private show(sub: Subtransaction, state: Vote | Outcome | 'BLOCKED'): void {
    this.env.show({ transaction: sub.info.tid, state });
  }
}
