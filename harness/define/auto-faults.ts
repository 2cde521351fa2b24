import { z } from 'zod';
import { PlanError } from '../../sim/index.ts';

/** The kinds of fault that Faultlab can aim by itself. */
export const autoFaultKinds = [
  'crash',
  'pause',
  'partition',
  'loss',
  'delay',
  'duplicate',
  'clock',
] as const;

export type AutoFaultKind = (typeof autoFaultKinds)[number];

/**
 * States what a protocol does not tolerate, which limits the faults that Faultlab aims at it. Set a
 * kind to false to turn it off, or to a list of nodes to restrict it to those nodes. `loss`,
 * `delay` and `duplicate` then affect only messages from or to them.
 *
 * By default every kind except `clock` is on for all nodes, but clients do not crash. `clock` sets
 * `env.now()` forward or back, and leaves `env.monotonic()` and timers alone.
 */
export interface AutoFaults extends Partial<
  Readonly<Record<AutoFaultKind, boolean | readonly string[]>>
> {
  /**
   * The maximum number of faults that are added to one run. A single lost or late message counts as
   * one. Default: no limit.
   */
  readonly maxFaults?: number;
  /**
   * The maximum number of servers that are crashed or paused at once, including those that the
   * scenario crashes with `t.crash`. Default: no limit.
   */
  readonly maxDown?: number;
  /**
   * The longest duration of a fault or delay, in ms, even if several combine. If one node sends to
   * another every `p` ms, and `p` is at most `maxMs / 2`, the added faults never leave the receiver
   * without a message for more than `maxMs + 2 * p` ms. By default, each single fault lasts at most
   * 5,000 ms, or three times the longest timer in the run, up to a minute.
   */
  readonly maxMs?: number;
}

/** A node that exists when a run starts. Only such nodes can be named in a plan's faults. */
export interface PlannedNode {
  readonly id: string;
  readonly isClient: boolean;
}

/**
 * Checks settings that a user has written.
 * @throws PlanError if a setting is invalid, or names a node that does not exist
 */
export function checkAutoFaults(settings: AutoFaults, nodes: readonly PlannedNode[]): void {
  const ids = nodes.map(({ id }) => id);
  for (const [name, value] of Object.entries(settings) as [string, unknown][]) {
    const reject = (why: string): never => {
      throw new PlanError(`autoFaults.${name}: ${why}`);
    };
    if (LIMITS.includes(name)) {
      if (!z.int().min(1).safeParse(value).success)
        reject(`expected a positive integer, got ${JSON.stringify(value)}`);
    } else if (!(autoFaultKinds as readonly string[]).includes(name)) {
      reject(`unknown setting; use one of: ${[...autoFaultKinds, ...LIMITS].join(', ')}`);
    } else if (Array.isArray(value)) {
      const unknown: unknown = value.find((id: string) => !ids.includes(id));
      if (unknown !== undefined)
        reject(`unknown node ${JSON.stringify(unknown)}; use one of: ${ids.join(', ')}`);
    } else if (typeof value !== 'boolean') {
      reject(`expected true, false or a list of nodes, got ${JSON.stringify(value)}`);
    }
  }
}

const LIMITS: readonly string[] = ['maxFaults', 'maxDown', 'maxMs'];

/** Returns true if a kind of fault may affect a node. */
export function mayAffect(settings: AutoFaults, kind: AutoFaultKind, node: PlannedNode): boolean {
  const setting = settings[kind] ?? kind !== 'clock';
  if (typeof setting !== 'boolean') return setting.includes(node.id);
  // A client that restarts would perform its operations again, which few checks expect.
  return setting && !(kind === 'crash' && node.isClient);
}
