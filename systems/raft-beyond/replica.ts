/**
 * One replica of one Raft group. It wraps the basic Raft implementation in raft/core, and adds
 * membership changes: the latest configuration decides which servers receive the log and which
 * count toward a majority. Section numbers refer to Ongaro, "Consensus: Bridging Theory and
 * Practice", 2014.
 */
import { Core } from '../../raft/core/core.ts';
import type { Effects } from '../../raft/core/effects.ts';
import type { Input } from '../../raft/core/input.ts';
import type { Request } from '../../raft/core/messages.ts';
import type { State } from '../../raft/core/state.ts';
import { raftRules, type RaftRules } from '../../raft/index.ts';
import { Outbox } from '../../raft/outbox.ts';
import type { Storage } from '../../raft/storage/storage.ts';
import { Waiters } from '../parts/waiters.ts';
import {
  configurationAt,
  type Entry,
  isQuorum,
  type LoggedConfiguration,
  membersOf,
  type Snapshot,
  votersOf,
} from './configuration.ts';
import type { NodeContext, ReplicaContext } from './context.ts';
import type { Configuration } from './contract.ts';
import { Elections } from './elections.ts';
import { Leadership } from './leadership.ts';

/** The state machine to which a replica delivers its committed entries. */
export interface Service {
  /** Called for every committed entry, in order. */
  apply(index: number, entry: Entry): void;
  /** Replaces the state with a snapshot from the leader. */
  restore(index: number, snapshot: string): void;
}

export class Replica implements ReplicaContext {
  readonly node: NodeContext;
  readonly group: number;
  readonly state: State;
  readonly elections: Elections;
  configuration: LoggedConfiguration;
  /** The leader's state for the current term. Undefined unless this replica leads. */
  leadership: Leadership | undefined;
  /**
   * The last log index that the service has received. It can lag behind the Raft core's
   * `lastApplied` while the log is being written to disk.
   */
  delivered: number;
  private readonly core: Core;
  private readonly storage: Storage;
  private readonly service: Service;
  private readonly initial: Configuration;
  private readonly outbox = new Outbox();
  private readonly waitingReads = new Waiters();

  constructor(node: NodeContext, group: number, storage: Storage, service: Service) {
    const { env, config } = node;
    this.node = node;
    this.group = group;
    this.storage = storage;
    this.service = service;
    this.initial = { voters: config.groups[group]!, learners: [] };
    const me = config.nodes.indexOf(env.id);
    this.core = new Core(this.coreRules(), me, config.nodes.length, storage.recover());
    this.state = this.core.state;
    this.delivered = this.state.lastApplied;
    this.configuration = this.configurationAt(this.state.log.lastIndex);
    this.elections = new Elections(this);
  }

  get id(): string {
    return this.node.env.id;
  }

  /** The node that this replica believes to be the leader, if any. */
  get leader(): string | undefined {
    return this.node.config.nodes[this.state.leaderId ?? -1];
  }

  get hasCommittedInTerm(): boolean {
    const { log, commitIndex, currentTerm } = this.state;
    return log.term(commitIndex) === currentTerm;
  }

  configurationAt(index: number): LoggedConfiguration {
    return configurationAt(this.state, index, this.initial);
  }

  matchIndexOf(server: string): number {
    return this.state.progress[this.node.config.nodes.indexOf(server)]!.matchIndex;
  }

  append(entry: Entry): number {
    return this.step({ type: 'Start', command: entry }).started!.index;
  }

  /** Replaces the log up to `index` with the service's snapshot. */
  compact(index: number, service: string): void {
    if (index <= this.state.log.snapshotIndex) return;
    const { voters, learners, oldVoters, sessions } = this.node.rules.snapshotConfiguration(
      this.configurationAt(index),
      this.configuration,
    );
    const snapshot: Snapshot = {
      configuration: { voters, learners, oldVoters, ...(sessions && { sessions }) },
      service,
    };
    this.step({ type: 'Snapshot', index, snapshot: JSON.stringify(snapshot) });
  }

  /** Calls `read` once the service has applied the entry at `index`. */
  afterApplied(index: number, read: () => void): void {
    this.waitingReads.when(() => index <= this.delivered, read);
  }

  observeTerm(term: number): void {
    if (term <= this.state.currentTerm) return;
    // The Raft core has no input that only updates the term. Pass it a fake rejected vote with the
    // new term, which makes it adopt that term and has no other effect.
    const args = { term: 0, candidateId: this.state.me, lastLogIndex: 0, lastLogTerm: 0 };
    const reply = { term, voteGranted: false };
    this.step({ type: 'Reply', method: 'RequestVote', from: this.state.me, args, reply });
  }

