/** Membership changes, one server at a time (§4.1, §4.2). */
import { isMajority, membersOf } from './configuration.ts';
import type { Configuration, Outcome } from './contract.ts';
import { rejected, type ReplicaContext } from './context.ts';

/** The maximum number of replication rounds in which a new server must catch up (§4.2.1). */
const MAX_ROUNDS = 10;

/** A membership change that is in progress. */
interface Change {
  readonly server: string;
  readonly done: (outcome: Outcome) => void;
  /**
   * The current replication round, which is set only while a learner is catching up. A round ends
   * when the learner has all entries that the log had at the start of the round.
   */
  round?: { readonly number: number; readonly lastIndex: number; readonly startedAt: number };
}

/** The leader's state that membership changes depend on. */
interface LeaderState {
  readonly transfer: { readonly isInProgress: boolean };
  isReachable(server: string, nowMs: number): boolean;
}

const OK: Outcome = { status: 'ok', value: '' };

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
  add(server: string, done: Change['done']): void {
    const { configuration, node } = this.replica;
    const { voters, learners } = configuration;
    const obstacle = node.config.nodes.includes(server)
      ? this.obstacleTo(server)
      : rejected(`there is no node called ${server}`);
    if (obstacle !== undefined) return done(obstacle);
    if (voters.includes(server)) return done(OK);
    this.change = { server, done };
    if (!node.config.usesLearners) return this.promote(server);
    this.startRound(this.change, 1);
    if (!learners.includes(server)) this.append({ voters, learners: [...learners, server] });
  }

  /** Removes a voter or a learner, which may be the leader itself. */
  remove(server: string, done: Change['done']): void {
    const { configuration, node } = this.replica;
    const obstacle = this.obstacleTo(server);
    if (obstacle !== undefined) return done(obstacle);
    if (!membersOf(configuration).includes(server)) return done(OK);
    const voters = configuration.voters.filter((voter) => voter !== server);
    const nowMs = node.env.monotonic();
    if (!isMajority(voters, (voter) => this.leader.isReachable(voter, nowMs))) {
      return done(rejected(`removing ${server} would leave no reachable majority of voters`));
    }
    this.change = { server, done };
    this.append({ voters, learners: configuration.learners.filter((one) => one !== server) });
  }

  /**
   * Rejects a pending request to add a server if that server is taking too long to catch up with
   * the log. The server remains a learner.
   */
  tick(nowMs: number): void {
    const { server, round } = this.change ?? {};
    const limitMs = MAX_ROUNDS * this.replica.node.config.electionMs;
    if (round === undefined || nowMs - round.startedAt < limitMs) return;
    this.finish(rejected(`${server} did not catch up within ${limitMs} ms`));
  }

  /** Continues the pending membership change once the latest configuration is committed. */
  onProgress(): void {
    const { replica, change } = this;
    const { configuration, state, node } = replica;
    if (configuration.index > state.commitIndex) return;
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
    this.finish({ status: 'retry' });
  }

  /** Returns the reply for a membership change that cannot start now, or undefined if it can. */
  private obstacleTo(server: string): Outcome | undefined {
    const { configuration, state, node, hasCommittedInTerm } = this.replica;
    if (this.change !== undefined && this.change.server !== server) {
      return rejected(
        `an earlier request to add or remove ${this.change.server} is still in progress`,
      );
    }
    const mayChange = node.rules.mayChange(
      configuration.index <= state.commitIndex,
      hasCommittedInTerm,
    );
    const isBusy = this.change !== undefined || this.leader.transfer.isInProgress;
    return mayChange && !isBusy ? undefined : { status: 'retry' };
  }

  private startRound(change: Change, number: number): void {
    const { state, node } = this.replica;
    change.round = { number, lastIndex: state.log.lastIndex, startedAt: node.env.monotonic() };
  }

  /**
   * Checks the progress of a learner that is catching up. Promotes it to a voter once it completes
   * a round of log replication in less than an election timeout.
   */
  private continueCatchUp(change: Change): void {
    const { server, round } = change;
    const { env, config } = this.replica.node;
    if (this.replica.matchIndexOf(server) < round!.lastIndex) return;
    if (env.monotonic() - round!.startedAt < config.electionMs) {
      delete change.round;
      this.promote(server);
    } else if (round!.number < MAX_ROUNDS) {
      this.startRound(change, round!.number + 1);
      this.continueCatchUp(change);
    } else {
      this.finish(
        rejected(`${server} has not caught up after ${MAX_ROUNDS} rounds of log replication`),
      );
    }
  }

  private promote(server: string): void {
    const { voters, learners } = this.replica.configuration;
    this.append({
      voters: [...voters, server],
      learners: learners.filter((one) => one !== server),
    });
  }

  private append(configuration: Configuration): void {
    this.replica.append({ kind: 'configuration', configuration });
    this.replica.node.env.point('leader:configuration-appended');
  }

  private finish(outcome: Outcome): void {
    const { change } = this;
    this.change = undefined;
    change?.done(outcome);
  }
}
