/** Lets faults send signals to a program, and reset its connections. */
import { operatingSystems } from '../../sim/index.ts';
import { deliverSignal } from './modules/signals.ts';
import { tcpStack } from './network/tcp.ts';
import type { SimulatedProcess } from './runtime/simulated-process.ts';

/** The function that stops the node of each process that has received SIGTERM from a fault. */
const stops = new WeakMap<SimulatedProcess, () => void>();

/** Returns the function that stops a process's node, if a fault is terminating that node. */
export function terminationOf(owner: SimulatedProcess): (() => void) | undefined {
  return stops.get(owner);
}

export function exposeToFaults(owner: SimulatedProcess): void {
  const { incarnation: life, loop } = owner;
  const inEvent = (work: () => void): void => life.wake(() => loop.run(work));
  operatingSystems.set(life, {
    terminate(stop) {
      stops.set(owner, stop);
      inEvent(() => void (owner.hasEnded || deliverSignal(owner, 'SIGTERM')));
    },
    connections: () =>
      tcpStack(owner)
        .established()
        .map((connection) => ({
          peer: connection.route.node,
          reset: () => inEvent(() => connection.abort()),
        })),
  });
}
