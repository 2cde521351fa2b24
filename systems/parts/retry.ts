import type { Env } from '../../sim/index.ts';

/** Options of {@link retryUntilReply}. */
export interface RetryOptions {
  /** The time after which the request is sent again, to the next node if there are several. */
  readonly repeatMs: number;
  /** Returns true if the reply is no longer needed, which ends the retries. Default: never. */
  readonly isOver?: (() => boolean) | undefined;
  /** True if `isOver` ends only the retries, and a reply is still passed on. Default: false. */
  readonly acceptsLateReply?: boolean | undefined;
  /** Returns false while the request must not be sent, which delays it. Default: always true. */
  readonly maySend?: (() => boolean) | undefined;
}

/**
 * Resends a request until a node replies with something other than undefined. If a node replies
 * with undefined, for example because it is not the leader, the next node is tried after a short
 * delay. The request may be delivered several times, even after the reply, so its handler must be
 * idempotent.
 * @param done receives the first reply and the node that sent it
 */
export function retryUntilReply<Reply>(
  env: Env,
  nodes: readonly string[],
  method: string,
  request: object,
  done: (reply: Reply, node: string) => void,
  { repeatMs, isOver = () => false, acceptsLateReply = false, maySend }: RetryOptions,
): void {
  let hasReply = false;
  let attempts = 0;
  const send = (attempt: number): void => {
    if (hasReply || isOver() || attempt < attempts) return;
    if (maySend?.() === false) return void env.setTimer(repeatMs / 4, () => send(attempt));
    attempts = attempt + 1;
    const node = nodes[attempt % nodes.length]!;
    const onReply = (reply: unknown): void => {
      if (hasReply || (isOver() && !acceptsLateReply)) return;
      if (reply === undefined) {
        if (nodes.length > 1) env.setTimer(repeatMs / 10, () => send(attempt + 1));
        return;
      }
      hasReply = true;
      retry.cancel();
      done(reply as Reply, node);
    };
    const retry = env.setTimer(repeatMs, () => send(attempt + 1));
    env.request(node, method, request, onReply, { timeoutMs: 10 * repeatMs, backsOff: true });
  };
  send(0);
}

/**
 * Sends requests to replicated groups, such as Raft groups. In each group, it first tries the node
 * that replied most recently, which is probably the leader.
 */
export class GroupCaller {
  private readonly env: Env;
  private readonly repeatMs: number;
  /** The order in which each group's nodes are tried. */
  private readonly orders = new Map<readonly string[], readonly string[]>();

  constructor(env: Env, repeatMs: number) {
    this.env = env;
    this.repeatMs = repeatMs;
  }

  /**
   * Sends a request to a group; see {@link retryUntilReply}.
   * @param group the group's nodes. Pass the same array each time, because it identifies the group
   */
  ask<Reply>(
    group: readonly string[],
    method: string,
    request: object,
    done: (reply: Reply) => void,
    isOver?: () => boolean,
  ): void {
    const { env, repeatMs, orders } = this;
    const nodes = orders.get(group) ?? group;
    const onReply = (reply: Reply, node: string): void => {
      orders.set(group, [node, ...nodes.filter((other) => other !== node)]);
      done(reply);
    };
    retryUntilReply(env, nodes, method, request, onReply, { repeatMs, isOver });
  }
}
