/**
 * The code around a file server that acquires and renews its lease (§6), and the client that sends
 * it file system calls.
 */
import { type Env, firstRequestNumber } from '../../sim/index.ts';
import { callWithRetries } from '../parts/call.ts';
import { Lease } from '../parts/lease.ts';
import { retryUntilReply } from '../parts/retry.ts';
import type {
  Block,
  FileCall,
  FileReply,
  FrangipaniServer,
  LockMode,
  LogRecord,
  MakeFrangipaniServer,
  Mount,
} from './contract.ts';
import { type LockRequest, LOCKS, type Renewal } from './lock-service.ts';
import { PETAL } from './petal.ts';

export interface Timing {
  readonly leaseMs: number;
  readonly retryMs: number;
  /** See {@link Mount.isLogInMemory}. Default: false. */
  readonly logInMemory?: boolean | undefined;
}

/** The interval at which requests are retransmitted, in ms. */
export const RETRY_MS = 50;

/** The implementation of `Mount` for one lease. It is unusable once that lease has expired. */
class LeasedMount implements Mount {
  readonly lease: number;
  readonly isLogInMemory: boolean;
  private readonly env: Env;
  private readonly timing: Timing;
  private readonly term: Lease;
  /**
   * The first two thirds of the lease, during which the server may start writes to Petal. The last
   * third is a margin for writes that are still in flight.
   */
  private readonly writeTerm: Lease;
  private hasExpired = false;
  private requests = 0;

  constructor(env: Env, timing: Timing, lease: number, sentAt: number) {
    this.env = env;
    this.timing = timing;
    this.lease = lease;
    this.isLogInMemory = timing.logInMemory === true;
    this.term = new Lease(env, timing.leaseMs);
    this.writeTerm = new Lease(env, (2 * timing.leaseMs) / 3);
    this.renewed(sentAt);
  }

  get isLost(): boolean {
    this.hasExpired ||= !this.term.isHeld;
    return this.hasExpired;
  }

  renewed(sentAt: number): void {
    this.term.granted(sentAt);
    this.writeTerm.granted(sentAt);
  }

  async acquire(inode: number, mode: LockMode): Promise<number> {
    const grant = this.requests + 1;
    await this.call(LOCKS, 'request', { inode, mode });
    return grant;
  }

  async release(inode: number, grant: number, keepsShared: boolean): Promise<void> {
    await this.call(LOCKS, 'release', { inode, grant, keepsShared });
  }

  readBlock(name: string): Promise<Block> {
    return this.call(PETAL, 'read', { name });
  }

  writeBlock(name: string, block: Block): Promise<void> {
    return this.write('write', { name, block });
  }

  appendLog(record: LogRecord): Promise<void> {
    return this.write('log', { record });
  }

  trimLog(sequence: number): Promise<void> {
    return this.write('trim', { sequence });
  }

  readLog(log: number): Promise<readonly LogRecord[]> {
    return this.call(PETAL, 'read-log', { log });
  }

  call<Reply>(to: string, method: string, args: object, maySend?: () => boolean): Promise<Reply> {
    const request = { ...args, lease: this.lease, id: ++this.requests };
    const options = { repeatMs: this.timing.retryMs, isOver: () => this.isLost, maySend };
    return new Promise((resolve) =>
      retryUntilReply<Reply>(this.env, [to], method, request, resolve, options),
    );
  }

  /** Writes to Petal. Neither the request nor a retransmission is sent during the margin. */
  private async write(method: string, args: object): Promise<void> {
    await this.call(PETAL, method, args, () => this.writeTerm.isHeld);
  }
}

/**
 * A client's file system call. The server executes it only if `lease` is still its current lease,
 * because the server forgets which calls it has executed when it gets a new lease.
 */
interface CallRequest {
  readonly lease: number;
  readonly number: number;
  readonly call: FileCall;
}

/**
 * Runs a file server. If the server loses its lease, it acquires a new one and continues with an
 * empty cache and log.
 */
export async function serveMachine(
  env: Env,
  timing: Timing,
  makeServer: MakeFrangipaniServer,
): Promise<void> {
  const { leaseMs, retryMs } = timing;
  let current:
    | { mount: LeasedMount; server: FrangipaniServer; results: Map<string, Promise<FileReply>> }
    | undefined;
  env.serve({
    async call({ lease, number, call }: CallRequest, client) {
      if (current === undefined || current.mount.isLost) return undefined;
      const { mount, server, results } = current;
      if (lease !== mount.lease) return { lease: mount.lease };
      const key = `${client} ${number}`;
      if (!results.has(key)) results.set(key, server.execute(call));
      const reply = await results.get(key);
      // Do not reply if the lease was lost, because the result may come from a stale cache.
      return mount.isLost ? undefined : { lease, reply };
    },
  });
  env.receive({
    async revoke({ lease, id, inode, mode }: LockRequest) {
      if (current?.mount.lease === lease) await current.server.revoke(inode, id, mode);
    },
  });
  for (let attempt = 0; ; attempt++) {
    const sentAt = env.monotonic();
    const nonce = `${env.id}/${env.incarnation}/${attempt}`;
    const { lease } = (await callWithRetries<{ lease: number }>(
      env,
      LOCKS,
      'mount',
      { nonce },
      { retryMs },
    ))!;
    const mount = new LeasedMount(env, timing, lease, sentAt);
    const server = makeServer(env, mount);
    current = { mount, server, results: new Map() };
    env.show({ lease });
    const recovering = new Set<number>();
    for (let tick = 1; !mount.isLost; tick++) {
      renew(env, mount, server, recovering, leaseMs);
      if (tick % RENEWALS_PER_SYNC === 0) env.spawn('sync', () => server.sync());
      await env.sleep(leaseMs / RENEWALS_PER_LEASE);
    }
  }
}

const RENEWALS_PER_LEASE = 8;
const RENEWALS_PER_SYNC = 24;

/** Renews the lease, and starts the recoveries that the lock service assigns in its reply. */
function renew(
  env: Env,
  mount: LeasedMount,
  server: FrangipaniServer,
  recovering: Set<number>,
  timeoutMs: number,
): void {
  const sentAt = env.monotonic();
  const onReply = (reply: unknown): void => {
    const { isValid = false, recover = [] } = (reply ?? {}) as Partial<Renewal>;
    if (!isValid || mount.isLost) return;
    mount.renewed(sentAt);
    for (const log of recover.filter((one) => !recovering.has(one))) {
      recovering.add(log);
      env.spawn('recovery', async () => {
        await server.recover(log);
        await mount.call(LOCKS, 'recovered', { log });
      });
    }
  };
  env.request(LOCKS, 'renew', { lease: mount.lease }, onReply, { timeoutMs });
}

/**
 * Creates a client: a function that sends a file system call to a server. The function resolves
 * with undefined if the server lost its lease during the call. The call may or may not have taken
 * effect in that case.
 * @param bytes the simulated message size of a `write` call
 */
export function makeClient(
  env: Env,
  { retryMs }: Timing,
  bytes = 0,
): (server: string, call: FileCall) => Promise<FileReply | undefined> {
  let number = firstRequestNumber(env);
  return async (server, call) => {
    const send = async (
      request: object,
      size: number,
    ): Promise<{ lease: number; reply?: FileReply }> =>
      (await callWithRetries<{ lease: number }>(env, server, 'call', request, {
        retryMs,
        bytes: size,
      }))!;
    // First ask for the server's current lease ID, by sending a request that contains no call.
    const { lease } = await send({}, 0);
    return (await send({ lease, number: ++number, call }, call.op === 'write' ? bytes : 0)).reply;
  };
}
