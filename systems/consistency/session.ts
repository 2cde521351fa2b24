/**
 * The client protocol of the linearizable, sequential and causal registers. A client carries a
 * token that describes what it has seen, so that it can move to a replica that is behind.
 */
import { type Env, LaterReply } from '../../sim/index.ts';
import { retryUntilReply } from '../parts/retry.ts';
import type { RegisterClient, RegisterConfig } from './contract.ts';

/**
 * The number of applied updates in each log. The linearizable and sequential registers have a
 * single log, and the causal register has one log per replica.
 */
export type Token = readonly number[];

export interface SessionRequest {
  readonly client: string;
  /** The operation's number within the session. A retry keeps it. */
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

/** Returns true if a replica that has applied `applied` has everything that `token` describes. */
export function covers(applied: Token, token: Token): boolean {
  return token.every((count, i) => applied[i]! >= count);
}

export class SessionClient implements RegisterClient {
  private readonly env: Env;
  private readonly config: RegisterConfig;
  private number = 0;
  private token: Token = [];

  constructor(env: Env, config: RegisterConfig) {
    this.env = env;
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
 * Returns an RPC handler that executes each request once. A repeated request shares the reply of
 * the first copy, and a request that the client has already moved past is ignored.
 */
export function atMostOnce<Reply>(
  execute: (request: SessionRequest, reply: (reply: Reply) => void) => void,
): (request: SessionRequest) => LaterReply<Reply> | undefined {
  const last = new Map<string, { number: number; reply: LaterReply<Reply> }>();
  return (request) => {
    const { client, number } = request;
    const known = last.get(client);
    if (known !== undefined && number < known.number) return undefined;
    if (number === known?.number) return known.reply;
    const reply = new LaterReply<Reply>();
    last.set(client, { number, reply });
    execute(request, (result) => reply.answer(result));
    return reply;
  };
}
