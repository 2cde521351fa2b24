/** Orders the facts of a run by their claim to a line of the timeline. */
import { groupBy } from '../../harness/group-by.ts';
import { distancesToFailure } from './causes.ts';
import { byTime, type Fact, type Past } from './fact.ts';

/** This many facts of one kind are enough to show a pattern. */
const REPEATS = 4;

/**
 * Returns the facts that concern a failure, in this order:
 * 1. those that the check cites;
 * 2. a few of each kind about its subject, and what each node last saved before it crashed;
 * 3. the other facts that lead to the failure, losses and then the nearest first, kind by kind;
 * 4. the remaining changes and operations about the subject.
 * @param facts in the order of time
 */
export function byRelevance(facts: readonly Fact[], faults: readonly Fact[], past: Past): Fact[] {
  const { subject, isStall, lastEvent } = past;
  const cited = facts.filter(({ isCited }) => isCited).toReversed();
  const others = facts.filter(({ event, isCited }) => event <= lastEvent && isCited !== true);
  const own = others.filter(({ isAboutSubject }) => isAboutSubject);
  const hasSubject =
    subject.data.length > 0 && [...cited, ...own].some((one) => one.isAboutSubject);
  const distances = distancesToFailure(facts, past);
  const causes = others.filter((fact) => distances.has(fact) && fact.isAboutOther !== true);
  // Other data in the subject's own lists and files says nothing about the subject.
  const ownPlaces = new Set(own.flatMap(({ places = [] }) => places));
  // If the subject is a key or another named item, the other requests to its servers may have
  // changed their replies about it.
  const isItem = subject.data.some(([, value]) => typeof value === 'string');
  const servers = new Set(
    [...cited, ...own.slice(-1)].flatMap((one) => (one.type === 'request' ? one.nodes : [])),
  );
  const firstEvent = Math.min(own[0]?.event ?? Infinity, cited.at(-1)?.event ?? Infinity);
  const isBetween = ({ event, nodes, record }: Fact): boolean =>
    isItem && event > firstEvent && servers.has(nodes[0]!) && record?.kind !== 'lost';
  const isContext = (fact: Fact): boolean => {
    if (isStall) return true;
    if (hasSubject && fact.type === 'request') return isBetween(fact);
    if (hasSubject) return (fact.places ?? []).some((place) => !ownPlaces.has(place));
    // A request that has changed nothing matters only if the failure follows at once.
    const isPlain = fact.type === 'request' || fact.type === 'operation';
    return !isPlain || fact.isLoss === true || distances.get(fact)! < REPEATS;
  };
  const context = causes.filter((fact) => fact.isAboutSubject !== true && isContext(fact));
  const nearestFirst = (a: Fact, b: Fact): number =>
    (distances.get(a) ?? facts.length) - (distances.get(b) ?? facts.length) || byTime(b, a);
  const lossesFirst = (a: Fact, b: Fact): number =>
    Number(b.isLoss === true) - Number(a.isLoss === true) || nearestFirst(a, b);
  // The earliest fact of a kind about the subject may be the origin of the others.
  const withOrigin = (same: Fact[]): Fact[] =>
    same[0]!.isOneOfMany === true
      ? [same[0]!]
      : same.slice(0, -1).toSpliced(REPEATS - 1, 0, same.at(-1)!);
  const ownRounds = roundsOf(kindsOf(own, past).map(withOrigin), nearestFirst);
  const contextRounds = roundsOf(kindsOf(context, past), lossesFirst);
  const saves = savesBeforeCrashes(causes, faults);
  // A write matters if its node later restarted with other state than it had before.
  const isRestored = ({ event, nodes }: Fact): boolean =>
    causes.some((one) => one.isAtRestart && one.event > event && nodes.includes(one.nodes[0]!));
  const ordered = [
    ...cited,
    ...(ownRounds[0] ?? []),
    ...saves.filter((save) => save.isAboutSubject === true || isRestored(save)),
    // A stall shows in what the nodes keep doing, and not in what they saved long before.
    ...(isStall && !hasSubject ? (contextRounds[0] ?? []) : []),
    ...(hasSubject ? [] : saves),
    ...ownRounds.slice(1, REPEATS).flat(),
    ...contextRounds.slice(0, hasSubject ? 1 : REPEATS).flat(),
    ...ownRounds
      .slice(REPEATS)
      .flat()
      .filter(({ type, isNamed }) => type !== 'request' || isNamed),
  ];
  return [...new Set(ordered)];
}

/** Groups facts by their kind, latest first. Those of the subject's nodes have their own groups. */
function kindsOf(facts: readonly Fact[], { subject }: Past): Fact[][] {
  const isNamed = ({ nodes, sender = '' }: Fact): boolean =>
    [...nodes, sender].some((node) => subject.nodes.includes(node));
  const kindOf = (fact: Fact): string => `${fact.type} ${fact.kind} ${isNamed(fact)}`;
  return [...groupBy(facts.toReversed(), kindOf).values()];
}

/** Deals facts into sorted rounds that have one of each kind. */
function roundsOf(kinds: readonly Fact[][], order: (a: Fact, b: Fact) => number): Fact[][] {
  const rounds: Fact[][] = [];
  for (const same of kinds) for (const [i, fact] of same.entries()) (rounds[i] ??= []).push(fact);
  return rounds.map((round) => round.toSorted(order));
}

/**
 * Returns the last write of each node before its last crash, latest first. If the node has saved
 * something about the subject, only such writes count.
 */
function savesBeforeCrashes(causes: readonly Fact[], faults: readonly Fact[]): Fact[] {
  const crashes = new Map(
    faults.flatMap((fault) => (fault.crashed ?? []).map((id) => [id, fault])),
  );
  const saves = [...crashes].flatMap(([node, { event }]) => {
    const own = causes.filter(
      (one) => one.isSaved && one.nodes.includes(node) && one.event < event,
    );
    return own.findLast(({ isAboutSubject }) => isAboutSubject) ?? own.at(-1) ?? [];
  });
  return saves.toSorted((a, b) => byTime(b, a));
}

/** Puts outages first and single errors last, each by how closely a chosen fact follows them. */
export function nearestFaults(faults: readonly Fact[], chosen: readonly Fact[]): Fact[] {
  const endUs = Math.max(0, faults.at(-1)?.timeUs ?? 0);
  const times = [...chosen.map(({ timeUs }) => timeUs), endUs];
  const gapOf = ({ timeUs }: Fact): number =>
    Math.min(...times.filter((us) => us >= timeUs)) - timeUs;
  const tierOf = ({ kind }: Fact): number => ['outage', 'fault', 'error'].indexOf(kind);
  return faults.toSorted((a, b) => tierOf(a) - tierOf(b) || gapOf(a) - gapOf(b));
}
