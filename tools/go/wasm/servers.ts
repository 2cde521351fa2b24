import type { MakeKvServer, MakeReplicatedKvServer } from '../../../kvsrv/index.ts';
import type {
  MakeRaft,
  MakeRsm,
  Persister,
  Raft,
  RsmHost,
  ServerState,
  SubmitResult,
} from '../../../raft/index.ts';
import type { MakeShardGroup, ShardGroupHost } from '../../../shardkv/index.ts';
import type { Env, Peer } from '../../../sim/index.ts';
import { SINGLE_STORE_ONLY } from './clients.ts';
import { handlersOf } from './handlers.ts';
import { GoProcess, type Start } from './go-process.ts';
import { allowsSnapshots, type RaftFields } from './raft-fields/raft-fields.ts';
import { attachView, raftProgramOf, stateOf, traceSnapshot, viewMethod } from './raft.ts';
import { saverOf } from './saver.ts';
import { decodeCommand, encodeCommand, storable, decodeUtf8, utf8 } from './text.ts';

/** The compiled Go program from which the servers of a lab are started. */
export interface ServerProgram {
  readonly start: Start;
  /** The struct fields that hold Raft's state. If undefined, its internal state is not checked. */
  readonly fields: RaftFields | undefined;
}

/** Returns a factory for lab 2's key/value server. A crash loses its data, as in the course. */
export function kvServerOf(start: Start): MakeKvServer {
  const make: MakeKvServer = (env) => {
    const process = new GoProcess(env, start);
    process.makeServer('server', 0, env.id, '', '', '0 -1');
    return { handlers: handlersOf(process) as never };
  };
  return Object.assign(make, { isVolatile: true });
}

const REPLICATED = { isSynchronous: true, mayWaitForIndex: true };

/** Returns a factory for servers of lab 4 that run Raft and the service in one Go program. */
export function replicatedKvServerOf(
  program: ServerProgram,
  layer: string = 'server',
): MakeReplicatedKvServer {
  const make: MakeReplicatedKvServer = (env, host) => {
    const { getState, handlers } = replicated(env, program, host, layer, 1);
    // Until 2024, students could name the handlers freely, so `get` and `put` may not exist.
    return { getState, handlers: { get: rejectCall, put: rejectCall, ...(handlers as object) } };
  };
  return Object.assign(make, REPLICATED);
}

const SHARD_GROUP = { ...REPLICATED, mayCommitSlowly: true };

/** Returns a factory for shard group servers that run Raft and the service in one Go program. */
export function shardGroupOf(program: ServerProgram): MakeShardGroup {
  const make: MakeShardGroup = (env, host) => replicated(env, program, host, 'group', host.gid);
  return Object.assign(make, SHARD_GROUP);
}

/** Like {@link shardGroupOf} for editions up to 2024, whose groups move shards themselves. */
export function fetchingGroupOf(program: ServerProgram): MakeShardGroup {
  const own = shardGroupOf(program);
  const moving = { freezeShard: rejectCall, installShard: rejectCall, deleteShard: rejectCall };
  const make: MakeShardGroup = (env, host) => {
    const { getState, handlers } = own(env, host);
    const all = { get: rejectCall, put: rejectCall, ...moving, ...(handlers as object) };
    return { getState, handlers: all };
  };
  return Object.assign(make, SHARD_GROUP);
}

