/**
 * Interrupts membership changes and leadership transfers at each of their steps. A run is a series
 * of episodes, each of which starts from the healthy group that the previous one left behind:
 *
 * 1. The administrator sends one request to the leader.
 * 2. When the leader takes a given step, only some servers keep hearing from it.
 * 3. Some servers fail. They are a minority of the old voters and of the new voters, which is the
 *    condition under which §4.2.4 promises availability, so the others must accept writes.
 * 4. The failed servers return, all members must agree, and the request must now succeed.
 *
 * The episodes use only the contract, so they work for any design of the messages.
 */
import { fleet, recorded, type Tester, type TextClerk } from '../../framework/authoring/index.ts';
import type { Env } from '../../sim/index.ts';
import { formatServers, isMajority, isQuorum } from './configuration.ts';
import type { Outcome, ReplicaStatus } from './contract.ts';
import { type Episode, requestOf, votersAfter } from './episode.ts';
import type { RaftObserver } from './invariants.ts';
import { expectGroupsSettle } from './liveness.ts';
import {
  type ChangeRequest,
  makeAdministrator,
  makeClient,
  methodOf,
  type PinnedNode,
  type RaftParams,
} from './workload.ts';

/** The one-way latency, in ms. It leaves time to drop a message after the leader has sent it. */
export const LATENCY_MS = 5;
/** The time that a group has to accept a write or to finish a change, in election timeouts. */
const LIMIT_TIMEOUTS = 20;
/** The time in which a leader without a quorum must step down, in election timeouts. */
const STEP_DOWN_TIMEOUTS = 4;
export const MAJORITY_CHECK = 'every decision needs a majority of the voters';

/** Runs one episode on group 0. */
export class EpisodeRun {
  private readonly t: Tester<RaftParams, unknown>;
  private readonly observer: RaftObserver;
  private readonly episode: Episode;
  /** The episode's number, which makes the names of its clients and faults unique. */
  private readonly number: number;
  private readonly servers: readonly string[];
  private readonly leader: string;
  private readonly before: ReplicaStatus;
  private readonly request: ChangeRequest;
  private readonly newVoters: readonly string[];
  /** The leader, and the servers that hear from it during the split. */
  private readonly near: readonly string[];
  private readonly faults: string[] = [];
  private names = 0;
  private isSplit = false;
  private status: 'pending' | Outcome['status'] = 'pending';

  /** The group must have settled; see {@link expectGroupsSettle}. */
  constructor(t: EpisodeRun['t'], observer: RaftObserver, episode: Episode, number: number) {
    const leader = observer.leaderOf(0)!;
    this.t = t;
    this.observer = observer;
    this.episode = episode;
    this.number = number;
    this.servers = fleet('s', t.params.nodes);
    this.leader = leader.id;
    this.before = { ...leader, voters: [...leader.voters], learners: [...leader.learners] };
    this.request = requestOf(episode, leader.id, leader.voters, this.servers);
    this.newVoters = votersAfter(this.request, leader.voters);
    this.near = this.chooseNear(leader.voters);
  }

  /**
   * Returns the leader and the servers that still receive its messages. Unless the episode lists
   * them, voters are removed from all servers until the old or the new majority is just missed.
   */
  private chooseNear(oldVoters: readonly string[]): string[] {
    const { hearing, prefer } = this.episode;
    if (typeof hearing !== 'string') return [...new Set([this.leader, ...hearing])];
    const voters = hearing === 'short-of-old' ? oldVoters : this.newVoters;
    const near = new Set([this.leader, ...this.servers]);
    for (const id of prefer) {
      const isOtherVoter = id !== this.leader && voters.includes(id);
      if (isOtherVoter && isMajority(voters, (voter) => near.has(voter))) near.delete(id);
    }
    return [...near];
  }

  async run(): Promise<void> {
    const { t, observer } = this;
    this.sendRequest();
    await this.split(await this.waitForStep());
    if (this.episode.restart === 'after-split') await this.restartAll();
    await this.serveDuringFailure();
    await expectGroupsSettle(t, observer);
    this.expectVoters();
    await this.runUninterrupted();
    if (this.episode.restart !== 'at-end') return;
    await this.restartAll();
    await expectGroupsSettle(t, observer);
    this.expectVoters();
  }

  /** Performs the request without any faults. */
  async runUninterrupted(): Promise<void> {
    await this.completeRequest();
    await expectGroupsSettle(this.t, this.observer);
    this.expectVoters();
  }

  /** Sends the request once. A retry would repair a configuration that was wrongly lost. */
  private sendRequest(): void {
    const { t, leader, request } = this;
    t.addClient(this.name('a'), async (env) => {
      const timeoutMs = 2 * t.params.electionMs;
      const reply = await env.call(leader, methodOf(request), request, { timeoutMs });
      if (this.status === 'pending')
        this.status = (reply as Outcome | undefined)?.status ?? 'retry';
    });
  }

