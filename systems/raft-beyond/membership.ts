/**
 * Membership changes: one server at a time (§4.1, §4.2), or any number of servers by joint
 * consensus (§4.3, and §6 of the Raft paper).
 */
import { formatServers, isMajority, membersOf } from './configuration.ts';
import type { Configuration, Outcome, RequestId } from './contract.ts';
import { rejected, type ReplicaContext } from './context.ts';

/** The maximum number of replication rounds in which a new server must catch up (§4.2.1). */
const MAX_ROUNDS = 10;

/** A membership change that is in progress. */
interface Change {
  /** The request in words, such as "add or remove s3". A retry has the same description. */
  readonly description: string;
  /** The servers that become voters. They first catch up as learners. */
  readonly joiners: readonly string[];
  /** The configuration to append once the joiners have caught up. */
  readonly next: Configuration;
  readonly id: RequestId | undefined;
  readonly done: (outcome: Outcome) => void;
  /**
   * The current replication round, which is set only while the joiners are catching up. A round
   * ends when they have all entries that the log had at the start of the round.
   */
  round?: { readonly number: number; readonly lastIndex: number; readonly startedAt: number };
}

/** The leader's state that membership changes depend on. */
interface LeaderState {
  readonly transfer: { readonly isInProgress: boolean };
  isReachable(server: string, nowMs: number): boolean;
  readIndex(mayUseLease: boolean, done: (index: number | undefined) => void): void;
}

const OK: Outcome = { status: 'ok', value: '' };
const RETRY: Outcome = { status: 'retry' };

/** Runs the membership changes that one leader is asked to make, one at a time. */
export class MembershipChanges {
  private readonly replica: ReplicaContext;
  private readonly leader: LeaderState;
  private change: Change | undefined;

  constructor(replica: ReplicaContext, leader: LeaderState) {
    this.replica = replica;
    this.leader = leader;
  }

  /** Adds a voter. The server first catches up as a learner, so that it cannot delay commits. */
  add(server: string, done: Change['done'], id?: RequestId): void {
    const { voters, learners } = this.replica.configuration;
    const description = `add or remove ${server}`;
    const obstacle = this.unknownNodeIn([server]) ?? this.obstacleTo(description);
    if (obstacle !== undefined) return done(obstacle);
    if (this.wasExecuted(id)) return this.confirmUnchanged(done);
    if (voters.includes(server)) return this.keepMembers({ description, id, done });
    const next = { voters: [...voters, server], learners: without(learners, [server]) };
    this.start({ description, joiners: [server], next, id, done });
  }

  /** Removes a voter or a learner, which may be the leader itself. */
  remove(server: string, done: Change['done'], id?: RequestId): void {
    const { configuration } = this.replica;
    const description = `add or remove ${server}`;
    const obstacle = this.obstacleTo(description);
    if (obstacle !== undefined) return done(obstacle);
    if (this.wasExecuted(id)) return this.confirmUnchanged(done);
    if (!membersOf(configuration).includes(server))
      return this.keepMembers({ description, id, done });
    const voters = without(configuration.voters, [server]);
    if (!this.hasReachableMajority(voters, [])) {
      return done(rejected(`removing ${server} would leave no reachable majority of voters`));
    }
    const next = { voters, learners: without(configuration.learners, [server]) };
    this.start({ description, joiners: [], next, id, done });
  }

  /** Replaces the voters by joint consensus. The old and the new voters need not overlap. */
  reconfigure(voters: readonly string[], done: Change['done'], id?: RequestId): void {
    const { configuration, node } = this.replica;
    if (!Array.isArray(voters) || voters.length === 0 || new Set(voters).size < voters.length) {
      const found = JSON.stringify(voters);
      return done(rejected(`voters must list at least one node, each only once, but is ${found}`));
    }
    const description = `change the voters to ${formatServers(voters)}`;
    const obstacle = this.unknownNodeIn(voters) ?? this.obstacleTo(description);
    if (obstacle !== undefined) return done(obstacle);
    if (this.wasExecuted(id)) return this.confirmUnchanged(done);
    const joiners = without(voters, configuration.voters);
    const isUnchanged = joiners.length === 0 && voters.length === configuration.voters.length;
    if (isUnchanged) return this.keepMembers({ description, id, done });
    if (!this.hasReachableMajority(voters, joiners)) {
      return done(rejected(`no majority of ${voters.join(', ')} is reachable`));
    }
    const target = { voters, learners: without(configuration.learners, voters) };
    const next = node.rules.firstStep(configuration.voters, target);
    this.start({ description, joiners, next, id, done });
  }

  /**
   * Rejects a pending request if its joiners take too long to catch up with the log. They remain
   * learners.
   */
  tick(nowMs: number): void {
    const { joiners = [], round } = this.change ?? {};
    const limitMs = MAX_ROUNDS * this.replica.node.config.electionMs;
    if (round === undefined || nowMs - round.startedAt < limitMs) return;
    this.finish(rejected(`${joiners.join(', ')} did not catch up within ${limitMs} ms`));
  }

