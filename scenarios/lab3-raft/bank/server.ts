/** A server of `raft/bank`: the reference Raft with a bank account on top of it. */
import {
  applier,
  diskPersister,
  persisterStorage,
  raftOf,
  raftPorts,
  type ApplyMessage,
  type MakeRaft,
  type makeRaft,
  type Persister,
} from '../../../raft/index.ts';
import { LaterReply, type Env, type Peer } from '../../../sim/index.ts';
import type { Tester } from '../../../framework/definitions/define/tester.ts';
import type { Watch } from '../invariants/watch.ts';
import { SCRIPTED_TIMING } from '../timing.ts';
import { watchedRaft } from '../watched-raft.ts';
import { applyPayment, type Account, type Payment } from './account.ts';

export interface ServerParams {
  readonly timeoutMs?: number | undefined;
  readonly snapshotEvery: number;
  readonly emptySnapshots: boolean;
  readonly serials: boolean;
}

export interface BankLayers {
  readonly makeRaft: MakeRaft & Partial<Pick<typeof makeRaft, 'rules' | 'ports'>>;
}

/** The balance after a payment, or else the server that the client should try next, if known. */
export type PayReply = { readonly balance: number } | { readonly leader: string | undefined };

/** A leader's knowledge of the other logs. The viewer receives it under the name `progress`. */
export interface Progress {
  readonly nextIndex?: readonly number[];
  readonly matchIndex?: readonly number[];
}

/** The state that a server has saved. The viewer receives it under the name `disk`. */
export interface SavedState {
  readonly term: number;
  readonly vote: string | undefined;
  readonly lastIndex: number;
}

type Run = Tester<ServerParams, BankLayers>;

const EMPTY_SNAPSHOT = JSON.stringify({ balance: 0, latest: {} } satisfies Account);

/** Starts one incarnation of the server `env.id`, which is one of `ids`. */
export function bankServer(t: Run, env: Env, ids: readonly string[], watch: Watch): void {
  const { snapshotEvery, emptySnapshots, serials } = t.params;
  const persister = revealingPersister(t, env, ids);
  let account = JSON.parse(persister.readSnapshot() ?? EMPTY_SNAPSHOT) as Account;
  /** The payments that this server has appended and not yet replied to, by log index. */
  const waiting = new Map<number, { payment: Payment; reply: LaterReply<PayReply> }>();
  const redirect = (): PayReply => ({ leader: ids[raft.getState().leader ?? -1] });

  const showAccount = (): void => {
    env.show({ balance: account.balance });
    t.reveal('latest', env.id, (): Account['latest'] => ({ ...account.latest }));
  };
  const take = (message: ApplyMessage): void => {
    if (message.kind === 'snapshot') account = JSON.parse(message.snapshot) as Account;
    else applyEntry(message.index, message.command as Payment);
    showAccount();
  };
  const applyEntry = (index: number, applied: Payment): void => {
    const balance = applyPayment(account, applied, serials);
    if (snapshotEvery > 0 && index % snapshotEvery === 0) {
      raft.snapshot(index, emptySnapshots ? EMPTY_SNAPSHOT : JSON.stringify(account));
    }
    const { payment, reply } = waiting.get(index) ?? {};
    waiting.delete(index);
    // A later leader may have put another payment at this index.
    const isOwn = payment?.client === applied.client && payment.serial === applied.serial;
    reply?.answer(isOwn ? { balance } : redirect());
  };

  const revealProgress = (): void =>
    t.reveal('progress', env.id, (): Progress => {
      const { nextIndex = [], matchIndex = [] }: Progress = raft.view?.() ?? {};
      return { nextIndex, matchIndex };
    });
  const peers = ids.map((id) => observedPeer(env.peer(id), revealProgress));
  const apply = applier(env, take, { isSynchronous: true });
  const make = watchedRaft(t.world, raftFor(t, env), { watch });
  const raft = make(env, peers, ids.indexOf(env.id), persister, apply);
  showAccount();
  env.serve({
    ...raft.handlers,
    Pay(payment: Payment): PayReply | LaterReply<PayReply> {
      const { index, isLeader } = raft.start(payment);
      if (!isLeader) return redirect();
      const reply = new LaterReply<PayReply>();
      waiting.set(index, { payment, reply });
      return reply;
    },
  });
}

/** Returns a persister that reveals its content, if the Raft saves in the reference's format. */
function revealingPersister(t: Run, env: Env, ids: readonly string[]): Persister {
  const persister = diskPersister(env);
  if (t.layers(env).makeRaft.ports === undefined) return persister;
  const reveal = (): void =>
    t.reveal('disk', env.id, (): SavedState => {
      const saved = persisterStorage(persister).recover();
      const lastIndex = saved.snapshotIndex + saved.entries.length;
      return { term: saved.currentTerm, vote: ids[saved.votedFor ?? -1], lastIndex };
    });
  reveal();
  return {
    ...persister,
    save(state, snapshot) {
      persister.save(state, snapshot);
      reveal();
    },
    append(text) {
      persister.append(text);
      reveal();
    },
  };
}

/** Returns the run's Raft, with the election timeout that the parameters ask for. */
function raftFor(t: Run, env: Env): MakeRaft {
  const { timeoutMs } = t.params;
  const { makeRaft: make } = t.layers(env);
  const { rules, ports } = make;
  if (timeoutMs === undefined) return make;
  if (rules === undefined || ports === undefined) {
    t.refuse('timeoutMs cannot be set for this Raft, because its timers cannot be replaced');
    return make;
  }
  return raftOf({
    rules,
    ports: {
      ...ports,
      // A known bug may have its own interval.
      ...(ports.heartbeatMs === raftPorts.heartbeatMs && SCRIPTED_TIMING),
      electionTimeoutMs: ({ random }) => random.between(timeoutMs, 2 * timeoutMs),
      // A timer reset can move the deadline earlier, so never sleep longer than one timeout.
      napMs: (leftMs) => ports.napMs(Math.min(leftMs, timeoutMs)),
    },
  });
}

/** Returns a peer that calls `observe` before each request and after each processed reply. */
function observedPeer(peer: Peer, observe: () => void): Peer {
  return {
    ...peer,
    request(method, args, done, options) {
      observe();
      const doneAndObserve = (reply: unknown): void => {
        done(reply);
        observe();
      };
      peer.request(method, args, doneAndObserve, options);
    },
  };
}
