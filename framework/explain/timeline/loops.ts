/** Folds warm-ups, retries and polling, whose rounds differ only in their numbers. */
import { isComposite } from '../../harness/decoded.ts';
import type { Fact, Row } from './fact.ts';

/** One round of a loop has at most this many lines. */
const ROUND_MAX = 6;

/** A loop is folded only if that hides this many lines, or more if some are marked. */
const HIDDEN_MIN = { unmarked: 6, marked: 12 };

/**
 * Replaces the middle of each loop with a gap, so that its first and last round remain.
 * @param facts in the order of time
 */
export function foldLoops(facts: readonly Fact[]): Row[] {
  const shapes = facts.map(shapeOf);
  const rows: Row[] = [];
  // A gap refers to the lines above it, so these start after the last fault or gap.
  let roundFrom = 0;
  for (let i = 0; i < facts.length; i++) {
    const round = new Set(shapes.slice(Math.max(roundFrom, i - ROUND_MAX), i));
    let end = i;
    while (round.has(shapes[end])) end++;
    end -= new Set(shapes.slice(i, end)).size;
    const hidden = facts.slice(i, end);
    const isMarked = hidden.some(({ isAboutSubject }) => isAboutSubject);
    if (hidden.length >= HIDDEN_MIN[isMarked ? 'marked' : 'unmarked']) {
      rows.push({ facts: hidden, isLoop: true });
      roundFrom = i = end;
    }
    rows.push(facts[i]!);
    if (shapes[i] === undefined) roundFrom = i + 1;
  }
  return rows;
}

/**
 * Returns a string that is equal for facts that differ only in numbers, and in names with a number.
 * Returns undefined for a fact that always keeps its line.
 */
function shapeOf(fact: Fact): string | undefined {
  const {
    nodes,
    name,
    values,
    causeValues = [],
    isCited,
    isSetback,
    mentions,
    isAboutSubject,
  } = fact;
  if (values === undefined || isCited === true || isSetback === true) return undefined;
  const text = [nodes[0], ...values, ...causeValues].map((value) => outlineOf(value)).join(' ');
  // The name of an HTTP response has its status, which is not just another number.
  return `${isAboutSubject} ${mentions} ${name} ${text}`;
}

/**
 * Describes a whole value, but masks its numbers and the names that contain one. Consecutive items
 * with the same outline count once, so that a log has the same outline while it grows.
 */
export function outlineOf(value: unknown): string {
  if (!isComposite(value)) return String(value).replaceAll(/\b\w*\d\w*/g, '#');
  const items = Object.entries(value).map(
    ([name, item]) => `${outlineOf(name)}:${outlineOf(item)}`,
  );
  return `{${items.filter((item, i) => item !== items[i - 1]).join(' ')}}`;
}
