/**
 * The leader of a group: it has the lock table and runs two-phase commit (Spanner, §4.2.1). All of
 * it is lost with the leader, but for what is in the log.
 */
import { type Env, LaterReply } from '../../sim/index.ts';
import { retryUntilReply } from '../parts/retry.ts';
import { type LockMode, LockTable } from '../parts/locks.ts';
import type { ServiceReplica } from '../parts/service.ts';
import { type Age, isOlder } from '../parts/transaction.ts';
import type { LogRecord, Outcome, Prepared, Tablet, Writes } from './tablet.ts';
import type { TrueTime } from './true-time.ts';

export interface ReadRequest {
  readonly tid: string;
  readonly age: Age;
  readonly key: string;
  /** From the first answer of this group. With it the locks since then are still there. */
  readonly ticket?: string | undefined;
}
export type ReadReply = { readonly ticket: string; readonly value: number } | 'ABORTED';

/** What a client sends to all groups that it has read or written. */
export interface CommitRequest {
  readonly tid: string;
  readonly ticket: string;
  readonly coordinator: string;
  readonly participants: readonly string[];
  readonly writes: Writes;
}

/** From a participant to the coordinator; it is answered with the outcome. */
export interface Vote {
  readonly tid: string;
  readonly group: string;
  /** Prepare time stamp; absent: it has aborted. */
  readonly ts?: number | undefined;
}

/** The decisions of a leader. A known mistake is one of them replaced. */
export interface LeaderRules {
  /** An older transaction aborts younger ones, unless they are prepared (§4.2.1, wound-wait). */
  mayWound(other: { readonly isPrepared: boolean }): boolean;
  /** When was the commit request received, by the clock whose bound makes it certain? */
  receivedAt(env: Env, tt: TrueTime): number;
  /** Nobody sees a commit before its time stamp has passed for certain (§4.1.2, commit wait). */
  commitWait(tt: TrueTime, ts: number, done: () => void): void;
}

/** What a leader needs to know of its node and its group. */
export interface Office {
  readonly env: Env;
  readonly tt: TrueTime;
  readonly tablet: Tablet;
  readonly service: ServiceReplica;
  readonly rules: LeaderRules;
  /** Its name in leases. */
  readonly holder: string;
  /** Give the lease up. */
  readonly resign: () => void;
  readonly group: string;
  readonly nodesOf: (group: string) => readonly string[];
  readonly repeatMs: number;
  readonly giveUpMs: number;
}

/** A transaction at this group. */
class Part {
  readonly tid: string;
  readonly age: Age;
  readonly ticket: string;
  /** It has a place in the log, or is on its way there: nobody but its coordinator can end it. */
  isPrepared = false;
  request: CommitRequest | undefined;
  receivedAt = 0;
  hasLocks = false;
  /** By participant, its prepare time stamp. */
  readonly votes = new Map<string, number>();
  /** Who waits for an answer. */
  readonly waiting: LaterReply[] = [];

  constructor(tid: string, age: Age, ticket: string) {
    this.tid = tid;
    this.age = age;
    this.ticket = ticket;
  }
}

/** What a sweep must have seen. */
export const BLOCKED = 'a prepared transaction waited for its coordinator';

export class Leader {
  private readonly office: Office;
  private readonly locks = new LockTable();
  private readonly parts = new Map<string, Part>();
  private tickets = 0;
  /** Records on their way into the log. */
  private underWay = 0;
  /** `s_max` of the paper: the highest time stamp that it has given, or promised not to give. */
  private lastGiven: number;
  private isOver = false;

  /** It begins with the locks of what is prepared, and goes on to ask for the outcomes. */
  constructor(office: Office) {
    this.office = office;
    const { lease, prepared } = office.tablet.state;
    this.lastGiven = lease.from;
    for (const one of prepared) {
      const part = new Part(one.tid, one.age, '');
      part.isPrepared = true;
      this.parts.set(one.tid, part);
      for (const [key, mode] of one.locks) this.locks.claim(one.tid, key, mode, () => {});
      this.vote(part, one);
    }
  }

  get lockedKeys(): string[] {
    return this.locks.keys;
  }

  /** Another one has the lease. */
  close(): void {
    this.isOver = true;
  }

  /**
   * It may only act while its lease lasts for certain, and give time stamps within it (§4.1.1,
   * §4.1.2). Ask at the moment of acting.
   */
  mayAct(ts = 0): boolean {
    const { tt, tablet } = this.office;
    return Math.max(ts, tt.now().latest) < tablet.state.lease.until;
  }

