/** Recognizes a recorded operation that has given up without saying so. */
import type { World } from '../../../sim/index.ts';
import type { Owner } from '../../../sim/kernel/event.ts';
import { NO_ANSWER } from '../define/history.ts';

interface Requests {
  sent: number;
  answered: number;
}

/** Counts the RPCs that each node makes during its operations. */
export class Unanswered {
  private readonly world: World;
  private readonly open = new WeakMap<Owner, Set<Requests>>();

  constructor(world: World) {
    this.world = world;
    const { rpc } = world;
    const { onCall } = rpc;
    rpc.onCall = (call, args) => {
      const seen = onCall?.(call, args);
      const operations = [...(this.open.get(call.caller) ?? [])];
      if (operations.length === 0) return seen;
      for (const one of operations) one.sent++;
      return (reply) => {
        // A handler that returns nothing replies with undefined too.
        if (!call.hasFailed) for (const one of operations) one.answered++;
        seen?.(reply);
      };
    };
  }

  /** Starts an operation of the running node, and returns the function that gives its output. */
  start(): (result: unknown) => unknown {
    const { current } = this.world.kernel;
    if (current === undefined) return (result) => result;
    const requests = { sent: 0, answered: 0 };
    const open = this.open.get(current) ?? new Set();
    this.open.set(current, open.add(requests));
    return (result) => {
      open.delete(requests);
      const isUnanswered = requests.sent > 0 && requests.answered === 0;
      return result === undefined && isUnanswered ? NO_ANSWER : result;
    };
  }
}
