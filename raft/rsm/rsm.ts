import type { Env } from '../../sim/index.ts';
import { applier } from '../applier.ts';
import type { ApplyMessage, Raft } from '../contract.ts';
import { synchronous } from '../factory.ts';
import type { MakeRsm, Rsm, RsmHost, StateMachine, SubmitResult } from './contract.ts';
import { Replica } from './replica.ts';
import { type RsmRules, rsmRules, type Waiting } from './rules.ts';
import { PendingRequests } from './pending-requests.ts';

/** How often a server with pending requests checks whether it still leads, in ms. */
const CHECK_MS = 50;

interface Entry {
  readonly id: string;
  readonly request: unknown;
}

/** The calls that the replicated state machine makes to its Raft. */
export interface RsmPorts {
  /**
   * Calls `start` to pass a request to Raft, and then `wait` to register the request as pending.
   * Both calls must happen in the same event, or the entry could be applied in between.
   */
  start(env: Env, start: () => Waiting | undefined, wait: (waiting: Waiting) => void): void;
  /** Gives Raft a snapshot of everything applied so far. */
  compact(raft: Raft, replica: Replica): void;
}

export const rsmPorts: RsmPorts = {
  start(_env, start, wait) {
    const waiting = start();
    if (waiting !== undefined) wait(waiting);
  },
  compact: (raft, replica) => raft.snapshot(replica.lastApplied, replica.snapshot()),
};

/**
 * The replaceable parts of the replicated state machine: its decisions (`rules`) and its calls to
 * Raft (`ports`).
 */
export interface RsmParts {
  readonly rules: RsmRules;
  readonly ports: RsmPorts;
}

/**
 * The replicated state machine of lab 4A. Requests go through Raft's log, every server applies them
 * in log order, and the server that started a request returns its result.
 */
class ReplicatedMachine {
  readonly raft: Raft;
  readonly replica: Replica;
  private readonly env: Env;
  private readonly host: RsmHost;
  private readonly parts: RsmParts;
  private readonly pending = new PendingRequests();
  private started = 0;
  /** Size of Raft's state right after the last snapshot, in bytes. */
  private sizeAfterLast = 0;
  private isWatching = false;

  constructor(env: Env, host: RsmHost, machine: StateMachine, parts: RsmParts) {
    this.env = env;
    this.host = host;
    this.parts = parts;
    this.replica = new Replica(env.id, machine);
    const { peers, me, persister, makeRaft } = host;
    const snapshot = persister.readSnapshot();
    if (snapshot !== undefined) this.replica.restore(snapshot);
    const isSynchronous = makeRaft.isSynchronous === true;
    const apply = applier(env, (message) => this.applyMessage(message), { isSynchronous });
    this.raft = makeRaft(env, peers, me, persister, apply);
  }

  propose(request: unknown, done: (result: SubmitResult) => void): void {
    const { raft, env } = this;
    const id = `${env.id}.${env.incarnation}.${this.started++}`;
    const start = (): Waiting | undefined => {
      const { index, term, isLeader } = raft.start({ id, request } satisfies Entry);
      if (isLeader) return { id, index, term };
      done(this.wrongLeader(false));
      return undefined;
    };
    this.parts.ports.start(env, start, (waiting) => {
      this.pending.enter(waiting, done);
      this.watchLeadership();
    });
  }

  private applyMessage(message: ApplyMessage): void {
    const { pending, replica } = this;
    const { rules } = this.parts;
    if (message.kind === 'snapshot') return this.restore(message.index, message.snapshot);
    const { index } = message;
    const { id, request } = message.command as Entry;
    const result = replica.carryOut(index, request);
    pending.answerAt(index, (waiting) =>
      rules.isSame(waiting, { id, index })
        ? { err: 'OK', result, index }
        : this.wrongLeader(rules.mayHappen(waiting, 'another took its place')),
    );
    this.compactIfLarge();
  }

  private restore(index: number, snapshot: string): void {
    const { rules } = this.parts;
    if (!rules.acceptsSnapshot(this.replica.lastApplied, index)) return;
    this.replica.restore(snapshot);
    // Fail the pending requests whose index the snapshot covers. The snapshot does not reveal
    // whether they were executed.
    this.pending.answerWhere((waiting) => {
      if (waiting.index > index) return undefined;
      return this.wrongLeader(rules.mayHappen(waiting, 'snapshot'));
    });
  }

  private compactIfLarge(): void {
    const { persister, maxRaftState } = this.host;
    const { rules, ports } = this.parts;
    if (maxRaftState < 0) return;
    const size = persister.stateSize();
    // Raft's state may have shrunk since this replica's last snapshot, if Raft installed a snapshot
    // from the leader.
    this.sizeAfterLast = Math.min(this.sizeAfterLast, size);
    if (!rules.needsSnapshot(size, maxRaftState, this.sizeAfterLast)) return;
    ports.compact(this.raft, this.replica);
    this.sizeAfterLast = persister.stateSize();
  }

  /**
   * Periodically checks whether this server has lost leadership, and if so fails its pending
   * requests. Otherwise a request could wait forever, because the new leader may never commit an
   * entry at the request's index.
   */
  private watchLeadership(): void {
    if (this.isWatching) return;
    this.isWatching = true;
    this.env.setTimer(CHECK_MS, () => {
      this.isWatching = false;
      const { rules } = this.parts;
      const state = this.raft.getState();
      this.pending.answerWhere((waiting) => {
        if (!rules.hasLostLeadership(waiting, state)) return undefined;
        return this.wrongLeader(rules.mayHappen(waiting, 'leadership lost'));
      });
      if (!this.pending.isEmpty) this.watchLeadership();
    });
  }

  private wrongLeader(isMaybe: boolean): SubmitResult {
    return { err: 'ErrWrongLeader', isMaybe, leader: this.raft.getState().leader };
  }
}

export function rsmOf(parts: RsmParts): MakeRsm {
  const make: MakeRsm = (env, host, machine): Rsm => {
    const rsm = new ReplicatedMachine(env, host, machine, parts);
    return {
      submit: (request) => new Promise((resolve) => rsm.propose(request, resolve)),
      propose: (request, done) => rsm.propose(request, done),
      readAt: (index, question, done) => rsm.replica.readAt(index, question, done),
      getState: () => rsm.raft.getState(),
      handlers: rsm.raft.handlers,
    };
  };
  return synchronous(make);
}

export const makeRsm: MakeRsm = rsmOf({ rules: rsmRules, ports: rsmPorts });
