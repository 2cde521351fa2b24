import { isTime, MAX_MS, msToUs } from '../kernel/time.ts';
import { operatingSystems } from '../machine/operating-system.ts';
import {
  formatValue,
  type FaultBase,
  type FaultKind,
  type FaultSite,
  type Lift,
} from './fault-kind.ts';
import { describeTarget, nodesOf, type NodeTarget } from './target.ts';

/**
 * Stops nodes as a deployment does, and restarts them at `untilMs`. A Node.js program gets SIGTERM,
 * and is killed if it has not exited after the grace period. Other nodes stop at once. The machine
 * keeps its power, so unsynced writes stay readable. A later crash can still lose them.
 */
export interface Terminate extends FaultBase {
  readonly kind: 'terminate';
  readonly node: NodeTarget;
  /** The time between SIGTERM and SIGKILL, in ms. The end of the fault also ends this period. */
  readonly graceMs: number;
}

export const terminate: FaultKind<Terminate> = {
  problem: ({ graceMs }) =>
    isTime(graceMs)
      ? undefined
      : {
          field: 'graceMs',
          why: `expected milliseconds from 0 to ${MAX_MS}, got ${formatValue(graceMs)}`,
        },
  describe: ({ node, graceMs }) => `terminate ${describeTarget(node)} within ${graceMs} ms`,
  start(site, { node, graceMs }) {
    const lifts = nodesOf(node).map((id) => terminateNode(site, id, graceMs));
    return () => {
      for (const lift of lifts) lift();
    };
  },
};

function terminateNode(site: FaultSite, id: string, graceMs: number): Lift {
  const { kernel } = site;
  const { currentIncarnation: life } = site.machine(id);
  const system = life && operatingSystems.get(life);
  let isHeld = false;
  const stop = (): void => {
    if (isHeld) return;
    isHeld = true;
    site.crashAndHold(id, true);
  };
  if (system === undefined) stop();
  else {
    system.terminate(stop);
    kernel.schedule('timer', undefined, kernel.now + msToUs(graceMs, 'graceMs'), stop);
  }
  return () => {
    stop();
    site.releaseHold(id);
  };
}
