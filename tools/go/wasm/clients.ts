import type { ClerkRequest, KvClerk, KvLayers, PutOutcome } from '../../../kvsrv/index.ts';
import { messageFormatOf, perRun } from '../../../framework/definitions/define/per-run.ts';
import {
  configText,
  type ChangeResult,
  type CtrlerRequestListener,
  type MakeGroupClerk,
  type ShardConfig,
  type ShardCtrler,
  type Tried,
} from '../../../shardkv/index.ts';
import { invariant, type Env, type Peer } from '../../../sim/index.ts';
import type { Edition } from '../build/edition.ts';
import { ClerkRequests, fieldsOf } from './clerk-requests.ts';
import { GoProcess, type Start } from './go-process.ts';
import type { Bytes } from './node-instance.ts';
import { watchRetries } from './retry-watch.ts';
import { decodeUtf8, utf8 } from './text.ts';

/** The error for a scenario that gives a Go controller a replicated configuration store. */
export const SINGLE_STORE_ONLY =
  'controllers in Go store their configurations on a single server. Use --set store=single';

/**
 * A prefix that marks the result of a put as an error: the Go program has found that the `Put` of
 * the student's clerk does not overwrite a key's value. Only solutions for the course years up to
 * 2024 are checked for this; see shims/versions/clerk.go.
 */
const PUT_FAILED = 'failed: ';

/** Records whether a controller of the run has stored the first configuration. */
const firstConfigOf = perRun(() => ({ isStored: false }));

/** A client node: one Go program with any number of clerks, locks and controllers. */
class Client {
  private readonly env: Env;
  private readonly process: GoProcess;
  /** Undefined up to 2024, when a versioned put is emulated with several other operations. */
  private readonly requests: ClerkRequests | undefined;
  private ctrlerListener: CtrlerRequestListener | undefined;
  private made = 0;

  constructor(env: Env, start: Start, edition: Edition) {
    this.env = env;
    this.process = new GoProcess(env, start);
    messageFormatOf(env).decode = (message) =>
      typeof message === 'string' ? fieldsOf(message) : message;
    if (edition < 2025) return;
    const requests = (this.requests = new ClerkRequests());
    this.process.onRequest = (server, method, args) => {
      const record = requests.record(server, args);
      if (method === 'get' || method === 'put') return record;
      const onReply = this.ctrlerListener?.(server, method, fieldsOf(args)!);
      return (reply) => {
        record(reply);
        onReply?.(fieldsOf(reply)!);
      };
    };
  }

  /** Fails the run if this client keeps retrying one unresponsive server and tries no other. */
  watch(servers: readonly Peer[]): void {
    this.process.usePeers(
      watchRetries(
        this.env,
        servers.map(({ id }) => this.env.peer(id)),
      ),
    );
  }

  /**
   * Creates a clerk in the Go program.
   * @param servers the names of the clerk's servers, separated by spaces
   */
  clerk(servers: string): KvClerk {
    const id = this.make('clerk', servers);
    let last: readonly ClerkRequest[] | undefined = [];
    const operate = (op: string, key: string, ...rest: string[]): Promise<string> => {
      const end = this.requests?.start(key);
      return this.ask(op, id, [key, ...rest], end && (() => void (last = end())));
    };
    return {
      lastRequests: () => last,
      get: async (key) => {
        const [err, version, value] = decodeGetReply(await operate('get', key));
        return { err: err as 'OK' | 'ErrNoKey', version: Number(version), value };
      },
      put: async (key, value, version) => {
        const outcome = await operate('put', key, value, String(version));
        invariant(!outcome.startsWith(PUT_FAILED), 'Put replaces the value', () => {
          return `${this.env.id} ${outcome.slice(PUT_FAILED.length)}`;
        });
        return outcome as PutOutcome;
      },
    };
  }

  /**
   * Creates one of the solution's locks. The lock sends its gets and puts through `clerk`, which
   * runs in the simulator, so that the scenario can observe them.
   */
  lock(clerk: KvClerk, name: string): ReturnType<KvLayers['makeLock']> {
    this.process.provide(
      `clerk ${this.made + 1}`,
      (method, [key = '', value = ''], version, done) => {
        if (method === 'get')
          void clerk.get(decodeUtf8(key)).then((reply) => done(utf8(encodeGetReply(reply))));
        else void clerk.put(decodeUtf8(key), decodeUtf8(value), version).then(done);
      },
    );
    const id = this.make('lock', name);
    return {
      acquire: async () => void (await this.ask('acquire', id)),
      release: async () => void (await this.ask('release', id)),
    };
  }

  /**
   * Creates a shard controller.
   * @param store the names of the servers that store the configurations
   * @param choosesOwners true if the controller assigns shards to groups itself, as up to 2024
   */
  ctrler(store: string, choosesOwners: boolean): ShardCtrler {
    const id = this.make('ctrler', store);
    const query = async (): Promise<ShardConfig> =>
      JSON.parse(await this.ask('query', id)) as ShardConfig;
    // The course's tests call InitConfig or InitController on every controller before it makes a
    // change, and solutions rely on that. Faultlab's scenarios do not, because the reference
    // controller has no state. So this adapter makes the call if the scenario has not.
    let isInitialized = false;
    const initialize = async (request: string, ...parts: string[]): Promise<void> => {
      await this.ask(request, id, parts);
      isInitialized = true;
    };
    return {
      query,
      onRequest: (listener) => void (this.ctrlerListener = listener),
      initConfig: async (config) => {
        // The course calls InitConfig once, so a solution may treat a second call as an error.
        const firstConfig = firstConfigOf(this.env);
        if (firstConfig.isStored) return;
        await initialize('initConfig', JSON.stringify(config));
        firstConfig.isStored = true;
      },
      changeConfigTo: async (config) => {
        if (!isInitialized) await initialize('initController');
        await this.ask('changeConfigTo', id, [JSON.stringify(config)]);
        if (choosesOwners) return { err: 'OK' };
        const outcome = inferOutcome(config, await query());
        // After a failed change, call InitController again before the next one. A controller that
        // has lost a race with another may stay passive, and the course's tests would replace it.
        if (outcome.err !== 'OK') isInitialized = false;
        return outcome;
      },
      initController: async () => {
        const before = await query();
        await initialize('initController');
        return (await query()).num > before.num;
      },
    };
  }

