import { subjectOfRecords } from '../../framework/definitions/judge/subject.ts';
import { z } from 'zod';
import type { Command } from '../../raft/index.ts';
import type { Random, Problem } from '../../sim/index.ts';
import { PREMISE } from '../../framework/definitions/define/stored-check-names.ts';
import { hasCourseRules } from '../../framework/definitions/define/params.ts';
import type { Also } from './extra-faults.ts';
import type { Cluster } from './cluster.ts';
import { valueText } from '../../framework/common/value-text.ts';

/**
 * The `limitFactor` parameter. It multiplies the time limits of the tests, for a Raft
 * implementation whose timeouts are longer than the lab expects.
 */
export const limitFactorField: z.ZodDefault<z.ZodInt> = z
  .int()
  .min(1)
  .max(10)
  .default(1)
  .describe('multiplies the time allowed to elect a leader or to commit a command');

/** The helpers and assertions of the course's Raft tests, with the same time limits by default. */
export class Official {
  readonly cluster: Cluster;
  /** Source of a test script's random choices, such as which server to crash. */
  readonly random: Random;
  /** The factor by which all time limits are multiplied. See {@link limitFactorField}. */
  readonly limitFactor: number;
  private readonly also: Also;
  /** The server to which a command was offered last. */
  private readonly turn = { server: 0 };
  private nextCommand = 0;

  /** @param also extra faults that are injected while the script runs. Defaults to none. */
  constructor(cluster: Cluster, also: Also = 'none', limitFactor: number = 1) {
    this.limitFactor = limitFactor;
    this.cluster = cluster;
    this.also = also;
    this.random = cluster.t.world.streams.stream('script');
  }

  /** Returns a new, unique command. */
  command(): number {
    return 1000 + this.nextCommand++;
  }

  /**
   * Asserts a condition, such as "the leader does not change", that holds for a correct Raft only
   * if there are no faults other than those of the test script. Normally, a failure is an ordinary
   * violation. If the `also` parameter adds extra faults, a correct Raft can fail too. The failure
   * is then reported as a liveness failure, with the prefix "premise: " before the name of the
   * check.
   */
  presume(check: string, holds: boolean, problem: () => Problem): void {
    const { t } = this.cluster;
    if (this.also === 'none') t.expect(check, holds, problem);
    else {
      t.expectInTime(`${PREMISE}${check}`, holds, () => {
        const found = problem();
        const { kind, message } =
          typeof found === 'string' ? { kind: found, message: found } : found;
        return {
          kind: `${kind}; a right Raft may do so with ${this.also}`,
          message: `${message}. A correct Raft can also do this with also=${this.also}`,
        };
      });
    }
  }

  /**
   * Waits up to about 5 s for a connected server to become leader, and returns its index. If
   * several servers claim to be leader, returns the one with the highest term.
   * @param ignored a deposed leader that cannot know of its successor
   */
  async checkOneLeader(ignored?: number): Promise<number> {
    this.cluster.describeStep(() => 'expect one leader');
    const { t } = this.cluster;
    for (let round = 0; round < 10 * this.limitFactor; round++) {
      await t.sleep(this.random.between(450, 549));
      const leaders = new Map<number, number[]>();
      for (const i of this.cluster.connected()) {
        const state = await this.cluster.state(i);
        if (state?.isLeader !== true || i === ignored) continue;
        leaders.set(state.term, [...(leaders.get(state.term) ?? []), i]);
      }
      for (const [term, servers] of leaders) {
        t.expect('at most one leader is elected per term', servers.length === 1, () => {
          const names = servers.map((i) => `s${i}`).join(', ');
          return `term ${term} has ${servers.length} leaders: ${names}`;
        });
      }
      const last = Math.max(...leaders.keys());
      if (leaders.size > 0) return leaders.get(last)![0]!;
    }
    t.expectInTime('a leader is elected within 5 s', false, () => ({
      kind: 'no leader among the connected servers',
      subject: { node: this.cluster.ids },
      message: `no leader was elected among the connected servers within ${5 * this.limitFactor} s`,
    }));
    return -1;
  }

  /** Asserts that all connected servers are in the same term, and returns that term. */
  async checkTerms(): Promise<number> {
    this.cluster.describeStep(() => 'expect equal terms');
    let agreed: number | undefined;
    for (const i of this.cluster.connected()) {
      const term = (await this.cluster.state(i))?.term;
      agreed ??= term;
      this.presume('servers agree on the term', term === agreed, () => ({
        kind: `s${i} is in term ${term}, another server in term ${agreed}`,
        message:
          `the servers disagree on the term: s${i} is in term ${term}, but another server is ` +
          `in term ${agreed}`,
      }));
    }
    this.presume('a server is up', agreed !== undefined, () => ({
      kind: 'all of them are down',
      message: 'no connected server is running, so the test cannot read the current term',
    }));
    return agreed ?? 0;
  }