  // --- time stamps ------------------------------------------------------------------------------

  /**
   * Log a record with a time stamp above all others, and within the lease. Chosen and submitted in
   * one step, so that the order of the log is that of the time stamps.
   */
  private stamp(
    least: number,
    make: (ts: number) => LogRecord,
    done: (ts: number) => void = () => {},
  ): void {
    if (this.isOver) return;
    const ts = Math.max(least, this.lastGiven + 1);
    if (!this.mayAct(ts)) {
      this.office.env.setTimer(10, () => this.stamp(least, make, done));
      return;
    }
    this.promise(ts);
    this.log(make(ts), () => done(ts));
  }

  /** Give only time stamps above this from now on. */
  private promise(ts: number): void {
    this.lastGiven = Math.max(this.lastGiven, ts);
    this.office.env.show({ lastGiven: this.lastGiven });
  }

  private log(record: LogRecord, done: () => void): void {
    this.underWay++;
    this.office.service.submit(record, (answer) => {
      this.underWay--;
      if (this.isOver) return;
      // Without an answer only the log says what has become of it, to whoever leads next.
      if (answer === undefined) this.office.resign();
      else done();
    });
  }

  /** For replicas that are behind because nothing happens (§4.2.4). */
  tick(ts: number): void {
    if (this.office.tablet.state.last >= ts || this.underWay > 0) return;
    this.stamp(ts, (given) => ({ op: 'tick', ts: given }));
  }

  /** Is it certain that nothing changes up to this time? Then it stays so (§4.2.2). */
  settles(ts: number): boolean {
    const { prepared } = this.office.tablet.state;
    if (!this.mayAct(ts) || this.underWay > 0 || prepared.length > 0) return false;
    this.promise(ts);
    return true;
  }

  // --- reads, under locks -----------------------------------------------------------------------

  read({ tid, age, key, ticket }: ReadRequest): LaterReply | ReadReply {
    const part = this.parts.get(tid) ?? (ticket === undefined ? this.begin(tid, age) : undefined);
    if (part === undefined || (ticket ?? part.ticket) !== part.ticket) return 'ABORTED';
    // A late copy: it would see what its own transaction has written, perhaps in commit wait.
    if (part.request !== undefined) return 'ABORTED';
    const reply = new LaterReply();
    this.lock(part, key, 'shared', () => {
      // Whoever wrote that had the lock until its time stamp had passed.
      const { env, tablet } = this.office;
      const [seen, value] = tablet.read(key);
      env.show({ seen });
      reply.answer({ ticket: part.ticket, value });
    });
    return reply;
  }

  private begin(tid: string, age: Age): Part {
    const { env, holder, giveUpMs } = this.office;
    const part = new Part(tid, age, `${holder}.${this.tickets++}`);
    this.parts.set(tid, part);
    env.setTimer(giveUpMs, () => this.drop(part));
    return part;
  }

  private lock(part: Part, key: string, mode: LockMode, granted: () => void): void {
    for (const owner of this.locks.conflicts(part.tid, key, mode)) {
      const other = this.parts.get(owner);
      if (other !== undefined && isOlder(part.age, other.age)) this.drop(other);
    }
    this.locks.claim(part.tid, key, mode, granted);
  }

  /** Forget a transaction, unless it has promised to commit. */
  private drop(part: Part): void {
    if (this.parts.get(part.tid) !== part || !this.office.rules.mayWound(part)) return;
    this.end(part);
    if (part.request !== undefined) this.refuse(part.request, part.waiting.splice(0));
  }

  /** The client has given it up. */
  abandon(tid: string): void {
    const part = this.parts.get(tid);
    if (part !== undefined) this.drop(part);
  }

  private end(part: Part): void {
    this.parts.delete(part.tid);
    this.locks.release(part.tid);
  }

  // --- two-phase commit -------------------------------------------------------------------------

  commit(request: CommitRequest): LaterReply {
    const reply = new LaterReply();
    const { tid, ticket, coordinator, writes } = request;
    const { env, group, rules, tt, tablet } = this.office;
    const known = tablet.state.outcomes[tid];
    const part = this.parts.get(tid);
    if (known !== undefined) this.answer(known, [reply]);
    else if (part?.isPrepared === true) part.waiting.push(reply);
    else if (part?.ticket !== ticket) this.refuse(request, [reply]);
    else {
      part.waiting.push(reply);
      if (part.request !== undefined) return reply;
      part.request = request;
      part.receivedAt = rules.receivedAt(env, tt);
      const lockFrom = (i: number): void => {
        const key = writes[i]?.[0];
        if (key !== undefined) return this.lock(part, key, 'exclusive', () => lockFrom(i + 1));
        part.hasLocks = true;
        if (coordinator === group) this.decide(part);
        else this.prepare(part, request);
      };
      lockFrom(0);
    }
    return reply;
  }