  private make(layer: string, name: string): number {
    const id = ++this.made;
    this.process.make(layer, id, utf8(name));
    return id;
  }

  /** @param onReturn called at once when the function returns, before the promise resolves */
  private ask(
    question: string,
    id: number,
    parts: readonly string[] = [],
    onReturn?: () => void,
  ): Promise<string> {
    return new Promise((resolve) => {
      this.process.invoke(question, id, parts.map(utf8), ({ parts: [answer = ''], step }) => {
        this.process.resultStep = step;
        onReturn?.();
        resolve(decodeUtf8(answer));
      });
    });
  }
}

/**
 * Infers the outcome of ChangeConfigTo, which returns nothing.
 * @param current the configuration that a query has returned after the call
 */
export function inferOutcome(requested: ShardConfig, current: ShardConfig): ChangeResult {
  if (configText(current) === configText(requested)) return { err: 'OK', isUntold: true };
  // If the current configuration has another number, the outcome is unknown. For example, the
  // controller may have stored its change for another controller to finish.
  if (current.num !== requested.num) return { err: 'ErrMaybe', isUntold: true };
  return { err: 'ErrTaken', reason: `a different configuration has number ${current.num}` };
}

/** Factories for client-side objects. Go clerks retry forever, so they take no options. */
export interface ClientLayers {
  clerk(env: Env, servers: Peer | readonly Peer[]): KvClerk;
  lock(env: Env, clerk: KvClerk, name: string): ReturnType<KvLayers['makeLock']>;
  /**
   * Records which servers store lab 5's shard configurations, so that the controllers and clerks
   * that this node creates later can reach them.
   */
  store(env: Env, servers: Peer | readonly Peer[]): KvClerk;
  ctrler(env: Env): ShardCtrler;
  shardClerk(env: Env): KvClerk;
}

/**
 * Returns the factories for a Go program's clerks, locks and controllers. All objects that are
 * created on one node share one Go process.
 */
export function clientsOf(start: Start, edition: Edition): ClientLayers {
  const clients = new WeakMap<Env, Client>();
  const stores = new WeakMap<Env, string>();
  const clientOf = (env: Env): Client => {
    const client = clients.get(env) ?? new Client(env, start, edition);
    clients.set(env, client);
    return client;
  };
  const storeOf = (env: Env): string => {
    const store = stores.get(env);
    if (store !== undefined) return store;
    throw new Error(SINGLE_STORE_ONLY);
  };
  return {
    clerk: (env, servers) => {
      clientOf(env).watch([servers].flat());
      return clientOf(env).clerk(namesOf(servers));
    },
    lock: (env, clerk, name) => clientOf(env).lock(clerk, name),
    store: (env, servers) => {
      stores.set(env, namesOf(servers));
      const refuse = (): never => {
        throw new Error("only the solution's own controllers can use the configuration store");
      };
      return { get: refuse, put: refuse };
    },
    ctrler: (env) => clientOf(env).ctrler(storeOf(env), edition < 2025),
    shardClerk: (env) => {
      const store = storeOf(env);
      return createdOnFirstUse(() => clientOf(env).clerk(store));
    },
  };
}

/**
 * How long each call of {@link silentClerk} takes to time out, in ms. If calls failed at once, a
 * retry loop would never let virtual time advance.
 */
const SILENT_MS = 50;

/**
 * A stand-in for Faultlab's group clerk, in which every call times out. It is used for solutions
 * from the course years up to 2024, whose groups lack the RPCs that Faultlab's clerk sends.
 */
export const silentClerk: MakeGroupClerk = (env) => {
  const ask = async (): Promise<Tried<never>> => {
    await env.sleep(SILENT_MS);
    return { reply: undefined, sent: 0, failed: 0 };
  };
  return { get: ask, put: ask, freezeShard: ask, installShard: ask, deleteShard: ask };
};

/**
 * Returns a clerk that is created when it is first used. The course's tests create clerks after
 * InitConfig, so a solution's MakeClerk may query the configuration. Faultlab's scenarios create
 * their clients before a configuration exists.
 */
function createdOnFirstUse(create: () => KvClerk): KvClerk {
  let clerk: KvClerk | undefined;
  return {
    lastRequests: () => clerk?.lastRequests?.(),
    get: (key) => (clerk ??= create()).get(key),
    put: (key, value, version) => (clerk ??= create()).put(key, value, version),
  };
}

function namesOf(servers: Peer | readonly Peer[]): string {
  return [servers]
    .flat()
    .map(({ id }) => id)
    .join(' ');
}

/** Encodes the reply to a get for the Go program, as in `OK 3 value`. */
function encodeGetReply({
  err,
  version,
  value,
}: {
  err: string;
  version: number;
  value: string;
}): Bytes {
  return `${err} ${version} ${value}`;
}

/** Splits the reply to a get into its error, version and value. */
function decodeGetReply(text: string): readonly [string, string, string] {
  const [err = '', version = ''] = text.split(' ', 2);
  return [err, version, text.slice(err.length + version.length + 2)];
}
