/**
 * Splits a run that has missed a deadline into a stem and a loop, as TLC shows a failure of
 * liveness. The loop consists of the steps that were still being repeated at the end.
 */
import { byTime, type Fact, type Past } from './fact.ts';
import { FAULT_KINDS } from './faults.ts';
import { outlineOf } from './outline.ts';

/** One step of a loop. */
export interface Repetition {
  /** Every occurrence, in the order of time. */
  readonly facts: readonly Fact[];
  /** The copies of a request that were lost, or got no reply. */
  readonly unanswered: Fact[];
}

export interface Stall {
  readonly stem: readonly Fact[];
  readonly loop: readonly Repetition[];
  /** The time from which the run has done almost nothing new, in µs. */
  readonly startUs: number;
}

/** The part of a run in which a loop is sought, in µs. */
interface Period {
  readonly fromUs: number;
  readonly endUs: number;
}

/** A step is repeated if it occurs this often. */
const ROUNDS_MIN = 3;

/** A repetition has ended if it pauses for this many times as long as it used to. */
const PAUSE_FACTOR = 2.5;

/** A fault or a new step in this last share of a period has come too late to start the stall. */
const LATE_SHARE = 0.1;

/** @param facts in the order of time */
export function stallOf(facts: readonly Fact[], { records }: Past): Stall {
  const endUs = records.at(-1)?.timeUs ?? 0;
  const faults = records.filter(({ kind }) => FAULT_KINDS.has(kind));
  const calm = { fromUs: lastTimeOf(faults, { fromUs: 0, endUs }), endUs };
  const steps = facts.filter(mayRepeat);
  const answered = loopOf(
    steps.filter((fact) => !isUnanswered(fact)),
    calm,
  );
  const byLink = new Map(answered.flatMap((one) => one.facts.map((fact) => [linkOf(fact), one])));
  const others: Fact[] = [];
  for (const fact of steps.filter(isUnanswered)) {
    const own = byLink.get(linkOf(fact));
    const isCopy = own !== undefined && own.facts[0]!.timeUs <= fact.timeUs;
    (isCopy ? own.unanswered : others).push(fact);
  }
  const loop = [...answered, ...loopOf(others, calm)];
  const repeated = new Set(loop.flatMap((one) => [...one.facts, ...one.unanswered]));
  const stem = facts.filter((fact) => !repeated.has(fact));
  return {
    stem,
    loop,
    startUs: lastTimeOf(
      stem.filter(({ isQuiet }) => isQuiet !== true),
      calm,
    ),
  };
}

/** Returns the values by which a fact is compared. The fate of a request is not among them. */
export function contentOf({ type, values = [] }: Fact): readonly unknown[] {
  return type === 'request' ? values.slice(0, 2) : values;
}

/** An operation without a result is what has stopped, so it stays in the stem. */
function mayRepeat({ type, values, isCited }: Fact): boolean {
  const isPending = type === 'operation' && values?.[2] === false;
  return values !== undefined && isCited !== true && !isPending;
}

function isUnanswered({ type, reply, values = [] }: Fact): boolean {
  const [, , fate = ''] = values;
  return type === 'request' && reply === undefined && fate !== '';
}

/** Names the sender, the receiver and the type of a step. */
export function linkOf({ sender, nodes, name }: Fact): string {
  return `${sender} ${nodes[0]} ${name}`;
}

/** Returns the time of the last step of a period that is not late, or else the period's start. */
function lastTimeOf(
  steps: readonly { readonly timeUs: number }[],
  { fromUs, endUs }: Period,
): number {
  const lateUs = endUs - LATE_SHARE * (endUs - fromUs);
  return steps.reduce(
    (last, { timeUs }) => (timeUs <= lateUs ? Math.max(last, timeUs) : last),
    fromUs,
  );
}

/**
 * Groups the steps that differ only in their numbers. If most of a recurring group are exact
 * repetitions, its other steps belong to the stem. Otherwise the whole group is one repetition.
 */
function loopOf(steps: readonly Fact[], calm: Period): Repetition[] {
  const texts = new Map(steps.map((fact) => [fact, fullText(contentOf(fact))]));
  const outlines = new Map<string, string>();
  for (const [fact, text] of texts)
    if (!outlines.has(text)) outlines.set(text, outlineOf(contentOf(fact)));
  const shapeOf = (fact: Fact): string =>
    `${fact.record?.kind === 'lost'} ${fact.isOfKilled} ${fact.name} ` +
    outlines.get(texts.get(fact)!)!;
  const groups = [...Map.groupBy(steps, shapeOf).values()];
  const recurring = new Set(groups.filter((group) => recurs(group, calm)));
  const others = groups.filter((group) => !recurring.has(group)).flat();
  const newUs = lastTimeOf(others, calm);
  // Numbers also rise in a healthy run, so such a loop starts when the clients do nothing new.
  const risingUs = lastTimeOf(
    others.filter(({ type }) => type === 'operation'),
    calm,
  );
  const found = [...recurring].flatMap((group) => {
    const exact = [...Map.groupBy(group, (fact) => `${linkOf(fact)} ${texts.get(fact)}`).values()]
      .flatMap((same) => lastSeries(same, calm))
      .toSorted(byTime);
    if (exact.length > 0 && 2 * since(exact, newUs).length >= since(group, newUs).length)
      return [...Map.groupBy(exact, (fact) => texts.get(fact)).values()];
    const links = [...Map.groupBy(since(group, risingUs), linkOf).values()];
    // A few occurrences on a link cannot show that it has stopped.
    const live = links.filter((own) => own.length < 2 * ROUNDS_MIN || recurs(own, calm));
    return [lastSeries(live.flat().toSorted(byTime), calm)].filter(({ length }) => length > 0);
  });
  return found.map((facts) => ({ facts, unanswered: [] }));
}

function fullText(value: unknown): string {
  return JSON.stringify(value, (_, part: unknown) => (typeof part === 'bigint' ? `${part}` : part));
}

function since(facts: readonly Fact[], fromUs: number): Fact[] {
  return facts.filter(({ timeUs }) => timeUs >= fromUs);
}

/** Returns true if a step has had several rounds in a period, and has not stopped. */
function recurs(facts: readonly Fact[], period: Period): boolean {
  return lastSeries(facts, period).length > 0;
}

/** Returns the occurrences that lead up to a period's end without a pause, if they are several. */
function lastSeries(facts: readonly Fact[], { fromUs, endUs }: Period): Fact[] {
  const own = since(facts, fromUs);
  if (own.length < ROUNDS_MIN) return [];
  const intervals = own.slice(1).map(({ timeUs }, i) => timeUs - own[i]!.timeUs);
  // The longest interval may lie between two bursts that are no loop, so the second one counts.
  const pauseUs = PAUSE_FACTOR * intervals.toSorted((a, b) => b - a)[1]!;
  const pause = facts.findLastIndex(
    (one, i) => (facts[i + 1]?.timeUs ?? endUs) - one.timeUs > pauseUs,
  );
  return facts.length - pause > ROUNDS_MIN ? facts.slice(pause + 1) : [];
}
