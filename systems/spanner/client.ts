import { type Env, firstRequestNumber } from '../../sim/index.ts';
import { GroupCaller, retryUntilReply } from '../parts/retry.ts';
import { type Age, checkSteps, type Step } from '../parts/transaction.ts';
import type { Outcome, ReadReply, Universe } from './contract.ts';
import type { SpannerRules } from './rules.ts';
import { TrueTime } from './true-time.ts';

export interface CommittedTransaction {
  /** The value that each step of the transaction read. */
  readonly values: readonly number[];
  /** The commit timestamp, or the timestamp of a read-only transaction's snapshot. */
  readonly ts: number;
}

/** One attempt of a read-write transaction. */
interface Attempt {
  readonly tid: string;
  readonly age: Age;
  readonly steps: readonly Step[];
  readonly values: number[];
  /**
   * The current value of each key that the attempt has read, including the attempt's own writes.
   * The writes are not sent to the groups until the commit.
   */
  readonly buffer: Map<string, number>;
  readonly written: Set<string>;
  /**
   * Maps each group that the attempt has read from to the token in that group's last read reply
   * (see `ReadRequest.ticket`). The groups are in order of first use, and the first one becomes the
   * coordinator.
   */
  readonly tickets: Map<string, string>;
  readonly done: (result: CommittedTransaction) => void;
  isOver: boolean;
}

/** A client of the whole database. It runs one transaction at a time. */
export class SpannerClient {
  /** The number of attempts that have been aborted. */
  retries = 0;
  private readonly env: Env;
  private readonly tt: TrueTime;
  private readonly universe: Universe;
  private readonly rules: SpannerRules;
  private readonly caller: GroupCaller;
  /** The number of the current transaction, counted from 0. */
  private number: number;
  private attempts = 0;

  constructor(env: Env, universe: Universe, rules: SpannerRules) {
    this.env = env;
    this.number = firstRequestNumber(env) - 1;
    this.tt = new TrueTime(env);
    this.universe = universe;
    this.rules = rules;
    // Retransmit slowly, because a request may be waiting for a lock.
    this.caller = new GroupCaller(env, 3 * universe.repeatMs);
  }

  /**
   * Executes the steps atomically. An aborted attempt is retried until one commits.
   * @throws RangeError if the steps are invalid. Nothing is sent in that case
   */
  transact(steps: readonly Step[], done: (result: CommittedTransaction) => void): void {
    checkSteps(steps);
    this.number++;
    if (steps.every(({ add }) => add === undefined)) return this.readOnly(steps, done);
    this.startAttempt({ start: this.env.now(), client: this.env.id }, steps, done);
  }

  // --- Read-only transactions (§4.1.4) ----------------------------------------------------------

  private readOnly(steps: readonly Step[], done: (result: CommittedTransaction) => void): void {
    const ts = this.rules.readTime(this.tt);
    this.readAt(ts, steps, (values) => done({ values, ts }));
  }

  /** Reads the key of each step at a timestamp, without locks and from any replica. */
  readAt(ts: number, steps: readonly Step[], done: (values: readonly number[]) => void): void {
    const { env, universe } = this;
    const { repeatMs } = universe;
    const found = new Map<string, number>();
    const all = [...new Set(steps.map(({ key }) => key))];
    for (const group of new Set(all.map(universe.groupOf))) {
      const keys = all.filter((key) => universe.groupOf(key) === group);
      const onReply = (reply: readonly number[]): void => {
        for (const [i, key] of keys.entries()) found.set(key, reply[i]!);
        const values = steps.flatMap(({ key }) => found.get(key) ?? []);
        if (values.length === steps.length) done(values);
      };
      const nodes = env.random.shuffle(universe.groups[group]!);
      retryUntilReply(env, nodes, 'snapshot', { ts, keys }, onReply, { repeatMs });
    }
  }

  // --- Read-write transactions (§4.2.1) ---------------------------------------------------------

  private startAttempt(
    age: Age,
    steps: readonly Step[],
    done: (result: CommittedTransaction) => void,
  ): void {
    const tid = `${this.env.id}.${this.number}.${this.attempts++}`;
    const [buffer, written, tickets] = [new Map(), new Set<string>(), new Map()];
    this.executeStep({
      tid,
      age,
      steps,
      values: [],
      buffer,
      written,
      tickets,
      done,
      isOver: false,
    });
  }

  /**
   * Executes the transaction's next step. Reads lock their keys at the leaders, and writes are
   * buffered.
   */
  private executeStep(attempt: Attempt): void {
    const { tid, age, steps, values, buffer, written, tickets } = attempt;
    const step = steps[values.length];
    if (step === undefined) return this.commit(attempt);
    const { key, add } = step;
    const use = (value: number): void => {
      values.push(value);
      buffer.set(key, value + (add ?? 0));
      if (add !== undefined) written.add(key);
      this.executeStep(attempt);
    };
    const known = buffer.get(key);
    if (known !== undefined) return use(known);
    const group = this.universe.groupOf(key);
    const request = { tid, age, key, ticket: tickets.get(group) };
    this.ask(attempt, group, 'read', request, (reply: ReadReply) => {
      if (reply === 'ABORTED') return this.retry(attempt);
      tickets.set(group, reply.ticket);
      use(reply.value);
    });
  }

  /**
   * Starts two-phase commit. The client sends each group its writes directly, instead of through
   * the coordinator, so that the writes cross the network only once.
   */
  private commit(attempt: Attempt): void {
    const { tid, values, buffer, written, tickets, done } = attempt;
    const [coordinator = '', ...participants] = tickets.keys();
    for (const [group, ticket] of tickets) {
      const keys = [...written].filter((key) => this.universe.groupOf(key) === group);
      const writes = keys.map((key) => [key, buffer.get(key)]);
      const request = { tid, ticket, coordinator, participants, writes };
      this.ask(attempt, group, 'commit', request, (outcome: Outcome) => {
        if (outcome === 'ABORTED') return this.retry(attempt);
        if (group !== coordinator) return;
        attempt.isOver = true;
        done({ values, ts: outcome });
      });
    }
  }

  /**
   * Abandons an attempt and schedules a new one. The new attempt keeps the transaction's age, which
   * is its wound-wait priority, so that the transaction cannot starve.
   */
  private retry(attempt: Attempt): void {
    const { env, universe } = this;
    const { tid, age, steps, tickets, done } = attempt;
    attempt.isOver = true;
    this.retries++;
    for (const group of tickets.keys()) {
      for (const node of universe.groups[group]!) env.request(node, 'abandon', { tid }, () => {});
    }
    env.setTimer(env.random.between(1, universe.repeatMs / 2), () =>
      this.startAttempt(age, steps, done),
    );
  }

  private ask<Reply>(
    attempt: Attempt,
    group: string,
    method: string,
    request: object,
    done: (reply: Reply) => void,
  ): void {
    const isOver = (): boolean => attempt.isOver;
    this.caller.ask(this.universe.groups[group]!, method, request, done, isOver);
  }
}
