import { eventLabel } from '../kernel/event.ts';
import { isTime, MAX_MS, msToUs } from '../kernel/time.ts';
import type { Reached } from '../node/code-point.ts';
import { namesProblem, formatValue, type FaultBase, type FaultKind } from './fault-kind.ts';
import { describeTarget, isConcrete, nodesOf, type NodeTarget } from './target.ts';

/**
 * Crashes a node at a specific place in its code and restarts it `downMs` later. The place is
 * either just before or after the node's n-th env call, or a point that the code has named. Every
 * use of `Env`, and every reply from a handler, counts as an env call.
 */
export interface CrashPoint extends FaultBase {
  readonly kind: 'crash-point';
  /** The node to crash. If several are given, only the first to reach the crash point crashes. */
  readonly node: NodeTarget;
  /** The incarnation to crash, starting at 1. Default: the first one to reach the crash point. */
  readonly life?: number | undefined;
  /** Number of the env call within the incarnation, starting at 1. */
  readonly call?: number | undefined;
  /** Whether to crash before or after the call takes effect. Default: before. */
  readonly when?: 'before' | 'after' | undefined;
  /** A name that the code passes to {@link Env.point}. Use either this or `call`. */
  readonly point?: string | undefined;
  /** Crash the n-th time that `point` is reached while the fault is active. Default: 1. */
  readonly nth?: number | undefined;
  readonly downMs: number;
}

const SIDES: readonly string[] = ['before', 'after'];

export const crashPoint: FaultKind<CrashPoint> = {
  isAwaited: () => true,
  problem({ life = 1, call, when, point, nth = 1, downMs }) {
    const naming = namesProblem('when', when === undefined ? when : [when], SIDES);
    if (naming !== undefined) return naming;
    if (point !== undefined && typeof point !== 'string') {
      return { field: 'point', why: `expected a name, got ${formatValue(point)}` };
    }
    if ((call === undefined) === (point === undefined)) {
      return { field: 'call', why: 'set exactly one of "call" and "point"' };
    }
    for (const [field, value] of Object.entries({
      life,
      call: call === undefined ? 1 : call,
      nth,
    })) {
      if (!Number.isInteger(value) || value < 1) {
        return { field, why: `expected a positive integer, got ${value}` };
      }
    }
    if (isTime(downMs)) return undefined;
    return {
      field: 'downMs',
      why: `expected milliseconds from 0 to ${MAX_MS}, got ${formatValue(downMs)}`,
    };
  },
  describe({ node, call, when = 'before', point }) {
    const place =
      point === undefined ? `${when} its ${ordinal(call!)} call to env` : `at "${point}"`;
    const isChoice = isConcrete(node) && nodesOf(node).length > 1;
    return `crash ${isChoice ? 'one of ' : ''}${describeTarget(node)} ${place}`;
  },
  start(site, action) {
    const { id, node, life, call, when = 'before', point, nth = 1, downMs } = action;
    let passed = 0;
    let down: string | undefined;
    const isCrashPlace = (place: Reached): boolean =>
      'point' in place
        ? place.point === point && ++passed === nth
        : place.call === call && place.when === when;
    const restart = (): void => {
      if (down !== undefined) site.releaseHold(down);
      down = undefined;
    };
    let hasFired = false;
    const reached = (place: Reached, by: string): void => {
      if (hasFired || !isCrashPlace(place)) return;
      hasFired = true;
      down = by;
      site.matched(id);
      const { kernel } = site;
      const at = kernel.now + msToUs(downMs, 'downMs');
      kernel.schedule('action', undefined, at, restart, eventLabel(id));
      site.crashed(id, at, `crash node ${by}${point === undefined ? '' : ` at "${point}"`}`);
      site.crashAndHold(by);
    };
    const traps = nodesOf(node).map((by) =>
      site.machine(by).setTrap({ life, reached: (place) => reached(place, by) }),
    );
    return () => {
      for (const remove of traps) remove();
      restart();
    };
  },
};

/** Formats a positive integer as in `1st`, `12th` or `23rd`. */
export function ordinal(n: number): string {
  const isTeen = Math.floor(n / 10) % 10 === 1;
  return `${n}${(isTeen ? undefined : ['st', 'nd', 'rd'][(n % 10) - 1]) ?? 'th'}`;
}
