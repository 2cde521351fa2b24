/** Words the loop of a stall: each repeated step once, with its count and its changing numbers. */
import { byName } from '../../common/lists.ts';
import { differences, isEqual, pathText } from './differences.ts';
import { byTime, isWhole, timeText, WHOLE, type Fact, type Past, type Row } from './fact.ts';
import { nodesText } from './lines.ts';
import { contentOf, linkOf, type Repetition, type Stall } from './repetitions.ts';

/** A line names at most this many numbers that change. */
const NUMBERS_MAX = 2;

/** A step that joins a loop after this share of its period has its own time. */
const LATE_SHARE = 0.05;

/** A link's steps are stray if it has at most this share of those of the busiest link. */
const STRAY_SHARE = 0.2;

/** Returns the rows that follow the stem: a heading, and at most `maxSteps` repeated steps. */
export function loopRows({ loop }: Stall, { subject }: Past, maxSteps: number): Row[] {
  const ranked = loop.toSorted(
    (a, b) =>
      rankOf(a, subject.nodes) - rankOf(b, subject.nodes) || b.facts.length - a.facts.length,
  );
  // The kinds of step take turns, so that the variants of one request do not displace the others.
  const kindOf = ({ facts: [first] }: Repetition): string =>
    `${first!.name ?? first!.type} ${isLost(first!)}`;
  const shown = [...Map.groupBy(ranked, kindOf).values()]
    .flatMap((same) => same.map((one, turn) => ({ one, turn })))
    .filter(({ one, turn }) => turn === 0 || !isLost(one.facts[0]!))
    .toSorted((a, b) => a.turn - b.turn)
    .slice(0, maxSteps)
    .map(({ one }) => one);
  const firstUs = Math.min(...shown.map(({ facts }) => facts[0]!.timeUs));
  const lastUs = Math.max(...shown.map(({ facts }) => facts.at(-1)!.timeUs));
  const more = loop.length === shown.length ? '' : ` and ${loop.length - shown.length} more`;
  const lateUs = firstUs + LATE_SHARE * (lastUs - firstUs);
  const facts = shown.map((one) => factOf(one, lateUs)).toSorted(byTime);
  const period = `from ${timeText(firstUs)} until ${timeText(lastUs)}`;
  return [{ facts, text: `${period}, these steps${more} repeat:` }, ...facts];
}

function isLost({ record }: Fact): boolean {
  return record?.kind === 'lost';
}

/** The steps of the nodes that the check names come first, and routine messages last. */
function rankOf({ facts: [first] }: Repetition, named: readonly string[]): number {
  const { sender, nodes, isAboutSubject, isQuiet, isOfKilled } = first!;
  if (named.includes(sender ?? nodes[0]!) || isAboutSubject === true || isOfKilled === true)
    return 0;
  return isQuiet === true || isLost(first!) ? 2 : 1;
}

/** @param lateUs a step that starts after this time says when */
function factOf({ facts, unanswered }: Repetition, lateUs: number): Fact {
  const isExact = facts.every((fact) => isSameStep(fact, facts[0]!));
  const first = isExact ? facts[0]! : firstTypical(facts);
  // The fate of one copy of a request does not describe the others.
  const shown = (isExact && facts.find(({ values }) => values![2] === '')) || first;
  const names = (all: readonly string[]): string[] => [...new Set(all)].toSorted(byName);
  const nodes = names(facts.flatMap((fact) => fact.nodes));
  const senders = names(facts.flatMap(({ sender }) => sender ?? []));
  const similar =
    `one of ${facts.length} similar steps` +
    (nodes.length > first.nodes.length ? ` on ${nodesText(nodes)}` : '') +
    (senders.length > 1 ? ` from ${nodesText(senders)}` : '');
  const remarks = [
    (isExact ? `${facts.length} times` : similar) +
      (facts[0]!.timeUs > lateUs ? ` since ${timeText(facts[0]!.timeUs)}` : ''),
    unanswered.length > 0 ? `${unanswered.length} more without a reply` : '',
    isExact ? '' : trendText(facts),
  ];
  return {
    ...first,
    nodes: isExact ? nodes : first.nodes,
    laterEvents: facts.filter((fact) => fact !== first).map(({ event }) => event),
    reply: undefined,
    isInLoop: true,
    text: (room) => shown.text(room, { senders: isExact ? nodesText(senders) : undefined }),
    cause: (room) => first.cause?.(isWhole(room) ? room : 0, true) ?? '',
    remarks: () => remarks,
  };
}

/** The line of a change also has its old values, its cause and a reply, which its content lacks. */
function isSameStep(a: Fact, b: Fact): boolean {
  if (!isEqual(contentOf(a), contentOf(b))) return false;
  const textsOf = (one: Fact): unknown => [
    one.cause?.(WHOLE),
    one.text(WHOLE),
    one.causeReply?.text(WHOLE),
  ];
  return a.type !== 'change' || isEqual(textsOf(a), textsOf(b));
}

/** Returns the first step that is not a stray one, such as the last request of an old leader. */
function firstTypical(facts: readonly Fact[]): Fact {
  const links = [...Map.groupBy(facts, linkOf).values()];
  const most = Math.max(...links.map(({ length }) => length));
  return links.find(({ length }) => length > STRAY_SHARE * most)![0]!;
}

/** Names the numbers that keep rising or falling, as in `term goes from 3 to 19`. */
function trendText(facts: readonly Fact[]): string {
  const middle = facts[facts.length >> 1]!;
  const later = changedNumbers(middle, facts.at(-1)!);
  // A number that differs only between nodes, such as a candidate's ID, has no trend.
  const byNode = Map.groupBy(facts, ({ sender, nodes }) => sender ?? nodes[0]);
  const changing = [...byNode.values()].map((own) => changedNumbers(own[0]!, own.at(-1)!));
  const trends = [...changedNumbers(facts[0]!, middle)].flatMap(([name, [first, between]]) => {
    if (!changing.some((numbers) => numbers.has(name))) return [];
    const last = later.get(name)?.[1] ?? between;
    return (between - first) * (last - between) > 0 ? `${name} goes from ${first} to ${last}` : [];
  });
  return trends.slice(0, NUMBERS_MAX).join(', ');
}

function changedNumbers(earlier: Fact, later: Fact): Map<string, readonly [number, number]> {
  const [before, after] = [contentOf(earlier), contentOf(later)];
  const numbers = new Map<string, readonly [number, number]>();
  for (const [i, content] of after.entries()) {
    // A change lists each value after its name.
    const start = later.type === 'change' && i % 2 === 1 ? [String(after[i - 1])] : [];
    for (const { path, old, value } of differences(before[i], content, start)) {
      const name = pathText(path);
      if (typeof old === 'number' && typeof value === 'number' && name !== '' && !numbers.has(name))
        numbers.set(name, [old, value]);
    }
  }
  return numbers;
}