  stepDown(): void {
    this.state.role = 'follower';
    this.state.leaderId = undefined;
    this.endLeadership();
    this.elections.restartTimer();
  }

  /**
   * Passes one input to the Raft core, and performs the resulting effects.
   * @param onDurable receives the effects once the state that they depend on is on disk
   */
  step(input: Input, onDurable?: (effects: Effects) => void): Effects {
    const effects = this.core.step(input);
    const { persist } = effects;
    if (effects.resetElectionTimer) this.elections.restartTimer();
    if (this.state.role !== 'leader') this.endLeadership();
    const mayChangeConfiguration =
      persist?.snapshot !== undefined ||
      this.node.rules.truncatesConfiguration(
        persist?.log?.from ?? Infinity,
        this.configuration.index,
      ) ||
      persist?.log?.entries.some(({ command }) => (command as Entry).kind === 'configuration');
    if (mayChangeConfiguration) this.configuration = this.configurationAt(this.state.log.lastIndex);
    this.reportApplied(effects);
    const release = (): void => {
      this.release(effects);
      onDurable?.(effects);
    };
    if (persist === undefined) this.outbox.add(release);
    else this.persist(persist, this.outbox.addUnwritten(release));
    if (effects.becameLeader) this.startLeadership();
    else this.leadership?.onProgress();
    return effects;
  }

  private persist(changes: NonNullable<Effects['persist']>, release: () => void): void {
    const { lastIndex, term } = changes;
    this.storage.persist(
      changes,
      () => this.state.durable(),
      () => {
        release();
        this.step({ type: 'Persisted', lastIndex, term });
      },
    );
  }

  private reportApplied({ apply }: Effects): void {
    const { group, state } = this;
    for (const { index } of apply) {
      const entryTerm = state.log.term(index)!;
      this.node.config.report({
        type: 'applied',
        group,
        term: state.currentTerm,
        index,
        entryTerm,
      });
    }
  }

  private release({ requests, apply }: Effects): void {
    for (const request of requests) this.send(request);
    for (const message of apply) {
      const { index } = message;
      this.delivered = index;
      if (message.kind === 'command') this.service.apply(index, message.command as Entry);
      else this.service.restore(index, (JSON.parse(message.snapshot) as Snapshot).service);
    }
    if (apply.length > 0) this.waitingReads.recheck();
  }

  /**
   * Sends an RPC that the Raft core has requested. The core knows nothing about configurations and
   * sends to every node, so this method drops vote requests to non-voters and log entries to
   * non-members.
   */
  private send({ to: index, method, args }: Request): void {
    const { node, group, configuration, elections } = this;
    const to = node.config.nodes[index]!;
    const isVote = method === 'RequestVote';
    if (!(isVote ? votersOf(configuration) : membersOf(configuration)).includes(to)) return;
    const isTransfer = isVote && elections.isTransferElection(args.term) ? true : undefined;
    node.call(to, method, { ...args, group, isTransfer }, (reply) => {
      this.step({ type: 'Reply', from: index, method, args, reply } as Input);
    });
  }

  private startLeadership(): void {
    const { group, state } = this;
    const { lastIndex, lastTerm } = state.log;
    this.node.config.report({
      type: 'elected',
      group,
      term: state.currentTerm,
      lastIndex,
      lastTerm,
    });
    this.leadership = new Leadership(this);
    this.append({ kind: 'empty' });
    this.node.requestRound(group);
  }

  private endLeadership(): void {
    const { leadership } = this;
    this.leadership = undefined;
    leadership?.end();
  }

  /**
   * Returns the Raft core's decision functions, changed so that only the voters of the latest
   * configuration count toward a majority.
   */
  private coreRules(): RaftRules {
    const { rules, config } = this.node;
    const { nodes } = config;
    return {
      ...raftRules,
      isQuorum: ({ votes }) =>
        isQuorum(this.configuration, (voter) => votes.has(nodes.indexOf(voter))),
      leaderCommitIndex: ({ commitIndex, currentTerm, log }) => {
        const matchIndexOf = (server: string): number => this.matchIndexOf(server);
        const onMajority = rules.replicatedIndex(this.configuration, matchIndexOf, this.id);
        const isOwn = onMajority > commitIndex && log.term(onMajority) === currentTerm;
        return isOwn ? onMajority : commitIndex;
      },
    };
  }
}
