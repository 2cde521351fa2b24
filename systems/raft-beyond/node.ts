/** A node of a key/value store whose keys are spread over many Raft groups. */
import { type Env, LaterReply } from '../../sim/index.ts';
import { type Entry, serviceSnapshotOf } from './configuration.ts';
import type {
  AdminRequest,
  AppendRequest,
  Outcome,
  RaftNode,
  RaftNodeConfig,
  ReadRequest,
  ReconfigureRequest,
  ReplicaStatus,
} from './contract.ts';
import { rejected } from './context.ts';
import type { Leadership } from './leadership.ts';
import { MultiRaft } from './multi-raft.ts';
import type { Replica } from './replica.ts';
import type { ExtensionRules } from './rules.ts';
import { SharedLog } from './shared-log.ts';
import { Store } from './store.ts';

type Reply = (outcome: Outcome) => void;

/** A replica takes a snapshot whenever its log has this many applied entries. */
const SNAPSHOT_ENTRIES = 30;
const RETRY: Outcome = { status: 'retry' };

export class StoreNode implements RaftNode {
  protected readonly raft: MultiRaft;
  private readonly stores: readonly Store[];
  /** The reply callback of each client's append that has not been applied yet, by client. */
  private readonly waiting = new Map<string, { readonly number: number; readonly reply: Reply }>();

  constructor(env: Env, config: RaftNodeConfig, rules: ExtensionRules) {
    const log = new SharedLog(env);
    this.stores = config.groups.map(() => new Store());
    this.raft = new MultiRaft(env, config, rules, (group) => ({
      storage: log.storageOf(group),
      service: {
        apply: (index, entry) => this.apply(group, index, entry),
        restore: (_, snapshot) => this.stores[group]!.restore(snapshot),
      },
    }));
    for (const { group, state } of this.raft.replicas) {
      const snapshot = serviceSnapshotOf(state);
      if (snapshot !== undefined) this.stores[group]!.restore(snapshot);
    }
    env.serve({
      ...this.raft.handlers,
      read: replyingLater((request: ReadRequest, reply) => this.onRead(request, reply)),
      append: replyingLater((request: AppendRequest, reply) => this.onAppend(request, reply)),
      admin: replyingLater((request: AdminRequest, reply) => this.onAdmin(request, reply)),
      reconfigure: replyingLater(({ group, voters, id }: ReconfigureRequest, reply) => {
        this.leadershipFor(group, reply)?.changes.reconfigure(voters, reply, id);
      }),
    });
  }

  status(group: number): ReplicaStatus {
    const { configuration, leadership, state, delivered } = this.raft.replicas[group]!;
    return {
      voters: configuration.voters,
      learners: configuration.learners,
      oldVoters: configuration.oldVoters,
      isLeader: leadership !== undefined,
      term: state.currentTerm,
      lastApplied: delivered,
      isTransferring: leadership?.transfer.isInProgress === true,
    };
  }

  /** This node's replica of Raft group 0, the only group that the viewer shows. */
  get firstReplica(): Replica {
    return this.raft.replicas[0]!;
  }

  private onRead({ group, key, mode }: ReadRequest, reply: Reply): void {
    this.raft.readIndex(group, mode, (index) => {
      if (index === undefined) return reply(RETRY);
      this.raft.replicas[group]!.afterApplied(index, () => {
        reply({ status: 'ok', value: this.stores[group]!.read(key) });
      });
    });
  }

  private onAppend(request: AppendRequest, reply: Reply): void {
    const { group, client, number } = request;
    const replica = this.raft.replicas[group]!;
    if (replica.leadership?.transfer.isInProgress !== false) return reply(RETRY);
    if (number < (this.waiting.get(client)?.number ?? 0)) return reply(RETRY);
    this.waiting.set(client, { number, reply });
    replica.append({ kind: 'command', command: request });
  }

  protected onAdmin({ group, op, server, id }: AdminRequest, reply: Reply): void {
    const leadership = this.leadershipFor(group, reply);
    if (op === 'transfer') leadership?.transfer.start(server, reply);
    else leadership?.changes[op](server, reply, id);
  }

  /** Returns this node's leadership of a group. If it has none, replies and returns undefined. */
  private leadershipFor(group: number, reply: Reply): Leadership | undefined {
    const replica = this.raft.replicas[group];
    if (replica === undefined) reply(rejected(`there is no group ${group}`));
    else if (replica.leadership === undefined) reply(RETRY);
    return replica?.leadership;
  }

  private apply(group: number, index: number, entry: Entry): void {
    const store = this.stores[group]!;
    if (entry.kind === 'command') {
      const request = entry.command as AppendRequest;
      store.doOp(request);
      const waiting = this.waiting.get(request.client);
      if (waiting?.number === request.number) {
        this.waiting.delete(request.client);
        waiting.reply({ status: 'ok', value: '' });
      }
    }
    if (index % SNAPSHOT_ENTRIES !== 0) return;
    const snapshot = store.snapshot();
    // Compact the log from a timer. The replica is still delivering committed entries, and
    // compaction must not change its log until it has finished.
    this.raft.env.setTimer(0, () => this.raft.replicas[group]!.compact(index, snapshot));
  }
}

/** Turns a function with a callback into an RPC handler. */
function replyingLater<Request>(
  handle: (request: Request, reply: Reply) => void,
): (request: Request) => LaterReply {
  return (request) => {
    const later = new LaterReply();
    handle(request, (outcome) => later.answer(outcome));
    return later;
  };
}