/** Returns a factory for the solution's replicated state machine, running Faultlab's service. */
export function rsmOf(program: ServerProgram): MakeRsm {
  const make: MakeRsm = (env, host, machine) => {
    // The Go RSM passes no log index to DoOp, so count the applied requests and use the count as
    // the index. Snapshots include the count.
    let index = 0;
    const prepare = (process: GoProcess): void =>
      process.provide('machine', (method, [content = ''], _n, done) => {
        if (method === 'snapshot') return done(utf8(`${index} ${machine.snapshot()}`));
        const text = decodeUtf8(content);
        if (method === 'restore') {
          const end = text.indexOf(' ');
          index = Number(text.slice(0, end));
          machine.restore(text.slice(end + 1));
          return done('');
        }
        const answer = machine.doOp(decodeCommand(text), ++index);
        return done(utf8(encodeCommand({ index, answer })));
      });
    const { process, handlers, getState } = replicated(env, program, host, 'rsm', 1, prepare);
    const propose = (request: unknown, done: (result: SubmitResult) => void): void =>
      process.invoke('submit', 0, [utf8(encodeCommand(request))], ({ n, parts }) => {
        if (n === 0) return done({ err: 'ErrWrongLeader', isMaybe: true });
        const applied = decodeCommand(decodeUtf8(parts[0]!)) as { index: number; answer: unknown };
        return done({ err: 'OK', result: applied.answer, index: applied.index });
      });
    const submit = (request: unknown): Promise<SubmitResult> =>
      new Promise((resolve) => propose(request, resolve));
    return { submit, propose, getState, handlers };
  };
  return Object.assign(make, REPLICATED);
}

interface Replicated {
  readonly process: GoProcess;
  /**
   * The server's RPC handlers. The type is `never` so that they can be assigned to the handler type
   * of any lab. The harness checks them at run time.
   */
  readonly handlers: never;
  getState(): ServerState;
}

/** For each node, a function that returns the Raft inside the node's Go server. */
const embeddedRafts = new WeakMap<Env, (peers: readonly Peer[], persister: Persister) => Raft>();

/**
 * The `makeRaft` factory for servers that run entirely in Go. Such a server has already created its
 * Raft, so this factory only exposes that Raft to the scenario's checks.
 */
export const embeddedRaft: MakeRaft = Object.assign(
  ((env, peers, _me, persister) => {
    const expose = embeddedRafts.get(env);
    if (expose !== undefined) return expose(peers, persister);
    // No Go server runs on this node, so it is a server of Faultlab's replicated configuration
    // store.
    throw new Error(SINGLE_STORE_ONLY);
  }) satisfies MakeRaft,
  { isSynchronous: true },
);

function replicated(
  env: Env,
  { start, fields }: ServerProgram,
  {
    peers,
    me,
    persister,
    maxRaftState,
    makeRaft,
    store = [],
  }: RsmHost & Pick<ShardGroupHost, 'store'>,
  layer: string,
  gid: number,
  prepare?: (process: GoProcess) => void,
): Replicated {
  const receiver = { save: saverOf(persister, storable) };
  const process = new GoProcess(env, start, receiver);
  process.usePeers(peers);
  prepare?.(process);
  traceSnapshot(env, persister);
  const ids = peers.map(({ id }) => id).join(' ');
  const numbers = `${gid} ${maxRaftState}`;
  process.makeServer(
    layer,
    me,
    ids,
    persister.readState(),
    persister.readSnapshot() ?? '',
    numbers,
    store.join(' '),
  );
  const getState = stateOf(process);
  const isReadable = allowsSnapshots(fields) || maxRaftState < 0;
  const view = attachView(
    env,
    process,
    raftProgramOf(process, false),
    isReadable ? fields : undefined,
  );
  const handlers = handlersOf(process);
  embeddedRafts.set(env, (watchedPeers, watchedPersister) => {
    process.usePeers(watchedPeers);
    receiver.save = saverOf(watchedPersister, storable);
    const own = handlersOf(process, `${process.shape?.service}.`);
    return {
      start: rejectCall,
      snapshot: rejectCall,
      getState,
      handlers: own,
      ...viewMethod(view),
    };
  });
  const raft = makeRaft(env, peers, me, persister, rejectCall);
  return { process, handlers: { ...handlers, ...raft.handlers } as never, getState };
}

/**
 * A placeholder for methods that the TypeScript interfaces require, but that only Go code calls.
 */
function rejectCall(): never {
  throw new Error('this method can only be called from within the Go program');
}
