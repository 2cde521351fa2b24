import type { TraceRecord } from '../../../sim/index.ts';

export type NodeStatus = 'up' | 'down' | 'paused';

export const STATUS_KINDS: ReadonlySet<string> = new Set(['crash', 'restart', 'pause', 'resume']);

/**
 * Tracks which nodes are up, down or paused along a trace. Crashes and pauses are independent
 * faults: a crashed node stays down when its pause ends, and a node can restart while it is paused.
 */
export class NodeStatuses {
  private readonly down = new Set<string>();
  private readonly paused = new Set<string>();

  of(node: string): NodeStatus {
    if (this.down.has(node)) return 'down';
    return this.paused.has(node) ? 'paused' : 'up';
  }

  /** Applies a node's record. Returns the node's new status, or undefined if it did not change. */
  apply(node: string, kind: TraceRecord['kind']): NodeStatus | undefined {
    if (!STATUS_KINDS.has(kind)) return undefined;
    const before = this.of(node);
    const nodes = kind === 'crash' || kind === 'restart' ? this.down : this.paused;
    if (kind === 'crash' || kind === 'pause') nodes.add(node);
    else nodes.delete(node);
    const after = this.of(node);
    return after === before ? undefined : after;
  }
}
