/** Recognizes a recorded operation that has given up without saying so. */
import type { World } from '../../../../sim/index.ts';
import type { Owner } from '../../../../sim/kernel/event.ts';
import { NO_ANSWER } from '../../../definitions/define/history.ts';

/** The RPCs of one incarnation of a node, which are numbered from 1. */
interface Requests {
  lastSent: number;
  lastAnswered: number;
  lastFailed: number;
}

/** Follows the RPCs of the nodes that record operations. */
export class Unanswered {
  private readonly world: World;
  private readonly byCaller = new WeakMap<Owner, Requests>();

  constructor(world: World) {
    this.world = world;
    const { rpc } = world;
    const { onCall } = rpc;
    rpc.onCall = (call, args) => {
      const onReply = onCall?.(call, args);
      const requests = this.byCaller.get(call.caller);
      if (requests === undefined) return onReply;
      const number = ++requests.lastSent;
      return (reply) => {
        // A handler that returns nothing replies with undefined too.
        const last = call.hasFailed ? 'lastFailed' : 'lastAnswered';
        requests[last] = Math.max(requests[last], number);
        onReply?.(reply);
      };
    };
  }

  /**
   * Starts an operation of the running node, and returns the function that converts its result.
   * Undefined becomes `NO_ANSWER` if the node has made RPCs since, and none of them was answered.
   * An operation that returns without waiting, as after a missing `await`, has not given up.
   */
  start(): (result: unknown) => unknown {
    const { kernel } = this.world;
    const { current, now: startUs } = kernel;
    if (current === undefined) return (result) => result;
    const requests = this.byCaller.get(current) ?? { lastSent: 0, lastAnswered: 0, lastFailed: 0 };
    this.byCaller.set(current, requests);
    const earlier = requests.lastSent;
    return (result) => {
      const isUnanswered = requests.lastSent > earlier && requests.lastAnswered <= earlier;
      const hasWaited = kernel.now > startUs || requests.lastFailed > earlier;
      return result === undefined && isUnanswered && hasWaited ? NO_ANSWER : result;
    };
  }
}
