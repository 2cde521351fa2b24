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
  /**
   * True if the interval between repeats grows while a node replies later than `repeatMs`, so that
   * the repeats do not keep its queue full. Lost messages do not change it. Default: false.
   */
  readonly slowsDown?: boolean | undefined;
}

/** This many needless repeats, without a reply in time between them, show a backlog. */
const NEEDLESS_REPEATS = 8;

/** The interval grows by at most this factor. */
const MAX_FACTOR = 32;

/**
 * A caller's estimate of one node's backlog. A reply to a copy that was already repeated shows that
 * the copy was not lost but queued, and that the repeats have only lengthened the queue. Lost
 * messages and crashed nodes cause no such reply, so they do not slow the retries down.
 */
class Backlog {
  /** The interval between repeats, as a multiple of `repeatMs`. */
  factor = 1;
  private needlessRepeats = 0;

  /**
   * During a backlog, makes the interval twice as long as the latest reply took. The first prompt
   * reply ends the backlog, so that a later outage meets the normal interval.
   * @param intervals the time that the reply took, in whole intervals of `repeatMs`
   */
  onReply(intervals: number): void {
    this.needlessRepeats = intervals === 0 ? 0 : this.needlessRepeats + intervals;
    if (this.factor > 1 || this.needlessRepeats >= NEEDLESS_REPEATS)
      this.factor = Math.min(MAX_FACTOR, Math.max(1, 2 * intervals));
  }
}

/** Each incarnation's estimates, by node. All its requests share them. */
const backlogs = new WeakMap<Env, Map<string, Backlog>>();

function backlogOf(env: Env, node: string): Backlog {
  if (!backlogs.has(env)) backlogs.set(env, new Map());
  const byNode = backlogs.get(env)!;
  if (!byNode.has(node)) byNode.set(node, new Backlog());
  return byNode.get(node)!;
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
  { repeatMs, isOver = () => false, acceptsLateReply = false, maySend, slowsDown }: RetryOptions,
): void {
  let hasReply = false;
  let attempts = 0;
  // Count time in intervals, because reading the clock would move the crash points of a plan.
  let intervals = 0;
  const send = (attempt: number): void => {
    if (hasReply || isOver() || attempt < attempts) return;
    if (maySend?.() === false) return void env.setTimer(repeatMs / 4, () => send(attempt));
    attempts = attempt + 1;
    const node = nodes[attempt % nodes.length]!;
    const backlog = slowsDown === true ? backlogOf(env, node) : undefined;
    const sentAt = intervals;
    const factor = (): number => backlog?.factor ?? 1;
    const onReply = (reply: unknown): void => {
      if (hasReply || (isOver() && !acceptsLateReply)) return;
      if (reply === undefined) {
        if (nodes.length > 1) env.setTimer(repeatMs / 10, () => send(attempt + 1));
        return;
      }
      hasReply = true;
      retry.cancel();
      backlog?.onReply(intervals - sentAt);
      done(reply as Reply, node);
    };
    const onInterval = (): void => {
      if (hasReply || attempts > attempt + 1) return;
      if (++intervals - sentAt >= factor()) send(attempt + 1);
      else retry = env.setTimer(repeatMs, onInterval);
    };
    let retry = env.setTimer(repeatMs, onInterval);
    const timeoutMs = 10 * factor() * repeatMs;
    env.request(node, method, request, onReply, { timeoutMs, backsOff: true });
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
  private readonly slowsDown: boolean | undefined;

  constructor(env: Env, repeatMs: number, { slowsDown }: Pick<RetryOptions, 'slowsDown'> = {}) {
    this.env = env;
    this.repeatMs = repeatMs;
    this.slowsDown = slowsDown;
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
    const { env, repeatMs, orders, slowsDown } = this;
    const nodes = orders.get(group) ?? group;
    const onReply = (reply: Reply, node: string): void => {
      orders.set(group, [node, ...nodes.filter((other) => other !== node)]);
      done(reply);
    };
    retryUntilReply(env, nodes, method, request, onReply, { repeatMs, isOver, slowsDown });
  }
}
