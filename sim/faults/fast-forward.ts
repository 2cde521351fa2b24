import { eventLabel } from '../kernel/event.ts';
import type { Machine } from '../machine/machine.ts';
import type { FaultSite, Lift } from './fault-kind.ts';

/**
 * Skips a node's clocks from one of its timers to the next, one timer per µs, until the node sends
 * a message other than a reply or `maxUs` have been skipped. The node sees a period of silence, so
 * it times out whether it counts ticks, polls a deadline or sets a timer.
 * @returns a function that stops skipping, and sets the wall clock back to the correct time
 */
export function fastForward(site: FaultSite, id: string, machine: Machine, maxUs: number): Lift {
  const { kernel, network } = site;
  const { currentIncarnation: life, clock } = machine;
  let skippedUs = 0;
  let isOver = false;
  const untap = network.tap(({ from, type }) => {
    if (from !== machine.id || type.endsWith('.reply')) return;
    isOver = true;
    site.matched(id);
  }, false);
  const step = (): void => {
    if (isOver || life?.alive !== true || life.readyAt === Infinity) return;
    let nextUs = Infinity;
    // Find the earliest timer, without moving any.
    kernel.retime(life, (leftUs) => {
      nextUs = Math.min(nextUs, leftUs);
      return leftUs;
    });
    const us = Math.min(nextUs, maxUs - skippedUs);
    skippedUs += us;
    machine.skip(us);
    clock.set(us);
    if (skippedUs === maxUs) return;
    const at = Math.max(kernel.now, life.readyAt) + 1;
    kernel.schedule('action', undefined, at, step, eventLabel(`${id} skips`));
  };
  step();
  return () => {
    isOver = true;
    untap();
    clock.set(-skippedUs);
  };
}
