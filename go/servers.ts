import type { MakeKvServer, MakeReplicatedKvServer } from '../kvsrv/index.ts';
import type { MakeRaft, MakeRsm, Raft, RsmHost, ServerState, SubmitResult } from '../raft/index.ts';
import type { MakeShardGroup, ShardGroupHost } from '../shardkv/index.ts';
import type { Env, Peer } from '../sim/index.ts';
import { handlersOf } from './handlers.ts';
import type { Meaning } from './inside.ts';
import { Life, type Start } from './life.ts';
import { insideOf, insideView, stateOf } from './raft.ts';
import { saverOf } from './saver.ts';
import { commandIn, commandText, storable, textIn, utf8 } from './text.ts';

/** What servers are started from. */
export interface Program {
  readonly start: Start;
  /** See {@link Inside}; undefined = nobody looks into their Raft. */
  readonly meaning: Meaning | undefined;
}

/** The key/value server of lab 2. Its data is in memory: a crash loses it, as in the course. */
export function kvServerOf(start: Start): MakeKvServer {
  return (env) => {
    const life = new Life(env, start);
    life.makeServer('server', 0, env.id, '', '', '0 -1');
    return { handlers: handlersOf(life) as never };
  };
}

/** A server of lab 4 with all of its layers. */
export function replicatedKvServerOf(
  program: Program,
  layer: string = 'server',
): MakeReplicatedKvServer {
  const make: MakeReplicatedKvServer = (env, host) => {
    const { getState, handlers } = replicated(env, program, host, layer, 1);
    // Until 2024 their names were free: the clerks of the solution know them.
    return { getState, handlers: { get: refuse, put: refuse, ...(handlers as object) } };
  };
  return Object.assign(make, { isSynchronous: true });
}

/** A server of a group of lab 5 with all of its layers. */
export function shardGroupOf(program: Program): MakeShardGroup {
  const make: MakeShardGroup = (env, host) => replicated(env, program, host, 'group', host.gid);
  return Object.assign(make, { isSynchronous: true });
}

/** The same until 2024: it fetches its shards, and nobody but its own program asks it for any. */
export function fetchingGroupOf(program: Program): MakeShardGroup {
  const own = shardGroupOf(program);
  const moving = { freezeShard: refuse, installShard: refuse, deleteShard: refuse };
  const make: MakeShardGroup = (env, host) => {
    const { getState, handlers } = own(env, host);
    const all = { get: refuse, put: refuse, ...moving, ...(handlers as object) };
    return { getState, handlers: all };
  };
  return Object.assign(make, { isSynchronous: true });
}

/** A replicated state machine in Go under a machine of ours. */
export function rsmOf(program: Program): MakeRsm {
  const make: MakeRsm = (env, host, machine) => {
    // Theirs tell no indices: each request that is carried out counts, also in snapshots.
    let index = 0;
    const prepare = (life: Life): void =>
      life.offer('machine', (method, [content = ''], _n, done) => {
        if (method === 'snapshot') return done(utf8(`${index} ${machine.snapshot()}`));
        const text = textIn(content);
        if (method === 'restore') {
          const end = text.indexOf(' ');
          index = Number(text.slice(0, end));
          machine.restore(text.slice(end + 1));
          return done('');
        }
        const answer = machine.doOp(commandIn(text), ++index);
        return done(utf8(commandText({ index, answer })));
      });
    const { life, handlers, getState } = replicated(env, program, host, 'rsm', 1, prepare);
    const propose = (request: unknown, done: (result: SubmitResult) => void): void =>
      life.ask('submit', 0, [utf8(commandText(request))], ({ n, parts }) => {
        if (n === 0) return done({ err: 'ErrWrongLeader', isMaybe: true });
        const carried = commandIn(textIn(parts[0]!)) as { index: number; answer: unknown };
        return done({ err: 'OK', result: carried.answer, index: carried.index });
      });
    const submit = (request: unknown): Promise<SubmitResult> =>
      new Promise((resolve) => propose(request, resolve));
    return { submit, propose, getState, handlers };
  };
  return Object.assign(make, { isSynchronous: true });
}

interface Replicated {
  readonly life: Life;
  /** The harness refuses those that lack what their contract names. */
  readonly handlers: never;
  getState(): ServerState;
}

/** By node: the Raft of the server that runs there, for the layer that scenarios judge. */
const below = new WeakMap<Env, (peers: readonly Peer[]) => Raft>();

/**
 * The Raft of servers that have all of their layers in Go: it runs already when it is asked for, so
 * this only shows it.
 */
export const raftBelow: MakeRaft = Object.assign(
  ((env, peers) => {
    const show = below.get(env);
    if (show !== undefined) return show(peers);
    // A server of ours, in a group that keeps the configurations.
    throw new Error('controllers in Go keep configurations on one server: --set store=single');
  }) satisfies MakeRaft,
  { isSynchronous: true },
);

function replicated(
  env: Env,
  { start, meaning }: Program,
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
  prepare?: (life: Life) => void,
): Replicated {
  const life = new Life(env, start, { save: saverOf(persister, storable) });
  life.reach(peers);
  prepare?.(life);
  const ids = peers.map(({ id }) => id).join(' ');
  const numbers = `${gid} ${maxRaftState}`;
  life.makeServer(
    layer,
    me,
    ids,
    persister.readState(),
    persister.readSnapshot() ?? '',
    numbers,
    store.join(' '),
  );
  const getState = stateOf(life);
  const inside = insideOf(life, meaning, true);
  const handlers = handlersOf(life);
  below.set(env, (watched) => {
    life.reach(watched);
    const own = handlersOf(life, `${life.shape?.service}.`);
    return { start: refuse, snapshot: refuse, getState, handlers: own, ...insideView(inside) };
  });
  const raft = makeRaft(env, peers, me, persister, refuse);
  return { life, handlers: { ...handlers, ...raft.handlers } as never, getState };
}

/** The layers above Raft are in Go, and call it there. */
function refuse(): never {
  throw new Error('this is for the other layers of the same program');
}
