import { exponential } from '../../random/bits.ts';
import type { Random } from '../../random/random.ts';
import type { FaultAction } from '../kinds.ts';
import { markDrawn } from './drawn.ts';
import { halves, isolate, type Groups, type Window } from './patterns.ts';

/** Length of a VOPR tick, in ms. The VOPR decides on each tick whether a fault starts or ends. */
const TICK_MS = 10;

/**
 * Generates faults in the style of TigerBeetle's simulator, the VOPR. Each run draws the per-tick
 * probabilities that a partition, clog or crash starts and ends, and the shape of its partitions.
 * Links hold 2 to 20 messages. Use it with the `vopr` network profile, which loses and duplicates
 * messages.
 * @param damages if true, up to 10% of one disk's reads and writes fail or are misdirected
 */
export function drawVopr(
  random: Random,
  id: string,
  nodes: readonly string[],
  window: Window,
  damages: boolean,
): FaultAction[] {
  const named = (what: string, actions: readonly Body[]): FaultAction[] =>
    actions.map((action, i) => ({ ...action, id: `${id}.${what}${i}` }) as FaultAction);
  return markDrawn([
    ...named('capacity', [{ ...whole(window), kind: 'capacity', messages: random.between(2, 20) }]),
    ...named('partition', partitions(random, nodes, window)),
    ...named('clog', clogs(random, nodes, window)),
    ...named('crash', crashes(random, nodes, window)),
    ...named('disk', damages ? damagedDisk(random, nodes, window) : []),
  ]);
}

type Body = Omit<FaultAction, 'id'> & Readonly<Record<string, unknown>>;

function whole({ fromMs, untilMs }: Window): { atMs: number; untilMs: number } {
  return { atMs: fromMs, untilMs };
}

/**
 * Generates non-overlapping partitions. Per tick, one starts with a probability of up to 3% and
 * ends with a probability of 1% to 10%.
 */
function partitions(random: Random, nodes: readonly string[], window: Window): Body[] {
  const cut = random.pick([undefined, halves, randomSplit, isolateOne]);
  const isSymmetric = random.chance(1, 2);
  const beginPpm = random.below(30_001);
  const endPpm = random.between(10_000, 100_000);
  if (cut === undefined) return [];
  return activePeriods(random, window, beginPpm, endPpm, random.between(1000, 2000)).map(
    (times) => {
      const groups = cut(random, nodes);
      const [from = [], to = []] = groups;
      if (isSymmetric) return { ...times, kind: 'partition', groups };
      return { ...times, kind: 'cut', from, to };
    },
  );
}

/** Splits the nodes into two groups, with every group size equally likely. */
function randomSplit(random: Random, nodes: readonly string[]): Groups {
  const size = random.between(1, Math.max(1, nodes.length - 1));
  const shuffled = random.shuffle(nodes);
  return [shuffled.slice(0, size), shuffled.slice(size)];
}

function isolateOne(random: Random, nodes: readonly string[]): Groups {
  return isolate(random.pick(nodes), nodes);
}

/** Generates clogs that start at random ticks and last for an exponentially distributed time. */
function clogs(random: Random, nodes: readonly string[], window: Window): Body[] {
  const beginPpm = random.below(20_001);
  const meanMs = random.between(1, 500);
  const links = nodes.flatMap((from) => nodes.filter((to) => to !== from).map((to) => [from, to]));
  // Clog only some links, because clogging all of them would mask every other fault.
  return random
    .shuffle(links)
    .slice(0, nodes.length)
    .flatMap(([from, to]) => {
      const endPpm = Math.max(1, Math.floor((1_000_000 * TICK_MS) / meanMs));
      return activePeriods(
        random,
        window,
        Math.floor(beginPpm / 4),
        Math.min(1_000_000, endPpm),
        0,
      ).map((times) => ({ ...times, kind: 'clog', from, to }));
    });
}

function crashes(random: Random, nodes: readonly string[], window: Window): Body[] {
  const beginPpm = random.below(3001);
  return nodes.flatMap((node) =>
    activePeriods(random, window, beginPpm, 20_000, 0).map((times) => ({
      ...times,
      kind: 'crash',
      node,
    })),
  );
}

function damagedDisk(random: Random, nodes: readonly string[], window: Window): Body[] {
  const node = random.pick(nodes);
  const ppm = (): number => random.below(100_001);
  return [
    { ...whole(window), kind: 'disk-error', node, ops: ['read', 'write'], ppm: ppm() },
    { ...whole(window), kind: 'misdirected-write', node, ppm: ppm() },
  ];
}

/**
 * Generates the active periods of a fault that starts with probability `beginPpm` per tick and ends
 * with probability `endPpm` per tick.
 * @param stableMs minimum time between two state changes
 */
function activePeriods(
  random: Random,
  { fromMs, untilMs }: Window,
  beginPpm: number,
  endPpm: number,
  stableMs: number,
): { atMs: number; untilMs: number }[] {
  const found: { atMs: number; untilMs: number }[] = [];
  if (beginPpm === 0) return found;
  const wait = (ppm: number): number =>
    Math.max(stableMs, TICK_MS, exponential(random.uint32(), Math.floor((TICK_MS * 1e6) / ppm)));
  let atMs = fromMs + wait(beginPpm);
  while (atMs < untilMs) {
    const endMs = Math.min(untilMs, atMs + wait(endPpm));
    found.push({ atMs, untilMs: endMs });
    atMs = endMs + wait(beginPpm);
  }
  return found;
}
