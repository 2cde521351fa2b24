/**
 * Measures what several faults do together. Two delays of one message add up, and two outages in
 * quick succession are a single longer outage. The results are upper bounds: they ignore the types
 * of messages, and assume the worst where a plan does not say when something happens.
 */
import { factsOf, hasTrait } from '../../../sim/faults/facts.ts';
import {
  linksOf,
  type FaultAction,
  type MessageOverride,
  type Messages,
} from '../../../sim/index.ts';
import { sum } from '../../common/sum.ts';

/** The name of an effect on one node or link, and its largest possible length in ms. */
export type Effect = readonly [name: string, ms: number];

/**
 * Returns the longest outage between each two nodes, and the longest delay on each link. The
 * faults must name their nodes, and not use selectors.
 * @param calmMs the time without faults after which an outage counts as over
 */
export function combinedEffects(
  entries: readonly (FaultAction | MessageOverride)[],
  plannedNodes: readonly string[],
  calmMs: number,
): Effect[] {
  const faults = entries.filter((one) => 'kind' in one).toSorted((a, b) => a.atMs - b.atMs);
  const overrides = Map.groupBy(
    entries.filter((one) => 'link' in one),
    ({ link }) => link,
  );
  const ends = [...overrides.keys()].flatMap((link) => link.split('>'));
  const nodes = [...new Set([...plannedNodes, ...ends])];
  const coverage = faults.map(linksCoveredBy);
  const effects: Effect[] = [];
  for (const a of nodes) {
    for (const b of nodes) {
      const onLink = faults.filter((_, i) => coverage[i]!(a, b));
      const forced = overrides.get(`${a}>${b}`) ?? [];
      effects.push([`delay on ${a}>${b}`, totalDelayMs(onLink, forced)]);
      if (a > b) continue;
      // Both directions count together, because a request is of no use without its reply.
      const between = faults.filter((_, i) => coverage[i]!(a, b) || coverage[i]!(b, a));
      const bothWays = new Set([...forced, ...(overrides.get(`${b}>${a}`) ?? [])]);
      effects.push([`outage between ${a} and ${b}`, outageMs(between, [...bothWays], calmMs)]);
    }
  }
  return effects;
}

/** Returns the longest delay that a fault or override gives a message when it is sent, in ms. */
export function delayMs(one: FaultAction | MessageOverride): number {
  if ('link' in one)
    return typeof one.fate === 'string'
      ? 0
      : (one.fate.delayUs + (one.fate.copyLaterUs ?? 0)) / 1000;
  return factsOf(one.kind).delayMs?.(one) ?? 0;
}

/** Returns the largest error of each node's clock. */
export function clockErrors(
  entries: readonly (FaultAction | MessageOverride)[],
  nodes: readonly string[],
): Effect[] {
  const clocks = entries.filter((one) => 'kind' in one && one.kind === 'clock');
  return nodes.map((id) => {
    const own = clocks.filter(({ node }) => [node].flat().includes(id));
    // The error that a drift has built up remains when the drift ends.
    const lasting = own.map((one) =>
      one.driftPpm ? { ...one, untilMs: undefined, offsetMs: clockErrorMs(one), driftPpm: 0 } : one,
    );
    return [`clock of ${id}`, peak(lasting, clockErrorMs)];
  });
}

/** Returns the largest error that one fault gives a clock, in ms. */
export function clockErrorMs(fault: FaultAction): number {
  if (fault.kind !== 'clock') return 0;
  const { offsetMs = 0, driftPpm = 0, atMs, untilMs = Infinity } = fault;
  return Math.abs(offsetMs) + (driftPpm && (Math.abs(driftPpm) * (untilMs - atMs)) / 1e6);
}

/** Returns the time at which a fault has ended, and so has the last step that it slowed down. */
export function endMs(fault: FaultAction): number {
  const { untilMs = Infinity } = fault;
  return untilMs + (factsOf(fault.kind).overhangMs?.(fault) ?? 0);
}

function totalDelayMs(
  faults: readonly FaultAction[],
  overrides: readonly MessageOverride[],
): number {
  // An override replaces the delays of the faults, but a clog can still hold its message.
  const clogs = faults.filter(({ kind }) => kind === 'clog');
  return Math.max(peak(faults, delayMs), ...overrides.map(delayMs)) + longestChainMs(clogs, 0);
}

/**
 * Returns the longest outage that the entries between two nodes cause. Delays alone are no outage,
 * but they prolong one, because they can move a message into it or hold up the first one after it.
 */
function outageMs(
  all: readonly FaultAction[],
  overrides: readonly MessageOverride[],
  calmMs: number,
): number {
  const faults = all.filter(({ kind }) => !['clock', 'duplicate', 'buggify'].includes(kind));
  // These entries can strike at any time, so nothing else can be kept at a distance from them.
  const isUntimed =
    overrides.some(({ fate }) => (typeof fate === 'string' ? fate : fate.and) === 'drop') ||
    faults.some(({ kind, untilMs }) => kind === 'crash-point' && untilMs === undefined);
  if (isUntimed) return faults.length + overrides.length > 1 ? Infinity : 0;
  if (!faults.some(({ kind }) => hasTrait(kind, 'silences'))) return 0;
  // A single late message has no known time either, so assume one at each end of each outage.
  const marginMs = 2 * Math.max(0, ...overrides.map(delayMs));
  return longestChainMs(faults, calmMs + marginMs) + marginMs;
}

/** Returns a test for the links that a fault affects. A node's fault affects all of its links. */
function linksCoveredBy(fault: FaultAction): (from: string, to: string) => boolean {
  if ('node' in fault) {
    const nodes = [fault.node].flat();
    return (from, to) => nodes.includes(from) || nodes.includes(to);
  }
  if (fault.kind !== 'partition') return linksOf(fault as Messages);
  const sideOf = (id: string): number =>
    fault.groups.findIndex((group) => [group].flat().includes(id));
  return (from, to) => sideOf(from) !== sideOf(to) && Math.min(sideOf(from), sideOf(to)) >= 0;
}

/** Returns the longest interval that faults, sorted by start, cover with no gap above `gapMs`. */
function longestChainMs(faults: readonly FaultAction[], gapMs: number): number {
  let [longestMs, startMs, untilMs] = [0, 0, -Infinity];
  for (const fault of faults) {
    if (fault.atMs > untilMs + gapMs) startMs = fault.atMs;
    untilMs = Math.max(untilMs, endMs(fault));
    longestMs = Math.max(longestMs, untilMs - startMs);
  }
  return longestMs;
}

/** Returns the largest total amount of the faults that are active at one time. */
function peak(faults: readonly FaultAction[], amountOf: (fault: FaultAction) => number): number {
  const activeAt = (ms: number): FaultAction[] =>
    faults.filter(({ atMs, untilMs = Infinity }) => atMs <= ms && ms <= untilMs);
  return Math.max(0, ...faults.map(({ atMs }) => sum(activeAt(atMs), amountOf)));
}