  /**
   * Waits until the leader has taken the episode's step, or the request has ended. Returns the
   * sets of voters from each of which the leader now needs a majority, as far as that is known.
   */
  private async waitForStep(): Promise<(readonly string[])[]> {
    const { t, before, request, newVoters, episode } = this;
    while (this.status === 'pending') {
      await t.sleep(LATENCY_MS / 2);
      const now = this.observer.statusOf(this.leader, 0);
      if (now?.isLeader !== true || now.term !== before.term) break;
      if (now.isTransferring) return [];
      if (episode.step === 'learner' && now.learners.length > before.learners.length) return [];
      if (formatServers(now.voters) === formatServers(before.voters)) continue;
      if (request.op !== 'reconfigure') return [newVoters];
      if (episode.step !== 'last') return [before.voters, newVoters];
      if (now.oldVoters === undefined) return [newVoters];
    }
    return [];
  }

  /** Cuts the leader off from the servers that must not hear it, while clients use both sides. */
  private async split(needed: readonly (readonly string[])[]): Promise<void> {
    const { t, leader, near, episode } = this;
    const far = this.servers.filter((server) => !near.includes(server));
    if (far.length > 0) {
      const between = [episode.split === 'long' ? near : [leader], far] as const;
      t.inject({ id: this.faultId('split'), kind: 'cut', between });
    }
    this.isSplit = true;
    const toLeader = (): string | undefined => (this.isSplit ? leader : undefined);
    this.startClient(toLeader, async (client, env) => {
      while (this.isSplit) await client.get().then(() => env.sleep(t.params.electionMs / 10));
    });
    await this.expectNoMinorityDecision(toLeader, needed);
    if (episode.split === 'long') {
      const farLeader = (): string | undefined => this.observer.leaderOf(0, near)?.id ?? far[0];
      this.startClient(
        () => (this.isSplit ? farLeader() : undefined),
        (client) => client.append(),
      );
      await this.expectNoMinorityLeader([near, far]);
    }
    this.isSplit = false;
  }

  /** Asserts that a leader without a quorum neither commits an entry nor confirms a read. */
  private async expectNoMinorityDecision(
    toLeader: PinnedNode,
    needed: readonly (readonly string[])[],
  ): Promise<void> {
    const { t, leader, near } = this;
    const write = this.startClient(toLeader, (client) => client.append());
    const read = this.startClient(toLeader, (client) => client.get(), 'round');
    // A reply that arrives within the latency was sent before the split.
    await t.sleep(LATENCY_MS);
    const wasPending = this.status === 'pending';
    await t.sleep(t.params.electionMs / 2);
    // Only a transfer can have produced another leader this early. That one may have a quorum.
    const termOf = (id: string): number => this.observer.statusOf(id, 0)?.term ?? 0;
    if (this.newVoters.some((id) => termOf(id) > this.before.term)) return;
    const isShort = (voters: readonly string[]): boolean =>
      !isMajority(voters, (id) => near.includes(id));
    const isShortOfBoth = isShort(this.before.voters) && isShort(this.newVoters);
    const lacking = isShortOfBoth ? this.newVoters : needed.find(isShort);
    if (lacking === undefined) return;
    t.count('splits without a quorum');
    const hasCommitted = write.isDone || (wasPending && needed.length > 0 && this.status === 'ok');
    // A majority of the old voters may confirm a read, because it overlaps every new majority.
    const hasRead = isShortOfBoth && read.isDone;
    const decision = hasCommitted ? 'committed an entry' : 'confirmed a read';
    t.expect(MAJORITY_CHECK, !hasCommitted && !hasRead, () => ({
      kind: `a leader ${decision} without a majority`,
      message:
        `during ${this.describe()}, ${leader} ${decision} although it could reach only ` +
        `${formatServers(near)}, which is no majority of ${formatServers(lacking)}`,
    }));
  }

  /** Asserts that a side without a quorum elects no leader, and that its old leader steps down. */
  private async expectNoMinorityLeader(sides: readonly (readonly string[])[]): Promise<void> {
    const { t, observer, before } = this;
    const { electionMs } = t.params;
    const checks = 2 * STEP_DOWN_TIMEOUTS;
    for (let check = 1; check <= checks; check++) {
      await t.sleep(electionMs / 2);
      for (const side of sides) {
        const others = this.servers.filter((id) => !side.includes(id));
        const leader = observer.leaderOf(0, others);
        if (leader === undefined || isQuorum(leader, (id) => side.includes(id))) continue;
        const isNew = leader.term > before.term;
        t.expect(MAJORITY_CHECK, !isNew && check < checks, () => ({
          kind: `a server ${isNew ? 'was elected' : 'keeps leading'} without a majority`,
          message:
            `during ${this.describe()}, ${leader.id} ${isNew ? 'was elected' : 'kept leading'} ` +
            `although it could reach only ${formatServers(side)}, which is not enough in its ` +
            `configuration with the voters ${formatServers(leader.voters)}`,
        }));
      }
    }
  }

  private async restartAll(): Promise<void> {
    const id = `restart ${this.number}`;
    this.t.inject({ id, kind: 'crash', node: this.servers });
    await this.t.sleep(1);
    this.t.heal(id);
  }