  /** The locks are gone: the coordinator aborts, and a participant tells it to. */
  private refuse({ tid, coordinator }: CommitRequest, waiting: readonly LaterReply[]): void {
    const { group } = this.office;
    if (coordinator === group) return this.abort(tid, waiting);
    this.ask(coordinator, { tid, group }, (outcome) => {
      for (const reply of waiting) reply.answer(outcome);
    });
  }

  private prepare(part: Part, { tid, coordinator, writes }: CommitRequest): void {
    const { env } = this.office;
    const { age } = part;
    part.isPrepared = true;
    const locks = this.locks.heldBy(tid);
    let prepared: Prepared;
    this.stamp(
      0,
      (ts) => {
        prepared = { tid, age, ts, coordinator, locks, writes };
        return { op: 'prepare', ts, prepared };
      },
      () => {
        env.point('participant:prepared');
        this.vote(part, prepared);
      },
    );
  }

  /** Report the prepare time stamp until there is an outcome, then log that and obey. */
  private vote(part: Part, { tid, ts, coordinator }: Prepared): void {
    const { env, group, repeatMs } = this.office;
    env.setTimer(repeatMs, () => {
      if (!this.isOver && this.parts.get(tid) === part) env.probe(BLOCKED);
    });
    this.ask(coordinator, { tid, group, ts }, (outcome) => {
      // Whoever has waited for its locks must come after it, also if it has only read here.
      const least = outcome === 'ABORTED' ? 0 : outcome;
      this.stamp(
        least,
        (now) => ({ op: 'outcome', ts: now, tid, outcome }),
        () => {
          this.end(part);
          for (const reply of part.waiting.splice(0)) reply.answer(outcome);
        },
      );
    });
  }

  private ask(group: string, vote: Vote, done: (outcome: Outcome) => void): void {
    const { env, nodesOf, repeatMs } = this.office;
    const isOver = (): boolean => this.isOver;
    retryUntilReply(env, nodesOf(group), 'vote', vote, done, { repeatMs, isOver });
  }

  /**
   * At the coordinator. Of a transaction that it does not know nobody will ever commit anything.
   */
  hear({ tid, group, ts }: Vote): LaterReply {
    const reply = new LaterReply();
    const known = this.office.tablet.state.outcomes[tid];
    const part = this.parts.get(tid);
    if (known !== undefined) this.answer(known, [reply]);
    else if (part === undefined) this.abort(tid, [reply]);
    else {
      part.waiting.push(reply);
      if (ts !== undefined) part.votes.set(group, ts);
      if (ts !== undefined) this.decide(part);
      else if (!part.isPrepared) {
        this.end(part);
        this.abort(tid, part.waiting);
      }
    }
    return reply;
  }

  private decide(part: Part): void {
    const { tid, request, votes, hasLocks, receivedAt, isPrepared } = part;
    const { env } = this.office;
    if (request === undefined || !hasLocks || isPrepared) return;
    if (request.participants.some((group) => !votes.has(group))) return;
    part.isPrepared = true;
    env.point('coordinator:before-commit');
    this.stamp(
      Math.max(receivedAt + 1, ...votes.values()),
      (ts) => ({ op: 'commit', ts, tid, writes: request.writes }),
      (ts) => {
        env.point('coordinator:in-commit-wait');
        this.answer(ts, part.waiting.splice(0), () => this.end(part));
      },
    );
  }

  private abort(tid: string, waiting: readonly LaterReply[]): void {
    this.log({ op: 'abort', tid }, () => this.answer('ABORTED', waiting));
  }

  /** Say how it has ended: a commit only when its time stamp has passed for certain. */
  private answer(outcome: Outcome, waiting: readonly LaterReply[], done = (): void => {}): void {
    const { env, tt, rules } = this.office;
    const tell = (): void => {
      done();
      for (const reply of waiting) reply.answer(outcome);
      env.point('coordinator:after-reply');
    };
    if (outcome === 'ABORTED') tell();
    else rules.commitWait(tt, outcome, tell);
  }
}
