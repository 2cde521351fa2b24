/** Lab 2: a key/value server, its clerk and a lock. The task is in handouts/lab2-kv.md. */
import type {
  GetArgs,
  GetReply,
  KvClerk,
  KvServer,
  KvView,
  Lock,
  MakeKvClerk,
  MakeKvServer,
  MakeLock,
  PutArgs,
  PutOutcome,
  PutReply,
} from 'faultlab/kvsrv';
import { NotImplemented, type Env, type Peer, type TypedPeer } from 'faultlab/sim';

class MyServer implements KvServer {
  /** The RPCs that clerks can call, by method name. */
  readonly handlers = {
    get: (args: GetArgs): GetReply => this.get(args),
    put: (args: PutArgs): PutReply => this.put(args),
  };

  private readonly env: Env;

  constructor(env: Env) {
    this.env = env;
  }

  /** Optional. To check your own invariants, return `{ entries }` with the Map of your keys. */
  view(): KvView | undefined {
    return undefined;
  }

  /** Returns the value and version of a key, or ErrNoKey with '' and 0 if it does not exist. */
  private get(args: GetArgs): GetReply {
    throw new NotImplemented('2');
  }

  /** Writes the value if the request's version equals the key's. Version 0 creates a key. */
  private put(args: PutArgs): PutReply {
    throw new NotImplemented('2');
  }
}

class MyClerk implements KvClerk {
  private readonly env: Env;
  /** Calls the server's handlers, as in `await this.server.call('get', { key })`. */
  private readonly server: TypedPeer<MyServer['handlers']>;

  constructor(env: Env, server: Peer) {
    this.env = env;
    this.server = server as TypedPeer<MyServer['handlers']>;
  }

  /** Gets a key, retrying until the server replies. */
  async get(key: string): Promise<GetReply> {
    throw new NotImplemented('2');
  }

  /** Puts a key, retrying until the server replies. Returns ErrMaybe if the outcome is unknown. */
  async put(key: string, value: string, version: number): Promise<PutOutcome> {
    throw new NotImplemented('2');
  }
}

class MyLock implements Lock {
  private readonly env: Env;
  private readonly clerk: KvClerk;
  private readonly name: string;

  constructor(env: Env, clerk: KvClerk, name: string) {
    this.env = env;
    this.clerk = clerk;
    this.name = name;
  }

  /** Returns when this client holds the lock. */
  async acquire(): Promise<void> {
    throw new NotImplemented('2');
  }

  /** Returns when this client no longer holds the lock. */
  async release(): Promise<void> {
    throw new NotImplemented('2');
  }
}

/** Called when the server starts, and again after each crash. */
export const makeKvServer: MakeKvServer = (env) => new MyServer(env);

export const makeKvClerk: MakeKvClerk = (env, server) => new MyClerk(env, server);

export const makeLock: MakeLock = (env, clerk, name) => new MyLock(env, clerk, name);
