/** Chooses the lines of a program's log that a report shows. */
import type { LogLine } from '../../go/course/trace/node-outline.ts';

/** Of a node's lines that differ only in their numbers, this many are shown. */
const MAX_ALIKE = 3;

/** An excerpt starts this long before a failed step or a stall, and ends this long after a step. */
const WINDOW_US = { beforeStep: 2e6, afterStep: 20_000, beforeStall: 200_000 };

/** An excerpt has at most this many faults and notes, apart from the last one. */
const MAX_NOTES = 6;

/** To limit memory, about this many lines per node are considered on each side of the center. */
const NEAR_LINES = 2000;

/** A longer line is cut off. */
const MAX_CHARACTERS = 300;

type NumberedLine = LogLine & { readonly position: number };

/** Collects the lines around a failure, or from the start of a stall, while a log is written. */
export class LogExcerpt {
  private readonly centerUs: number;
  private readonly untilUs: number;
  private readonly beforeUs: number;
  private readonly byNode = new Map<LogLine['node'], Record<'before' | 'after', NumberedLine[]>>();
  private count = 0;

  constructor(failureUs: number, stallUs?: number) {
    this.centerUs = stallUs ?? failureUs;
    this.untilUs = failureUs + WINDOW_US.afterStep;
    this.beforeUs = WINDOW_US[stallUs === undefined ? 'beforeStep' : 'beforeStall'];
  }

  add({ timeUs, node, text }: LogLine): void {
    if (node === 'tester' || timeUs > this.untilUs) return;
    const { before, after } = this.byNode.getOrInsertComputed(node, () => ({
      before: [],
      after: [],
    }));
    if (after.length === NEAR_LINES) return;
    if (before.length === 2 * NEAR_LINES) before.splice(0, NEAR_LINES);
    // The start is copied, because a slice would keep the whole line in memory.
    const start =
      text.length > MAX_CHARACTERS ? structuredClone(`${text.slice(0, MAX_CHARACTERS)}…`) : text;
    const side = timeUs <= this.centerUs ? before : after;
    side.push({ timeUs, node, text: start, position: this.count++ });
  }

  /** Returns the chosen lines with the nearest faults, or nothing if no node has printed a line. */
  lines(maxLines: number): LogLine[] {
    const { centerUs } = this;
    const all = [...this.byNode.values()]
      .flatMap(({ before, after }) => [...before, ...after])
      .toSorted((a, b) => a.position - b.position);
    const printed = all.filter(({ node }) => node !== undefined);
    if (printed.length === 0) return [];
    const nearest = (lines: readonly LogLine[], fromUs: number): LogLine[] =>
      lines
        .filter(({ timeUs }) => timeUs >= fromUs)
        .toSorted((a, b) => Math.abs(a.timeUs - centerUs) - Math.abs(b.timeUs - centerUs));
    // If the nodes have long been silent, their last lines are shown.
    const startUs = Math.min(centerUs, printed.at(-1)!.timeUs) - this.beforeUs;
    const texts = chooseLines(nearest(printed, startUs), maxLines);
    const firstUs = Math.min(...[...texts.keys()].map(({ timeUs }) => timeUs));
    const notes = all.filter(({ node }) => node === undefined);
    for (const note of [...nearest(notes, firstUs).slice(0, MAX_NOTES), ...notes.slice(-1)])
      texts.set(note, note.text);
    return all.filter((one) => texts.has(one)).map((one) => ({ ...one, text: texts.get(one)! }));
  }
}

/**
 * Lets the nodes take turns in adding their next line, so that a node that prints much cannot
 * displace the others. A line that repeats a chosen one is counted on it.
 * @param lines the most important first
 * @returns the text to show for each chosen line
 */
function chooseLines(lines: readonly LogLine[], maxLines: number): Map<LogLine, string> {
  const chosen = [...Map.groupBy(lines, ({ node }) => node).values()]
    .flatMap((own) => repetitionsIn(own).map((same, turn) => ({ same, turn })))
    .toSorted((a, b) => a.turn - b.turn)
    .slice(0, maxLines);
  return new Map(chosen.map(({ same }) => [same[0]!, foldedText(same)]));
}

/** Groups the lines of one node. The first line of each group stands for it. */
function repetitionsIn(lines: readonly LogLine[]): LogLine[][] {
  const textsOfForm = new Map<string, string[]>();
  const shownText = ({ text }: LogLine): string => {
    const form = text.replaceAll(/[^a-z]*\d[^a-z]*/gi, '#');
    const texts = textsOfForm.get(form) ?? [];
    if (texts.includes(text)) return text;
    if (texts.length === MAX_ALIKE) return texts.at(-1)!;
    textsOfForm.set(form, [...texts, text]);
    return text;
  };
  return [...Map.groupBy(lines, shownText).values()];
}

function foldedText(same: readonly LogLine[]): string {
  const { text } = same[0]!;
  if (same.length === 1) return text;
  const unit = same.every((one) => one.text === text) ? 'times' : 'like this';
  return `${text} (${same.length} ${unit})`;
}
