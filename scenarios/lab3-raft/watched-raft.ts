import type { Command, MakeRaft, Raft, StartResult } from '../../raft/index.ts';
import { LaterReply, UNKNOWN, type Peer } from '../../sim/index.ts';
import type { Spoken } from './invariants/spoken.ts';
import type { Watch } from './invariants/watch.ts';
import type { BlackBoxJudge } from './black-box.ts';

export interface Watchers {
  /** Gets all messages, and looks into servers that show a view. */
  readonly watch: Watch;
  /** Judges servers that show none. Default: they are not judged. */
  readonly outside?: BlackBoxJudge | undefined;
  /** Told of every message that a server sends or receives. */
  readonly heard?: ((id: string, message: Spoken) => void) | undefined;
  /** Whether to look into servers that show a view; otherwise they show none. Default: yes. */
  readonly looksInside?: boolean | undefined;
}

/** The same Raft, watched; it answers only the servers of its cluster. */
export function watchedRaft(
  make: MakeRaft,
  { watch, outside, heard, looksInside = true }: Watchers,
): MakeRaft {
  const watched: MakeRaft = (env, peers, me, persister, apply) => {
    const hear: Hear = (message, to) => {
      watch.spoke(env.id, message);
      outside?.spoke(env.id, message, to);
      heard?.(env.id, message);
    };
    const overheard = peers.map((peer) => overheardPeer(hear, peer));
    const raft = complete(make(env, overheard, me, persister, apply));
    const ids = peers.map(({ id }) => id);
    const view = looksInside ? raft.view?.() : undefined;
    if (view === undefined) outside?.began(env, raft);
    else watch.began(env.id, view);
    const started = (command: Command, result: StartResult): StartResult => {
      if (view === undefined && result.isLeader) outside?.started(result.index, command);
      return result;
    };
    // Not a spread: a user's Raft may be a class.
    return {
      start: (command) => started(command, answered('start', raft.start(command), STARTED)),
      ...(raft.startInTime && {
        startInTime: (command, done) =>
          raft.startInTime!(command, (result) => done(started(command, result))),
      }),
      getState: () => answered('getState', raft.getState(), STATE),
      snapshot: (index, snapshot) => raft.snapshot(index, snapshot),
      handlers: overheardHandlers(hear, ids, raft),
      ...(view === undefined ? {} : { view: () => raft.view!() }),
    };
  };
  return Object.assign(watched, { isSynchronous: make.isSynchronous === true });
}

const STATE = { term: 'number', isLeader: 'boolean' };
const STARTED = { index: 'number', ...STATE };

/** @throws TypeError if a user's Raft answers something else, such as a promise */
function answered<T>(method: string, answer: T, types: Readonly<Record<string, string>>): T {
  const given: unknown = answer;
  for (const key in types) {
    if (isRecord(given) && typeof given[key] === types[key]) continue;
    const found = isRecord(given) ? `${key}: ${typeof given[key]}` : String(given);
    const what = isPromise(given) ? 'a promise' : found;
    throw new TypeError(`${method}() must return {${Object.keys(types).join(', ')}}, not ${what}`);
  }
  return answer;
}

/** @throws TypeError naming what a user's Raft lacks */
function complete(raft: Raft): Raft {
  const given: unknown = raft;
  const lacks = ['start', 'getState', 'snapshot'].find(
    (name) => !isRecord(given) || typeof given[name] !== 'function',
  );
  const missing = lacks ?? (isRecord(raft.handlers) ? undefined : 'handlers');
  if (missing === undefined) return raft;
  const wanted = 'makeRaft must return {start, getState, snapshot, handlers}';
  throw new TypeError(
    isRecord(given) ? `${wanted}: no ${missing}` : `${wanted}, not ${String(given)}`,
  );
}

/** Takes what a server says or hears; `to` is who gets an answer. */
type Hear = (message: Spoken, to?: string) => void;

function overheardPeer(hear: Hear, peer: Peer): Peer {
  const sent = (method: string, args: unknown): void => {
    hear({ method, args, reply: undefined, isOwn: true });
  };
  const answered = <T>(method: string, args: unknown, reply: T): T => {
    if (reply !== undefined) hear({ method, args, reply, isOwn: false });
    return reply;
  };
  return {
    ...peer,
    async call(method, args, options) {
      sent(method, args);
      return answered(method, args, await peer.call(method, args, options));
    },
    request(method, args, done, options) {
      sent(method, args);
      peer.request(method, args, (reply) => done(answered(method, args, reply)), options);
    },
  };
}

/**
 * The same handlers, watched; requests from outside the cluster are unknown to them. A service on
 * top may hand on requests without their sender.
 * @param ids all servers of the cluster
 */
function overheardHandlers(hear: Hear, ids: readonly string[], raft: Raft): Raft['handlers'] {
  return Object.fromEntries(
    Object.entries(raft.handlers).map(([method, handler]) => [
      method,
      (args: never, from?: string): unknown => {
        if (from !== undefined && !ids.includes(from)) return UNKNOWN;
        hear({ method, args, reply: undefined, isOwn: false });
        const answer = handler(args);
        const answered = (reply: unknown): void => {
          hear({ method, args, reply, isOwn: true }, from);
        };
        if (answer instanceof LaterReply) answer.whenAnswered(answered);
        else if (isPromise(answer)) void answer.then(answered);
        else answered(answer);
        return answer;
      },
    ]),
  );
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}

function isPromise(value: unknown): value is Promise<unknown> {
  return typeof (value as { then?: unknown } | undefined)?.then === 'function';
}
