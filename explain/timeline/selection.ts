/**
 * Selects the lines of a run that is too long to show whole: the facts that the check cites, the
 * changes of the checked fields, the last steps of the failing node, the latest facts about the
 * subject, and the last faults with the facts next to them. Room that is left stays empty.
 */
import { isFact, type Fact, type Past, type Row } from './fact.ts';

/** A gap takes a line itself, so it stands for at least this many. */
const GAP_MIN = 3;

/** The maximum number of facts that are selected for each reason. */
const CITED_MAX = 6;
const CHECKED_MAX = 4;
const LAST_STEPS_MAX = 6;
const LAST_FAULTS_MAX = 2;

/** A run with at most this many faults, such as a shrunk one, shows each with its neighbours. */
const FEW_FAULTS = 6;
const FEW_MARKED = 8;

/** The number of facts on each side of the last fault, and of an earlier one. */
const NEIGHBOURS = { last: 6, earlier: 1 };

/** The usual number of rows, and the number if only the faults say where to look. */
const ROWS = { usual: 20, aroundFaults: 32 };

/**
 * @param rows all rows in the order of time, with loops folded
 * @param limit the number of rows that the screen has room for
 */
export function selectRows(rows: readonly Row[], past: Past, limit: number): Row[] {
  const latest = rows.filter(isFact).toReversed();
  const faults = latest.filter(({ type }) => type === 'fault');
  const fewFaults = faults.length <= Math.min(FEW_FAULTS, limit / 4) ? faults : [];
  const cited = latest.filter(({ isCited }) => isCited).slice(0, Math.min(CITED_MAX, limit / 3));
  // A check of a server's step says where to look. A client's wrong result has an earlier cause.
  const isLocated = cited.some(({ type }) => type === 'change' || type === 'failure');
  const maxRows = Math.min(
    limit,
    isLocated || fewFaults.length === 0 ? ROWS.usual : ROWS.aroundFaults,
  );
  // The server that a final check has asked for its state need not be involved.
  const failing = cited.filter(({ sender }) => sender !== 'tester');
  const named = new Set([...past.subject.nodes, ...failing.flatMap(({ nodes }) => nodes)]);
  const isOfNamed = ({ nodes, sender }: Fact): boolean =>
    named.has(sender!) || nodes.some((node) => named.has(node));
  const steps = latest.filter(({ type, isAboutOtherKey }) => type !== 'fault' && !isAboutOtherKey);
  // A checked field may change in every step of every node, so its changes have their own limit.
  const marked = steps.filter((fact) =>
    fact.changesCheckedField ? fact.mentions! > 0 : fact.isAboutSubject,
  );
  const own = steps.filter(isOfNamed);
  const ownSteps = own.filter(({ type }) => type !== 'request');
  const queues = [
    own.filter(({ changesCheckedField }) => changesCheckedField).slice(0, CHECKED_MAX),
    marked.filter((fact) => fact.type === 'change' && !isOfNamed(fact)).slice(0, 2),
    (ownSteps.length > 1 || marked.length > 1 ? ownSteps : own).slice(0, LAST_STEPS_MAX),
    // The first mention of the subject says where its data came from.
    [...marked.slice(0, 2), ...marked.slice(-1), ...marked.filter(isOfNamed)],
    marked.toSorted((a, b) => (b.mentions ?? 0) - (a.mentions ?? 0)),
    isLocated ? [] : stepsBetween(marked, steps),
    faults.slice(0, LAST_FAULTS_MAX),
    neighboursOf(fewFaults, latest)
      .filter((fact) => !fact.isAboutOtherKey && (!isLocated || isOfNamed(fact)))
      .slice(0, isLocated ? 2 : undefined),
    // A stall begins with the last changes, on whichever node.
    past.isStall ? steps.filter(({ type }) => type === 'change').slice(0, LAST_STEPS_MAX) : [],
    // A check that names nothing has failed on the outcome of the last steps.
    own.length > 0 || marked.length > 1 ? [] : steps.slice(0, LAST_STEPS_MAX),
  ].map((queue) => queue.slice(0, maxRows));
  const shown = new Set<Row>([...cited, ...fewFaults]);
  // The reasons take turns, so that each gets its most recent facts.
  for (let turn = 0; turn < maxRows; turn++) {
    for (const fact of queues.flatMap((queue) => queue[turn] ?? [])) {
      if (!shown.has(fact) && withGaps(rows, shown.add(fact)).length > maxRows) shown.delete(fact);
    }
  }
  return withGaps(rows, shown);
}

/**
 * Returns the steps between the marked ones, if those are few. A lost value has few mentions, and
 * what happened between them decides. The shortest intervals come first.
 */
function stepsBetween(marked: readonly Fact[], steps: readonly Fact[]): Fact[] {
  if (marked.length > FEW_MARKED) return [];
  return marked
    .slice(1)
    .map((fact, i) => steps.slice(steps.indexOf(marked[i]!) + 1, steps.indexOf(fact)))
    .filter(({ length }) => length <= ROWS.aroundFaults)
    .toSorted((a, b) => a.length - b.length)
    .flatMap((interval) => interval.toReversed());
}

/** Returns the facts next to some faults, the nearest first. Both lists start with the latest. */
function neighboursOf(faults: readonly Fact[], facts: readonly Fact[]): Fact[] {
  const near = faults.flatMap((fault, i) => {
    const at = facts.indexOf(fault);
    return Array.from({ length: NEIGHBOURS[i === 0 ? 'last' : 'earlier'] }, (_, distance) => ({
      distance,
      pair: [facts[at - distance - 1] ?? [], facts[at + distance + 1] ?? []].flat(),
    }));
  });
  return near.toSorted((a, b) => a.distance - b.distance).flatMap(({ pair }) => pair);
}

/** Replaces the rows that are not shown with gaps, unless they are too few for a gap. */
function withGaps(rows: readonly Row[], shown: ReadonlySet<Row>): Row[] {
  const result: Row[] = [];
  let from = 0;
  for (let i = 0; i <= rows.length; i++) {
    if (i < rows.length && !shown.has(rows[i]!)) continue;
    const hidden = rows.slice(from, i);
    if (hidden.length < GAP_MIN && hidden.every(isFact)) result.push(...hidden);
    else result.push({ facts: hidden.flatMap((row) => (isFact(row) ? row : row.facts)) });
    result.push(...rows.slice(i, (from = i + 1)));
  }
  return result;
}