  /** Asserts that no connected server claims to be the leader. */
  async checkNoLeader(): Promise<void> {
    this.cluster.describeStep(() => 'expect no leader');
    for (const i of this.cluster.connected()) {
      const state = await this.cluster.state(i);
      this.presume('no leader is elected without a majority', state?.isLeader !== true, () => ({
        kind: `s${i} claims to lead in term ${state?.term}`,
        message:
          `s${i} claims to be the leader of term ${state?.term}, although no majority is ` +
          'connected',
      }));
    }
  }

  /** Asserts that no server has applied the entry at `index`. */
  checkNoAgreement(index: number): void {
    this.cluster.describeStep(() => `expect that no server has applied index ${index}`);
    const applied = this.committed(index);
    this.presume('nothing is committed without a quorum', applied === 0, () => ({
      kind: `${applied} servers applied index ${index}`,
      message: `${applied} servers applied index ${index}, although no majority had stored it`,
    }));
  }

  /**
   * Returns the number of running servers that have applied the entry at `index`. It does not
   * compare their commands, because the `Service` class already does.
   */
  committed(index: number): number {
    const { cluster } = this;
    return [...cluster.ids.keys()].filter((i) => {
      return (cluster.server(i)?.service.lastApplied ?? 0) >= index;
    }).length;
  }

  /** Returns true if `command` is the command that was applied at `index`. */
  isChosen(index: number, command: Command): boolean {
    return this.cluster.chosen.is(index, command);
  }

  /** Commits a new, unique command and returns its index. See {@link one}. */
  agree(servers: number = this.cluster.size, retry: boolean = true): Promise<number> {
    return this.one(this.command(), servers, retry);
  }

  /**
   * Commits a command within 10 s and returns its index. After a leader accepts the command, at
   * least `servers` servers must apply it at that index within 2 s.
   * @param retry whether to submit the command again if the first attempt fails
   */
  async one(command: Command, servers: number, retry: boolean): Promise<number> {
    this.cluster.describeStep(() => `commit a command on at least ${servers} servers`);
    const { cluster } = this;
    const { t } = cluster;
    const deadline = t.now() + 10_000 * this.limitFactor;
    // The course's tester offers each command to the servers in the same order.
    const turn = hasCourseRules(t.params) ? { server: 0 } : this.turn;
    while (t.now() < deadline) {
      const index = await this.startAnywhere(command, turn);
      if (index === undefined) {
        await t.sleep(50);
        continue;
      }
      const until = t.now() + 2000 * this.limitFactor;
      while (t.now() < until) {
        if (this.committed(index) >= servers && this.isChosen(index, command)) {
          t.count('agreements');
          return index;
        }
        await t.sleep(20);
      }
      if (!retry) break;
    }
    const text = JSON.stringify(command)?.slice(0, 30);
    t.expectInTime('a command is committed within 10 s', false, () => ({
      kind: `${text} was not applied by ${servers} servers`,
      subject: subjectOfRecords([{ command }]),
      message: `command ${valueText(command, 30)} was not applied by ${servers} servers in time`,
    }));
    return -1;
  }

  /**
   * Waits up to about 31 s for `servers` servers to apply `index`, and returns the command as JSON.
   * Returns undefined if a server moves to a term later than `term`.
   */
  async wait(index: number, servers: number, term: number): Promise<string | undefined> {
    this.cluster.describeStep(() => `wait until ${servers} servers have applied index ${index}`);
    const { cluster } = this;
    let pause = 10;
    for (let poll = 0; poll < 30 * this.limitFactor && this.committed(index) < servers; poll++) {
      await cluster.t.sleep(pause);
      pause = Math.min(2 * pause, 1280);
      for (const i of cluster.ids.keys()) {
        const state = await cluster.state(i);
        if (state !== undefined && state.term > term) return undefined;
      }
    }
    const count = this.committed(index);
    cluster.t.expectInTime('a command is committed within 31 s', count >= servers, () => ({
      kind: `only ${count} of ${servers} servers applied index ${index}`,
      subject: { index },
      message: `only ${count} servers applied index ${index} in time; expected ${servers}`,
    }));
    return cluster.chosen.commands[index];
  }

  /** Offers a command to each connected server until one accepts it, and returns its log index. */
  private async startAnywhere(
    command: Command,
    turn: { server: number },
  ): Promise<number | undefined> {
    const { cluster } = this;
    for (let tries = 0; tries < cluster.size; tries++) {
      turn.server = (turn.server + 1) % cluster.size;
      if (!cluster.isConnected(turn.server)) continue;
      const started = await cluster.offer(turn.server, command);
      if (started?.isLeader === true) return started.index;
    }
    return undefined;
  }
}