  /** Continues the pending membership change once the latest configuration is committed. */
  onProgress(): void {
    const { replica, change } = this;
    const { configuration, state, node } = replica;
    if (configuration.index > state.commitIndex) return;
    // Any leader that finds C_old,new committed appends C_new, even if the request went to an
    // earlier leader.
    const { voters, learners, oldVoters } = configuration;
    if (oldVoters !== undefined) return this.append({ voters, learners });
    if (change?.round !== undefined) return this.continueCatchUp(change);
    if (change !== undefined) {
      node.env.point('leader:configuration-committed');
      this.finish(OK);
    }
    // A leader that removes itself steps down only once the removal is committed. Until then, it
    // leads without counting itself in majorities (§4.2.2).
    if (!configuration.voters.includes(replica.id)) replica.stepDown();
  }

  /**
   * Ends the pending membership change when the replica stops leading. The outcome is `retry`,
   * because the next leader may still commit the change.
   */
  end(): void {
    this.finish(RETRY);
  }

  private unknownNodeIn(servers: readonly string[]): Outcome | undefined {
    const unknown = without(servers, this.replica.node.config.nodes);
    return unknown.length === 0 ? undefined : rejected(`there is no node called ${unknown[0]}`);
  }

  /** Returns the reply for a membership change that cannot start now, or undefined if it can. */
  private obstacleTo(description: string): Outcome | undefined {
    const { configuration, state, node, hasCommittedInTerm } = this.replica;
    if (this.change !== undefined && this.change.description !== description) {
      return rejected(`an earlier request to ${this.change.description} is still in progress`);
    }
    const mayChange = node.rules.mayChange(
      configuration.index <= state.commitIndex,
      hasCommittedInTerm,
    );
    const isBusy = this.change !== undefined || this.leader.transfer.isInProgress;
    return mayChange && !isBusy ? undefined : RETRY;
  }

  /** Joiners count as reachable, because the change is abandoned unless they catch up. */
  private hasReachableMajority(voters: readonly string[], joiners: readonly string[]): boolean {
    const nowMs = this.replica.node.env.monotonic();
    return isMajority(voters, (id) => joiners.includes(id) || this.leader.isReachable(id, nowMs));
  }

  /** Returns true for a copy of an executed request, which must not undo a later change. */
  private wasExecuted(id: RequestId | undefined): boolean {
    return (
      id !== undefined && id.number <= (this.replica.configuration.sessions?.[id.client] ?? -1)
    );
  }

  /**
   * Executes a request that the configuration already satisfies. Its ID is logged all the same,
   * because a late copy could meet other members.
   */
  private keepMembers(request: Pick<Change, 'description' | 'id' | 'done'>): void {
    const { voters, learners } = this.replica.configuration;
    if (request.id === undefined) this.confirmUnchanged(request.done);
    else this.start({ ...request, joiners: [], next: { voters, learners } });
  }

  /**
   * Acknowledges a request that needs no log entry. This is a read of the configuration, so the
   * leader must first confirm that no newer leader has changed it.
   */
  private confirmUnchanged(done: Change['done']): void {
    this.leader.readIndex(false, (index) => done(index === undefined ? RETRY : OK));
  }

  private start(change: Change): void {
    const { configuration, node } = this.replica;
    const { voters, learners } = configuration;
    this.change = change;
    if (change.joiners.length === 0 || !node.config.usesLearners)
      return this.append(change.next, change.id);
    this.startRound(change, 1);
    const newLearners = without(change.joiners, learners);
    if (newLearners.length > 0) this.append({ voters, learners: [...learners, ...newLearners] });
    // Learners that are left from an earlier attempt may already have the whole log.
    else this.continueCatchUp(change);
  }

  private startRound(change: Change, number: number): void {
    const { state, node } = this.replica;
    change.round = { number, lastIndex: state.log.lastIndex, startedAt: node.env.monotonic() };
  }

  /**
   * Checks the progress of the learners that are catching up. Promotes them to voters once they
   * complete a round of log replication in less than an election timeout.
   */
  private continueCatchUp(change: Change): void {
    const { joiners, round } = change;
    const { env, config } = this.replica.node;
    if (joiners.some((server) => this.replica.matchIndexOf(server) < round!.lastIndex)) return;
    if (env.monotonic() - round!.startedAt < config.electionMs) {
      delete change.round;
      this.append(change.next, change.id);
    } else if (round!.number < MAX_ROUNDS) {
      this.startRound(change, round!.number + 1);
      this.continueCatchUp(change);
    } else {
      const servers = joiners.join(', ');
      this.finish(rejected(`${servers} did not catch up in ${MAX_ROUNDS} rounds of replication`));
    }
  }

  /** @param id the request that this entry executes */
  private append(members: Configuration, id?: RequestId): void {
    const before = this.replica.configuration.sessions;
    const sessions = id === undefined ? before : { ...before, [id.client]: id.number };
    const configuration = sessions === undefined ? members : { ...members, sessions };
    this.replica.append({ kind: 'configuration', configuration });
    this.replica.node.env.point('leader:configuration-appended');
  }

  private finish(outcome: Outcome): void {
    const { change } = this;
    this.change = undefined;
    change?.done(outcome);
  }
}

function without(servers: readonly string[], excluded: readonly string[]): string[] {
  return servers.filter((server) => !excluded.includes(server));
}
