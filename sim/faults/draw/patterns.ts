import type { Random } from '../../random/random.ts';
import type { Clog } from '../clog.ts';
import type { Crash } from '../crash.ts';

/** The groups of a partition. Two nodes can communicate only if they share a group. */
export type Groups = readonly (readonly string[])[];

/** Splits the nodes randomly into two groups whose sizes differ by at most one. */
export function halves(random: Random, nodes: readonly string[]): Groups {
  const shuffled = random.shuffle(nodes);
  const middle = nodes.length >> 1;
  return [shuffled.slice(0, middle), shuffled.slice(middle)];
}

/** Separates a random minority from the other nodes. */
export function minority(random: Random, nodes: readonly string[]): Groups {
  const shuffled = random.shuffle(nodes);
  const size = random.between(1, Math.max(1, (nodes.length - 1) >> 1));
  return [shuffled.slice(0, size), shuffled.slice(size)];
}

/** Separates one node from all others. */
export function isolate(node: string, nodes: readonly string[]): Groups {
  return [[node], nodes.filter((other) => other !== node)];
}

/**
 * Arranges the nodes in a ring in which each reaches only its neighbours. Every node sees a
 * majority, but no two nodes see the same one.
 */
export function majoritiesRing(random: Random, nodes: readonly string[]): Groups {
  const ring = random.shuffle(nodes);
  const reach = ring.length >> 1;
  return ring.map((_, i) =>
    Array.from({ length: (reach >> 1) + 1 }, (__, k) => ring[(i + k) % ring.length] as string),
  );
}

/** Splits the nodes into two halves that are connected by a single node. */
export function bridge(random: Random, nodes: readonly string[]): Groups {
  const [between, ...rest] = random.shuffle(nodes) as [string, ...string[]];
  const middle = rest.length >> 1;
  return [
    [between, ...rest.slice(0, middle)],
    [between, ...rest.slice(middle)],
  ];
}

/** A range of virtual time, in ms. */
export interface Window {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Crashes and restarts the nodes one after another, as in a rolling deployment. */
export function rollingRestart(
  id: string,
  nodes: readonly string[],
  { fromMs, untilMs }: Window,
): Crash[] {
  const stepMs = Math.max(2, Math.floor((untilMs - fromMs) / nodes.length));
  return nodes.map((node, i) => {
    const atMs = fromMs + i * stepMs;
    return { id: `${id}.${node}`, kind: 'crash', node, atMs, untilMs: atMs + (stepMs >> 1) };
  });
}

/** Clogs half of the nodes one by one, then unclogs them in random order, as FoundationDB does. */
export function swizzleClog(
  random: Random,
  id: string,
  nodes: readonly string[],
  { fromMs, untilMs }: Window,
): Clog[] {
  const chosen = random.shuffle(nodes).slice(0, Math.max(1, nodes.length >> 1));
  const order = random.shuffle(chosen);
  const stepMs = Math.max(1, Math.floor((untilMs - fromMs) / (2 * chosen.length)));
  const middleMs = fromMs + chosen.length * stepMs;
  return chosen.map((node, i) => ({
    id: `${id}.${node}`,
    kind: 'clog',
    atMs: fromMs + i * stepMs,
    untilMs: middleMs + (order.indexOf(node) + 1) * stepMs,
    to: node,
  }));
}
