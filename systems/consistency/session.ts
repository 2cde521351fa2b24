/**
 * The client protocol of the linearizable, sequential and causal registers. Each request carries a
 * token that records which writes the client has seen. A replica that lacks some of them waits
 * before replying, so that the client can safely switch replicas.
 */
import { type Env, firstRequestNumber, LaterReply } from '../../sim/index.ts';
import { retryUntilReply } from '../parts/retry.ts';
import type { RegisterClient, RegisterConfig } from './contract.ts';

/**
 * Identifies a set of writes by how many entries of each log it includes. The linearizable and
 * sequential registers have a single log. The causal register has one log per replica, which makes
 * the token a vector clock.
 */
export type Token = readonly number[];

export interface SessionRequest {
  readonly client: string;
  /** The operation's sequence number within the session. A retry has the same number. */
  readonly number: number;
  readonly key: string;
  /** The value to write. Undefined for a read. */
  readonly value?: string | undefined;
  readonly token: Token;
}

export interface SessionReply {
  readonly value: string | null;
  readonly token: Token;
}

/** Returns true if the writes in `applied` include all the writes in `token`. */
export function covers(applied: Token, token: Token): boolean {
  return token.every((count, i) => applied[i]! >= count);
}

export class SessionClient implements RegisterClient {
  private readonly env: Env;
  private readonly config: RegisterConfig;
  private number: number;
  private token: Token = [];

  constructor(env: Env, config: RegisterConfig) {
    this.env = env;
    this.number = firstRequestNumber(env);
    this.config = config;
  }

  read(key: string, site: number): Promise<string | null> {
    return this.send('read', { key }, site);
  }

  async write(key: string, value: string, site: number): Promise<void> {
    await this.send('write', { key, value }, site);
  }

  private send(method: string, operation: object, site: number): Promise<string | null> {
    const { env, config, token } = this;
    const request = { ...operation, client: env.id, number: ++this.number, token };
    return new Promise((resolve) => {
      const onReply = (reply: SessionReply): void => {
        this.token = reply.token;
        resolve(reply.value);
      };
      retryUntilReply(env, [config.replicas[site]!], method, request, onReply, config);
    });
  }
}

/**
 * Returns an RPC handler that executes each request at most once. A retry gets the same reply as
 * the original. A request that is older than the client's latest one is not executed.
 * @param obsolete the reply to such a request. Default: none, so that its sender keeps retrying
 */
export function atMostOnce<Reply>(
  execute: (request: SessionRequest, reply: (reply: Reply) => void) => void,
  obsolete?: Reply,
): (request: SessionRequest) => LaterReply<Reply> | Reply | undefined {
  const last = new Map<string, { number: number; reply: LaterReply<Reply> }>();
  return (request) => {
    const { client, number } = request;
    const known = last.get(client);
    if (known !== undefined && number < known.number) return obsolete;
    if (number === known?.number) return known.reply;
    const reply = new LaterReply<Reply>();
    last.set(client, { number, reply });
    execute(request, (result) => reply.answer(result));
    return reply;
  };
}