  /** Fails as many servers as the group must tolerate, and expects the others to serve clients. */
  private async serveDuringFailure(): Promise<void> {
    const { t, episode } = this;
    const failed = this.chooseVictims();
    this.liftFaults();
    if (failed.length > 0) {
      const id = this.faultId('failure');
      if (episode.failure === 'down') t.inject({ id, kind: 'crash', node: failed });
      else t.inject({ id, kind: 'cut', between: [failed] });
    }
    const leader = (): string | undefined => this.observer.leaderOf(0, failed)?.id;
    this.startClient(leader, async (client) => {
      for (let i = 0; i < episode.writes; i++) await client.append();
      await client.get();
    });
    const limitMs = LIMIT_TIMEOUTS * t.params.electionMs + episode.writes * t.params.electionMs;
    const check = 'a majority of voters that can communicate accepts writes';
    await t.expectDone(check, limitMs, t.clientsDone(), () => ({
      kind: 'a write is still pending',
      message:
        `after ${this.describe()} was interrupted, the group did not serve its clients within ` +
        `${limitMs} ms without ${formatServers(failed)}, although a majority remains`,
    }));
    this.liftFaults();
  }

  /** Once a change is acknowledged, the servers that it removed may be shut down (§4.1). */
  private chooseVictims(): string[] {
    const { leader, before, newVoters, episode } = this;
    const needed = this.status === 'ok' ? [newVoters] : [before.voters, newVoters];
    const rank = (id: string): number => {
      if (id === leader) return episode.victims === 'leader' ? 0 : 3;
      return this.near.includes(id) === (episode.victims === 'informed') ? 1 : 2;
    };
    const failed: string[] = [];
    for (const id of episode.prefer.toSorted((a, b) => rank(a) - rank(b))) {
      const remains = (voter: string): boolean => voter !== id && !failed.includes(voter);
      if (needed.every((voters) => isMajority(voters, remains))) failed.push(id);
    }
    return failed;
  }

  /** Repeats the request on the healthy network until it succeeds. */
  private async completeRequest(): Promise<void> {
    const { t, request } = this;
    const { electionMs } = t.params;
    let last = 'no reply';
    t.addClient(this.name('a'), async (env) => {
      const administer = makeAdministrator(t, env);
      for (;;) {
        const outcome = await administer(request);
        if (outcome.status === 'ok') return;
        last = JSON.stringify(outcome);
        await env.sleep(electionMs);
      }
    });
    const limitMs = LIMIT_TIMEOUTS * electionMs;
    await t.expectDone(
      'a healthy group performs a valid request',
      limitMs,
      t.clientsDone(),
      () => ({
        kind: 'a request never succeeds',
        message: `${this.describe()} did not succeed within ${limitMs} ms; last outcome: ${last}`,
      }),
    );
    this.status = 'ok';
  }

  private expectVoters(): void {
    const { id, voters } = this.observer.leaderOf(0)!;
    const allowed = [this.newVoters, ...(this.status === 'ok' ? [] : [this.before.voters])];
    const expected = [...new Set(allowed.map(formatServers))];
    const check = 'an acknowledged membership change stays in force';
    this.t.expect(check, expected.includes(formatServers(voters)), () => ({
      kind: 'the leader has other voters than requested',
      message:
        `after ${this.describe()}, the voters must be ${expected.join(' or ')}, but the ` +
        `leader ${id} has ${formatServers(voters)}`,
    }));
  }

  /** Starts a client that works on the episode's key, and records its operations. */
  private startClient(
    pinnedNode: PinnedNode,
    work: (client: KeyClient, env: Env) => Promise<unknown>,
    reads: RaftParams['reads'] = this.t.params.reads,
  ): { isDone: boolean } {
    const { t } = this;
    const progress = { isDone: false };
    t.addClient(this.name('c'), async (env) => {
      await work(
        keyClient(
          t,
          env,
          makeClient(env, { ...t.params, reads }, pinnedNode),
          this.number % t.params.keys,
        ),
        env,
      );
      progress.isDone = true;
    });
    return progress;
  }

  private describe(): string {
    const { request, before } = this;
    const object = request.op === 'reconfigure' ? formatServers(request.voters) : request.server;
    return `"${request.op} ${object}" in ${formatServers(before.voters)}`;
  }

  private name(prefix: string): string {
    return `${prefix}${this.number}-${this.names++}`;
  }

  private faultId(kind: string): string {
    this.faults.push(`${kind} ${this.number}`);
    return this.faults.at(-1)!;
  }

  private liftFaults(): void {
    for (const id of this.faults.splice(0)) this.t.heal(id);
  }
}

interface KeyClient {
  get(): Promise<unknown>;
  append(): Promise<unknown>;
}

function keyClient(t: EpisodeRun['t'], env: Env, clerk: TextClerk, number: number): KeyClient {
  const operations = recorded(t, env, clerk);
  let appends = 0;
  return {
    get: () => operations.get(`k${number}`, ''),
    append: () => operations.append(`k${number}`, `${env.id}.${appends++}`),
  };
}
