/** Chooses the lines of a program's log that a report shows. */
import { groupBy } from '../../harness/group-by.ts';
import type { TraceRecord } from '../../sim/index.ts';

/** Of a node's lines that differ only in their numbers, this many are shown. */
const MAX_ALIKE = 3;

/**
 * Lets the nodes take turns in adding their next line, so that a node that prints much cannot
 * displace the others. A line that repeats a chosen one is counted on it.
 * @param lines the most important first
 * @returns the text to show for each chosen line
 */
export function logExcerpt(
  lines: readonly TraceRecord[],
  maxLines: number,
): Map<TraceRecord, string> {
  const chosen = [...groupBy(lines, ({ node }) => node).values()]
    .flatMap((own) => repetitionsIn(own).map((same, turn) => ({ same, turn })))
    .toSorted((a, b) => a.turn - b.turn)
    .slice(0, maxLines);
  return new Map(chosen.map(({ same }) => [same[0]!, foldedText(same)]));
}

/** Groups the lines of one node. The first line of each group stands for it. */
function repetitionsIn(lines: readonly TraceRecord[]): TraceRecord[][] {
  const textsOfForm = new Map<string, string[]>();
  const shownText = ({ text = '' }: TraceRecord): string => {
    const form = text.replaceAll(/[^a-z]*\d[^a-z]*/gi, '#');
    const texts = textsOfForm.get(form) ?? [];
    if (texts.includes(text)) return text;
    if (texts.length === MAX_ALIKE) return texts.at(-1)!;
    textsOfForm.set(form, [...texts, text]);
    return text;
  };
  return [...groupBy(lines, shownText).values()];
}

function foldedText(same: readonly TraceRecord[]): string {
  const { text = '' } = same[0]!;
  if (same.length === 1) return text;
  const unit = same.every((one) => one.text === text) ? 'times' : 'like this';
  return `${text} (${same.length} ${unit})`;
}
