/** A server that answers gets under a lease (Raft §8), and the known bugs in such a lease. */
import type { Bug } from '../../../framework/pack/define-pack.ts';
import {
  replicatedKvServer,
  replicatedServerPorts,
  throughTheLog,
  type MakeReplicatedKvServer,
} from '../../../kvsrv/index.ts';
import { synchronous } from '../../../raft/factory.ts';
import type { Rsm } from '../../../raft/index.ts';
import type { Env, Peer } from '../../../sim/index.ts';
import { readLocally } from './parts.ts';

/** A follower refuses votes for this long after a leader's message. It is the shortest timeout. */
const PROMISE_MS = 400;

interface LeaseRules {
  /** The time for which a leader relies on a promise, from the sending of its message. */
  readonly leaseMs: number;
  /** The time for which a server refuses votes after it starts. */
  readonly startPromiseMs: number;
}

/**
 * On clocks that err by 10%, this lease lasts at most 356 ms, and a promise at least 364 ms. A
 * promise is not saved, so a server that starts must assume that it has just made one.
 */
export const leaseRules: LeaseRules = { leaseMs: 320, startPromiseMs: PROMISE_MS };

/** The latest AppendEntries that a follower has accepted. */
interface Promised {
  term: number;
  sentMs: number;
}

/** Builds the reference server with a lease around its Raft. */
export function leasedKvServer({ leaseMs, startPromiseMs }: LeaseRules): MakeReplicatedKvServer {
  return synchronous<MakeReplicatedKvServer>((env, host) => {
    const promises = host.peers.map((): Promised => ({ term: -1, sentMs: 0 }));
    let refusesUntilMs = env.monotonic() + startPromiseMs;
    // A new leader may lack acknowledged puts until it has applied an entry of its own term.
    let appliedTerm = -1;
    const hasLease = (rsm: Rsm): boolean => {
      const { term, isLeader } = rsm.getState();
      const nowMs = env.monotonic();
      const valid = promises.filter((one) => one.term === term && nowMs < one.sentMs + leaseMs);
      return isLeader && appliedTerm === term && 2 * (valid.length + 1) > promises.length;
    };
    const noteApplied = (term: number, { err }: { readonly err: string }): void => {
      if (err === 'OK') appliedTerm = term;
    };
    const makeServer = replicatedKvServer({
      ...replicatedServerPorts,
      submit(rsm, request) {
        if (request.op === 'get' && hasLease(rsm)) return readLocally(rsm, request.key);
        const { term } = rsm.getState();
        const propose: Rsm['propose'] = (command, done) =>
          rsm.propose!(command, (result) => {
            noteApplied(term, result);
            done(result);
          });
        return throughTheLog({ ...rsm, propose }, request);
      },
    });
    const peers = host.peers.map((peer, i) => collectingPromises(env, peer, promises[i]!));
    const server = makeServer(env, { ...host, peers });
    const { RequestVote, AppendEntries } = server.handlers as object as RaftHandlers;
    const handlers: RaftHandlers = {
      RequestVote: (args, from) =>
        env.monotonic() < refusesUntilMs
          ? { term: server.getState().term, voteGranted: false }
          : RequestVote(args, from),
      AppendEntries(args, from) {
        if (args.term >= server.getState().term) refusesUntilMs = env.monotonic() + PROMISE_MS;
        return AppendEntries(args, from);
      },
    };
    return { ...server, handlers: { ...server.handlers, ...handlers } };
  });
}

type Message = { readonly term: number };
type RaftHandlers = Record<
  'RequestVote' | 'AppendEntries',
  (args: Message, from?: string) => unknown
>;

/** Wraps a peer, and records in `promised` when the last message that it accepted was sent. */
function collectingPromises(env: Env, peer: Peer, promised: Promised): Peer {
  return {
    id: peer.id,
    call: (...args) => peer.call(...args),
    request(method, args, done, options) {
      const [sentMs, { term }] = [env.monotonic(), args as Message];
      const receive = (reply: unknown): void => {
        const isAccepted = method === 'AppendEntries' && (reply as Message)?.term === term;
        if (isAccepted && sentMs >= promised.sentMs) Object.assign(promised, { term, sentMs });
        done(reply);
      };
      peer.request(method, args, receive, options);
    },
  };
}

const withLeaseRule = (rule: Partial<LeaseRules>): Pick<Bug, 'layers'> => ({
  layers: { makeReplicatedKvServer: leasedKvServer({ ...leaseRules, ...rule }) },
});

/** Known bugs in a lease for reads. */
export const leases: readonly Bug[] = [
  {
    id: 'K45',
    title: "A leader's lease has too little margin for clock drift",
    guarantee: 'a get observes every previously acknowledged put',
    lesson:
      'The leader measures its lease on its own clock, and each follower measures its promise ' +
      'not to vote on another. The lease must end first even if the first clock is slow and the ' +
      'second one is fast.',
    scenarios: ['kvraft/leader-changes'],
    ...withLeaseRule({ leaseMs: 360 }),
  },
  {
    id: 'K47',
    title: 'A restarted follower forgets its promise not to vote',
    guarantee: 'a get observes every previously acknowledged put',
    lesson:
      "A leader's lease relies on promises that the followers keep only in memory. A server that " +
      'starts may have made one just before its crash, so it must refuse votes for as long.',
    scenarios: ['kvraft/leader-changes'],
    ...withLeaseRule({ startPromiseMs: 0 }),
  },
];
