import { synchronous } from '../../raft/factory.ts';
import {
  CommandTooLarge,
  type Rsm,
  type StateMachine,
  type SubmitResult,
} from '../../raft/index.ts';
import { LaterReply } from '../../sim/index.ts';
import type { MakeReplicatedKvServer, TooLarge, WrongLeader } from './contract.ts';
import { kvMachine, type KvRequest, kvMachineRules } from './kv-machine.ts';

/** The functions with which the server creates its state machine and submits requests to Raft. */
export interface ReplicatedServerPorts {
  machine(): StateMachine;
  /** Executes a request. Returns the reply, or a promise or LaterReply for it. */
  submit(rsm: Rsm, request: KvRequest): unknown;
}

export const replicatedServerPorts: ReplicatedServerPorts = {
  machine: () => kvMachine(kvMachineRules),
  // Reads go through the log too. A deposed leader may not know that it is deposed, and a new
  // leader may not yet have applied everything that its predecessor acknowledged.
  submit: (rsm, request) => throughTheLog(rsm, request),
};

/** Submits a request to the log, and replies with its result once it has been applied. */
export function throughTheLog(rsm: Rsm, request: unknown): unknown {
  // `propose` is the optional callback version of `submit`, which avoids the cost of a promise.
  if (rsm.propose === undefined) return rsm.submit(request).then(replyOf, tooLarge);
  const reply = new LaterReply();
  try {
    rsm.propose(request, (result) => reply.answer(replyOf(result)));
  } catch (error) {
    return tooLarge(error);
  }
  return reply;
}

/** Builds the lab 4B server, which passes every request to the replicated state machine. */
export function replicatedKvServer(ports: ReplicatedServerPorts): MakeReplicatedKvServer {
  const make: MakeReplicatedKvServer = (env, { makeRsm, ...host }) => {
    const rsm = makeRsm(env, host, ports.machine());
    return {
      handlers: {
        ...rsm.handlers,
        get: ({ key }) => ports.submit(rsm, { op: 'get', key }),
        put: ({ key, value, version }) => ports.submit(rsm, { op: 'put', key, value, version }),
      },
      getState: () => rsm.getState(),
    };
  };
  return synchronous(make);
}

/** Creates one server of the reference implementation of lab 4's replicated key/value service. */
export const makeReplicatedKvServer: MakeReplicatedKvServer =
  replicatedKvServer(replicatedServerPorts);

function replyOf(result: SubmitResult): unknown {
  if (result.err === 'OK') return result.result;
  const { err, isMaybe, leader } = result;
  return {
    err,
    ...(isMaybe ? { isMaybe } : {}),
    ...(leader === undefined ? {} : { leader }),
  } satisfies WrongLeader;
}

/**
 * Turns `CommandTooLarge` into a reply, so that a client cannot crash the server. Rethrows other
 * errors.
 */
function tooLarge(error: unknown): TooLarge {
  if (!(error instanceof CommandTooLarge)) throw error;
  const { bytes, most } = error;
  return { err: 'ErrTooLarge', bytes, most };
}
