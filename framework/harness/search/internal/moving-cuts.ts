/**
 * Provokes changes of roles or of the membership by cutting some links, and keeps the servers from
 * agreeing on them. A change is recognized by a type of message that is otherwise not sent.
 */
import type { FaultAction } from '../../../../sim/index.ts';
import type { Strategy } from './injector.ts';
import { usualTypes } from './recoveries.ts';

/** The number of cuts after which the network works normally again. */
const MAX_CUTS = 8;

/**
 * Cuts off each server that starts a change from all servers but the one that it has asked. The two
 * can then complete a change of which the others know nothing. Each cut ends the previous one.
 */
export const movingCuts: Strategy = (injector) => {
  const { random, world, servers } = injector;
  const usual = usualTypes(injector);
  /** For each unusual type of message, true if it moves the cut in this run. */
  const moves = new Map<string, boolean>();
  let current: { readonly node: string; readonly fault: FaultAction } | undefined;
  let nextMs = injector.drawStartMs();
  let left = MAX_CUTS;
  const cutOff = (node: string, spared: string): void => {
    const ms = injector.drawMs(1, 4);
    const others = servers.filter((id) => id !== node && id !== spared);
    if (others.length === 0) return;
    nextMs = world.now() + ms;
    left--;
    const fault = injector.add({ kind: 'partition', groups: [[node], others] }, ms);
    if (fault === undefined) return;
    if (current !== undefined) injector.end(current.fault, fault.atMs);
    current = { node, fault };
  };
  return {
    onMessage({ from, to, type, isReply }): undefined {
      if (left === 0 || isReply || !servers.includes(from) || !servers.includes(to)) return;
      if (world.now() >= nextMs) cutOff(from, random.pick(servers));
      else if (!usual.has(type) && current !== undefined && from !== current.node) {
        if (!moves.has(type)) moves.set(type, random.chance(2, 3));
        if (moves.get(type)!) cutOff(from, to);
      }
    },
  };
};
