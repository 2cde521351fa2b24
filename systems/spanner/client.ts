import type { Env } from '../../sim/index.ts';
import { GroupCaller, retryUntilReply } from '../parts/retry.ts';
import { type Age, checkSteps, type Step } from '../parts/transaction.ts';
import type { ReadReply } from './leader.ts';
import type { SpannerRules, Universe } from './replica.ts';
import type { Outcome } from './tablet.ts';
import { TrueTime } from './true-time.ts';

/** What has become of a transaction. */
export interface Done {
  readonly values: readonly number[];
  readonly ts: number;
}

/** One try of a read-write transaction. */
interface Attempt {
  readonly tid: string;
  readonly age: Age;
  readonly steps: readonly Step[];
  readonly values: number[];
  /** What it has read, and written since: nobody sees that before it commits (§4.2.1). */
  readonly buffer: Map<string, number>;
  readonly written: Set<string>;
  /** By group, in the order of first use. */
  readonly tickets: Map<string, string>;
  readonly done: (done: Done) => void;
  isOver: boolean;
}

/** A client of the whole database, with one transaction at a time. */
export class SpannerClient {
  private readonly env: Env;
  private readonly tt: TrueTime;
  private readonly universe: Universe;
  private readonly rules: SpannerRules;
  private readonly asker: GroupCaller;
  /** Of the present transaction, from 0. */
  private number = -1;
  private attempts = 0;
  /** Tries that were aborted. */
  retries = 0;

  constructor(env: Env, universe: Universe, rules: SpannerRules) {
    this.env = env;
    this.tt = new TrueTime(env);
    this.universe = universe;
    this.rules = rules;
    // It may have to wait for a lock.
    this.asker = new GroupCaller(env, 3 * universe.repeatMs);
  }

  /**
   * Carry out all steps, or none, as often as it takes.
   * @throws RangeError if that is no transaction; then no server has heard of it
   */
  transact(steps: readonly Step[], done: (done: Done) => void): void {
    checkSteps(steps);
    this.number++;
    if (steps.every(({ add }) => add === undefined)) return this.readOnly(steps, done);
    this.begin({ start: this.env.now(), client: this.env.id }, steps, done);
  }

  // --- read-only transactions (§4.1.4) ----------------------------------------------------------

  private readOnly(steps: readonly Step[], done: (done: Done) => void): void {
    const ts = this.rules.readTime(this.tt);
    this.readAt(ts, steps, (values) => done({ values, ts }));
  }

  /** What each step would have read at some time: without locks, at any replica. */
  readAt(ts: number, steps: readonly Step[], done: (values: readonly number[]) => void): void {
    const { env, universe } = this;
    const { repeatMs } = universe;
    const found = new Map<string, number>();
    const all = [...new Set(steps.map(({ key }) => key))];
    for (const group of new Set(all.map(universe.groupOf))) {
      const keys = all.filter((key) => universe.groupOf(key) === group);
      const take = (answer: readonly number[]): void => {
        for (const [i, key] of keys.entries()) found.set(key, answer[i]!);
        const values = steps.flatMap(({ key }) => found.get(key) ?? []);
        if (values.length === steps.length) done(values);
      };
      const nodes = env.random.shuffle(universe.groups[group]!);
      retryUntilReply(env, nodes, 'snapshot', { ts, keys }, take, { repeatMs });
    }
  }

  // --- read-write transactions (§4.2.1) ---------------------------------------------------------

  private begin(age: Age, steps: readonly Step[], done: (done: Done) => void): void {
    const tid = `${this.env.id}.${this.number}.${this.attempts++}`;
    const [buffer, written, tickets] = [new Map(), new Set<string>(), new Map()];
    this.step({ tid, age, steps, values: [], buffer, written, tickets, done, isOver: false });
  }

  /** Reads take locks at the leaders; writes stay here until all is done. */
  private step(attempt: Attempt): void {
    const { tid, age, steps, values, buffer, written, tickets } = attempt;
    const step = steps[values.length];
    if (step === undefined) return this.commit(attempt);
    const { key, add } = step;
    const use = (value: number): void => {
      values.push(value);
      buffer.set(key, value + (add ?? 0));
      if (add !== undefined) written.add(key);
      this.step(attempt);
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

  /** The client drives two-phase commit: no data crosses between groups twice. */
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

  /** With its old age, so that it gets its turn. */
  private retry(attempt: Attempt): void {
    const { env, universe } = this;
    const { tid, age, steps, tickets, done } = attempt;
    attempt.isOver = true;
    this.retries++;
    for (const group of tickets.keys()) {
      for (const node of universe.groups[group]!) env.request(node, 'abandon', { tid }, () => {});
    }
    env.setTimer(env.random.between(1, universe.repeatMs / 2), () => this.begin(age, steps, done));
  }

  private ask<Answer>(
    attempt: Attempt,
    group: string,
    method: string,
    request: object,
    done: (answer: Answer) => void,
  ): void {
    const isOver = (): boolean => attempt.isOver;
    this.asker.ask(this.universe.groups[group]!, method, request, done, isOver);
  }
}
