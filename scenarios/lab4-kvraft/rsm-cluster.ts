import {
  makeRaft,
  makeRsm,
  type RaftLayers,
  type Rsm,
  type RsmLayers,
  type SubmitResult,
} from '../../raft/index.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import { hasCourseRules } from '../../framework/definitions/define/params.ts';
import { Counter, type CounterRequest } from './counter.ts';
import { type Booted, Replicas } from './replicas.ts';
import { checkedResult } from '../../framework/definitions/judge/checked-result.ts';

/** The reference implementation of Raft and of the replicated state machine (4A). */
export const rsmLayers: RaftLayers & RsmLayers = { makeRaft, makeRsm };

/**
 * A server for the tests of lab part 4A. It runs only a replicated counter, which the tests call
 * directly instead of through RPCs.
 */
interface RsmServer extends Booted {
  readonly rsm: Rsm;
  readonly counter: Counter;
}

/** Timeout for a request that a majority is able to apply, in ms. */
const REQUEST_MS = 10_000;
/** The fields of a successful reply. Every result of the counter is an object. */
const APPLIED = { err: 'string', result: 'object' };
/** Pause after a request has failed on every server, in ms. */
const ROUND_PAUSE_MS = 50;

type RsmTester = Tester<unknown, RaftLayers & RsmLayers>;

/** The helpers and assertions of the course's 4A tests, with the same time limits. */
export class RsmCluster {
  readonly t: RsmTester;
  readonly replicas: Replicas<RsmServer>;
  /** For each server, the last event in which a call of {@link submit} has returned. */
  readonly returnEvents: number[] = [];
  /** The index of the server that completed the most recent request. */
  private leader = 0;

  constructor(t: RsmTester, maxRaftState: number, view: boolean = true) {
    this.t = t;
    this.replicas = new Replicas<RsmServer>(t, {
      servers: 3,
      maxRaftState,
      view,
      isSynchronous: true,
      tracing: { isRoutine: false },
      addEntry: () => {
        const leader = this.replicas.ids.indexOf(this.replicas.knownLeader()!);
        if (leader >= 0) void this.submit(leader, 'null');
      },
      boot(env, host) {
        const counter = new Counter(t, env.id);
        const rsm = host.makeRsm(env, host, counter);
        return { handlers: rsm.handlers, getState: () => rsm.getState(), rsm, counter };
      },
    });
  }

  get size(): number {
    return this.replicas.size;
  }

  /** Calls {@link Rsm.submit} on server `i`. Returns undefined if it is down or crashes first. */
  submit(i: number, op: CounterRequest['op']): Promise<SubmitResult | undefined> {
    return this.replicas.ask<SubmitResult>(i, ({ rsm }, done) => {
      const check = (reply: SubmitResult): void => {
        this.returnEvents[i] = this.t.world.events;
        done(reply.err === 'OK' ? checkedResult('submit', reply, APPLIED) : reply);
      };
      if (rsm.propose === undefined) void rsm.submit({ op }).then(check);
      else rsm.propose({ op }, check);
    });
  }

  /**
   * Submits a request until a leader applies it, and returns the result. Fails after 10 s. With
   * `rules=course`, a call that has started by then may still finish.
   * @param among the servers to try
   */
  async one(op: CounterRequest['op'], among?: readonly number[]): Promise<unknown> {
    const { t } = this;
    const outcome: { answer?: SubmitResult | undefined } = {};
    const work = this.tryAll(op, among).then((answer) => (outcome.answer = answer));
    await (hasCourseRules(t.params) ? work : t.inTime(REQUEST_MS, work));
    const { answer } = outcome;
    t.expectInTime('a request is applied within 10 s', answer?.err === 'OK', () => ({
      kind: `the request {op: "${op}"} has no answer after ${REQUEST_MS} ms`,
      message: `no server completed the ${op} request within ${REQUEST_MS} ms`,
    }));
    t.count('requests');
    return answer?.err === 'OK' ? answer.result : undefined;
  }

  /** Increments the counter and returns its new value. */
  async inc(among?: readonly number[]): Promise<number> {
    return ((await this.one('inc', among)) as { readonly value: number }).value;
  }

  /** Asserts that at least `servers` replicas reach `value` within about 29 s. */
  async checkCounter(value: number, servers: number): Promise<void> {
    const { t } = this;
    let pause = 10;
    for (let poll = 0; poll < 29 && this.replicasAt(value) < servers; poll++) {
      await t.sleep(pause);
      pause = Math.min(2 * pause, 1280);
    }
    t.expectInTime(
      'all replicas converge to the same value',
      this.replicasAt(value) >= servers,
      () => {
        const values = this.replicas.ids.map((id, i) => `${id} ${this.value(i) ?? 'is down'}`);
        return {
          kind: `expected ${value} on ${servers} servers: ${values.join(', ')}`,
          message: `fewer than ${servers} servers reached the value ${value}: ${values.join(', ')}`,
        };
      },
    );
  }

  /**
   * Waits for a leader and returns its index. With `rules=course`, returns the server that has
   * completed the most recent request.
   */
  async someLeader(): Promise<number> {
    if (hasCourseRules(this.t.params)) return this.leader;
    await this.one('null');
    return (await this.replicas.leader()) ?? this.leader;
  }

  /** Offers a request to each server once. Returns undefined if none of them applies it. */
  async tryEach(
    op: CounterRequest['op'],
    among: readonly number[] = [...this.replicas.ids.keys()],
  ): Promise<SubmitResult | undefined> {
    const first = Math.max(0, among.indexOf(this.leader));
    for (const i of [...among.slice(first), ...among.slice(0, first)]) {
      const answer = await this.submit(i, op);
      if (answer?.err !== 'OK') continue;
      this.leader = i;
      return answer;
    }
    return undefined;
  }

  private replicasAt(value: number): number {
    return this.replicas.ids.filter((_, i) => this.value(i) === value).length;
  }

  private value(i: number): number | undefined {
    return this.replicas.server(i)?.counter.value;
  }

  /** Tries the servers in turn. Returns undefined if none applies the request in time. */
  private async tryAll(
    op: CounterRequest['op'],
    among?: readonly number[],
  ): Promise<SubmitResult | undefined> {
    const { t } = this;
    for (const deadline = t.now() + REQUEST_MS; t.now() < deadline; await t.sleep(ROUND_PAUSE_MS)) {
      const answer = await this.tryEach(op, among);
      if (answer !== undefined) return answer;
    }
    return undefined;
  }
}
