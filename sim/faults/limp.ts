import { parts, type Part } from '../hardware/pace.ts';
import { overDisks } from './disk-fault.ts';
import { namesProblem, type FaultBase, type FaultKind } from './fault-kind.ts';
import { describeTarget, nodesOf, type NodeTarget } from './target.ts';

/**
 * Slows down hardware: work that starts while the fault is active takes `factor` times as long. The
 * factors of overlapping faults multiply. Ideal hardware takes no time, so it is unaffected.
 */
export interface Limp extends FaultBase {
  readonly kind: 'limp';
  readonly node: NodeTarget;
  /** The slowdown factor, an integer from 2 to 1000. */
  readonly factor: number;
  /** The parts to slow down: `cpu`, `disk`, `nic`. Default: all three. */
  readonly of?: readonly Part[] | undefined;
}

export const limp: FaultKind<Limp> = {
  isAwaited: () => true,
  problem({ factor, of }) {
    if (!Number.isInteger(factor) || factor < 2 || factor > 1000) {
      return { field: 'factor', why: `expected an integer from 2 to 1000, got ${factor}` };
    }
    return namesProblem('of', of, parts, 1);
  },
  describe: ({ node, factor, of = parts }) =>
    `limp ${describeTarget(node)}: ${of.join(', ')} ${factor} times as slow`,
  start(site, action) {
    const { id, node, factor, of = parts } = action;
    const machines = nodesOf(node).map((name) => site.machine(name));
    // Ideal hardware cannot slow down. Report that the fault had an effect only if at least one
    // target node has a hardware model.
    if (machines.some(({ hardware }) => hardware !== undefined)) site.matched(id);
    const lifts = machines.flatMap(({ cpuPace, nicPace }) => [
      ...(of.includes('cpu') ? [cpuPace.limp(factor)] : []),
      ...(of.includes('nic') ? [nicPace.limp(factor)] : []),
    ]);
    if (of.includes('disk')) lifts.push(overDisks(site, action, () => ({ serviceFactor: factor })));
    return () => {
      for (const lift of lifts) lift();
    };
  },
};
