/**
 * Shortens the timeline of a run that is too long to show whole. The facts that the check cites,
 * and the first one about its subject, always stay. The remaining lines go in turn to the latest
 * fact about the subject, the latest fault, the latest fact of a node that the check names, and the
 * latest fact of any node, but not to facts about other keys. The other facts become gaps.
 */
import type { Fact } from './fact.ts';

/** Consecutive facts that a timeline leaves out. */
export type Gap = Fact[];

/**
 * Returns the facts and gaps of a timeline with at most `maxLines` lines, unless the facts that
 * always stay need more.
 * @param facts in the order of time
 * @param named the nodes that the check names
 * @param showsAllFaults if true, the faults always stay too
 */
export function withGaps(
  facts: readonly Fact[],
  maxLines: number,
  named: readonly string[],
  showsAllFaults: boolean,
): (Fact | Gap)[] {
  const faults = facts.filter(({ type }) => type === 'fault');
  const marked = facts.filter(({ isAboutSubject }) => isAboutSubject);
  const cited = facts.filter(({ isCited }) => isCited).slice(-Math.ceil(maxLines / 3));
  const kept = new Set([...cited, ...marked.slice(0, 1), ...(showsAllFaults ? faults : [])]);
  const related = facts.filter(({ isAboutOtherKey }) => isAboutOtherKey !== true);
  const ofNamed = related.filter(({ nodes }) => nodes.some((node) => named.includes(node)));
  const queues = [marked, faults, ofNamed, related];
  let lines = linesOf(facts, kept);
  for (let turn = 0; queues.some(({ length }) => length > 0); turn++) {
    const queue = queues[turn % queues.length]!;
    while (kept.has(queue.at(-1)!)) queue.pop();
    if (queue.length === 0) continue;
    const longer = linesOf(facts, kept.add(queue.pop()!));
    if (longer.length > Math.max(maxLines, lines.length)) break;
    lines = longer;
  }
  return lines;
}

function linesOf(facts: readonly Fact[], kept: ReadonlySet<Fact>): (Fact | Gap)[] {
  const lines: (Fact | Gap)[] = [];
  for (const fact of facts) {
    const last = lines.at(-1);
    if (kept.has(fact)) lines.push(fact);
    else if (Array.isArray(last)) last.push(fact);
    else lines.push([fact]);
  }
  // A gap of one fact would save nothing.
  return lines.map((line) => (Array.isArray(line) && line.length === 1 ? line[0]! : line));
}
