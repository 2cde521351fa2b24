import { scale } from '../random/bits.ts';
import type { Random } from '../random/random.ts';
import type { Fate } from '../network/fate.ts';
import type { LinkEffect, LinkRule, MessageType } from '../network/link-rules.ts';
import { percentText, type FaultBase, type FaultSite, type Lift } from './fault-kind.ts';
import { describeTarget, isConcrete, nodesOf, type Messages, type NodeTarget } from './target.ts';

type EffectOn = (...args: Parameters<LinkRule['effectOn']>) => Omit<LinkEffect, 'types' | 'meets'>;

/**
 * Applies a fault to the messages that its action matches, including those on links that are first
 * used later. Links to and from immune nodes are excluded.
 */
export function onMessages(
  site: FaultSite,
  action: FaultBase & Messages,
  effectOn: EffectOn,
): Lift {
  const types = action.types === undefined ? undefined : new Set(action.types);
  const isMeant = linksOf(action);
  const meets = (): void => site.matched(action.id);
  const covers = (from: string, to: string): boolean =>
    isMeant(from, to) && !site.isImmune(from) && !site.isImmune(to);
  return site.addRule({
    faultId: action.id,
    covers,
    effectOn: (link) => ({ types, meets, ...effectOn(link) }),
  });
}

/** Returns a predicate that is true for the links that match `from`, `to` and `between`. */
export function linksOf({ from, to, between }: Messages): (from: string, to: string) => boolean {
  const isFrom = among(from);
  const isTo = among(to);
  const [isOne, isOther] = [among(between?.[0]), among(between?.[1])];
  return (a, b) => isFrom(a) && isTo(b) && ((isOne(a) && isOther(b)) || (isOne(b) && isOther(a)));
}

function among(target: NodeTarget | undefined): (id: string) => boolean {
  if (target === undefined) return () => true;
  const ids = new Set(nodesOf(target));
  return (id) => ids.has(id);
}

/**
 * Creates a link effect that calls `shape` to decide what happens to each message. Each combination
 * of fault action, link and message type has its own random stream. `shape` must draw the same
 * number of values for every message, so that the outcome for one message does not change the
 * values that later messages get.
 */
export function shaping(
  site: FaultSite,
  id: string,
  shape: (fate: Fate, draws: Random, lane: MessageType, bytes: number) => void,
): EffectOn {
  let hasChanged = false;
  site.changesIf(id, () => hasChanged);
  return (link) => {
    const lanes = new Map<MessageType, Random>();
    return {
      shape(fate, lane, bytes) {
        let draws = lanes.get(lane);
        if (draws === undefined) {
          draws = site.streams.stream(`fault/${id}/${link.name}/${lane.type}`);
          lanes.set(lane, draws);
        }
        const { isLost, delayUs, copies, isDamaged } = fate;
        shape(fate, draws, lane, bytes);
        hasChanged ||=
          fate.isLost !== isLost ||
          fate.delayUs !== delayUs ||
          fate.copies !== copies ||
          fate.isDamaged !== isDamaged;
      },
    };
  };
}

/**
 * Returns a predicate that is true for a random subset of all message types. Each type has its own
 * random stream, so the subset does not depend on the order in which the types are first sent.
 */
export function someTypes(
  { streams }: FaultSite,
  id: string,
  typePpm: number | undefined,
): (lane: MessageType) => boolean {
  if (typePpm === undefined) return () => true;
  const isChosen = new Map<string, boolean>();
  return ({ type }) => {
    if (!isChosen.has(type)) {
      isChosen.set(type, happens(streams.once(`fault/${id}/type/${type}`), typePpm));
    }
    return isChosen.get(type)!;
  };
}

/** Describes the `typePpm` field of a fault, as a suffix for the fault's description. */
export function describeTypeShare(typePpm: number | undefined): string {
  return typePpm === undefined ? '' : `, for ${percentText(typePpm)} of the message types`;
}

/** Returns true with probability `ppm` per million. Always consumes exactly one draw. */
export function happens(draws: Random, ppm: number): boolean {
  return scale(draws.uint32(), 1_000_000) < ppm;
}

/** Draws a duration from a range of integer ms and returns it in µs. Consumes exactly one draw. */
export function drawUs(draws: Random, [lo, hi]: readonly [number, number]): number {
  return (lo + scale(draws.uint32(), hi - lo + 1)) * 1000;
}

/** Describes a share of a fault's messages, for example `20% of the put messages to s0`. */
export function describeShare(action: Messages, ppm: number = 1_000_000): string {
  const share = ppm === 1_000_000 ? 'all' : `${percentText(ppm)} of the`;
  const messages = action.types === undefined ? 'messages' : `${action.types.join(', ')} messages`;
  return `${share} ${messages}${describeEnds(action)}`;
}

/** Returns a suffix such as ` from c0 to s0`. It is empty if a fault covers all links. */
export function describeEnds({ from, to, between }: Messages): string {
  if (between !== undefined) {
    const [one, other] = between;
    if (other === undefined) return ` to or from ${describeTarget(one)}`;
    const [left, right] = [describeTarget(one), describeTarget(peersOf(one, other))];
    const areLists = [one, other].every((side) => isConcrete(side) && nodesOf(side).length > 1);
    return areLists ? ` between {${left}} and {${right}}` : ` between ${left} and ${right}`;
  }
  if (from === undefined) return to === undefined ? '' : ` to ${describeTarget(to)}`;
  if (to === undefined) return ` from ${describeTarget(from)}`;
  const [source, target] = [describeTarget(peersOf(to, from)), describeTarget(peersOf(from, to))];
  const isLoop = source === target && isConcrete(to) && nodesOf(to).length === 1;
  return ` from ${source} to ${isLoop ? 'itself' : target}`;
}

/** Leaves a single node out of its peers, which include it if a selector has picked it. */
function peersOf(node: NodeTarget, peers: NodeTarget): NodeTarget {
  if (!isConcrete(node) || !isConcrete(peers) || nodesOf(node).length !== 1) return peers;
  const others = nodesOf(peers).filter((id) => id !== nodesOf(node)[0]);
  return others.length > 0 ? others : peers;
}
