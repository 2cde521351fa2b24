/**
 * Notices when calls to a node time out while one of its queues is longer than they have waited.
 * The node still does the work of such a call, so each retry makes the queue longer.
 */
import type { World } from '../../../../sim/index.ts';
import { Request, type Call } from '../../../../sim/network/call.ts';
import type { Incarnation } from '../../../../sim/node/incarnation.ts';
import type { Overload } from '../../../definitions/judge/overload.ts';

type Queue = Pick<Overload, 'device' | 'queueMs' | 'atMs'>;

/** Limits the lead of one device in `diskLeads`, so that a later cause replaces an earlier one. */
const MAX_LEAD = 20;

export class OverloadWatch {
  private readonly world: World;
  /** The overload of each node that has had one, with its longest queue so far. */
  private readonly byNode = new Map<string, Overload>();
  /**
   * For each node, how many more timeouts have found it blocked on its disk than computing.
   * Requests wait for both in one queue, so a single moment does not show which is the cause.
   */
  private readonly diskLeads = new Map<string, number>();

  constructor(world: World) {
    this.world = world;
    world.rpc.onTimeout = (call) => this.timedOut(call);
  }

  /** Returns the overload with the longest queue of the run, or undefined if there was none. */
  worst(): Overload | undefined {
    return longestOf([...this.byNode.values()]);
  }

  /** Like {@link worst}, but only for the queues that are still too long now. */
  current(): Overload | undefined {
    const now = [...this.byNode.values()].map((one) => ({ ...one, ...this.queueOf(one.node) }));
    return longestOf(now.filter(({ queueMs, timeoutMs }) => queueMs > timeoutMs));
  }

  private timedOut({ target, sentUs }: Call): void {
    if (target?.alive !== true || (target.hardware ?? target.parked[0]) === undefined) return;
    const node = target.id;
    if (parkedUs(target) > 0) {
      const lead = (this.diskLeads.get(node) ?? 0) + (this.isBlocked(node) ? 1 : -1);
      this.diskLeads.set(node, Math.max(-MAX_LEAD, Math.min(MAX_LEAD, lead)));
    }
    const [queue, waitedMs] = [this.queueOf(node), (this.world.kernel.now - sentUs) / 1000];
    if (queue.queueMs <= waitedMs) return;
    const before = this.byNode.get(node) ?? { ...queue, node, calls: 0, timeoutMs: 0 };
    this.byNode.set(node, {
      ...before,
      ...(queue.queueMs > before.queueMs && queue),
      calls: before.calls + 1,
      timeoutMs: Math.max(before.timeoutMs, waitedMs),
    });
  }

  /** Returns true if a node's code is waiting for its disk. */
  private isBlocked(node: string): boolean {
    const { currentIncarnation: life, disk } = this.world.machine(node);
    return Math.min(disk.service?.readyUs ?? 0, life?.heldUs ?? 0) > this.world.kernel.now;
  }

  /** Returns the longest of a node's queues. */
  private queueOf(node: string): Queue {
    const { kernel } = this.world;
    const { currentIncarnation: life, disk } = this.world.machine(node);
    const queue = (device: Queue['device'], us: number): Queue => ({
      device,
      queueMs: us / 1000,
      atMs: kernel.now / 1000,
    });
    return longestOf([
      queue('disk', (disk.service?.readyUs ?? 0) - kernel.now),
      queue((this.diskLeads.get(node) ?? 0) > 0 ? 'disk' : 'CPU', parkedUs(life)),
      queue('CPU', (life?.hardware?.readyAfterUs(life.parked) ?? 0) - kernel.now),
      queue('network card', (life?.hardware?.nicReadyUs ?? 0) - kernel.now),
    ])!;
  }
}

/**
 * Returns the time for which the oldest request has waited for a node that is computing or blocked
 * on its disk, in µs. A pause does not count, because no device is busy in it.
 */
function parkedUs(life: Incarnation | undefined): number {
  if (life === undefined || life.readyAt === Infinity) return 0;
  const first = life.parked.find(({ subject }) => subject instanceof Request)?.subject;
  if (first === undefined) return 0;
  return life.kernel.now - Math.max((first as Request).call.servedFromUs, life.resumedUs);
}

function longestOf<T extends Queue>(queues: readonly T[]): T | undefined {
  return queues.toSorted((a, b) => b.queueMs - a.queueMs)[0];
}
