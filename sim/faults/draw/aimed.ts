import type { Random } from '../../random/random.ts';
import type { CrashPoint } from '../crash-point.ts';
import type { FaultAction } from '../kinds.ts';
import type { NodeTarget } from '../target.ts';
import type { Window } from './patterns.ts';

/**
 * What a targeted fault does to its node:
 * - `crash`: the node is down for a while.
 * - `crash-point`: the node crashes at a random env call (a plain crash if it is not given by
 *   name).
 * - `pause`: the node is paused.
 * - `deaf`, `mute`, `off`: its incoming messages, outgoing messages, or both are dropped.
 * - `clog`: its outgoing messages are held.
 * - `delay`, `loss`: its messages in both directions are delayed, or randomly lost.
 */
export type AimedKind =
  | 'crash'
  | 'crash-point'
  | 'pause'
  | 'deaf'
  | 'mute'
  | 'off'
  | 'clog'
  | 'delay'
  | 'loss';

/** Describes random faults that target a role, such as the leader or the clients. */
export interface AimedFaults {
  /** Prefix of the fault ids and of their random stream names. */
  readonly name: string;
  /** The number of faults in a run is picked from this list. */
  readonly counts: readonly number[];
  /** The kinds to pick from. Listing a kind twice doubles its probability. Default: `crash`. */
  readonly kinds?: readonly AimedKind[] | undefined;
  /** Minimum and maximum duration of a fault, in ms. Default: 1 and 600. */
  readonly lastingMs?: readonly [number, number] | undefined;
  /** The target of every fault, or a list from which each fault picks one. */
  readonly node: NodeTarget | { readonly oneOf: readonly NodeTarget[] };
  /**
   * For network faults, the nodes at the other end of the affected links. With `someOf`, each fault
   * picks a random subset of the listed nodes. Default: all nodes.
   */
  readonly peers?: NodeTarget | { readonly someOf: readonly string[] } | undefined;
  /** Range from which the maximum delay of a `delay` fault is drawn, in ms. */
  readonly delayMs?: readonly [number, number] | undefined;
  /**
   * If set, all faults are drawn from the stream with this name. By default each fault has its own
   * stream, so that the faults are independent.
   */
  readonly stream?: string | undefined;
  /**
   * Whether a fault's kind is drawn from the random stream before or after its other properties.
   * This only affects which faults a given seed produces. By default the kind is drawn after the
   * start and end times and before the node.
   */
  readonly kindDrawn?: 'first' | 'last' | undefined;
}

const DELAY_MS = [100, 1500] as const;
const LOSS_PPM = 300_000;

/**
 * Generates the random faults that target one role.
 * @param all the nodes that the target can be cut off from
 */
export function drawAimed(
  stream: (name: string) => Random,
  faults: AimedFaults,
  all: readonly string[],
  { fromMs, untilMs }: Window,
): FaultAction[] {
  const { name, counts, kinds = ['crash'], lastingMs = [1, 600], kindDrawn = 'second' } = faults;
  const shared = stream(faults.stream ?? `faults/${name}`);
  return Array.from({ length: shared.pick(counts) }, (_, i): FaultAction => {
    const id = `${name}${i}`;
    const random = faults.stream === undefined ? stream(`faults/${id}`) : shared;
    const drawKind = (): AimedKind => (kinds.length === 1 ? kinds[0]! : random.pick(kinds));
    const first = kindDrawn === 'first' ? drawKind() : undefined;
    const atMs = random.between(fromMs, Math.max(fromMs, untilMs - 1));
    const times = { atMs, untilMs: atMs + random.between(...lastingMs) };
    const second = kindDrawn === 'second' ? drawKind() : first;
    // Draw a crash point even if this fault is of another kind, so that the random numbers for the
    // node and peers do not depend on the kind.
    const point = kinds.includes('crash-point') ? drawCrashPoint(random) : undefined;
    const node = drawNode(random, faults.node);
    const peers = drawPeers(random, faults.peers);
    const kind = second ?? drawKind();
    if (kind === 'crash-point' && typeof node === 'string') return { id, kind, node, ...point! };
    if (kind === 'crash' || kind === 'crash-point') return { id, kind: 'crash', node, ...times };
    if (kind === 'pause') return { id, kind, node, ...times };
    const between: [NodeTarget, NodeTarget] = [node, peers ?? all];
    if (kind === 'off') return { id, kind: 'cut', ...times, between };
    if (kind === 'loss') return { id, kind, ...times, between, ppm: LOSS_PPM };
    if (kind === 'delay') {
      const extraMs: [number, number] = [0, random.between(...(faults.delayMs ?? DELAY_MS))];
      return { id, kind, ...times, between, extraMs };
    }
    const link = kind === 'deaf' ? { from: peers, to: node } : { from: node, to: peers };
    return { id, kind: kind === 'clog' ? kind : 'cut', ...times, ...link };
  });
}

function drawCrashPoint(
  random: Random,
): Pick<CrashPoint, 'atMs' | 'call' | 'when' | 'downMs' | 'life'> {
  const call = random.between(1, 200);
  const when = random.pick(['before', 'after'] as const);
  const downMs = random.between(1, 1000);
  return { atMs: 0, call, when, downMs, life: random.between(1, 4) };
}

function drawNode(random: Random, node: AimedFaults['node']): NodeTarget {
  return typeof node === 'object' && 'oneOf' in node ? random.pick(node.oneOf) : node;
}

function drawPeers(random: Random, peers: AimedFaults['peers']): NodeTarget | undefined {
  if (typeof peers !== 'object' || !('someOf' in peers)) return peers;
  const { someOf } = peers;
  return random.shuffle(someOf).slice(0, random.between(1, Math.max(1, someOf.length)));
}
